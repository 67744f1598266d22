/** Row 17: an empty follower copies a topic beside busy producers. */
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

function rateOf(steps: readonly ProduceFigures[]): number {
  const total = (key: 'seconds' | 'requests'): number => steps.reduce((sum, step) => sum + step[key], 0);
  return total('requests') / total('seconds');
}

export const catchUp: Experiment = {
  name: 'empty follower',
  how: 'a topic with 1 GB in 16 partitions gets a second replica, as a planned move without a throttle. Meanwhile clients write to another topic of the same leader, with the load of row 8 and default settings. Their speed is compared with that before the copy',
  regime: 'page cache (Kafka), durable (Caudal)',
  usesSharedBrokers: false,
  usesSharedClusters: true,
  warmUp: false,
  pairsMax: 3,
  measures: [
    {
      key: 'catchUpSpeed',
      row: 17,
      unit: 'MB/s',
      metric: 'speed of the copy beside producers',
      limit: 'Caudal lets producers go first during a planned move.',
    },
    {
      key: 'catchUpLoss',
      row: 17,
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
    const step = (): Promise<ProduceFigures> =>
      produceLoad(broker.port, { ...load, topic, seconds: stepSeconds });
    const before: ProduceFigures[] = [];
    while (before.length * stepSeconds < seconds) before.push(await step());

    const replicas = ids.slice(0, 2);
    const started = performance.now();
    await broker.withClient((client) => client.reassign(copied, partitions, replicas));
    const steps: ProduceFigures[] = [];
    await cluster.untilInSync([copied], replicas, async () => {
      steps.push(await step());
    });
    const catchUpSpeed = wireBytes / 1000 / (performance.now() - started);
    const catchUpLoss = (100 * rateOf(before)) / rateOf(steps);
    const cleanUp = async (): Promise<void> => {
      for (const name of [copied, topic]) await broker.deleteTopic(name);
    };
    return { figures: { catchUpSpeed, catchUpLoss }, cleanUp };
  },
};
