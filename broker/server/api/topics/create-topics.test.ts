// Tests CreateTopics as a client sees it. Error codes and messages were compared with Apache Kafka 4.4.

import assert from 'node:assert/strict';
import test from 'node:test';
import {
  adminFixture,
  ask,
  versionsOf,
  type AdminFixture,
} from '../../../../test/sim/metadata/admin-fixture.ts';
import { zeroUuid } from '../../../../common/base/uuid.ts';
import { topicConfigs } from '../../../core/config/config-tables.ts';
import { errorName } from '../../../../common/protocol/error-codes.ts';
import {
  createTopicsApi,
  createTopicsRequest,
  createTopicsRequestAssignment,
  createTopicsRequestTopic,
  type CreateTopicsRequestTopic,
  type CreateTopicsResponseTopic,
} from '../../../../common/protocol/generated/create-topics.ts';
import { createTopicsRoute } from './create-topics.ts';

const topic = (name: string, fields: Partial<CreateTopicsRequestTopic> = {}): CreateTopicsRequestTopic =>
  createTopicsRequestTopic({ name, numPartitions: 1, replicationFactor: 1, ...fields });

async function create(
  fixture: AdminFixture,
  topics: CreateTopicsRequestTopic[],
  options: { readonly version?: number; readonly validateOnly?: boolean } = {},
): Promise<CreateTopicsResponseTopic[]> {
  const request = createTopicsRequest({ topics, validateOnly: options.validateOnly ?? false });
  const answer = await ask(createTopicsRoute(fixture), createTopicsApi, request, options.version);
  return answer.topics;
}

const codes = (topics: readonly CreateTopicsResponseTopic[]): [string, string][] =>
  topics.map((one) => [one.name, errorName(one.errorCode)]);

test('invalid names are rejected with INVALID_TOPIC_EXCEPTION, and a name of 249 characters is accepted', async () => {
  const fixture = await adminFixture();
  const long = 'x'.repeat(249);
  assert.deepEqual(codes(await create(fixture, [topic(long)])), [[long, 'NONE']]);
  for (const name of ['', '.', '..', `${long}x`, 'a*b', 'a b', 'é', 'a/b', 'a\u0000b']) {
    const [answer] = await create(fixture, [topic(name)]);
    assert.equal(errorName(answer?.errorCode ?? 0), 'INVALID_TOPIC_EXCEPTION', name);
    assert.notEqual(answer?.errorMessage, null);
  }
});

test('names that differ only in dots and underscores collide, also within one request', async () => {
  const fixture = await adminFixture();
  await create(fixture, [topic('a_b')]);
  assert.deepEqual(codes(await create(fixture, [topic('a.b'), topic('c.d'), topic('c_d'), topic('a-b')])), [
    ['a.b', 'INVALID_TOPIC_EXCEPTION'],
    ['c.d', 'NONE'],
    ['c_d', 'INVALID_TOPIC_EXCEPTION'],
    ['a-b', 'NONE'],
  ]);
});

test('a duplicate name is rejected with INVALID_REQUEST, and no topic of that name is created', async () => {
  const fixture = await adminFixture();
  const answer = await create(fixture, [topic('twice'), topic('once'), topic('twice')]);
  assert.deepEqual(codes(answer), [
    ['twice', 'INVALID_REQUEST'],
    ['once', 'NONE'],
  ]);
  assert.equal(fixture.metadata.image().topics.visibleByName.has('twice'), false);
});

test('with -1, a topic gets the broker defaults, and the response has the actual counts and all configurations', async () => {
  const fixture = await adminFixture({
    brokers: 3,
    staticConfigs: { 'num.partitions': '4', 'default.replication.factor': '2' },
  });
  const configs = [{ name: 'retention.ms', value: '1000' }];
  const [answer] = await create(fixture, [topic('t', { numPartitions: -1, replicationFactor: -1, configs })]);
  assert.ok(answer);
  assert.notEqual(answer.topicId, zeroUuid);
  assert.deepEqual([answer.numPartitions, answer.replicationFactor], [4, 2]);
  assert.deepEqual(new Set(answer.configs?.map((config) => config.name)), new Set(topicConfigs.keys()));
  const sources = new Map(answer.configs?.map((config) => [config.name, config.configSource]));
  assert.equal(sources.get('retention.ms'), 1);
  assert.equal(sources.get('segment.bytes'), 5);
  const image = fixture.metadata.image().topics.visibleByName.get('t');
  assert.equal(image?.id, answer.topicId);
  assert.deepEqual(new Set(image?.partitions.flatMap((partition) => partition.replicas)), new Set([1, 2, 3]));
});

