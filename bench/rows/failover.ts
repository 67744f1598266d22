/** Row 15: the pause of writes when one of three brokers is killed. */
import { setTimeout as sleep } from 'node:timers/promises';
import type { Experiment } from '../experiment.ts';
import { SteadyWriter } from '../steady-writer.ts';

export const failover: Experiment = {
  name: 'kill -9 of a partition leader',
  how: 'The leader, which is not the active controller, is killed. One record of 1 KB after the other to one partition with three replicas, acks=all, default settings; longest time between two successes, one kill per pair',
  regime: 'page cache (Kafka), durable (Caudal)',
  usesSharedBrokers: false,
  usesSharedClusters: true,
  warmUp: false,
  measures: [
    {
      key: 'leaderKilled',
      row: 15,
      unit: 'ms',
      metric: 'longest time without a write',
      target: { ratio: 'at most', value: 0.25, maximumAtMost: 1500 },
    },
  ],
  run: async (side, { seconds }) => {
    const cluster = await side.cluster();
    const controller = await cluster.controllerId();
    const leader = cluster.others(controller)[0]!;
    const topic = await cluster.broker(leader).createTopic({ partitions: 1, regime: side.defaultRegime });
    const gap = await SteadyWriter.during(cluster.bootstrap, [topic], async () => {
      await sleep(seconds * 300);
      await cluster.broker(leader).peer.kill();
      await cluster.untilInSync([topic], cluster.others(leader));
    });
    await cluster.broker(leader).peer.start();
    await cluster.untilInSync([topic], cluster.ids);
    return { figures: { leaderKilled: gap }, cleanUp: () => cluster.first.deleteTopic(topic) };
  },
};
