/** Row 37: CPU and memory of an idle cluster of three brokers. */
import { setTimeout as sleep } from 'node:timers/promises';
import type { BrokerCluster } from '../broker-cluster.ts';
import type { Experiment } from '../experiment.ts';
import { cpuSecondsOf, residentBytesOf } from '../process-facts.ts';

/** Compared with the duration of a load: idle brokers use little CPU time, which the kernel counts in steps of 10 ms. */
const settleFactor = 3;
const idleFactor = 10;
const partitions = 16;

/** Measures all brokers together, while they have no clients. */
export async function idleCosts(
  { pids }: BrokerCluster,
  seconds: number,
): Promise<{ cpuPercent: number; residentMB: number }> {
  await sleep(settleFactor * seconds * 1000);
  const before = await cpuSecondsOf(...pids);
  const started = performance.now();
  await sleep(idleFactor * seconds * 1000);
  const cpuPercent = ((await cpuSecondsOf(...pids)) - before) / ((performance.now() - started) / 100_000);
  return { cpuPercent, residentMB: (await residentBytesOf(...pids)) / 1e6 };
}

export const clusterFootprint: readonly Experiment[] = [
  {
    name: 'idle cluster',
    how: 'three new brokers with one topic of 16 partitions and three replicas, without clients. CPU time during 30 s, and RSS in smaps_rollup after them, of all three together',
    regime: 'page cache',
    usesSharedBrokers: false,
    pairsMax: 3,
    warmUp: false,
    measures: [
      {
        key: 'clusterIdleCpu',
        row: 37,
        unit: '% of a core',
        metric: 'CPU',
        target: { ratio: 'at most', value: 0.2 },
      },
      {
        key: 'clusterIdleRss',
        row: 37,
        unit: 'MB',
        metric: 'resident memory',
        target: { ratio: 'at most', value: 0.2 },
        limit:
          'Pages of the Node binary are 47 of the 80 MB of each broker. The three processes share them, but RSS counts them three times. Heap and buffers have 30 MB.',
      },
    ],
    run: async (side, { seconds }) => {
      const cluster = await side.freshCluster();
      try {
        await cluster.first.createTopic({ partitions, regime: 'page cache' });
        const { cpuPercent, residentMB } = await idleCosts(cluster, seconds);
        return { figures: { clusterIdleCpu: cpuPercent, clusterIdleRss: residentMB } };
      } finally {
        await cluster.remove();
      }
    },
  },
];
