// The table is a promise to users, so a change of it must change this test too.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { keepsRecords, keptRanges, removalReasons } from './reasons.ts';

test('records are destroyed only by retention, compaction, a deletion that named them, or if they are uncommitted or have another copy', () => {
  assert.deepEqual(
    removalReasons.filter((reason) => !keepsRecords(reason)),
    [
      'retention',
      'compaction',
      'delete-records',
      'topic-deleted',
      'leader-start',
      'uncommitted',
      'other-replica',
      'in-bucket',
      'folded',
      'restored-start',
      'log-start',
      'other-point',
      'period-ended',
      'kept-destroyed',
    ],
  );
});

test('one reason keeps all removed offsets or none', () => {
  assert.deepEqual(keptRanges('mirror-cut', 2, 5), [{ reason: 'mirror-cut', from: 2, end: 5 }]);
  assert.deepEqual([keptRanges('retention', 2, 5), keptRanges('mirror-cut', 5, 5)], [[], []]);
});

test('a reason for each range keeps the ranges whose reason says so, within the removed offsets', () => {
  const removal = [
    { reason: 'missing-object' },
    { reason: 'in-bucket', from: 3 },
    { reason: 'unclean-election', from: 6 },
  ] as const;
  const kept = (from: number, end: number): string[] =>
    keptRanges(removal, from, end).map((range) => `${range.reason} ${range.from}..${range.end}`);
  assert.deepEqual(kept(1, 9), ['missing-object 1..3', 'unclean-election 6..9']);
  assert.deepEqual(
    [kept(0, 2), kept(3, 6), kept(7, 8)],
    [['missing-object 0..2'], [], ['unclean-election 7..8']],
  );
});
