/** Rows 23 and 26: throughput of offset commits, and time to load a partition of committed offsets at startup. */
import type { Experiment } from '../experiment.ts';
import { commitLoad } from '../load-tools.ts';
import { OwnBrokers } from '../own-brokers.ts';
import type { Durability } from '../broker.ts';
import type { Side } from '../side.ts';
import { timeStart } from '../timed-start.ts';

const partitions = 100;
const connections = { connections: 16, depth: 8 } as const;
const warmSeconds = 15;
const dayMs = 86_400_000;

const loadedCommits = 1_000_000;
const loadedGroups = 1000;
/** Partition and offset of the last key that bench/load/commits.c commits. */
const lastPartition = partitions - 1;
const lastOffset = 1000 + lastPartition;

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
      'one partition per request, 16 groups with 100 partitions and without members, 16 connections, depth 8;' +
      ' in the regime `durable`, Kafka with log.flush.interval.messages=1',
    regime,
    usesSharedBrokers: false,
    keepsOwnBrokers: true,
    measures: [
      {
        key: `${key}PerSecond`,
        row: 23,
        unit: 'commits/s',
        metric: `offset commits, ${regime}`,
        target: { ratio: 'at least', value: 1 },
      },
      { key: `${key}P99`, row: 23, unit: 'us', metric: `offset commits, ${regime}: p99` },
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

/** Brokers with a single partition of `__consumer_offsets`, filled with commits. They are stopped between the runs. */
const filled = new OwnBrokers(async (side, share) => {
  const settings = {
    'offsets.topic.num.partitions': '1',
    'log.cleaner.min.compaction.lag.ms': String(dayMs),
  };
  const broker = await side.fresh({ settings });
  await broker.withClient((client) => client.untilCoordinated('bench-00000'));
  const topic = await broker.createTopic({ partitions, regime: 'page cache' });
  const groups = Math.ceil(loadedGroups * share);
  const commits = Math.ceil(loadedCommits * share);
  const load = { topic, groups, partitions, ...connections, seconds: 600, maxRequests: commits };
  const { requests } = await commitLoad(broker.port, load);
  if (requests < commits) {
    throw new Error(`only ${requests} of ${commits} commits were acknowledged`);
  }
  await broker.peer.stop();
  return { broker, prepared: { topic, lastGroup: `bench-${String(groups - 1).padStart(5, '0')}` } };
});

const loading: Experiment = {
  name: 'load a million commits',
  how:
    'one partition of __consumer_offsets with 1,000,000 commits of 100,000 keys (1,000 groups), not compacted. After a clean' +
    ' shutdown, the time from the start of the process until OffsetFetch returns the committed offset',
  regime: 'page cache (Kafka), durable (Caudal)',
  usesSharedBrokers: false,
  measures: [
    {
      key: 'loadOffsets',
      row: 26,
      unit: 'ms',
      metric: 'start with a million commits to load',
      target: { ratio: 'at most', value: 1 },
    },
  ],
  run: async (side, { share }) => {
    const { broker, prepared } = await filled.of(side, share);
    const { topic, lastGroup } = prepared;
    let committed: number | undefined;
    const loadOffsets = await timeStart(broker, (started) =>
      started.withClient(async (client) => {
        committed = await client.committedOffset(lastGroup, topic, lastPartition);
        return committed !== undefined;
      }),
    );
    await broker.peer.stop();
    if (committed !== lastOffset) {
      throw new Error(
        `offset ${lastOffset} was committed, but after the restart the broker returns ${committed}`,
      );
    }
    return { figures: { loadOffsets } };
  },
  finish: () => filled.remove(),
};

export const offsets: readonly Experiment[] = [
  commitExperiment('page cache', 'commits'),
  commitExperiment('durable', 'commitsDurable'),
  loading,
];
