/** Row 39: a cluster of three brokers with 10,000 partitions, idle and after the death of a broker. */
import { setTimeout as sleep } from 'node:timers/promises';
import type { Experiment, Measure } from '../experiment.ts';
import { SteadyWriter } from '../steady-writer.ts';
import { idleCosts } from './cluster-footprint.ts';

const topicCount = 21;
const partitionsPerTopic = 477;

const measure = (key: string, metric: string, unit: string, ratioMax: number): Measure => ({
  key,
  row: 39,
  unit,
  metric,
  target: { ratio: 'at most', value: ratioMax },
});

export const manyPartitions: readonly Experiment[] = [
  {
    name: '10,000 partitions with three replicas',
    how: 'three new brokers with default settings lead a third of the partitions each, and every partition has a record. CPU and memory count as in row 37. Then a broker that is not the active controller is killed, while a client writes to one of its partitions. It is started again when it has left all ISRs',
    regime: 'page cache (Kafka), durable (Caudal)',
    usesSharedBrokers: false,
    pairsMax: 1,
    warmUp: false,
    measures: [
      measure('manyGap', 'longest time without a write after kill -9', 'ms', 0.1),
      measure('manyInSync', 'start of the killed broker until it is in all ISRs', 'ms', 0.25),
      measure('manyRss', 'resident memory of three brokers', 'MB', 0.25),
      measure('manyIdleCpu', 'CPU of three idle brokers', '% of a core', 0.1),
    ],
    run: async (side, { seconds, share }) => {
      const cluster = await side.freshCluster();
      try {
        const { ids } = cluster;
        const regime = side.defaultRegime;
        const partitions = Math.ceil(partitionsPerTopic * share);
        const topics: string[] = [];
        for (let count = 0; count < topicCount; count++)
          topics.push(await cluster.broker(ids[count % ids.length]!).createTopic({ partitions, regime }));
        await cluster.untilInSync(topics, ids);
        const idle = await idleCosts(cluster, seconds);

        const victim = cluster.others(await cluster.controllerId())[0]!;
        const broker = cluster.broker(victim);
        const written = await broker.createTopic({ partitions: 1, regime });
        const manyGap = await SteadyWriter.during(cluster.bootstrap, [written], async () => {
          await sleep(seconds * 300);
          await broker.peer.kill();
        });
        await cluster.untilInSync(topics, cluster.others(victim));
        const manyInSync = await cluster.startUntilInSync(victim, topics);
        return { figures: { manyGap, manyInSync, manyRss: idle.residentMB, manyIdleCpu: idle.cpuPercent } };
      } finally {
        await cluster.remove();
      }
    },
  },
];
