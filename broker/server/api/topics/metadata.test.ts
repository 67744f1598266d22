// Tests Metadata as a client sees it: topics by version, topic ids, auto-creation and invalid names. Error codes were compared with
// Apache Kafka 4.4. Test titles mention intentional differences.

import assert from 'node:assert/strict';
import test from 'node:test';
import {
  adminFixture,
  ask,
  createTopics,
  versionsOf,
  type AdminFixture,
} from '../../../../test/sim/metadata/admin-fixture.ts';
import type { Uuid } from '../../../../common/base/brand.ts';
import { zeroUuid } from '../../../../common/base/uuid.ts';
import { errorName } from '../../../../common/protocol/error-codes.ts';
import {
  metadataApi,
  metadataRequest,
  metadataRequestTopic,
  type MetadataRequest,
  type MetadataResponse,
} from '../../../../common/protocol/generated/metadata.ts';
import { metadataRoute } from './metadata.ts';

const named = (...names: string[]): MetadataRequest['topics'] =>
  names.map((name) => metadataRequestTopic({ name }));
const byId = (topicId: Uuid): MetadataRequest['topics'] => [metadataRequestTopic({ name: null, topicId })];

const get = (
  fixture: AdminFixture,
  request: Partial<MetadataRequest>,
  version = 13,
): Promise<MetadataResponse> => ask(metadataRoute(fixture), metadataApi, metadataRequest(request), version);

const codes = (response: MetadataResponse): [string | null, string][] =>
  response.topics.map((topic) => [topic.name, errorName(topic.errorCode)]);

test('null returns all topics and an empty list none; in version 0 an empty list returns all', async () => {
  const fixture = await adminFixture();
  await createTopics(fixture, { a: 1, b: 3 });
  for (const version of versionsOf(metadataRoute(fixture))) {
    const all = await get(fixture, { topics: version === 0 ? [] : null }, version);
    assert.deepEqual(codes(all), [
      ['a', 'NONE'],
      ['b', 'NONE'],
    ]);
    assert.deepEqual(
      all.topics[1]?.partitions.map((partition) => [partition.partitionIndex, partition.leaderId]),
      [
        [0, 1],
        [1, 1],
        [2, 1],
      ],
    );
    assert.equal(all.topics[0]?.topicId !== zeroUuid, version >= 10);
    if (version > 0) assert.deepEqual((await get(fixture, { topics: [] }, version)).topics, []);
    assert.deepEqual(
      all.brokers.map(({ nodeId, host, port }) => [nodeId, host, port]),
      [[1, '127.0.0.1', 9092]],
    );
    assert.equal(all.clusterId, version >= 2 ? 'the-cluster' : null);
    assert.equal(all.controllerId, version >= 1 ? 1 : -1);
  }
});

test('topics can be requested by id from version 12 on; an unknown id gets UNKNOWN_TOPIC_ID', async () => {
  const fixture = await adminFixture();
  await createTopics(fixture, { a: 1 });
  const id = fixture.metadata.image().topics.visibleByName.get('a')?.id ?? zeroUuid;
  const unknown = 'AAAAAAAAAAAAAAAAAAAAQQ' as Uuid;
  assert.deepEqual(codes(await get(fixture, { topics: byId(id) }, 12)), [['a', 'NONE']]);
  const missing = await get(fixture, { topics: byId(unknown) }, 12);
  assert.deepEqual(codes(missing), [[null, 'UNKNOWN_TOPIC_ID']]);
  assert.equal(missing.topics[0]?.topicId, unknown);
  const topics = [metadataRequestTopic({ name: 'a', topicId: id })];
  assert.deepEqual(codes(await get(fixture, { topics }, 11)), [['a', 'INVALID_REQUEST']]);
});

const switches: [boolean, boolean, string][] = [
  [true, true, 'NONE'],
  [true, false, 'UNKNOWN_TOPIC_OR_PARTITION'],
  [false, true, 'UNKNOWN_TOPIC_OR_PARTITION'],
  [false, false, 'UNKNOWN_TOPIC_OR_PARTITION'],
];

for (const [broker, request, code] of switches) {
  test(`returns ${code} for an unknown topic if auto-creation is ${broker} on the broker, ${request} in the request`, async () => {
    const fixture = await adminFixture({
      staticConfigs: { 'auto.create.topics.enable': String(broker), 'num.partitions': '2' },
    });
    const answer = await get(fixture, { topics: named('new', 'new'), allowAutoTopicCreation: request });
    assert.deepEqual(codes(answer), [['new', code]]);
    assert.equal(answer.topics[0]?.partitions.length, code === 'NONE' ? 2 : 0);
    assert.equal(fixture.metadata.image().topics.visibleByName.has('new'), code === 'NONE');
  });
}

test('requests before version 4, which have no allowAutoTopicCreation, create unknown topics', async () => {
  const fixture = await adminFixture();
  assert.deepEqual(codes(await get(fixture, { topics: named('new') }, 1)), [['new', 'NONE']]);
});

test('concurrent requests for an unknown topic create it once', async () => {
  const fixture = await adminFixture();
  const answers = await Promise.all([1, 2, 3].map(() => get(fixture, { topics: named('new') })));
  assert.equal(new Set(answers.map((answer) => answer.topics[0]?.topicId)).size, 1);
  for (const answer of answers) assert.deepEqual(codes(answer), [['new', 'NONE']]);
});

test('invalid and colliding names get INVALID_TOPIC_EXCEPTION (for a collision, Kafka returns a retriable code)', async () => {
  const fixture = await adminFixture();
  await createTopics(fixture, { a_b: 1 });
  for (const allowAutoTopicCreation of [true, false]) {
    const names = ['a b', '', '..', 'é'];
    const answer = await get(fixture, { topics: named(...names), allowAutoTopicCreation });
    assert.deepEqual(
      codes(answer),
      names.map((name) => [name, 'INVALID_TOPIC_EXCEPTION']),
    );
  }
  assert.deepEqual(codes(await get(fixture, { topics: named('a.b') })), [['a.b', 'INVALID_TOPIC_EXCEPTION']]);
});

test('Metadata does not create internal topics', async () => {
  const fixture = await adminFixture();
  const answer = await get(fixture, { topics: named('__consumer_offsets') });
  assert.deepEqual(codes(answer), [['__consumer_offsets', 'UNKNOWN_TOPIC_OR_PARTITION']]);
  assert.equal(answer.topics[0]?.isInternal, true);
});

test('authorized operations are -2147483648 unless the request asks for them', async () => {
  const fixture = await adminFixture();
  await createTopics(fixture, { a: 1 });
  const plain = await get(fixture, { topics: named('a') }, 10);
  assert.deepEqual(
    [plain.topics[0]?.topicAuthorizedOperations, plain.clusterAuthorizedOperations],
    [-2147483648, -2147483648],
  );
  const asked = await get(
    fixture,
    { topics: named('a'), includeTopicAuthorizedOperations: true, includeClusterAuthorizedOperations: true },
    10,
  );
  assert.deepEqual(
    [asked.topics[0]?.topicAuthorizedOperations, asked.clusterAuthorizedOperations],
    [3576, 8096],
  );
});
