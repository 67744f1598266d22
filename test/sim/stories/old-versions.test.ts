/** Requests in the versions that Kafka 4 does not have, on whole brokers. test/process/traps/old-versions compares them with Kafka 3.9. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { createAcls } from '../../../client/admin/acls.ts';
import { offsetsTopicName } from '../../../broker/host/coordinator/internal-topics.ts';
import { errorName } from '../../../common/protocol/error-codes.ts';
import { allApis } from '../../../common/protocol/generated/all.ts';
import { apiVersionsApi, apiVersionsRequest } from '../../../common/protocol/generated/api-versions.ts';
import { createTopicsApi } from '../../../common/protocol/generated/create-topics.ts';
import { deleteTopicsApi, deleteTopicsRequest } from '../../../common/protocol/generated/delete-topics.ts';
import { joinGroupApi, joinGroupRequest } from '../../../common/protocol/generated/join-group.ts';
import {
  listOffsetsApi,
  listOffsetsRequest,
  listOffsetsRequestPartition,
} from '../../../common/protocol/generated/list-offsets.ts';
import { metadataApi, metadataRequest } from '../../../common/protocol/generated/metadata.ts';
import {
  offsetCommitApi,
  offsetCommitRequest,
  offsetCommitRequestPartition,
  offsetCommitRequestTopic,
} from '../../../common/protocol/generated/offset-commit.ts';
import { offsetFetchApi, offsetFetchRequest } from '../../../common/protocol/generated/offset-fetch.ts';
import { produceApi } from '../../../common/protocol/generated/produce.ts';
import { play as playSecured, untilRules, type User } from '../access/secured-cluster.ts';
import { errorsIn, rule } from '../../support/access-rules.ts';
import { FoldingTopic } from '../fold/folding-topic.ts';
import { scenario as withBucket, tiered } from '../remote/tiered-fixture.ts';
import { type ScenarioClient, readers } from '../scenario/scenario-client.ts';
import { type Actors, scenario, scenarioWith } from '../scenario/scenario.ts';
import { orders } from '../scenario/scripted-cluster.ts';
import { askBroker } from '../world/sim-request.ts';
import { createTopicsOf, offsetCommitOf } from '../../support/wire/requests.ts';

const latest = -1;
const earliest = -2;

/** Returns the offsets, or the name of the error code. */
async function segments(
  client: ScenarioClient,
  id: number,
  timestamp: number,
  partitionIndex = 0,
): Promise<unknown> {
  const partitions = [listOffsetsRequestPartition({ partitionIndex, timestamp, maxNumOffsets: 100 })];
  const request = listOffsetsRequest({ replicaId: -1, topics: [{ name: orders, partitions }] });
  const { topics } = await client.ask(id, { api: listOffsetsApi, version: 0, request });
  const { errorCode, oldStyleOffsets } = topics[0]!.partitions[0]!;
  return errorCode === 0 ? oldStyleOffsets : errorName(errorCode);
}

interface OldCommit {
  readonly committedOffset: number;
  readonly version?: number;
  readonly groupId?: string;
  readonly partitionIndex?: number;
  readonly commitTimestamp?: number;
}

/** Returns the name of the error code. */
async function commit(
  client: ScenarioClient,
  id: number,
  { version = 0, groupId = readers, ...fields }: OldCommit,
): Promise<string> {
  const topics = [
    offsetCommitRequestTopic({ name: orders, partitions: [offsetCommitRequestPartition(fields)] }),
  ];
  const request = offsetCommitRequest({ groupId, topics });
  const response = await client.ask(id, { api: offsetCommitApi, version, request });
  return errorName(response.topics[0]!.partitions[0]!.errorCode);
}

/** Returns the offset from OffsetFetch 0, or the name of the error code. */
async function committed(client: ScenarioClient, id: number, groupId = readers): Promise<unknown> {
  const request = offsetFetchRequest({ groupId, topics: [{ name: orders, partitionIndexes: [0] }] });
  const { topics } = await client.ask(id, { api: offsetFetchApi, version: 0, request });
  const { errorCode, committedOffset } = topics[0]!.partitions[0]!;
  return errorCode === 0 ? committedOffset : errorName(errorCode);
}

