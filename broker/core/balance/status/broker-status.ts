// Describes the present load of one broker, and names the partition that no move can help. Unlike a tally, it counts no unfinished move.

import { bytesPerCall, highBusyShare, type HotCause, loadMin } from '../../../../common/admin-api/balance.ts';
import {
  type DescribeBalanceResponseBroker,
  describeBalanceResponseBroker,
  type DescribeBalanceResponseHotPartition,
} from '../../../../common/protocol/generated/describe-balance.ts';
import { isDraining } from '../../config/broker-marks.ts';
import type { BrokerTally } from '../broker-tally.ts';
import type { Layout } from '../layout.ts';
import type { Placed } from '../placed.ts';

export const busiestMax = 20;
/** A partition is hot if it causes this share of the load of a broker that is so busy. */
const becomesHot = { loadShare: 0.5, busyShare: highBusyShare } as const;
/** It then stays hot down to these shares, so that its alert and its condition do not come and go. */
const staysHot = { loadShare: 0.45, busyShare: 0.6 } as const;
/** A partition with so many times the mean traffic of the others of its topic has a hot key. */
const hotKeyTimes = 4;
const smallBatchBytes = bytesPerCall / 8;

export interface BrokerStatus {
  readonly broker: DescribeBalanceResponseBroker;
  readonly hotPartition: DescribeBalanceResponseHotPartition | undefined;
}

export function brokerStatus(
  layout: Layout,
  tally: BrokerTally,
  { isFilling, wasHot }: { readonly isFilling: boolean; readonly wasHot: boolean },
): BrokerStatus {
  const { id, report, location, isSteady, speed, cores: capacity } = tally;
  const broker = describeBalanceResponseBroker({
    ...(report && { isMeasured: report.isMeasured, busyShare: report.busyShare, lagMs: report.lagMs }),
    ...(report && { diskBusyShare: report.diskBusyShare, waitShare: report.waitShare }),
    ...report?.disk,
    brokerId: id,
    rack: location.rack,
    isSteady,
    isFilling,
    isDrained: isDraining(layout.facts.image, id),
    capacity,
    speed,
  });
  const shares: { placed: Placed; load: number }[] = [];
  for (const placed of tally.partitions) {
    const { replicas, isr, leader } = placed.image;
    if (!replicas.includes(id)) continue;
    const { bytesIn, bytesOut, leaderReads, followerReads, copyBytes } = placed.load;
    const reads = leaderReads + followerReads * (replicas.length - 1);
    const load = (isr.includes(id) ? placed.replicaLoad : 0) + (leader === id ? placed.leaderLoad : 0);
    broker.replicas++;
    broker.copyBytes += copyBytes;
    broker.load += load;
    if (reads > 0)
      broker.bytesOutPerSecond += (bytesOut * (leader === id ? leaderReads : followerReads)) / reads;
    if (leader === id) broker.leaders++;
    if (leader === id) broker.bytesInPerSecond += bytesIn;
    if (placed.isFixed || !layout.facts.config.autoReplicaRebalanceEnable) broker.fixedLoad += load;
    if (load > 0 && !placed.topic.isDeleted) shares.push({ placed, load });
  }
  shares.sort((one, other) => other.load - one.load);
  broker.busiest = shares.slice(0, busiestMax).map(({ placed, load }) => ({
    topic: placed.topic.image.name,
    partition: placed.index,
    isLeader: placed.image.leader === id,
    load,
  }));
  const [first] = shares;
  broker.fixedLoad = Math.max(broker.fixedLoad, first?.load ?? 0);
  const hot = wasHot ? staysHot : becomesHot;
  const isHot =
    first?.placed.image.leader === id &&
    tally.busyShare > hot.busyShare &&
    first.load > Math.max(loadMin * capacity, hot.loadShare * broker.load);
  if (!isHot) return { broker, hotPartition: undefined };
  const { topic, index } = first.placed;
  const hotPartition = {
    topic: topic.image.name,
    partition: index,
    brokerId: id,
    share: first.load / broker.load,
    client: layout.facts.loads.clients.get(topic.image.id) ?? null,
    ...diagnosis(first.placed),
  };
  return { broker, hotPartition };
}

const cures: Readonly<Record<HotCause, string>> = {
  key: 'It has far more traffic than the other partitions of its topic, so one key probably has most of the records. More partitions or brokers will not help. Split that key, for example with a suffix.',
  reads: 'Most of its load is reads. Set client.rack in the consumers, so that followers serve them too.',
  'small-batches': 'Its batches are very small. Raise linger.ms in the producers.',
  partitions: 'Its topic has too few partitions for its traffic. Add partitions.',
};

/** The cure has a further sentence for each cause that holds too. */
function diagnosis(placed: Placed): { cause: HotCause; cure: string } {
  const { bytesIn, batches, leaderReads } = placed.load;
  const others = placed.topic.partitions.filter((one) => one !== placed && !one.isRetired);
  const othersBytesIn = others.reduce((sum, { load }) => sum + load.bytesIn, 0);
  const hasHotKey = others.length > 0 && bytesIn > (hotKeyTimes * othersBytesIn) / others.length;
  const causes: HotCause[] = hasHotKey ? ['key'] : [];
  if (leaderReads > (placed.replicaLoad + placed.leaderLoad) / 2) causes.push('reads');
  else if (bytesIn < batches * smallBatchBytes) causes.push('small-batches');
  if (!hasHotKey) causes.push('partitions');
  return { cause: causes[0]!, cure: causes.map((cause) => cures[cause]).join(' ') };
}
