// Share sessions and share partitions while connections, leaders and the stored state change.

import assert from 'node:assert/strict';
import { mock, test } from 'node:test';
import { shareLimits } from '../../../broker/limits.ts';
import { createAcls, deleteAcls } from '../../../client/admin/acls.ts';
import { createTopics } from '../../../client/admin/admin.ts';
import { alterQuotas } from '../../../client/admin/quotas.ts';
import { errorName } from '../../../common/protocol/error-codes.ts';
import { rule } from '../../support/access-rules.ts';
import { batchOf, record } from '../../support/wire/batch.ts';
import { play, untilRules } from '../access/secured-cluster.ts';
import { SimShareSession, verdicts } from '../world/sim-share-session.ts';
import { groupId, offsetsOf, queueSettings, QueueFixture, span, topic } from './queue-fixture.ts';

test('a wrong epoch, id or mode gets its error and changes nothing, and the sessions have a limit', () =>
  QueueFixture.play({ brokers: ['group.share.max.share.sessions=1'] }, async (fixture) => {
    await fixture.produce(2);
    const ada = await fixture.member('ada');
    const bob = await fixture.member('bob');
    assert.equal((await ada.fetch({ shareSessionEpoch: 1 })).error, 'SHARE_SESSION_NOT_FOUND');
    assert.equal(await ada.close(), 'SHARE_SESSION_NOT_FOUND');
    const { records } = await ada.fetch();
    const accepted = verdicts(records, 'accept');
    for (const wrong of [
      { shareSessionEpoch: 0 },
      { groupId: null },
      { memberId: '' },
      { memberId: 'x'.repeat(37) },
      { shareAcquireMode: 2 },
    ])
      assert.equal((await ada.fetch(wrong, accepted)).error, 'INVALID_REQUEST');
    for (const shareSessionEpoch of [0, 2, -2])
      assert.equal(await ada.acknowledge(accepted, { shareSessionEpoch }), 'INVALID_SHARE_SESSION_EPOCH');
    assert.equal((await bob.fetch()).error, 'SHARE_SESSION_LIMIT_REACHED');
    ada.epoch = 0;
    assert.deepEqual((await ada.fetch()).records, [], 'a new session of the member keeps its locks');
    assert.equal(await ada.close(accepted.slice(0, 1)), 'NONE');
    assert.deepEqual((await bob.fetch()).records, records.slice(1));
  }));

test('a fetch acquires nothing while responses have no memory, and gets the records afterwards', () =>
  QueueFixture.play({}, async (fixture) => {
    await fixture.append(batchOf([record('v'.repeat(100_000), { timestamp: -1 })]));
    const { responses } = fixture.leader.budgets;
    const { limit } = responses;
    const ada = await fixture.member('ada');
    responses.charge(limit);
    assert.deepEqual(offsetsOf(await ada.fetch()), []);
    assert.equal(responses.measures.slowed, 1);
    responses.release(limit);
    assert.deepEqual(offsetsOf(await ada.fetch()), [0]);
    assert.equal(responses.used, 0);
  }));

test('a closed connection ends its session and releases its records, also those of a partition that it has left', () =>
  QueueFixture.play({}, async (fixture) => {
    await fixture.produce(3);
    const ada = await fixture.member('ada');
    const bob = await fixture.member('bob');
    const { records } = await ada.fetch();
    await ada.fetch({ forgottenTopicsData: [{ topicId: fixture.keys[0]!.topicId, partitions: [0] }] });
    const waiting = bob.fetch({ maxWaitMs: 20_000 });
    await fixture.sleep(500);
    ada.disconnect();
    assert.deepEqual((await waiting).records, records, 'the lost delivery does not count');
    assert.equal(fixture.leader.shareLeader()!.sessions.size, 1);
  }));

test('a change of the leader answers a waiting fetch at once, with the new leader, which has the confirmed state', () =>
  QueueFixture.play({}, async (fixture) => {
    await fixture.produce(4);
    const ada = await fixture.member('ada');
    const bob = await fixture.member('bob');
    const { records } = await ada.fetch();
    await ada.acknowledge([...verdicts([records[1]!], 'accept'), ...verdicts([records[2]!], 'release')]);
    assert.deepEqual(offsetsOf(await bob.fetch()), [2]);
    const waiting = bob.fetch({ maxWaitMs: 20_000 });
    await fixture.sleep(500);
    const began = fixture.now;
    const stopped = fixture.leader.stop();
    const { error, response } = await waiting;
    assert.equal(error, 'NOT_LEADER_OR_FOLLOWER');
    assert.ok(fixture.now - began < 1_000);
    assert.equal(response.responses[0]!.partitions[0]!.currentLeader.leaderId, 3);
    assert.deepEqual(
      response.nodeEndpoints.map(({ host }) => host),
      ['10.0.0.3'],
    );
    await stopped;
    const again = await (await fixture.member('ada')).fetch({ maxWaitMs: 10_000 });
    assert.deepEqual(
      again.records.map(({ offset, deliveryCount }) => [offset, deliveryCount]),
      [
        [0, 1],
        [2, 2],
        [3, 1],
      ],
    );
  }));