async function disableOldVersions({ cluster }: Actors, id: number): Promise<void> {
  await cluster.stop(id);
  await cluster.startWith(id, ['caudal.old.protocol.enable=false']);
  await cluster.untilWhole();
}

scenario(
  'offsets of version 0 work on every broker, also before the offsets topic exists',
  async ({ cluster, client }) => {
    await cluster.create(orders, [1, 2, 3]);
    assert.deepEqual(cluster.partitions(offsetsTopicName), []);
    assert.equal(await committed(client, 2), 'UNKNOWN_TOPIC_OR_PARTITION');
    for (const id of [1, 2, 3]) {
      assert.equal(await commit(client, id, { committedOffset: id }), 'NONE');
      for (const other of [1, 2, 3]) assert.equal(await committed(client, other), id);
      assert.equal(
        await client.committed(cluster.partition(offsetsTopicName).leader),
        id,
        'a new client reads it',
      );
    }
  },
);

scenario(
  'pipelined commits of version 0 wait for a new coordinator, and keep their order',
  async ({ cluster, client }) => {
    await cluster.create(orders, [1, 2, 3]);
    await commit(client, 1, { committedOffset: 0 });
    const coordinator = cluster.partition(offsetsTopicName).leader;
    const other = (coordinator % 3) + 1;
    await client.keepConnection(other);
    cluster.kill(coordinator);
    const first = commit(client, other, { committedOffset: 1 });
    // The second commit could succeed at once, while the first one still waits for its retry.
    await cluster.until(() => ![coordinator, -1].includes(cluster.partition(offsetsTopicName, other).leader));
    const second = commit(client, other, { committedOffset: 2 });
    assert.deepEqual(await Promise.all([first, second]), ['NONE', 'NONE']);
    assert.equal(await committed(client, other), 2);
  },
);

scenario(
  'commits of version 0 that their client has given up do not overwrite its later commit',
  async ({ cluster, client }) => {
    await cluster.create(orders, [1, 2, 3]);
    await commit(client, 1, { committedOffset: 0 });
    const coordinator = cluster.partition(offsetsTopicName).leader;
    const [relay, other] = [1, 2, 3].filter((id) => id !== coordinator) as [number, number];
    await committed(client, relay);
    cluster.cut(relay, coordinator);
    const connection = await client.keepConnection(relay);
    const givenUp = [1, 2, 3].map((committedOffset) =>
      assert.rejects(commit(client, relay, { committedOffset }), { name: 'PeerError' }),
    );
    await cluster.world.sleep(500);
    connection.close();
    await Promise.all(givenUp);
    await cluster.stop(coordinator);
    assert.equal(await commit(client, other, { committedOffset: 9 }), 'NONE');
    await cluster.world.sleep(30_000);
    assert.equal(await committed(client, other), 9);
  },
);

scenario(
  'commits of version 0 are relayed although their client does not wait for the responses',
  async ({ cluster, client }) => {
    await cluster.create(orders, [1, 2, 3]);
    await commit(client, 1, { committedOffset: 0 });
    const coordinator = cluster.partition(offsetsTopicName).leader;
    const relay = (coordinator % 3) + 1;
    await committed(client, relay);
    cluster.cut(relay, coordinator);
    const connection = await client.keepConnection(relay);
    const sent = [1, 2, 3].map((committedOffset) =>
      assert.rejects(commit(client, relay, { committedOffset }), { name: 'PeerError' }),
    );
    await cluster.world.sleep(200);
    connection.close();
    await Promise.all(sent);
    await cluster.world.sleep(200);
    cluster.heal();
    await cluster.world.sleep(3_000);
    assert.equal(await committed(client, coordinator), 3);
  },
);

