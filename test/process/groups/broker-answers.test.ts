// Compares a Caudal broker over the wire with the group state machine, which is itself compared with Apache Kafka. Also tests that
// offsets survive a restart and are deleted with their topic.

import assert from 'node:assert/strict';
import test from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import { errorCode, errorName } from '../../../common/protocol/error-codes.ts';
import {
  findCoordinatorApi,
  findCoordinatorRequest,
} from '../../../common/protocol/generated/find-coordinator.ts';
import { metadataApi, metadataRequest } from '../../../common/protocol/generated/metadata.ts';
import { offsetCommitApi, offsetCommitRequest } from '../../../common/protocol/generated/offset-commit.ts';
import { offsetFetchApi, offsetFetchRequest } from '../../../common/protocol/generated/offset-fetch.ts';
import { zeroUuid } from '../../../common/base/uuid.ts';
import type { Uuid } from '../../../common/base/brand.ts';
import { type CaudalPeer, startCaudal } from '../../support/caudal.ts';
import { WireClient } from '../../support/wire/client.ts';
import { conversation } from '../../support/groups/conversation.ts';
import { MachineSide, WireSide } from '../../support/groups/group-side.ts';

const settings = { 'group.initial.rebalance.delay.ms': '0', 'offsets.topic.num.partitions': '7' };

async function withBroker(work: (broker: CaudalPeer) => Promise<void>): Promise<void> {
  const broker = await startCaudal({ settings });
  try {
    await work(broker);
  } finally {
    await broker.remove();
  }
}

test('a broker gives the same responses as the group state machine', () =>
  withBroker(async (broker) => {
    const client = await WireClient.connect(broker.bootstrap);
    await client.createTopic('t', { partitions: 3 });
    await client.createTopic('u');
    const wire = await WireSide.connect(broker.bootstrap);
    const theirs = await conversation(wire);
    const ours = await conversation(new MachineSide());
    assert.deepEqual(theirs, ours);
    await wire.close();
    await client.close();
  }));

test('FindCoordinator finds one or several coordinators per request', () =>
  withBroker(async (broker) => {
    const { connection } = await WireClient.connect(broker.bootstrap);
    const [host, port] = broker.bootstrap.split(':');
    for (const apiVersion of [0, 3]) {
      const one = await connection.request(
        findCoordinatorApi,
        apiVersion,
        findCoordinatorRequest({ key: 'a' }),
      );
      assert.deepEqual([one.errorCode, one.host, one.port], [0, host, Number(port)]);
    }
    const keys = ['a', 'b', 'k'.repeat(200)];
    for (const apiVersion of [4, 6]) {
      const request = findCoordinatorRequest({ coordinatorKeys: keys });
      const { coordinators } = await connection.request(findCoordinatorApi, apiVersion, request);
      assert.deepEqual(
        coordinators.map((one) => [one.key, one.errorCode, one.host, one.port]),
        keys.map((key) => [key, 0, host, Number(port)]),
      );
      const none = await connection.request(findCoordinatorApi, apiVersion, findCoordinatorRequest());
      assert.deepEqual(none.coordinators, []);
      const codes = [1, 2].map(async (keyType) => {
        const other = findCoordinatorRequest({ keyType, coordinatorKeys: ['x'] });
        const [found] = (await connection.request(findCoordinatorApi, apiVersion, other)).coordinators;
        return errorName(found!.errorCode);
      });
      assert.deepEqual(
        await Promise.all(codes),
        ['NONE', 'INVALID_REQUEST'],
        'a transactional id, but no share partition',
      );
    }
    await connection.close();
  }));

async function commit(client: WireClient, topicId: Uuid, committedOffset: number): Promise<string> {
  const partitions = [
    { partitionIndex: 0, committedOffset, committedLeaderEpoch: 2, committedMetadata: 'text' },
  ];
  const request = offsetCommitRequest({ groupId: 'g', topics: [{ topicId, name: '', partitions }] });
  const answer = await client.connection.request(offsetCommitApi, 10, request);
  return errorName(answer.topics[0]!.partitions[0]!.errorCode);
}

