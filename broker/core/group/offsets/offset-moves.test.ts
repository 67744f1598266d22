// Offsets follow their topic to its hidden name and back.

import assert from 'node:assert/strict';
import test from 'node:test';
import { GroupFixture } from '../../../../test/support/groups/group-fixture.ts';
import { TopicTable } from '../../../../test/support/groups/topic-table.ts';
import { type TopicId, wallMs } from '../../../../common/base/brand.ts';
import { zeroUuid } from '../../../../common/base/uuid.ts';
import { GroupMachine } from '../group-machine.ts';
import type { GroupRecord, OffsetCommitRecord } from '../group-records.ts';
import { lossMarkOf, lossRecord } from './loss-mark.ts';

const first = 'first' as TopicId;
const second = 'second' as TopicId;
const { config } = new GroupFixture();
const now = wallMs(1_000);

function commit(topic: string, topicId: TopicId, offset: number, commitTimestamp = 0) {
  const value = { offset, leaderEpoch: -1, metadata: '', commitTimestamp, expireTimestamp: -1, topicId };
  return {
    type: 'OffsetCommit',
    key: { group: 'g', topic, partition: 0 },
    value,
  } satisfies OffsetCommitRecord;
}

/** Loads a log as a coordinator does. Returns the records of the move too. */
function loaded(
  topics: TopicTable,
  log: readonly GroupRecord[],
): { machine: GroupMachine; moves: readonly GroupRecord[] } {
  const machine = new GroupMachine(config, topics);
  for (const record of log) machine.apply(record);
  const { records: moves } = machine.decide('topicsRenamed', { names: null }, now);
  for (const record of moves) machine.apply(record);
  return { machine, moves };
}

const offsetsIn = (machine: GroupMachine): Record<string, unknown> =>
  Object.fromEntries(
    Array.from(machine.committed('g'), ([topic, partitions]) => [topic, partitions.get(0)!.offset]),
  );

test('two topics swap their offsets, pending offsets and losses, wherever a crash cuts the decision', () => {
  const topics = new TopicTable();
  topics.undelete('b', first);
  topics.undelete('a', second);
  const mark = { topicId: first, records: 7, losses: [] };
  const pending = (producerId: number, offset: number): GroupRecord => ({
    ...commit('a', first, offset),
    type: 'PendingOffset',
    producerId,
    producerEpoch: 0,
  });
  const log = [
    commit('a', first, 1),
    commit('b', second, 2),
    pending(8, 3),
    pending(9, 4),
    lossRecord(commit('a', first, 1).key, mark, now),
  ];
  const { moves } = loaded(topics, log);
  for (let kept = 0; kept <= moves.length; kept++) {
    const { machine } = loaded(topics, [...log, ...moves.slice(0, kept)]);
    assert.deepEqual(offsetsIn(machine), { a: 2, b: 1, '__caudal_lost/b': 0 }, `${kept} records`);
    assert.deepEqual(lossMarkOf(machine.committed('g'), { name: 'b', topicId: first }, 0), mark);
    for (const producerId of [9, 8])
      machine.apply({
        type: 'TransactionEnd',
        marker: { kind: 'commit', producerId, producerEpoch: 0, coordinatorEpoch: 0 },
      });
    assert.equal(offsetsIn(machine)['b'], 4, `${kept} records`);
  }
});

test('an offset without a topic id follows the topic that had the name at its commit', () => {
  const topics = new TopicTable();
  topics.set('a', first);
  topics.hide('a', 100);
  topics.set('a', second);
  assert.deepEqual(offsetsIn(loaded(topics, [commit('a', zeroUuid, 1, 99)]).machine), { 'a~first': 1 });
  assert.deepEqual(offsetsIn(loaded(topics, [commit('a', zeroUuid, 1, 101)]).machine), { a: 1 });
});

test('a commit that has waited during the deletion does not replace the offset of the next topic', () => {
  const topics = new TopicTable();
  topics.set('a', first);
  topics.hide('a', 100);
  topics.set('a', second);
  const { machine } = loaded(topics, [commit('a', second, 2)]);
  const partitions = [{ partition: 0, offset: 1, leaderEpoch: -1, metadata: null }];
  const sender = { apiVersion: 9, groupId: 'g', generation: -1, memberId: '', groupInstanceId: null };
  const command = { ...sender, retentionTimeMs: -1, topics: [{ name: 'a', topicId: first, partitions }] };
  for (const record of machine.decide('commit', command, now).records) machine.apply(record);
  assert.deepEqual(offsetsIn(machine), { a: 2, 'a~first': 1 });
});
