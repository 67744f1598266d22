// Tests the rules for offsets that a mirror copies: their limit, their stored mark, what they may replace, and when they expire.

import assert from 'node:assert/strict';
import test from 'node:test';
import { assignmentOf } from '../../../../../test/support/groups/consumer-protocol.ts';
import { GroupFixture, minute } from '../../../../../test/support/groups/group-fixture.ts';
import type { TopicId } from '../../../../../common/base/brand.ts';
import { Writer } from '../../../../../common/protocol/writer.ts';
import { GroupRefusal } from '../../../../core/group/consumer/group-refusal.ts';
import { takesCopy } from '../../../share-groups/rules/group/share-topics.ts';
import { shareGroupHeartbeatRequest } from '../../../../../common/protocol/generated/share-group-heartbeat.ts';
import {
  readRecord,
  writeOldOffsetValue,
  writeRecordKey,
  writeRecordValue,
} from '../../../../core/group/group-codec.ts';

const topicId = 't'.padEnd(22, 'A') as TopicId;

function mirrored(): GroupFixture {
  const group = new GroupFixture();
  group.topics.set('t', topicId, 2);
  group.topics.mirror('t', 'copying');
  return group;
}

/** Copies the offsets of the source cluster, by partition. Returns the capped partitions. */
function copy(
  group: GroupFixture,
  offsets: readonly (number | bigint)[],
  endOffset = 100,
  metadata = '',
): number[] {
  const asked = offsets.map((offset, partition) => ({
    topicId,
    partition,
    endOffset,
    source: { offset, metadata },
  }));
  return group.do('copyOffsets', { groupId: 'g', offsets: asked }).capped.map(({ partition }) => partition);
}

const sweep = (group: GroupFixture): void => group.do('expireOffsets', { groupIds: ['g'] });

test('a copied offset has its metadata and no epoch, and follows the source cluster in both directions', () => {
  const group = mirrored();
  copy(group, [50, 0], 100, 'AgAAAYw');
  const [topic] = group.do('fetchOffsets', { groupId: 'g', topics: null }).topics;
  assert.deepEqual(topic!.partitions[0], {
    partition: 0,
    errorCode: 0,
    offset: 50,
    leaderEpoch: -1,
    metadata: 'AgAAAYw',
  });
  copy(group, [20, 70]);
  assert.deepEqual(group.fetch([0, 1]), [20, 70]);
});

test('an unchanged offset writes nothing', () => {
  const group = mirrored();
  copy(group, [50, 500]);
  group.pass(1_000);
  copy(group, [50, 600]);
  assert.equal(group.log.length, 2);
});

test('a copied offset is capped at the local end, also in an empty partition', () => {
  const group = mirrored();
  assert.deepEqual(copy(group, [0, 2n ** 62n], 0), [1]);
  assert.deepEqual(group.fetch([0, 1]), [0, 0]);
  assert.deepEqual(copy(group, [100, 101]), [1]);
  assert.deepEqual(group.fetch([0, 1]), [100, 100]);
});

for (const writeValue of [writeRecordValue, writeOldOffsetValue])
  test(`a local commit stays and a copied offset follows, after a replay of ${writeValue.name}`, () => {
    const group = mirrored();
    copy(group, [50, 50]);
    group.commit({ offsets: [10], topicId });
    for (const [at, record] of group.log.entries()) {
      const key = new Writer();
      const value = new Writer();
      writeRecordKey(key, record);
      writeValue(value, record);
      group.log[at] = readRecord(key.toBytes(), value.toBytes())!;
    }
    group.reload();
    assert.deepEqual(copy(group, [600, 60]), []);
    assert.deepEqual(group.fetch([0, 1]), [10, 60]);
  });

test('a copy replaces neither a reset nor a pending offset, and goes on when the local offset is deleted', () => {
  const group = mirrored();
  copy(group, [50, 50]);
  const partitions = [{ partition: 1, offset: 5, leaderEpoch: -1, metadata: null }];
  group.do('resetOffsets', { groupId: 'g', topics: [{ name: 't', topicId, partitions }] });
  group.commit({ offsets: [7], topicId, producerId: 1 });
  const written = group.log.length;
  copy(group, [60, 60]);
  assert.equal(group.log.length, written);
  group.do('deleteOffsets', { groupId: 'g', topics: [{ name: 't', partitions: [0, 1] }] });
  copy(group, [60, 60]);
  assert.deepEqual(group.fetch([0, 1]), [60, 60]);
});

