// Many monitors ask for long lists at the same moment.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import {
  describeTopicPartitionsApi,
  describeTopicPartitionsRequest,
} from '../../common/protocol/generated/describe-topic-partitions.ts';
import { describeUserScramCredentialsApi } from '../../common/protocol/generated/describe-user-scram-credentials.ts';
import { listConfigResourcesApi } from '../../common/protocol/generated/list-config-resources.ts';
import { listGroupsApi, listGroupsRequest } from '../../common/protocol/generated/list-groups.ts';
import {
  offsetFetchApi,
  type OffsetFetchRequest,
  offsetFetchRequest,
} from '../../common/protocol/generated/offset-fetch.ts';
import { Endpoint, encodeRequest, type MemoryStream } from '../../test/support/server/endpoint.ts';
import { emptyImage } from '../core/metadata/image.ts';
import type { AdminDependencies } from './api/admin-dependencies.ts';
import { listConfigResourcesRoute } from './api/configs/list-config-resources.ts';
import type { GroupDependencies } from './api/groups/group-dependencies.ts';
import { listGroupsRoute } from './api/groups/list-groups.ts';
import { offsetFetchRoute } from './api/groups/offset-fetch.ts';
import { describeUserScramCredentialsRoute } from './api/security/describe-user-scram-credentials.ts';
import { describeTopicPartitionsRoute } from './api/topics/describe-topic-partitions.ts';

const listFrame = encodeRequest({
  api: listGroupsApi,
  version: 4,
  correlationId: 1,
  body: listGroupsRequest(),
});
const offsetsFrame = (groupId: string, topics: OffsetFetchRequest['topics']): Uint8Array =>
  encodeRequest({
    api: offsetFetchApi,
    version: 7,
    correlationId: 1,
    body: offsetFetchRequest({ groupId, topics }),
  });
const longList = Array.from({ length: 2_500 }, () => ({
  groupId: 'g',
  protocolType: '',
  groupState: '',
  groupType: '',
}));

/** Responses about the group `stalled` wait for `commit`. */
function setUp() {
  const streams: MemoryStream[] = [];
  const counts = { built: 0, unsentMax: 0 };
  const { promise: committed, resolve: commit } = Promise.withResolvers<void>();
  const answered = (): number => streams.filter(({ sent }) => sent.length > 0).length;
  const groups = {
    askAll() {
      counts.unsentMax = Math.max(counts.unsentMax, ++counts.built - answered());
      return Promise.resolve([longList]);
    },
    async ask(groupId: string) {
      counts.built++;
      if (groupId === 'stalled') await committed;
      return { errorCode: 0, topics: [] };
    },
    inTurns: (items: unknown[], one: (item: unknown) => Promise<unknown>) => Promise.all(items.map(one)),
  };
  const image = () => ({ ...emptyImage, topics: { ...emptyImage.topics, partitionCount: 5_000 } });
  const configs = { brokerConfig: () => ({ maxRequestPartitionSizeLimit: 2_000 }) };
  const dependencies = { groups, configs, metadata: { image } } as unknown as GroupDependencies &
    AdminDependencies;
  const endpoint = new Endpoint({
    routes: [
      listGroupsRoute(dependencies),
      offsetFetchRoute(dependencies),
      describeUserScramCredentialsRoute(dependencies),
      listConfigResourcesRoute(dependencies),
      describeTopicPartitionsRoute(dependencies),
    ],
  });
  const send = (frame: Uint8Array, count = 1) =>
    Array.from({ length: count }, () => {
      const { stream, connection } = endpoint.connect();
      streams.push(stream);
      stream.deliver(frame);
      return connection;
    });
  const settle = () => endpoint.timers.run({ untilMs: endpoint.timers.nowMs + 60_000 });
  return { counts, answered, send, settle, commit };
}

test('40 monitors get the list of groups, and only a few lists exist at once', async () => {
  const { counts, answered, send, settle } = setUp();
  send(listFrame, 40);
  await settle();
  assert.equal(answered(), 40);
  assert.ok(counts.unsentMax <= 7, `${counts.unsentMax} lists`);
  send(listFrame, 4);
  assert.equal(counts.built, 44, 'later listings start at once again');
});

test('listings of a stalled group wait unbuilt, and hold back neither consumers nor other groups', async () => {
  const { counts, answered, send, settle, commit } = setUp();
  const monitors = send(offsetsFrame('stalled', null), 40);
  await settle();
  assert.equal(counts.built, 5);
  send(offsetsFrame('stalled', []));
  assert.equal(counts.built, 6);
  send(offsetsFrame('other', null));
  await settle();
  assert.equal(answered(), 1);
  for (const connection of monitors.slice(10, 20)) connection.destroy();
  commit();
  await settle();
  assert.deepEqual([counts.built, answered()], [32, 32]);
});

const manyPartitions = Array.from({ length: 300 }, (_, index) => index);

for (const [kind, frame] of Object.entries({
  'the offsets of many named partitions': offsetsFrame(
    'other',
    ['a', 'b'].map((name) => ({ name, partitionIndexes: manyPartitions })),
  ),
  'the partitions of a large cluster': encodeRequest({
    api: describeTopicPartitionsApi,
    version: 0,
    correlationId: 1,
    body: describeTopicPartitionsRequest(),
  }),
  'all users': encodeRequest({
    api: describeUserScramCredentialsApi,
    version: 0,
    correlationId: 1,
    body: { users: null },
  }),
  'all resources with settings': encodeRequest({
    api: listConfigResourcesApi,
    version: 1,
    correlationId: 1,
    body: { resourceTypes: [2] },
  }),
}))
  test(`requests for ${kind} take turns too`, async () => {
    const { counts, answered, send, settle } = setUp();
    send(offsetsFrame('stalled', null), 4);
    send(frame, 10);
    assert.deepEqual([counts.built, answered()], [4, 0]);
    await settle();
    assert.equal(answered(), 10);
  });
