// Tests a rebalance that an administrator requests: members keep their ids and get a new generation or epoch. A rebalance in
// progress is not restarted, and a group without members is not rebalanced.

import assert from 'node:assert/strict';
import test from 'node:test';
import { GroupFixture, joinError } from '../../../test/support/groups/group-fixture.ts';
import type { TopicId } from '../../../common/base/brand.ts';
import { errorName } from '../../../common/protocol/error-codes.ts';

const topicId = 't'.padEnd(22, 'A') as TopicId;

function rebalance(group: GroupFixture, groupId = 'g'): readonly [string, number] {
  const { errorCode, members } = group.do('rebalance', { groupId });
  return [errorName(errorCode), members];
}

test('classic members get REBALANCE_IN_PROGRESS and join again with their ids', () => {
  const group = new GroupFixture();
  const [one, two] = group.stable({}, {});
  assert.deepEqual(rebalance(group), ['NONE', 2]);
  assert.equal(group.state(), 'PreparingRebalance');
  assert.equal(group.heartbeat(one.memberId, one.generationId), 'REBALANCE_IN_PROGRESS');
  assert.deepEqual(
    group.commit({ offsets: [3], memberId: one.memberId, generation: one.generationId }),
    ['NONE'],
    'a member may commit before it joins again',
  );
  const first = group.join({ memberId: one.memberId });
  assert.deepEqual(rebalance(group), ['NONE', 2], 'a rebalance in progress is not restarted');
  assert.equal(joinError(first), 'waits');
  const second = group.join({ memberId: two.memberId });
  assert.deepEqual([joinError(first), joinError(second)], ['NONE', 'NONE']);
  assert.equal(first.answer!.generationId, one.generationId + 1);
});

test('a requested rebalance removes members that do not join before the rebalance timeout', () => {
  const group = new GroupFixture();
  const [one] = group.stable({ rebalanceTimeoutMs: 5_000 }, { rebalanceTimeoutMs: 5_000 });
  rebalance(group);
  const joined = group.join({ memberId: one.memberId });
  group.pass(6_000);
  assert.equal(joinError(joined), 'NONE');
  assert.equal(group.machine.group('g')!.members.size, 1);
});

test('a requested rebalance raises the epoch of a consumer group', () => {
  const group = new GroupFixture();
  group.topics.set('t', topicId, 2);
  const { epoch } = group.beat({ memberId: 'a' });
  assert.deepEqual(rebalance(group), ['NONE', 1]);
  const next = group.beat({ memberId: 'a', epoch });
  assert.deepEqual([next.error, next.epoch], ['NONE', epoch + 1]);
  group.reload();
  assert.equal(group.machine.consumerGroup('g')!.epoch, epoch + 1);
});

test('an unknown group gets GROUP_ID_NOT_FOUND, and a group without members is not rebalanced', () => {
  const group = new GroupFixture();
  assert.deepEqual(rebalance(group), ['GROUP_ID_NOT_FOUND', 0]);
  group.commit({ offsets: [1] });
  assert.deepEqual(rebalance(group), ['NONE', 0]);
  assert.equal(group.state(), 'Empty');
});
