/** Row 38: an empty follower copies a topic, on an idle cluster, and while clients write as fast as they can. */
import { mustRun } from '../../test/support/process.ts';
import type { BrokerCluster } from '../broker-cluster.ts';
import type { Durability } from '../broker.ts';
import type { Experiment } from '../experiment.ts';
import { type ProduceFigures, produceLoad } from '../load-tools.ts';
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

const onIdleCluster: Experiment = {
  name: 'empty follower, idle cluster',
  how: 'a topic with 1 GB in 16 partitions gets a second replica, without a throttle. The copy begins after `sync`, and no client writes. The time ends when the replica is in the ISR',
  regime: 'page cache (Kafka), durable (Caudal)',
  usesSharedBrokers: false,
  usesSharedClusters: true,
  pairsMax: 3,
  warmUp: false,
  measures: [
    {
      key: 'idleCatchUpSpeed',
      row: 38,
      unit: 'MB/s',
      metric: 'speed of the copy without producers',
      target: { ratio: 'at least', value: 1 },
      limit:
        'The copy of Caudal is on the disk before the replica joins the ISR, and that of Kafka only in the page cache. The last checkpoints take up to a quarter of the time. The leader also reads and verifies each batch, where Kafka uses sendfile. In a profile, half of the CPU time goes to reads and writes of files and sockets in the kernel, and a tenth to checksums.',
    },
  ],
  async run(side, { bytesMax }) {
    const cluster = await side.cluster();
    const { copied, wireBytes } = await filledTopic(cluster, side.defaultRegime, bytesMax);
    // The leader's own writes must not keep the disk busy.
    await mustRun('sync', [], { timeoutMs: 300_000 });
    const replicas = cluster.ids.slice(0, 2);
    const started = performance.now();
    await cluster.first.withClient((client) => client.reassign(copied, partitions, replicas));
    await cluster.untilInSync([copied], replicas);
    const idleCatchUpSpeed = wireBytes / 1000 / (performance.now() - started);
    return { figures: { idleCatchUpSpeed }, cleanUp: () => cluster.first.deleteTopic(copied) };
  },
};

export const catchUp: readonly Experiment[] = [
  onIdleCluster,
  {
    name: 'empty follower',
    how: 'a topic with 1 GB in 16 partitions gets a second replica, without a throttle. Meanwhile clients write to another topic of the same leader, with the load of row 32 and default settings. Their speed is compared with that before the copy',
    regime: 'page cache (Kafka), durable (Caudal)',
    usesSharedBrokers: false,
    usesSharedClusters: true,
    pairsMax: 3,
    warmUp: false,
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
];
