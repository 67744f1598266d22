/** Row 16: what a producer sees while one of three brokers is sick. That broker is also the active controller. */
import { setTimeout as sleep } from 'node:timers/promises';
import type { PeerName } from '../../test/support/peer.ts';
import { brokerIds, SickCluster, steadyLoad } from '../../test/support/sickness/sick-cluster.ts';
import {
  badLink,
  clockAhead,
  type Sickness,
  slowDisk,
  stalledDisk,
  unreachable,
} from '../../test/support/sickness/sicknesses.ts';
import { TimedWriter } from '../../test/support/sickness/timed-writer.ts';
import type { Experiment, Measure } from '../experiment.ts';
import { kafkaJvmFlags } from '../side.ts';
import { spreadOf } from '../statistics.ts';

const row = 16;
const warmUpMs = { kafka: 60_000, caudal: 30_000 };
const settleMs = 10_000;
/** Longer than the 45 s after which Kafka has dropped a silent follower. */
const sickMs = 50_000;
const limit =
  'Kafka waits for no disk, so it does not notice a slow one. Caudal waits for the healthy disks.';

const pauseOf = (key: string, metric: string): Measure => ({
  key,
  row,
  unit: 'ms',
  metric: `longest wait of a record, ${metric}`,
  target: { ratio: 'at most', value: 1, absoluteAtMost: 5_000 },
});

async function warmUp(cluster: SickCluster, ms: number): Promise<void> {
  const load = { ...steadyLoad, topic: 'warm-up', recordsPerSecond: 500 };
  await cluster.createTopic(load, brokerIds.length);
  const writer = await TimedWriter.start(cluster.bootstrap, load);
  await sleep(ms);
  await writer.kill();
}

async function latenciesFor(cluster: SickCluster, ms: number): Promise<number[]> {
  const since = Date.now();
  await sleep(ms);
  return cluster.writer.latenciesSince(since);
}

async function recover(cluster: SickCluster): Promise<void> {
  await cluster.heal();
  await cluster.untilWhole();
  await cluster.writer.untilAllProgress();
}

async function figuresOf(
  cluster: SickCluster,
  kind: PeerName,
  share: number,
): Promise<Record<string, number>> {
  const settle = (): Promise<void> => sleep(settleMs * share);
  const medianMs = async (): Promise<number> =>
    spreadOf(await latenciesFor(cluster, settleMs * share)).median;
  const longestWaitMs = async (sickness: Sickness): Promise<number> => {
    await settle();
    const since = Date.now();
    await sickness(cluster, await cluster.controllerId());
    await sleep(sickMs * share);
    const longestMs = Math.max(...(await cluster.writer.latenciesSince(since)));
    await recover(cluster);
    return longestMs;
  };
  await warmUp(cluster, warmUpMs[kind] * share);
  await settle();
  const sickHealthyP50 = await medianMs();
  await slowDisk(cluster, await cluster.controllerId());
  await settle();
  const sickSlowP50 = await medianMs();
  await recover(cluster);
  const sickStalled = await longestWaitMs(stalledDisk);
  const sickUnreachable = await longestWaitMs(unreachable);
  const sickLink = await longestWaitMs(badLink);
  await clockAhead(cluster, await cluster.controllerId());
  await settle();
  await cluster.heal();
  const { lost: sickLost } = await cluster.writer.audit();
  return { sickHealthyP50, sickSlowP50, sickStalled, sickUnreachable, sickLink, sickLost };
}

export const sickBroker: Experiment = {
  name: 'one sick broker',
  how: 'Each of three brokers has its own network namespace, clock, and ext4 on a loop device behind FUSE. An idempotent producer of librdkafka writes 30 records of 1 KB a second to six partitions with three replicas and min.insync.replicas=2, after a warm-up with 500 a second: 60 s for Kafka, and 30 s for Caudal. Latency counts from the planned time. The active controller gets one sickness after the other, and the cluster recovers in between. A median is that of 10 s. A stall or a cut lasts 50 s. So a wait of 50 s has not ended by itself. The clock is wrong for 10 s, and retention runs every 2 s',
  regime: 'page cache (Kafka), durable (Caudal)',
  usesSharedBrokers: false,
  warmUp: false,
  pairsMax: 1,
  measures: [
    { key: 'sickHealthyP50', row, unit: 'ms', metric: 'p50 while all are healthy', limit },
    {
      key: 'sickSlowP50',
      row,
      unit: 'ms',
      metric: 'p50 from 10 s after its flushes began to take 300 ms',
      limit,
    },
    pauseOf('sickStalled', 'its disk stalls'),
    pauseOf('sickUnreachable', 'its followers cannot reach it'),
    pauseOf('sickLink', 'its link to one broker is cut'),
    { key: 'sickLost', row, unit: 'records', metric: 'lost after its clock was 30 days ahead' },
  ],
  run: async ({ kind, build }, { share }) => {
    const cluster = await SickCluster.start({ kind, jvmFlags: kafkaJvmFlags, ...build });
    return { figures: await figuresOf(cluster, kind, share).finally(() => cluster.remove()) };
  },
};
