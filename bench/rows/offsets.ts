/** Row 23: throughput and latency of offset commits. */
import type { Experiment } from '../experiment.ts';
import { commitLoad } from '../load-tools.ts';
import { OwnBrokers } from '../own-brokers.ts';
import type { Durability } from '../broker.ts';
import type { Side } from '../side.ts';

const partitions = 100;
const connections = { connections: 16, depth: 8 } as const;
const warmSeconds = 15;

function commitExperiment(regime: Durability, key: string): Experiment {
  const brokers = new OwnBrokers(async (side: Side, share) => {
    const broker = await side.fresh({ regime });
    await broker.withClient((client) => client.untilCoordinated('bench-00000'));
    const topic = await broker.createTopic({ partitions, regime });
    await commitLoad(broker.port, {
      topic,
      groups: 16,
      partitions,
      ...connections,
      seconds: warmSeconds * share,
    });
    return { broker, prepared: topic };
  });
  return {
    name: `offset commits, ${regime}`,
    how:
      'one partition per request, 16 groups with 100 partitions and without members, 16 connections, depth 8' +
      (regime === 'durable' ? '; Kafka with log.flush.interval.messages=1' : ''),
    regime,
    usesSharedBrokers: false,
    keepsOwnBrokers: true,
    measures: [
      {
        key: `${key}PerSecond`,
        row: 23,
        unit: 'commits/s',
        metric: 'rate',
        target: { ratio: 'at least', value: 1 },
      },
      { key: `${key}P99`, row: 23, unit: 'us', metric: 'p99' },
    ],
    run: async (side, { seconds, share }) => {
      const { broker, prepared: topic } = await brokers.of(side, share);
      const load = { topic, groups: 16, partitions, ...connections, seconds };
      const { commitsPerSecond, p99Us, clientCpu } = await commitLoad(broker.port, load);
      return { figures: { [`${key}PerSecond`]: commitsPerSecond, [`${key}P99`]: p99Us }, clientCpu };
    },
    finish: () => brokers.remove(),
  };
}

export const offsets: readonly Experiment[] = [
  commitExperiment('page cache', 'commits'),
  commitExperiment('durable', 'commitsDurable'),
];