scenario(
  'a commit of version 0 cannot move the offset of a group that has members',
  async ({ cluster, client }) => {
    await cluster.create(orders, [1, 2, 3]);
    await commit(client, 1, { committedOffset: 0 });
    const protocols = [{ name: 'range', metadata: new Uint8Array(0) }];
    const request = joinGroupRequest({
      groupId: readers,
      sessionTimeoutMs: 30_000,
      protocolType: 'consumer',
      protocols,
    });
    const joined = await client.ask(cluster.partition(offsetsTopicName).leader, {
      api: joinGroupApi,
      version: 0,
      request,
    });
    assert.equal(errorName(joined.errorCode), 'NONE');
    for (const id of [1, 2, 3]) {
      assert.equal(await commit(client, id, { committedOffset: 1 }), 'UNKNOWN_MEMBER_ID');
      assert.equal(await committed(client, id), 0);
    }
  },
);

scenario(
  'a commit of version 0 fails in time while no coordinator can be elected',
  async ({ cluster, client }) => {
    await cluster.create(orders, [1, 2, 3]);
    await commit(client, 1, { committedOffset: 0 });
    const other = (cluster.partition(offsetsTopicName).leader % 3) + 1;
    cluster.kill(...[1, 2, 3].filter((id) => id !== other));
    assert.equal(await commit(client, other, { committedOffset: 1 }), 'COORDINATOR_NOT_AVAILABLE');
  },
);

scenario(
  'a broker serves old versions while its coordinator and its controller refuse them',
  async (actors) => {
    const { cluster, client } = actors;
    await cluster.create(orders, [1, 2, 3]);
    await commit(client, 1, { committedOffset: 0 });
    await disableOldVersions(actors, 2);
    await disableOldVersions(actors, 3);
    await cluster.stop(1);
    await cluster.until(() => cluster.controller > 1);
    await cluster.start([1]);
    await cluster.untilWhole();
    assert.notEqual(cluster.partition(offsetsTopicName).leader, 1);
    assert.notEqual(cluster.controller, 1);

    assert.equal(await commit(client, 1, { committedOffset: 7 }), 'NONE');
    assert.equal(await committed(client, 1), 7);
    assert.equal(errorName((await client.at(1).requestTopic('old', { version: 0 })).errorCode), 'NONE');
    const request = deleteTopicsRequest({ topicNames: ['old'], timeoutMs: 10_000 });
    const deleted = await client.ask(1, { api: deleteTopicsApi, version: 0, request });
    assert.equal(errorName(deleted.responses[0]!.errorCode), 'NONE');
    assert.deepEqual(cluster.partitions('old'), []);
  },
);

scenarioWith('caudal.old.protocol.enable=false')(
  'without old versions, a broker answers as Kafka 4 does',
  async ({ cluster, client }) => {
    await cluster.create(orders, [1, 2, 3]);
    const { apiKeys } = await client.ask(1, {
      api: apiVersionsApi,
      version: 0,
      request: apiVersionsRequest(),
    });
    for (const api of allApis.filter(({ oldestVersion }) => oldestVersion !== undefined)) {
      const listed = apiKeys.find(({ apiKey }) => apiKey === api.key)!;
      assert.equal(listed.minVersion, api === produceApi ? 0 : api.minVersion, api.name);
    }
    await assert.rejects(segments(client, 1, latest), { name: 'PeerError' });
    await assert.rejects(commit(client, 1, { committedOffset: 1 }), { name: 'PeerError' });
    const answer = await client.at(1).produce(orders, null, { version: 2, acks: 1 });
    assert.equal(errorName(answer.errorCode), 'UNSUPPORTED_VERSION');
  },
);

scenarioWith('offsets.retention.minutes=2', 'offsets.retention.check.interval.ms=1000')(
  'the retention of an offset counts from its commit, whatever the timestamp of OffsetCommit 1 is',
  async ({ cluster, client }) => {
    await cluster.create(orders, [1, 2, 3]);
    await committed(client, 1);
    const coordinator = cluster.partition(offsetsTopicName).leader;
    const now = cluster.machine(coordinator).clock.wall();
    const times = { zero: 0, none: -1, future: now + 86_400_000 };
    for (const [groupId, commitTimestamp] of Object.entries(times))
      assert.equal(
        await commit(client, coordinator, { version: 1, groupId, commitTimestamp, committedOffset: 0 }),
        'NONE',
      );
    const kept = async (): Promise<boolean[]> =>
      Promise.all(Object.keys(times).map(async (groupId) => (await committed(client, 1, groupId)) === 0));
    await cluster.world.sleep(110_000);
    assert.deepEqual(await kept(), [true, true, true]);
    await cluster.world.sleep(20_000);
    assert.deepEqual(await kept(), [false, false, false]);
  },
);

