/** The steps of the stories in which the source of a mirror folds `orders`. Each cluster calls its mirror of the other one `other`. */
import assert from 'node:assert/strict';
import { listedCount } from '../../../../broker/core/metadata/feature-records/fold.ts';
import type { TopicImage } from '../../../../broker/core/metadata/topics.ts';
import { foldPartitions } from '../../../../client/admin/folds.ts';
import { alterMirror, describeMirror } from '../../../../client/admin/mirrors.ts';
import type { FoldPhase } from '../../../../common/protocol/fold.ts';
import { ClusterClient } from '../../../support/wire/cluster-client.ts';
import { fixedRecord } from '../../../support/wire/fixed-records.ts';
import { orders } from '../../scenario/scripted-cluster.ts';
import { untilCopied } from '../cut/cut-steps.ts';
import type { MirrorSide } from '../mirror-side.ts';
import type { TwoClusters, TwoClustersOptions } from '../two-clusters.ts';

type Settings = Readonly<Record<string, string>>;

export const plain: Settings = { 'caudal.fold.grace.ms': '8000' };
export const compacted: Settings = { ...plain, 'cleanup.policy': 'compact' };

const settings = ['log.retention.check.interval.ms=1000'];
export const quickRetention: TwoClustersOptions = { source: { settings }, target: { settings } };

export const topicOf = (side: MirrorSide): TopicImage => side.image.topics.visibleByName.get(orders)!;

/** Writes a batch for each entry. `key=value` sets a key, and `key=` deletes it. */
export async function put(side: MirrorSide, partition: number, ...entries: readonly string[]): Promise<void> {
  for (const entry of entries) {
    const [key, value] = entry.split('=');
    const timestamp = Math.floor(side.machine(1).clock.wall());
    const record = fixedRecord(key!, value === '' ? null : value!, { timestamp });
    await new ClusterClient(side.cluster).append(orders, [record], partition);
  }
}

/** Returns what a consumer gets from the start of each listed partition, as `key=value`. */
export async function entriesOf(side: MirrorSide): Promise<string[][]> {
  const client = new ClusterClient(side.cluster);
  const text = (bytes: Uint8Array | null): string => Buffer.from(bytes ?? []).toString();
  const partitions: string[][] = [];
  for (let index = 0; index < listedCount(topicOf(side)); index++) {
    const records = await client.readAll(orders, await client.logStart(orders, index), index);
    const data = records.filter(({ key }) => key?.[0] !== 0);
    partitions.push(data.map(({ key, value }) => `${text(key).trim()}=${text(value).trim()}`));
  }
  return partitions;
}

/** Returns the last value of each key that is not deleted, by partition. */
export async function tableOf(side: MirrorSide): Promise<string[][]> {
  return (await entriesOf(side)).map((entries) => {
    const last = new Map(entries.map((entry) => [entry.split('=')[0], entry]));
    return [...last.values()].filter((entry) => !entry.endsWith('=')).sort();
  });
}

export function fold(side: MirrorSide, count: number, drainMs?: number): Promise<void> {
  const drainUntilMs = drainMs === undefined ? -1 : Math.floor(side.machine(1).clock.wall()) + drainMs;
  return foldPartitions(side.cluster, { name: orders, count, drainUntilMs });
}

export const untilPhase = (side: MirrorSide, phase: FoldPhase): Promise<void> =>
  side.eventually(`the fold is in the phase ${phase}`, () => topicOf(side).fold?.phase === phase);

export const untilListed = (side: MirrorSide, count: number): Promise<void> =>
  side.eventually(`clients see ${count} partition(s)`, () => listedCount(topicOf(side)) === count);

export async function mirrorOf(side: MirrorSide, source: MirrorSide, settings: Settings = {}): Promise<void> {
  const configs = {
    'bootstrap.servers': source.bootstrapServers,
    'caudal.promote.quiet.ms': '0',
    ...settings,
  };
  await alterMirror(side.cluster, { name: 'other', action: 'create', configs });
}

/** Partition 0 has the key `a`, and partition 1 has `b`, `c` and `d`. Resolves when the standby has copied them. */
export async function beginStandby(
  { source, target }: TwoClusters,
  topicSettings: Settings,
  mirrorSettings?: Settings,
): Promise<void> {
  await source.create(orders, 2, topicSettings);
  await put(source, 0, 'a=old');
  await put(source, 1, 'b=old', 'c=old', 'd=old');
  await mirrorOf(target, source, mirrorSettings);
  await untilCopied(target, source);
}

export async function assertHealthy(side: MirrorSide): Promise<void> {
  await side.eventually('the mirror has no lag and no blocker', async () => {
    const { lagRecords, topics } = await describeMirror(side.cluster, 'other');
    return lagRecords === 0 && topics[0]!.blockers.length === 0;
  });
  const { state, problems, topics } = await describeMirror(side.cluster, 'other');
  assert.deepEqual([state, problems, topics[0]!.lostOffsets], ['copying', [], 0]);
}