/** Returns `[error, offset]` for partition 0 of the topic. For null, returns only the number of topics. */
async function fetched(client: WireClient, topicId: Uuid | null): Promise<readonly [string, number]> {
  const topics = topicId === null ? null : [{ topicId, name: '', partitionIndexes: [0] }];
  const request = offsetFetchRequest({
    groups: [{ groupId: 'g', memberId: null, memberEpoch: -1, topics }],
    requireStable: true,
  });
  const answer = await client.connection.request(offsetFetchApi, 10, request);
  const [group] = answer.groups;
  // While the broker loads its groups, the response must be an error and not "no offset".
  if (group!.errorCode === errorCode.COORDINATOR_LOAD_IN_PROGRESS)
    return sleep(20).then(() => fetched(client, topicId));
  assert.equal(group!.errorCode, errorCode.NONE);
  if (topicId === null) return ['all', group!.topics.length];
  const [one] = group!.topics[0]!.partitions;
  return [errorName(one!.errorCode), Number(one!.committedOffset)];
}

async function topicIdOf(client: WireClient, name: string): Promise<Uuid> {
  const request = metadataRequest({ topics: [{ topicId: zeroUuid, name }] });
  const answer = await client.connection.request(metadataApi, 12, request);
  return answer.topics[0]!.topicId;
}

test('offsets survive a stop and a kill of the broker; a new topic with the same name does not get them', () =>
  withBroker(async (broker) => {
    let client = await WireClient.connect(broker.bootstrap);
    await client.createTopic('t');
    const id = await topicIdOf(client, 't');
    await client.connection.request(
      findCoordinatorApi,
      4,
      findCoordinatorRequest({ coordinatorKeys: ['g'] }),
    );
    assert.deepEqual(await fetched(client, id), ['NONE', -1]);
    assert.equal(await commit(client, id, 41), 'NONE');
    await client.close();
    await broker.stop();
    await broker.start();
    client = await WireClient.connect(broker.bootstrap);
    assert.deepEqual(await fetched(client, id), ['NONE', 41]);
    assert.equal(await commit(client, id, 42), 'NONE');
    await client.close();
    await broker.kill();
    await broker.start();
    client = await WireClient.connect(broker.bootstrap);
    assert.deepEqual(await fetched(client, id), ['NONE', 42]);
    assert.deepEqual(await fetched(client, null), ['all', 1]);
    await client.deleteTopic('t');
    assert.deepEqual(await fetched(client, id), ['UNKNOWN_TOPIC_ID', -1]);
    assert.equal(await commit(client, id, 43), 'UNKNOWN_TOPIC_ID');
    await client.createTopic('t');
    assert.deepEqual(await fetched(client, await topicIdOf(client, 't')), ['NONE', -1]);
    assert.deepEqual(await fetched(client, null), ['all', 0]);
    await client.close();
  }));

test('__consumer_offsets is an internal topic, and clients cannot write to it', () =>
  withBroker(async (broker) => {
    const client = await WireClient.connect(broker.bootstrap);
    await client.connection.request(
      findCoordinatorApi,
      4,
      findCoordinatorRequest({ coordinatorKeys: ['g'] }),
    );
    const request = metadataRequest({ topics: [{ topicId: zeroUuid, name: '__consumer_offsets' }] });
    const [topic] = (await client.connection.request(metadataApi, 12, request)).topics;
    assert.deepEqual([topic!.isInternal, topic!.partitions.length], [true, 7]);
    const answer = await client.produce('__consumer_offsets', new Uint8Array(0));
    assert.equal(errorName(answer.errorCode), 'INVALID_TOPIC_EXCEPTION');
    await client.close();
  }));