scenario(
  'the order barrier waits for a group whose OffsetCommit 1 has an old timestamp, and leaves ListOffsets 0 as it is',
  async (actors) => {
    const { cluster, client } = actors;
    const topic = await FoldingTopic.create(actors, [[1], [1]], {
      'min.insync.replicas': 1,
      'caudal.ordering': 'strict',
    });
    for (const value of ['read', 'old']) await topic.send({ partition: 1, value });
    await committed(client, 1);
    const coordinator = cluster.partition(offsetsTopicName).leader;
    const commitAt = (committedOffset: number): Promise<string> =>
      commit(client, coordinator, { version: 1, partitionIndex: 1, commitTimestamp: 0, committedOffset });
    assert.equal(await commitAt(1), 'NONE');
    await topic.change(1, 'drain');
    await topic.send({ partition: 1, value: 'new' });
    await cluster.world.sleep(10_000);
    assert.deepEqual(await client.read(1), []);
    assert.equal(await client.latestOffset(1), 1);
    assert.deepEqual(await segments(client, 1, latest), [1, 0]);
    assert.equal(await commitAt(2), 'NONE');
    await cluster.world.sleep(10_000);
    assert.deepEqual(await client.read(1), ['new']);
  },
);

scenario(
  'a response of ListOffsets 0 has a limit, and still has an offset for each partition',
  async ({ cluster, client }) => {
    await cluster.create(orders, [1, 2, 3], { 'segment.ms': '5000' });
    for (const value of ['a', 'b', 'c', 'd', 'e', 'f', 'g', 'h', 'i']) {
      await client.write(1, value);
      await cluster.world.sleep(6_000);
    }
    const partitions = Array.from({ length: 10_002 }, () =>
      listOffsetsRequestPartition({ timestamp: latest, maxNumOffsets: 2 ** 31 - 1 }),
    );
    const request = listOffsetsRequest({ replicaId: -1, topics: [{ name: orders, partitions }] });
    const { topics } = await client.ask(1, { api: listOffsetsApi, version: 0, request });
    assert.deepEqual(
      topics[0]!.partitions.slice(9_999).map(({ oldStyleOffsets }) => oldStyleOffsets),
      [[9, 8, 7, 6, 5, 4, 3, 2, 1, 0], [9], [9]],
    );
  },
);

scenario(
  'ListOffsets 0 finds segments by their last write, and ends at the high watermark',
  async ({ cluster, client }) => {
    await cluster.create(orders, [1, 2, 3], { 'segment.ms': '5000' });
    const times: number[] = [];
    for (const value of ['a', 'b', 'c']) {
      times.push(cluster.machine(1).clock.wall() - 1);
      await client.write(1, value);
      await cluster.world.sleep(6_000);
    }
    assert.deepEqual(await Promise.all(times.map((time) => segments(client, 1, time))), [[], [0], [1, 0]]);
    assert.equal(await segments(client, 2, latest), 'NOT_LEADER_OR_FOLLOWER');
    cluster.cut(1, 3);
    assert.equal(await client.write(1, 'not replicated', { acks: 1 }), 3);
    assert.deepEqual(await segments(client, 1, latest), [3, 2, 1, 0]);
  },
);

withBucket('ListOffsets 0 includes the records in the bucket', async (fixture) => {
  await fixture.cluster.create(orders, [1, 2, 3], tiered);
  await fixture.writeObjects(2, 1, 2, 3);
  const { client, leader } = fixture;
  assert.deepEqual(await segments(client, leader, earliest), [0]);
  assert.deepEqual(await segments(client, leader, latest), [4, 0]);
  assert.deepEqual(await segments(client, leader, 1), [0]);
  await fixture.deleteBefore(1);
  assert.deepEqual(await segments(client, leader, earliest), [1]);
});

