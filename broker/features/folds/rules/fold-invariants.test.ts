// Tests that each wrong change of a fold fails its assertion. `partition-fold.test.ts` has the right ones.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Fold, FoldPhase } from '../../../../common/protocol/fold.ts';
import { topicFold, topicFoldIndexHistory } from '../../../../common/protocol/generated/record/topic-fold.ts';
import { assertFoldChange } from './fold-invariants.ts';

const history = [topicFoldIndexHistory({ startOffset: 5 })];
const stored = topicFold({ from: 4, to: 2, cuts: [40, 41], ends: [100, 101], history });
const wrongChanges: readonly (readonly [FoldPhase, Partial<Fold>, RegExp])[] = [
  ['fold', { phase: 'gone' }, /from the phase fold to gone/],
  ['gone', { history: [topicFoldIndexHistory()] }, /uses no offset again/],
  ['done', { phase: 'prepare', id: 4, to: 3 }, /divisor/],
  ['done', { phase: 'prepare', id: 3 }, /new lanes/],
  ['drain', { to: 1 }, /one fold at a time/],
  ['prepare', { phase: 'fold', cuts: [40] }, /join offset once/],
  ['drain', { cuts: [40, 42] }, /join offset once/],
  ['fold', { phase: 'undo', ends: [] }, /its end once/],
  ['drain', { ends: [100, 102] }, /its end once/],
  ['drain', { inherits: true }, /not inherited again/],
  ['gone', { phase: 'done', writers: ['app'] }, /while a client writes/],
];

for (const [phase, change, message] of wrongChanges)
  test(`a fold in the phase ${phase} cannot change to ${JSON.stringify(change)}`, () => {
    const before = { ...stored, phase };
    assert.throws(() => assertFoldChange(before, { ...before, ...change }), message);
  });
