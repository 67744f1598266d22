/** Row 38: an empty follower copies a topic, on an idle cluster and beside producers, as a planned move and after the loss of its disk. */
import { readdir } from 'node:fs/promises';
import { join } from 'node:path';
import { CaudalPeer } from '../../test/support/caudal.ts';
import { untilReplicated } from '../../test/support/caudal-cluster.ts';
import type { Peer } from '../../test/support/peer.ts';
import { mustRun, removeFolder } from '../../test/support/process.ts';
import type { BrokerCluster } from '../broker-cluster.ts';
import type { Durability } from '../broker.ts';
import type { Experiment } from '../experiment.ts';
import { produceDuring, type ProduceFigures, produceLoad } from '../load-tools.ts';
import { batchOf16Kilobytes } from '../produce-experiment.ts';

const partitions = 16;
const load = { ...batchOf16Kilobytes, partitions, depth: 8, connections: 4, acks: -1 } as const;
const copiedBytes = 1e9;
/** The load runs in steps of this length until the copy is complete. */
const stepSeconds = 0.5;

/** Creates and fills a topic that has its only replica on the first broker. */
async function filledTopic(
  { first, ids }: BrokerCluster,
  regime: Durability,
  bytesMax: number,
): Promise<{ copied: string; wireBytes: number }> {
  const copied = await first.createTopic({ partitions, regime, replicas: ids.slice(0, 1) });
  const maxBytes = Math.min(copiedBytes, bytesMax);
  const { wireBytes } = await produceLoad(first.port, { ...load, topic: copied, seconds: 120, maxBytes });
  return { copied, wireBytes };
}

/** Earlier writes must not keep the disk busy. */
async function syncDisks(): Promise<void> {
  await mustRun('sync', [], { timeoutMs: 300_000 });
}

/** Gives the topic these replicas. Returns the milliseconds until they are in sync. */
async function timeOfMove(
  cluster: BrokerCluster,
  topic: string,
  replicas: readonly number[],
): Promise<number> {
  const started = performance.now();
  await cluster.first.withClient((client) => client.reassign(topic, partitions, replicas));
  await cluster.untilInSync([topic], replicas);
  return performance.now() - started;
}

const onSharedCluster = {
  regime: 'page cache (Kafka), durable (Caudal)',
  usesSharedBrokers: false,
  usesSharedClusters: true,
  warmUp: false,
} as const;

const onIdleCluster: Experiment = {
  name: 'empty follower, idle cluster',
  how: 'a topic with 1 GB in 16 partitions gets a second replica, without a throttle. The copy begins after `sync`, and no client writes. The time ends when the replica is in the ISR',
  ...onSharedCluster,
  pairsMax: 3,
  measures: [
    {
      key: 'idleCatchUpSpeed',
      row: 38,
      unit: 'MB/s',
      metric: 'speed of the copy without producers',
      target: { ratio: 'at least', value: 1 },
      limit:
        'The copy of Caudal is on the disk before the replica joins the ISR, and that of Kafka only in the page cache. The last checkpoints take up to a quarter of the time. The leader also reads and verifies each old batch, which Kafka does not. In a profile, half of the CPU time goes to reads and writes of files and sockets in the kernel, and a tenth to checksums.',
    },
  ],
  async run(side, { bytesMax }) {
    const cluster = await side.cluster();
    const { copied, wireBytes } = await filledTopic(cluster, side.defaultRegime, bytesMax);
    await syncDisks();
    const idleCatchUpSpeed = wireBytes / 1000 / (await timeOfMove(cluster, copied, cluster.ids.slice(0, 2)));
    return { figures: { idleCatchUpSpeed }, cleanUp: () => cluster.first.deleteTopic(copied) };
  },
};

const catchUpLimit =
  'The three brokers share one disk and two cores. So the producers probably also wait for the reads of the leader and for the syncs of the copy; no profile has confirmed that. Two changes showed no gain in two runs each: responses of 1 MiB, and a quarter of the unsynced bytes. Their speed was 104 to 163 MB/s, and their p99 111 to 226 ms.';