test('in a failback, a copy replaces only the commits from before the mirror', () => {
  const group = mirrored();
  group.commit({ offsets: [10, 10], topicId });
  group.pass(1);
  group.topics.mirror('t', 'copying', { startedAtMs: group.nowMs });
  group.commit({ offsets: [11], topicId });
  copy(group, [60, 60]);
  assert.deepEqual(group.fetch([0, 1]), [11, 60]);
});

test('nothing is copied while a member here has a partition of the topic', () => {
  const group = mirrored();
  const member = group.join({ version: 3 });
  group.pass(0);
  copy(group, [50, 50]);
  assert.deepEqual(group.fetch([0, 1]), [50, 50], 'a subscription alone does not end the copy');
  group.sync(member.answer!, { [member.answer!.memberId]: assignmentOf({ t: [0, 1] }) });
  copy(group, [60, 60]);
  assert.deepEqual(group.fetch([0, 1]), [50, 50]);
});

test('members of another topic do not end the copy', () => {
  const group = mirrored();
  group.stable({ topics: ['local'] });
  copy(group, [50, 50]);
  assert.deepEqual(group.fetch([0, 1]), [50, 50]);
});

for (const phase of ['promoting', 'promoted', 'stopping', 'stopped'] as const)
  test(`nothing is copied in the phase ${phase}`, () => {
    const group = mirrored();
    copy(group, [50]);
    group.topics.mirror('t', phase);
    copy(group, [60, 60]);
    assert.deepEqual(group.fetch([0, 1]), [50, -1]);
  });

test('the first offset of a new partition gives way to the offset of the source cluster', () => {
  const group = mirrored();
  copy(group, [50]);
  group.do('announce', { growths: [{ topicId, from: 1, to: 2 }], expiries: [] });
  assert.deepEqual(group.fetch([1]), [0]);
  copy(group, [50, 30]);
  assert.deepEqual(group.fetch([1]), [30]);
});

test('a copied offset outlives the retention time, and gets a whole one after the failover', () => {
  const group = mirrored();
  copy(group, [50]);
  group.pass(10 * minute);
  sweep(group);
  group.topics.mirror('t', 'stopped', { changedAtMs: group.nowMs });
  group.pass(minute - 1);
  sweep(group);
  assert.deepEqual(group.fetch([0]), [50]);
  group.pass(1);
  sweep(group);
  assert.deepEqual(group.fetch([0]), [-1]);
});

test('a copied offset is removed when the source cluster has lacked it for the retention time', () => {
  const group = mirrored();
  copy(group, [50, 50]);
  group.pass(minute / 2);
  copy(group, [-1, 50]);
  assert.deepEqual(group.fetch([0, 1]), [50, 50]);
  group.pass(minute / 2);
  copy(group, [-1, -1]);
  assert.deepEqual(group.fetch([0, 1]), [-1, 50]);
});

const shareCommand = { groupId: 'g', partitions: new Map([[topicId, new Set([0, 1])]]) };
const localUses: Record<string, (group: GroupFixture) => void> = {
  'a reset': (group) => void group.do('resetShares', shareCommand),
  'a member'(group) {
    for (const memberEpoch of [0, -1]) {
      const request = shareGroupHeartbeatRequest({
        groupId: 'g',
        memberId: 'm',
        memberEpoch,
        subscribedTopicNames: ['t'],
      });
      group.do('shareHeartbeat', { request, clientId: 'client', clientHost: '/host' });
    }
  },
};

for (const [name, use] of Object.entries(localUses))
  test(`${name} ends the copy of a share group's start offsets, also after a replay`, () => {
    const group = mirrored();
    assert.equal(typeof group.do('resetShares', { ...shareCommand, isCopy: true }), 'number');
    group.reload();
    assert.ok(takesCopy(group.machine.shareGroup('g')!.topics, { topicId }));
    copy(group, [50]);
    use(group);
    group.reload();
    assert.ok(group.do('resetShares', { ...shareCommand, isCopy: true }) instanceof GroupRefusal);
    assert.deepEqual(group.fetch([0]), [-1]);
  });
