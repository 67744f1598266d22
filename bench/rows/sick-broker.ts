/** Row 140: what a producer sees while one of three brokers is sick. That broker is also the active controller. */
import { setTimeout as sleep } from 'node:timers/promises';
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

const row = 140;
const warmUpMs = 60_000;
const settleMs = 10_000;
/** Longer than the 45 s after which Kafka has dropped a silent follower. */
const sickMs = 50_000;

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

async function latenciesFor(cluster: SickCluster, ms: number, since = Date.now()): Promise<number[]> {
  await sleep(ms);
  return cluster.writer.latenciesSince(since);
}

async function recover(cluster: SickCluster): Promise<void> {
  await cluster.heal();
  await cluster.untilWhole();
  await cluster.writer.untilAllProgress();
}

async function figuresOf(cluster: SickCluster, share: number): Promise<Record<string, number>> {
  const settle = (): Promise<void> => sleep(settleMs * share);
  const medianMs = async (): Promise<number> =>
    spreadOf(await latenciesFor(cluster, 2 * settleMs * share)).median;
  const longestWaitMs = async (sickness: Sickness): Promise<number> => {
    await settle();
    const since = Date.now();
    await sickness(cluster, await cluster.controllerId());
    const latencies = await latenciesFor(cluster, sickMs * share, since);
    await recover(cluster);
    return Math.max(...latencies);
  };
  await warmUp(cluster, warmUpMs * share);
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
  how: 'Each of three brokers has its own network namespace, clock, and ext4 on a loop device behind FUSE. An idempotent producer of librdkafka writes 30 records of 1 KB a second to six partitions with three replicas and min.insync.replicas=2, after a minute with 500 a second. Latency counts from the planned time. The active controller gets one sickness after the other, and the cluster recovers in between. A median is that of 20 s. A stall or a cut lasts 50 s, so a wait of 50 s has not ended by itself. The clock is wrong for 10 s, and retention runs every 2 s. Other work shared the cores, at a lower priority',
  regime: 'page cache (Kafka), durable (Caudal)',
  usesSharedBrokers: false,
  warmUp: false,
  pairsMax: 1,
  measures: [
    { key: 'sickHealthyP50', row, unit: 'ms', metric: 'p50 while all are healthy' },
    { key: 'sickSlowP50', row, unit: 'ms', metric: 'p50 from 10 s after its flushes began to take 300 ms' },
    pauseOf('sickStalled', 'its disk stalls'),
    pauseOf('sickUnreachable', 'its followers cannot reach it'),
    pauseOf('sickLink', 'its link to one broker is cut'),
    { key: 'sickLost', row, unit: 'records', metric: 'lost after its clock was 30 days ahead' },
  ],
  run: async ({ kind, build }, { share }) => {
    const cluster = await SickCluster.start({ kind, jvmFlags: kafkaJvmFlags, ...build });
    return { figures: await figuresOf(cluster, share).finally(() => cluster.remove()) };
  },
};