const besideQuarterLoad: Experiment = {
  name: 'empty follower, producers at a quarter of their rate',
  how: 'a topic with 1 GB in 16 partitions gets a second replica on the idle cluster, and then a third one beside producers. Both are planned moves without a throttle, and begin after `sync`. The producers write to another topic of the same leader, with three replicas and acks=all. They send batches of 16 KB in an open loop, at a quarter of the rate that the load of row 32 has reached on that cluster in the same run. Their quiet p99 is measured directly before the copy',
  ...onSharedCluster,
  pairsMax: 3,
  measures: [
    { key: 'quarterCatchUpSpeed', row: 38, unit: 'MB/s', metric: 'speed of the copy beside these producers' },
    {
      key: 'quarterCatchUpShare',
      row: 38,
      unit: '%',
      metric: 'that speed, compared with the idle cluster in the same run',
      target: { ratio: 'at least', value: 1, absoluteAtLeast: 50 },
      limit: catchUpLimit,
      oursOnly: true,
    },
    { key: 'quarterCatchUpP99', row: 38, unit: 'ms', metric: 'p99 of the producers during the copy' },
    {
      key: 'quarterCatchUpDelay',
      row: 38,
      unit: 'x',
      metric: 'that p99, compared with no copy in the same run',
      target: { ratio: 'at most', value: Infinity, absoluteAtMost: 2 },
    },
    { key: 'quarterCatchUpQuiet', row: 38, unit: 'ms', metric: 'p99 of the producers without the copy' },
    { key: 'quarterCatchUpLoad', row: 38, unit: 'MB/s', metric: 'rate of the producers' },
    { key: 'quarterCatchUpIdle', row: 38, unit: 'MB/s', metric: 'speed of the copy on the idle cluster' },
  ],
  async run(side, { seconds, bytesMax }) {
    const cluster = await side.cluster();
    const { first: broker, ids } = cluster;
    const regime = side.defaultRegime;
    const { copied, wireBytes } = await filledTopic(cluster, regime, bytesMax);
    const topic = await broker.createTopic({ partitions, regime });
    await syncDisks();
    const idleMs = await timeOfMove(cluster, copied, ids.slice(0, 2));
    await syncDisks();
    const full = await produceLoad(broker.port, { ...load, topic, seconds });
    const quarter = { ...load, topic, rate: full.requestsPerSecond / 4, depth: 64 };
    await syncDisks();
    const quiet = await produceLoad(broker.port, { ...quarter, seconds });
    await syncDisks();
    const beside = await produceDuring(broker.port, quarter, () => timeOfMove(cluster, copied, ids));
    const figures = {
      quarterCatchUpSpeed: wireBytes / 1000 / beside.result,
      quarterCatchUpShare: (100 * idleMs) / beside.result,
      quarterCatchUpP99: beside.figures.p99Us / 1000,
      quarterCatchUpDelay: beside.figures.p99Us / quiet.p99Us,
      quarterCatchUpQuiet: quiet.p99Us / 1000,
      quarterCatchUpLoad: beside.figures.payloadMBPerSecond,
      quarterCatchUpIdle: wireBytes / 1000 / idleMs,
    };
    const cleanUp = async (): Promise<void> => {
      for (const name of [copied, topic]) await broker.deleteTopic(name);
    };
    return { figures, cleanUp };
  },
};

/** Kafka does not start in a folder that is not formatted. So it keeps its identity and its metadata. */
async function erase({ name, dataFolder }: Peer): Promise<void> {
  if (name === 'caudal') return removeFolder(dataFolder);
  const formatted = /^(meta\.properties|bootstrap\.checkpoint|__cluster_metadata-0)$/;
  for (const entry of await readdir(dataFolder))
    if (!formatted.test(entry)) await removeFolder(join(dataFolder, entry));
}

/** Erases the last broker. Returns the seconds from its start until it is in sync, and the MB/s of the producers meanwhile. */
async function repair(cluster: BrokerCluster, copied: string, regime: Durability): Promise<[number, number]> {
  const { first: broker, ids } = cluster;
  const id = ids.at(-1)!;
  const { peer } = cluster.broker(id);
  const topic = await broker.createTopic({ partitions, regime });
  await peer.stop();
  await erase(peer);
  await cluster.untilInSync([copied, topic], cluster.others(id));
  await syncDisks();
  const started = performance.now();
  await peer.start();
  // A copy gives way only to records that its broker takes as they come.
  await cluster.untilInSync([topic], ids);
  const { figures, result } = await produceDuring(
    broker.port,
    { ...load, topic, maxBytes: 1e11 },
    async () => {
      await cluster.untilInSync([copied], ids);
      return (performance.now() - started) / 1000;
    },
  );
  await broker.deleteTopic(topic);
  // The erased broker must vote again before the next one stops.
  if (peer instanceof CaudalPeer) await untilReplicated([peer]);
  return [result, figures.payloadMBPerSecond];
}

