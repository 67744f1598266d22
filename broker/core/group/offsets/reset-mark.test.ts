// Tests that a reset with an id is done only once, even after a change of coordinator and later commits, for classic and consumer
// groups. The record with the id is not returned as an offset. It expires with the offsets and is deleted with the group.

import assert from 'node:assert/strict';
import test from 'node:test';
import { GroupFixture } from '../../../../test/support/groups/group-fixture.ts';
import type { TopicId } from '../../../../common/base/brand.ts';
import { zeroUuid } from '../../../../common/base/uuid.ts';
import { lastResetId, resetMarkTopic } from './reset-mark.ts';

const topicId = 't'.padEnd(22, 'A') as TopicId;

/** Returns the number of fenced members, or 'before' if the reset was done already. */
function reset(group: GroupFixture, offset: number, resetId?: string): number | 'before' {
  const partitions = [{ partition: 0, offset, leaderEpoch: -1, metadata: null }];
  const topics = [{ name: 't', topicId: zeroUuid, partitions }];
  const { alreadyDone, fencedMembers } = group.do('resetOffsets', { groupId: 'g', topics, resetId });
  return alreadyDone ? 'before' : fencedMembers;
}

const remembered = (group: GroupFixture): string | undefined => lastResetId(group.machine.committed('g'));

test('a reset with a known id changes nothing, also after new commits and on another coordinator', () => {
  const group = new GroupFixture();
  group.stable({});
  assert.equal(reset(group, 5, 'a'), 1);
  const [again] = group.stable({});
  const generation = again.generationId;
  group.commit({ offsets: [9], memberId: again.memberId, generation });
  assert.equal(reset(group, 5, 'a'), 'before');
  assert.equal(group.heartbeat(again.memberId, generation), 'NONE', 'no member is fenced');
  group.reload();
  assert.equal(reset(group, 5, 'a'), 'before');
  assert.deepEqual(group.fetch([0]), [9]);
});

test('a reset with a new id or without id is done; a reset without id keeps the stored id', () => {
  const group = new GroupFixture();
  group.commit({ offsets: [7] });
  assert.equal(reset(group, 1, 'a'), 0);
  assert.equal(reset(group, 2), 0);
  assert.equal(reset(group, 3, 'a'), 'before');
  assert.deepEqual(group.fetch([0]), [2]);
  assert.equal(reset(group, 4, 'b'), 0);
  assert.equal(remembered(group), 'b');
});

test('a consumer group stores the id of its last reset', () => {
  const group = new GroupFixture();
  group.topics.set('t', topicId, 1);
  group.beat({ memberId: 'm' });
  assert.equal(reset(group, 5, 'a'), 1);
  const { epoch } = group.beat({ memberId: 'm' });
  assert.equal(reset(group, 5, 'a'), 'before');
  assert.equal(group.beat({ memberId: 'm', epoch }).error, 'NONE');
});

test('the id of a reset without offsets is not stored', () => {
  const group = new GroupFixture();
  group.commit({ offsets: [7] });
  group.do('resetOffsets', { groupId: 'g', topics: [], resetId: 'a' });
  assert.equal(remembered(group), undefined);
});

test('OffsetFetch for all topics does not return the stored id', () => {
  const group = new GroupFixture();
  group.commit({ offsets: [7] });
  reset(group, 5, 'a');
  const { topics } = group.do('fetchOffsets', { groupId: 'g', topics: null });
  assert.deepEqual(
    topics.map(({ name }) => name),
    ['t'],
  );
});

test('offsets of a real topic named __caudal_reset are returned, and are not taken for a reset id', () => {
  const group = new GroupFixture();
  const id = 'u'.padEnd(22, 'A') as TopicId;
  group.topics.set(resetMarkTopic, id, 1);
  group.commit({ topic: resetMarkTopic, topicId: id, offsets: [3] });
  assert.equal(remembered(group), undefined);
  const { topics } = group.do('fetchOffsets', { groupId: 'g', topics: null });
  assert.deepEqual(
    topics.map(({ name }) => name),
    [resetMarkTopic],
  );
});

test('the stored id expires with the offsets and is deleted with the group', () => {
  const group = new GroupFixture({ offsetsRetentionMs: 1000 });
  group.commit({ offsets: [7] });
  reset(group, 5, 'a');
  group.nowMs += 999;
  group.do('expireOffsets', { groupIds: ['g'] });
  assert.equal(remembered(group), 'a');
  group.nowMs += 1;
  group.do('expireOffsets', { groupIds: ['g'] });
  assert.equal(remembered(group), undefined);
  const deleted = new GroupFixture();
  deleted.commit({ offsets: [7] });
  reset(deleted, 5, 'a');
  deleted.do('deleteGroups', { groupIds: ['g'] });
  assert.equal(remembered(deleted), undefined);
  assert.equal(deleted.machine.group('g'), undefined);
});