test('an acknowledgement is confirmed only when its state is committed, and one write is in flight', () =>
  QueueFixture.play({}, async (fixture) => {
    await fixture.produce(10);
    const members = await Promise.all(span(0, 10).map((index) => fixture.member(`member-${index}`)));
    const fetched = await Promise.all(
      members.map((member) => member.fetch({ maxRecords: 1, shareAcquireMode: 1 })),
    );
    const { shareStates } = fixture.leader;
    const write = shareStates.write.bind(shareStates);
    let writes = 0;
    shareStates.write = async (command, isWanted) => {
      writes++;
      await fixture.sleep(1_000);
      return write(command, isWanted);
    };
    const began = fixture.now;
    const waits = members.map(async (member, index) => {
      await fixture.sleep(10 * index);
      assert.equal(await member.acknowledge(verdicts(fetched[index]!.records, 'accept')), 'NONE');
      return Math.floor((fixture.now - began) / 1_000);
    });
    assert.deepEqual(await Promise.all(waits), [1, ...Array<number>(9).fill(2)]);
    assert.equal(writes, 2);
    assert.equal(await fixture.storedStart(), 10);
  }));

test('after a reset, a new member gets the records from the new start, and an old session is fenced', () =>
  QueueFixture.play({}, async (fixture) => {
    await fixture.produce(6);
    const ada = await fixture.member('ada');
    await ada.close(verdicts((await ada.fetch()).records, 'accept'));
    await fixture.reset(2);
    const bob = await fixture.member('bob');
    const { records } = await bob.fetch();
    assert.deepEqual(offsetsOf({ records }), span(2, 6));
    await fixture.reset(1);
    assert.equal(await bob.acknowledge(verdicts(records, 'accept')), 'NOT_LEADER_OR_FOLLOWER');
    assert.deepEqual(offsetsOf(await bob.fetch()), span(1, 6));
  }));

test('a group that was deleted delivers nothing, and starts again if it returns with the same state epoch', () =>
  QueueFixture.play({}, async (fixture) => {
    await fixture.produce(3);
    /** The first record stays unfinished, so the start offset does not show the change. */
    const consume = async (): Promise<number[]> => {
      const member = await fixture.member('ada');
      const fetched = await member.fetch();
      await member.close(verdicts(fetched.records.slice(1), 'accept'));
      return offsetsOf(fetched);
    };
    assert.deepEqual(await consume(), [0, 1, 2]);
    await fixture.leader.shareStates.delete(fixture.keys[0]!);
    await fixture.reset(0, 1);
    assert.deepEqual(await consume(), [0, 1, 2]);
    await fixture.leader.shareStates.delete(fixture.keys[0]!);
    await fixture.produce(1);
    assert.equal((await (await fixture.member('bob')).fetch()).error, 'UNKNOWN_TOPIC_OR_PARTITION');
  }));

test('an idle share partition is dropped, and a description loads it again', (t) =>
  QueueFixture.play({ placement: [2] }, async (fixture) => {
    const { idlePartitionMs } = shareLimits;
    t.after(() => Object.assign(shareLimits, { idlePartitionMs }));
    Object.assign(shareLimits, { idlePartitionMs: 2_000 });
    const written = fixture.three.machines[0]!.clock.wall();
    await fixture.produce(10);
    const ada = await fixture.member('ada');
    await ada.close(verdicts((await ada.fetch()).records.slice(1, 5), 'accept'));
    const { partitions } = fixture.leader.shareLeader()!;
    await fixture.three.world.when(() => partitions.all().next().done === true);
    const { ready, locked, members, usefulWorkers, oldestTimestamp } = await fixture.describe();
    assert.deepEqual(
      { ready, locked, members, usefulWorkers, oldestTimestamp },
      { ready: 6, locked: 0, members: 0, usefulWorkers: 6, oldestTimestamp: written },
    );
    assert.equal(errorName((await fixture.describe('unknown')).errorCode), 'UNKNOWN_TOPIC_OR_PARTITION');
    assert.equal(
      errorName((await fixture.describe('workers', '10.0.0.1')).errorCode),
      'NOT_LEADER_OR_FOLLOWER',
    );
    assert.equal(partitions.all().toArray().length, 1);
  }));