scenario('Metadata 0 names only brokers that it lists', async ({ cluster, client }) => {
  await cluster.create(orders, [1, 2, 3]);
  await cluster.create('single', [3]);
  await cluster.stop(3);
  await cluster.until(() =>
    cluster
      .broker(1)
      .metadata.image()
      .brokers.values()
      .some(({ fenced }) => fenced),
  );
  const described = async (version: number, name: string): Promise<unknown> => {
    const request = metadataRequest({ topics: version === 0 ? [] : null });
    const { topics } = await client.ask(1, { api: metadataApi, version, request });
    const { errorCode, leaderId, replicaNodes, isrNodes } = topics.find((topic) => topic.name === name)!
      .partitions[0]!;
    return [errorName(errorCode), leaderId, replicaNodes, isrNodes];
  };
  assert.deepEqual(await described(0, orders), ['REPLICA_NOT_AVAILABLE', 1, [1, 2], [1, 2]]);
  assert.deepEqual(await described(0, 'single'), ['LEADER_NOT_AVAILABLE', -1, [], []]);
  assert.deepEqual(await described(1, orders), ['NONE', 1, [1, 2, 3], [1, 2]]);
});

scenario(
  'ListOffsets 0 has the ends of version 1 in a folded and in a reopened partition',
  async (actors) => {
    const { client } = actors;
    const topic = await FoldingTopic.create(actors, [
      [1, 2, 3],
      [2, 3, 1],
    ]);
    const assertSameEnds = async (): Promise<void> => {
      for (const timestamp of [earliest, latest]) {
        const partitions = [listOffsetsRequestPartition({ partitionIndex: 1, timestamp })];
        const request = listOffsetsRequest({ replicaId: -1, topics: [{ name: orders, partitions }] });
        const { topics } = await client.ask(2, { api: listOffsetsApi, version: 1, request });
        const old = (await segments(client, 2, timestamp, 1)) as number[];
        assert.equal(old[0], topics[0]!.partitions[0]!.offset);
      }
    };
    await client.write(2, 'before', { partition: 1 });
    await topic.change(1, 'drain');
    await assertSameEnds();
    await topic.change(1, 'gone', 0);
    assert.equal(await topic.askGrowth(2), 'NONE');
    await topic.until('undo');
    assert.equal(typeof (await client.write(2, 'after', { partition: 1 })), 'number');
    await assertSameEnds();
    assert.notDeepEqual(await segments(client, 2, earliest, 1), [0]);
    await topic.delete();
  },
);

test('a broker relays offsets of version 0 only with the rights of the client', () =>
  playSecured(
    async (three, { admin, ada, eve }) => {
      await admin.client.cluster.askAdmin(
        createTopicsApi,
        createTopicsOf([orders], { replicationFactor: 3 }),
      );
      await createAcls(admin.client.cluster, [rule('Group'), rule('Topic', { principal: 'User:ada' })]);
      await untilRules(three, 2);
      const fetch = offsetFetchRequest({
        groupId: readers,
        topics: [{ name: orders, partitionIndexes: [0] }],
      });
      for (const address of ['10.0.0.1', '10.0.0.2', '10.0.0.3']) {
        const commitAs = async ({ ports }: User, offset: number): Promise<string[]> => {
          const request = offsetCommitOf({ groupId: readers, topic: orders, offsets: [offset] });
          return errorsIn(await askBroker(ports, address, { api: offsetCommitApi, version: 0, request }));
        };
        const readAs = async ({ ports }: User): Promise<unknown> => {
          const response = await askBroker(ports, address, {
            api: offsetFetchApi,
            version: 0,
            request: fetch,
          });
          return [response.topics[0]!.partitions[0]!.committedOffset, errorsIn(response)];
        };
        assert.deepEqual(await commitAs(ada, 5), []);
        assert.deepEqual(await commitAs(eve, 6), ['TOPIC_AUTHORIZATION_FAILED']);
        assert.deepEqual(await readAs(ada), [5, []]);
        assert.deepEqual(await readAs(eve), [-1, ['TOPIC_AUTHORIZATION_FAILED']]);
      }
    },
    ['offsets.topic.num.partitions=1'],
  ));
