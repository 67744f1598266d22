// Tests the decisions in a round of an order barrier.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { awaitedReaders, type BarrierReader, FinalEnds, stageOf } from './barrier-round.ts';

const reader = (groupId: string, offset: number): BarrierReader => ({
  groupId,
  offsets: [offset],
  isSubscribed: true,
  lastCommitMs: 0,
});

for (const [to, phase, caudalOrdering, passedMs, stage] of [
  [8, 'done', 'strict', 499, 'changing'],
  [8, 'done', 'strict', 500, 'changed'],
  [8, 'done', 'strict', 1_000, 'timed-out'],
  [8, 'done', 'bestEffort', 999, 'switched-off'],
  [8, 'done', 'bestEffort', 1_000, 'timed-out'],
  [2, 'prepare', 'strict', 999, 'changing'],
  [2, 'fold', 'strict', 999, 'changing'],
  [2, 'drain', 'strict', 0, 'changed'],
] as const)
  test(`a ${caudalOrdering} change from 4 to ${to} in the phase ${phase} is ${stage} after ${passedMs} of 1000 ms`, () => {
    const topic = {
      image: { fold: { phase } } as never,
      config: { caudalOrdering, caudalOrderingTimeoutMs: 1_000 },
    };
    assert.equal(stageOf({ from: 4, to, sinceMs: 70 }, topic, 70 + passedMs), stage);
  });

test('a barrier waits for groups that commit, if they have members or a recent commit', () => {
  const readers = [
    reader('active', 0),
    { ...reader('never commits', -1), lastCommitMs: -1 },
    { ...reader('restarts', 0), isSubscribed: false, lastCommitMs: 50 },
    { ...reader('abandoned', 0), isSubscribed: false, lastCommitMs: 49 },
  ];
  assert.deepEqual(
    awaitedReaders(readers, 50).map(({ groupId }) => groupId),
    ['active', 'restarts'],
  );
});

test('the groups must read a predecessor only up to the first end that it has reported', () => {
  const ends = new FinalEnds();
  const readers = [reader('fast', 100), reader('slow', 90)];
  assert.deepEqual(ends.progressIn(0, undefined, readers), {
    kind: 'pending',
    reason: 'the leader of partition 0 is not available',
  });
  assert.deepEqual(ends.progressIn(0, { firstOffset: 90, endOffset: 100 }, readers), {
    kind: 'pending',
    reason: 'group slow has not committed offset 100 of partition 0',
  });
  assert.deepEqual(ends.progressIn(0, { firstOffset: 100, endOffset: 130 }, [reader('slow', 100)]), {
    kind: 'read',
  });
});