test('CreateTopics responds in every version, without the fields that a version does not have', async () => {
  const fixture = await adminFixture();
  const route = createTopicsRoute(fixture);
  for (const version of versionsOf(route)) {
    const [fine, bad] = await create(fixture, [topic(`v${version}`), topic('a b')], { version });
    assert.deepEqual([fine?.errorCode, bad?.errorCode], [0, 17]);
    assert.equal(fine?.numPartitions, version >= 5 ? 1 : -1);
    assert.equal(fine?.topicId === zeroUuid, version < 7);
  }
});

const assignments = (...replicas: [number, number[]][]): Partial<CreateTopicsRequestTopic> => ({
  numPartitions: -1,
  replicationFactor: -1,
  assignments: replicas.map(([partitionIndex, brokerIds]) =>
    createTopicsRequestAssignment({ partitionIndex, brokerIds }),
  ),
});

const refusals: [string, Partial<CreateTopicsRequestTopic>, string, RegExp][] = [
  ['more replicas than brokers', { replicationFactor: 3 }, 'INVALID_REPLICATION_FACTOR', /only 2 broker/],
  ['0 replicas', { replicationFactor: 0 }, 'INVALID_REPLICATION_FACTOR', /larger than 0/],
  ['-2 replicas', { replicationFactor: -2 }, 'INVALID_REPLICATION_FACTOR', /larger than 0/],
  ['0 partitions', { numPartitions: 0 }, 'INVALID_PARTITIONS', /non-positive/],
  ['-2 partitions', { numPartitions: -2 }, 'INVALID_PARTITIONS', /non-positive/],
  ['10001 partitions', { numPartitions: 10_001 }, 'POLICY_VIOLATION', /Excessively/],
  ['2^31 - 1 partitions', { numPartitions: 2 ** 31 - 1 }, 'POLICY_VIOLATION', /Excessively/],
  [
    'an unknown configuration',
    { configs: [{ name: 'foo', value: '1' }] },
    'INVALID_CONFIG',
    /Unknown topic config name: foo/,
  ],
  [
    'an invalid value',
    { configs: [{ name: 'retention.ms', value: 'x' }] },
    'INVALID_CONFIG',
    /Not a number of type LONG/,
  ],
  ['a null value', { configs: [{ name: 'retention.ms', value: null }] }, 'INVALID_CONFIG', /Null value/],
  [
    'a manual assignment with a replication factor',
    { ...assignments([0, [1]]), replicationFactor: 1 },
    'INVALID_REQUEST',
    /replication factor/,
  ],
  [
    'a manual assignment with a partition count',
    { ...assignments([0, [1]]), numPartitions: 1 },
    'INVALID_REQUEST',
    /numPartitions/,
  ],
  [
    'two assignments of one partition',
    assignments([0, [1]], [0, [1]]),
    'INVALID_REPLICA_ASSIGNMENT',
    /multiple manual/,
  ],
  [
    'a gap between assigned partitions',
    assignments([0, [1]], [2, [1]]),
    'INVALID_REPLICA_ASSIGNMENT',
    /consecutive/,
  ],
  ['an assignment of partition -1', assignments([-1, [1]]), 'INVALID_REPLICA_ASSIGNMENT', /consecutive/],
  ['an assignment without brokers', assignments([0, []]), 'INVALID_REPLICA_ASSIGNMENT', /empty replica list/],
  ['an assignment to an unknown broker', assignments([0, [9]]), 'INVALID_REPLICA_ASSIGNMENT', /broker 9/],
  [
    'an assignment with a duplicate broker',
    assignments([0, [1, 1]]),
    'INVALID_REPLICA_ASSIGNMENT',
    /more than once/,
  ],
  [
    'assignments with different replication factors',
    assignments([0, [1]], [1, [1, 2]]),
    'INVALID_REPLICA_ASSIGNMENT',
    /not consistent/,
  ],
];

for (const [what, fields, code, text] of refusals) {
  test(`rejects ${what} with ${code}`, async () => {
    const fixture = await adminFixture({ brokers: 2 });
    const [answer] = await create(fixture, [topic('t', fields)]);
    assert.equal(errorName(answer?.errorCode ?? 0), code);
    assert.match(answer?.errorMessage ?? '', text);
    assert.equal(fixture.metadata.image().topics.visibleByName.size, 0);
  });
}