const afterErasure: Experiment = {
  name: 'erased broker',
  how: 'a topic with 1 GB in 16 partitions has three replicas. A follower stops, loses its records, and starts again: first with the default of min.insync.replicas, then with 3. Kafka keeps its metadata. Once the broker is in sync with an empty topic of the same leader, clients write to that topic, with the load of row 32 and default settings. The time counts from the start of the process until the first topic is in sync, so it includes the start of a JVM',
  ...onSharedCluster,
  pairsMax: 1,
  measures: [
    { key: 'erasedInSync', row: 38, unit: 's', metric: 'erased broker in sync, beside busy producers' },
    { key: 'erasedLoad', row: 38, unit: 'MB/s', metric: 'rate of the producers meanwhile' },
    { key: 'erasedUrgentInSync', row: 38, unit: 's', metric: 'the same below min.insync.replicas' },
    { key: 'erasedUrgentLoad', row: 38, unit: 'MB/s', metric: 'rate of the producers during that copy' },
  ],
  async run(side, { bytesMax }) {
    const cluster = await side.cluster();
    const { first: broker, ids } = cluster;
    const regime = side.defaultRegime;
    const { copied } = await filledTopic(cluster, regime, bytesMax);
    await timeOfMove(cluster, copied, ids);
    const [erasedInSync, erasedLoad] = await repair(cluster, copied, regime);
    await broker.withClient((client) => client.alterTopic(copied, { 'min.insync.replicas': '3' }));
    const [erasedUrgentInSync, erasedUrgentLoad] = await repair(cluster, copied, regime);
    const figures = { erasedInSync, erasedLoad, erasedUrgentInSync, erasedUrgentLoad };
    return { figures, cleanUp: () => broker.deleteTopic(copied) };
  },
};

export const catchUp: readonly Experiment[] = [
  onIdleCluster,
  {
    name: 'empty follower',
    how: 'a topic with 1 GB in 16 partitions gets a second replica, as a planned move without a throttle. Meanwhile clients write to another topic of the same leader, with the load of row 32 and default settings. Their speed is compared with that before the copy',
    ...onSharedCluster,
    pairsMax: 3,
    measures: [
      {
        key: 'catchUpSpeed',
        row: 38,
        unit: 'MB/s',
        metric: 'speed of the copy beside producers',
      },
      {
        key: 'catchUpLoss',
        row: 38,
        unit: '%',
        metric: 'time of writers for the same bytes, compared with before',
        target: { ratio: 'at most', value: Infinity, absoluteAtMost: 200 },
        limit: 'The copy runs a fifth of the time, but its checkpoints also use the disk during its pauses.',
      },
    ],
    run: async (side, { seconds, bytesMax }) => {
      const cluster = await side.cluster();
      const { first: broker, ids } = cluster;
      const regime = side.defaultRegime;
      const { copied, wireBytes } = await filledTopic(cluster, regime, bytesMax);
      const topic = await broker.createTopic({ partitions, regime });
      const before = await produceLoad(broker.port, { ...load, topic, seconds });

      const replicas = ids.slice(0, 2);
      const started = performance.now();
      await broker.withClient((client) => client.reassign(copied, partitions, replicas));
      const steps: ProduceFigures[] = [];
      await cluster.untilInSync([copied], replicas, async () => {
        steps.push(await produceLoad(broker.port, { ...load, topic, seconds: stepSeconds }));
      });
      const catchUpSpeed = wireBytes / 1000 / (performance.now() - started);
      const total = (key: 'seconds' | 'requests'): number => steps.reduce((sum, step) => sum + step[key], 0);
      const catchUpLoss = (100 * before.requestsPerSecond) / (total('requests') / total('seconds'));
      const cleanUp = async (): Promise<void> => {
        for (const name of [copied, topic]) await broker.deleteTopic(name);
      };
      return { figures: { catchUpSpeed, catchUpLoss }, cleanUp };
    },
  },
  besideQuarterLoad,
  afterErasure,
];
