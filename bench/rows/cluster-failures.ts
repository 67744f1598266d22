/** Rows 34 and 36: interruptions of writes when a broker of three is killed, or when all are restarted one after the other. */
import { setTimeout as sleep } from 'node:timers/promises';
import type { BrokerCluster } from '../broker-cluster.ts';
import type { Experiment, Measure } from '../experiment.ts';
import { spreadOf } from '../statistics.ts';
import { SteadyWriter } from '../steady-writer.ts';

const partitionsPerBroker = 5;
const regime = 'page cache (Kafka), durable (Caudal)';

const leaderKilled: Experiment = {
  name: 'kill -9 of a partition leader',
  how: 'The leader, which is not the active controller, is killed. One record of 1 KB after the other to one partition with three replicas, acks=all, default settings; longest time between two successes, one kill per pair',
  regime,
  usesSharedBrokers: false,
  usesSharedClusters: true,
  warmUp: false,
  pairsFactor: 2,
  measures: [
    {
      key: 'leaderKilled',
      row: 34,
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
    await cluster.startUntilInSync(leader, [topic]);
    return { figures: { leaderKilled: gap }, cleanUp: () => cluster.first.deleteTopic(topic) };
  },
};

const restartMeasures: readonly Measure[] = [
  {
    key: 'rollingGap',
    row: 36,
    unit: 'ms',
    metric: 'longest time without a write to a partition',
  },
  { key: 'rollingTotal', row: 36, unit: 'ms', metric: 'total time' },
  {
    key: 'rollingInSync',
    row: 36,
    unit: 'ms',
    metric: 'start of a broker until it is in all ISRs',
    target: { ratio: 'at most', value: 0.25 },
  },
];

const rollingRestart: Experiment = {
  name: 'rolling restart',
  how: 'each broker is stopped with SIGTERM and started again, the active controller last, when the one before is in all ISRs. A client writes to 15 partitions with three replicas at the same time, one record of 1 KB after the other to each, acks=all; every broker leads five of them at first',
  regime,
  usesSharedBrokers: false,
  usesSharedClusters: true,
  warmUp: false,
  pairsMax: 3,
  measures: restartMeasures,
  run: async (side, { seconds, share }) => {
    const cluster = await side.cluster();
    const topics: string[] = [];
    for (const broker of cluster.brokers.values()) {
      topics.push(await broker.createTopic({ partitions: partitionsPerBroker, regime: side.defaultRegime }));
    }
    const controller = await cluster.controllerId();
    const all = [...cluster.others(controller), controller];
    const order = all.slice(0, Math.ceil(all.length * share));
    const inSync: number[] = [];
    let rollingTotal = 0;
    const rollingGap = await SteadyWriter.during(cluster.bootstrap, topics, async () => {
      await sleep(seconds * 300);
      const started = performance.now();
      for (const id of order) inSync.push(await restart(cluster, id, topics));
      rollingTotal = performance.now() - started;
    });
    const cleanUp = async (): Promise<void> => {
      for (const topic of topics) await cluster.first.deleteTopic(topic);
    };
    return { figures: { rollingGap, rollingTotal, rollingInSync: spreadOf(inSync).median }, cleanUp };
  },
};

/** Returns the milliseconds from the start of the process until the broker is in the ISR of all partitions. */
async function restart(cluster: BrokerCluster, id: number, topics: readonly string[]): Promise<number> {
  await cluster.broker(id).peer.stop();
  await cluster.untilInSync(topics, cluster.others(id));
  return cluster.startUntilInSync(id, topics);
}

export const clusterFailures: readonly Experiment[] = [leaderKilled, rollingRestart];