test('validateOnly creates no topic, and returns TOPIC_ALREADY_EXISTS for an existing one', async () => {
  const fixture = await adminFixture();
  assert.deepEqual(codes(await create(fixture, [topic('t')], { validateOnly: true })), [['t', 'NONE']]);
  assert.deepEqual(codes(await create(fixture, [topic('t')])), [['t', 'NONE']]);
  assert.deepEqual(codes(await create(fixture, [topic('t')])), [['t', 'TOPIC_ALREADY_EXISTS']]);
  assert.deepEqual(codes(await create(fixture, [topic('t')], { validateOnly: true })), [
    ['t', 'TOPIC_ALREADY_EXISTS'],
  ]);
});

test('a manual assignment is used unchanged, and its first broker becomes the leader', async () => {
  const fixture = await adminFixture({ brokers: 2 });
  await create(fixture, [topic('t', assignments([1, [2, 1]], [0, [1, 2]]))]);
  const partitions = fixture.metadata.image().topics.visibleByName.get('t')?.partitions;
  assert.deepEqual(
    partitions?.map((partition) => [partition.leader, partition.replicas, partition.isr]),
    [
      [1, [1, 2], [1, 2]],
      [2, [2, 1], [2, 1]],
    ],
  );
});

test('returns KAFKA_STORAGE_ERROR for each topic when the disk is full', async () => {
  const fixture = await adminFixture();
  fixture.disk.capacityBytes = 0;
  fixture.disk.usedBytes = 2 ** 30;
  const answer = await create(fixture, [topic('one'), topic('two')]);
  assert.deepEqual(codes(answer), [
    ['one', 'KAFKA_STORAGE_ERROR'],
    ['two', 'KAFKA_STORAGE_ERROR'],
  ]);
});

const manyTopics = (count: number): CreateTopicsRequestTopic[] =>
  Array.from({ length: count }, (_, index) => topic(`t_${index}`));

/** Counts the commands of the controller. `before` runs with the number of each. */
function countCommands(fixture: AdminFixture, before?: (number: number) => void): () => number {
  const propose = fixture.controller.propose.bind(fixture.controller);
  let count = 0;
  fixture.controller.propose = (name, command) => {
    count++;
    before?.(count);
    return propose(name, command);
  };
  return () => count;
}

test('the topics of a large request are checked against each other, although they take several commands', async () => {
  for (const [last, validateOnly, results, commands] of [
    ['t.0', false, ['NONE', 'INVALID_TOPIC_EXCEPTION'], 3],
    ['t.0', true, ['NONE', 'INVALID_TOPIC_EXCEPTION'], 1],
    ['t_0', false, ['INVALID_REQUEST', 'NONE'], 1],
  ] as const) {
    const fixture = await adminFixture();
    const count = countCommands(fixture);
    const answer = codes(await create(fixture, [...manyTopics(500), topic(last)], { validateOnly }));
    assert.deepEqual([answer[0]![1], answer.at(-1)![1], count()], [...results, commands]);
  }
});

test('a request for too many partitions creates none of its topics', async () => {
  const fixture = await adminFixture();
  const answer = await create(fixture, [...manyTopics(500), topic('large', { numPartitions: 9_501 })]);
  assert.deepEqual(new Set(codes(answer).map(([, code]) => code)), new Set(['POLICY_VIOLATION']));
  assert.equal(fixture.metadata.image().topics.partitionCount, 0);
});

test('if the disk fills during a large request, exactly the topics without an error exist', async () => {
  const fixture = await adminFixture();
  countCommands(fixture, (number) => {
    if (number === 2) Object.assign(fixture.disk, { capacityBytes: 0, usedBytes: 2 ** 30 });
  });
  const topics = manyTopics(500);
  const answer = await create(fixture, topics);
  const { visibleByName } = fixture.metadata.image().topics;
  assert.deepEqual(
    codes(answer),
    topics.map(({ name }) => [name, visibleByName.has(name) ? 'NONE' : 'KAFKA_STORAGE_ERROR']),
  );
  assert.ok(visibleByName.size > 0 && visibleByName.size < topics.length);
});

test('each topic of a request gets its own settings in the response', async () => {
  const retention = (value: string) => ({ configs: [{ name: 'retention.ms', value }] });
  const values = ['1000', '1000', '2000', '1000'];
  const answer = await create(
    await adminFixture(),
    values.map((value, index) => topic(`t${index}`, retention(value))),
  );
  assert.deepEqual(
    answer.map(({ configs }) => configs?.find(({ name }) => name === 'retention.ms')?.value),
    values,
  );
});
