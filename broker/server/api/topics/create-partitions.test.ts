// Tests CreatePartitions as a client sees it. Error codes and messages were compared with Apache Kafka 4.4.

import assert from 'node:assert/strict';
import test from 'node:test';
import { adminFixture, ask, createTopics, versionsOf } from '../../../../test/sim/metadata/admin-fixture.ts';
import { errorName } from '../../../../common/protocol/error-codes.ts';
import {
  createPartitionsApi,
  createPartitionsRequest,
  type CreatePartitionsRequestTopic,
} from '../../../../common/protocol/generated/create-partitions.ts';
import { SimClock } from '../../../../test/sim/world/sim-clock.ts';
import { SimTimers } from '../../../../test/sim/world/sim-timers.ts';
import { afterGroupsKnow, createPartitionsRoute } from './create-partitions.ts';

type Growth = Omit<CreatePartitionsRequestTopic, 'unknownTags'>;
const grow = (name: string, count: number, replicas?: number[][]): Growth => ({
  name,
  count,
  assignments: replicas?.map((brokerIds) => ({ brokerIds })) ?? null,
});

const cases: [string, Growth[], string[][]][] = [
  ['increases the number of partitions', [grow('t', 5)], [['t', 'NONE', '']]],
  [
    'rejects the current number of partitions',
    [grow('t', 2)],
    [['t', 'INVALID_PARTITIONS', 'Topic already has 2 partition(s).']],
  ],
  [
    'rejects a lower number of partitions',
    [grow('t', 1)],
    [['t', 'INVALID_PARTITIONS', 'The topic t currently has 2 partition(s); 1 would not be an increase.']],
  ],
  [
    'rejects an unknown topic',
    [grow('nope', 3)],
    [['nope', 'UNKNOWN_TOPIC_OR_PARTITION', 'This server does not host this topic-partition.']],
  ],
  [
    'rejects a duplicate topic',
    [grow('t', 3), grow('t', 4)],
    [['t', 'INVALID_REQUEST', 'Duplicate topic name.']],
  ],
  [
    'rejects more than 10000 new partitions',
    [grow('t', 2 ** 31 - 1)],
    [
      [
        't',
        'POLICY_VIOLATION',
        'Excessively large number of additional partitions per request: at most 10000 are made at a time.',
      ],
    ],
  ],
  [
    'rejects fewer assignments than new partitions',
    [grow('t', 4, [[1]])],
    [
      [
        't',
        'INVALID_REPLICA_ASSIGNMENT',
        'Attempted to add 2 additional partition(s), but only 1 assignment(s) were specified.',
      ],
    ],
  ],
  ['accepts a manual assignment', [grow('t', 4, [[1], [2]])], [['t', 'NONE', '']]],
  [
    'rejects an assignment to an unknown broker',
    [grow('t', 3, [[9]])],
    [
      [
        't',
        'INVALID_REPLICA_ASSIGNMENT',
        'The manual partition assignment includes broker 9, but no such broker is registered.',
      ],
    ],
  ],
  [
    'changes a valid topic beside a rejected one',
    [grow('t', 3), grow('nope', 3)],
    [
      ['t', 'NONE', ''],
      ['nope', 'UNKNOWN_TOPIC_OR_PARTITION', 'This server does not host this topic-partition.'],
    ],
  ],
];

for (const [what, topics, expected] of cases) {
  test(what, async () => {
    for (const validateOnly of [true, false]) {
      const fixture = await adminFixture({ brokers: 2 });
      await createTopics(fixture, { t: 2 });
      const request = createPartitionsRequest({ topics, validateOnly });
      const answer = await ask(createPartitionsRoute(fixture), createPartitionsApi, request);
      assert.deepEqual(
        answer.results.map((one) => [one.name, errorName(one.errorCode), one.errorMessage ?? '']),
        expected,
      );
      const grown = !validateOnly && expected[0]?.[1] === 'NONE';
      const { partitions } = fixture.metadata.image().topics.visibleByName.get('t') ?? { partitions: [] };
      assert.equal(partitions.length, grown ? topics[0]?.count : 2);
    }
  });
}

test('CreatePartitions responds in every version', async () => {
  const fixture = await adminFixture();
  await createTopics(fixture, { t: 1 });
  const route = createPartitionsRoute(fixture);
  for (const version of versionsOf(route)) {
    const request = createPartitionsRequest({ topics: [grow('t', version + 2)] });
    assert.equal((await ask(route, createPartitionsApi, request, version)).results[0]?.errorCode, 0);
  }
});

const many = Array.from({ length: 450 }, (_, at) => grow(`t${at}`, 2));
const manyTopics = Object.fromEntries(many.map(({ name }) => [name, 1]));

test('a validation takes several commands, unless it may reach max.broker.partitions', async (t) => {
  for (const [max, commands, refusals] of [
    [900, 3, 0],
    [899, 1, 1],
  ]) {
    const fixture = await adminFixture({ staticConfigs: { 'max.broker.partitions': `${max}` } });
    await createTopics(fixture, manyTopics);
    const propose = t.mock.method(fixture.controller, 'propose');
    const request = createPartitionsRequest({ topics: many, validateOnly: true });
    const { results } = await ask(createPartitionsRoute(fixture), createPartitionsApi, request);
    assert.deepEqual(
      [propose.mock.callCount(), results.filter(({ errorCode }) => errorCode !== 0).length],
      [commands, refusals],
    );
  }
});

test('all parts of a request share one time limit for the group coordinators', async () => {
  const fixture = await adminFixture();
  await createTopics(fixture, manyTopics);
  const timers = new SimTimers();
  const time = { nowMs: 0 };
  const waits: number[] = [];
  const prepareGrowth = async (_: unknown, waitMs: number): Promise<{ kind: 'stored' }> => {
    waits.push(waitMs);
    time.nowMs += 2_000;
    return { kind: 'stored' };
  };
  const route = afterGroupsKnow(
    createPartitionsRoute(fixture),
    { prepareGrowth },
    { timers, clock: new SimClock(time) },
  );
  const answer = ask(
    route,
    createPartitionsApi,
    createPartitionsRequest({ topics: many, timeoutMs: 10_000 }),
  );
  await timers.run({ until: () => waits.length === 3 });
  await answer;
  assert.deepEqual(waits, [5_000, 3_000, 1_000]);
});
