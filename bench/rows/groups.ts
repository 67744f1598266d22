/** Rows 22 and 24: time until the members of a group have an assignment, and memory use of many members. */
import { setTimeout as sleep } from 'node:timers/promises';
import type { Experiment } from '../experiment.ts';
import { groupLoad, withGroups } from '../load-tools.ts';
import { OwnBrokers } from '../own-brokers.ts';
import { residentBytesOf } from '../process-facts.ts';
import { spreadOf } from '../statistics.ts';
import type { Broker } from '../broker.ts';

/** Size of a group, and the number of groups of that size that one run forms. */
const sizes = [
  { members: 1, rounds: 30, key: 'assign1' },
  { members: 10, rounds: 20, key: 'assign10' },
  { members: 100, rounds: 10, key: 'assign100' },
] as const;
const heartbeatMs = 10;
const target = { ratio: 'at most', value: 1 } as const;

const manyGroups = 1000;
const membersEach = 10;
const settleMs = 5000;

let groups = 0;

/** Median time in milliseconds until all members of a new group have an assignment. */
async function formGroups(broker: Broker, members: number, rounds: number): Promise<number> {
  const took: number[] = [];
  for (let round = 0; round < rounds; round += 1) {
    const prefix = `assign-${(groups += 1)}`;
    took.push((await groupLoad(broker.port, { prefix, members, heartbeatMs })).assignedMs);
  }
  return spreadOf(took).median;
}

const brokers = new OwnBrokers(async (side, share) => {
  const broker = await side.fresh();
  await broker.withClient((client) => client.untilCoordinated('bench'));
  // Extra warm-up besides the pair that is not counted: the JIT compiler of a JVM needs some hundred repetitions.
  for (const { members, rounds } of sizes) {
    await formGroups(broker, members, Math.ceil(3 * rounds * share));
  }
  return { broker, prepared: undefined };
});

const assignment: Experiment = {
  name: 'start to assignment',
  how:
    'all members of a classic group connect at the same time, find the coordinator, join and sync. The time ends when all have' +
    ' an assignment of the same generation. group.initial.rebalance.delay.ms=0 on both brokers, heartbeats every 10 ms, a client' +
    ' in C; medians of 30, 20 and 10 new groups',
  regime: 'page cache (Kafka), durable (Caudal)',
  usesSharedBrokers: false,
  keepsOwnBrokers: true,
  measures: sizes.map(({ members, key }) => ({
    key,
    row: 22,
    unit: 'ms',
    metric: `start to assignment, ${members} ${members === 1 ? 'member' : 'members'}`,
    target,
    limit:
      'One event loop accepts all connections and writes all responses. Members that arrive late start another generation, and each generation waits for a heartbeat and for the disk.',
  })),
  run: async (side, { share }) => {
    const { broker } = await brokers.of(side, share);
    const figures: Record<string, number> = {};
    for (const { members, rounds, key } of sizes) {
      figures[key] = await formGroups(broker, members, Math.ceil(rounds * share));
    }
    return { figures };
  },
  finish: () => brokers.remove(),
};

const memory: Experiment = {
  name: 'memory of groups',
  how:
    'RSS in smaps_rollup 5 s after the start, and 5 s after 1,000 classic groups of 10 members are complete. Each member has its' +
    ' own connection (10,000 in total) and sends a heartbeat every 3 s',
  regime: 'page cache (Kafka), durable (Caudal)',
  usesSharedBrokers: false,
  pairsMax: 3,
  warmUp: false,
  measures: [
    {
      key: 'rssGroups',
      row: 24,
      unit: 'MB',
      metric: 'growth of resident memory by 1,000 groups of 10 members',
      target: { ratio: 'at most', value: 0.5 },
      limit:
        'A member needs about 4 KB, mostly for its connection. The rest is garbage, which V8 keeps until the heap has doubled. A full collection frees it, but stops the broker for 0.4 s. Kafka had most of its heap in memory before, so it grows less.',
    },
    {
      key: 'rssWithGroups',
      row: 24,
      unit: 'MB',
      metric: 'resident memory with 1,000 groups of 10 members',
      target: { ratio: 'at most', value: 0.5 },
    },
  ],
  run: async (side, { share }) => {
    const broker = await side.fresh();
    try {
      await broker.withClient((client) => client.untilCoordinated('bench'));
      await sleep(settleMs * share);
      const before = await residentBytesOf(broker.pid);
      const load = {
        prefix: 'many',
        groups: Math.ceil(manyGroups * share),
        members: membersEach,
        seconds: 120,
      };
      const after = await withGroups(broker.port, load, async () => {
        await sleep(settleMs * share);
        return residentBytesOf(broker.pid);
      });
      return { figures: { rssGroups: (after - before) / 1e6, rssWithGroups: after / 1e6 } };
    } finally {
      await broker.peer.remove();
    }
  },
};

export const groupRows: readonly Experiment[] = [assignment, memory];