test('without a share coordinator, nothing is delivered, and requests that give up leave nothing behind', () =>
  QueueFixture.play(
    { brokers: ['share.coordinator.state.topic.replication.factor=1'], placement: 3 },
    async (fixture) => {
      const coordinator = fixture.leaderId('__share_group_state');
      const key = fixture.keys.find(({ partition }) => fixture.leaderId(topic, partition) !== coordinator)!;
      const id = fixture.leaderId(topic, key.partition);
      await fixture.produce(1, key);
      fixture.kill(coordinator);
      const membership = { groupId, memberId: 'ada', partitions: [key] };
      const ada = await SimShareSession.connect(fixture.ports, `10.0.0.${id}`, membership);
      assert.deepEqual((await ada.fetch()).records, []);
      const described = await fixture.describe('other', `10.0.0.${id}`, key);
      assert.equal(errorName(described.errorCode), 'COORDINATOR_NOT_AVAILABLE');
      await ada.close();
      assert.deepEqual(fixture.three.broker(id).shareLeader()!.partitions.all().toArray(), []);
    },
  ));

test('consumer_byte_rate throttles the members of a share group', () =>
  QueueFixture.play({}, async (fixture) => {
    await alterQuotas(fixture.three.client.cluster, { 'client-id': 'ada' }, { consumer_byte_rate: 1_000 });
    await fixture.produce(2_000);
    const { response } = await (await fixture.member('ada')).fetch();
    assert.ok(response.throttleTimeMs > 1_000);
  }));

test('a member needs Read on the group and the topic, and its id gives another user no power over its records', () =>
  play(async (three, { admin, ada, eve }) => {
    const { cluster } = admin.client;
    await createTopics(cluster, [{ name: topic, partitions: 1, replicationFactor: 3, configs: new Map() }]);
    await three.until(() => three.isInSync(topic));
    const fixture = new QueueFixture(three, admin.ports, cluster);
    await fixture.reset(0);
    await fixture.produce(2);
    const owner = await fixture.member('id', {}, ada.ports);
    const twin = await fixture.member('id', {}, ada.ports);
    const stranger = await fixture.member('id', {}, eve.ports);
    assert.equal((await owner.fetch()).error, 'GROUP_AUTHORIZATION_FAILED');
    await createAcls(cluster, [rule('Group', { operation: 'Read' })]);
    await untilRules(three, 1);
    assert.equal((await owner.fetch()).error, 'TOPIC_AUTHORIZATION_FAILED');
    assert.equal(
      errorName((await new QueueFixture(three, eve.ports, cluster).describe()).errorCode),
      'TOPIC_AUTHORIZATION_FAILED',
    );
    await createAcls(cluster, [rule('Topic', { operation: 'Read' })]);
    await untilRules(three, 2);
    const [first, second] = verdicts((await owner.fetch()).records, 'accept');

    assert.equal(
      await stranger.acknowledge([first!], { shareSessionEpoch: owner.epoch }),
      'SHARE_SESSION_NOT_FOUND',
    );
    assert.deepEqual((await stranger.fetch()).records, []);
    assert.equal(await stranger.close([first!]), 'INVALID_RECORD_STATE');
    assert.equal(await twin.acknowledge([first!], { shareSessionEpoch: owner.epoch++ }), 'NONE');
    twin.disconnect();

    await deleteAcls(cluster, [{ resourceType: 'Topic' }]);
    await untilRules(three, 1);
    await fixture.produce(1);
    const { records, error, acknowledgeError } = await owner.fetch({}, [second!]);
    assert.deepEqual(
      [records, error, acknowledgeError],
      [[], 'TOPIC_AUTHORIZATION_FAILED', 'TOPIC_AUTHORIZATION_FAILED'],
    );
    assert.equal((await fixture.describe()).locked, 1);
  }, queueSettings));

test('a state with an offset out of range fails the fetch, and does not end the broker', () =>
  QueueFixture.play({}, async (fixture) => {
    await fixture.produce(3);
    const stored = { errorCode: 0, errorMessage: null, stateEpoch: 1 };
    const endless = { firstOffset: 1, lastOffset: 2 ** 62, deliveryState: 0, deliveryCount: 1 };
    const ada = await fixture.member('ada');
    for (const state of [
      { ...stored, startOffset: -5, stateBatches: [] },
      { ...stored, startOffset: 2 ** 62, stateBatches: [] },
      { ...stored, startOffset: 0, stateBatches: [endless] },
    ]) {
      const reading = mock.method(fixture.leader.shareStates, 'read', async () => state);
      assert.equal((await ada.fetch({ maxWaitMs: 1_000 })).error, 'UNKNOWN_SERVER_ERROR');
      reading.mock.restore();
    }
    assert.deepEqual(offsetsOf(await ada.fetch({ maxWaitMs: 1_000 })), [0, 1, 2]);
  }));
