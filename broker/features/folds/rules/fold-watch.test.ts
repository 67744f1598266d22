// Tests what the controller remembers between the surveys of a fold.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { MonotonicMs, WallMs } from '../../../../common/base/brand.ts';
import type { Fold } from '../../../../common/protocol/fold.ts';
import { topicFold } from '../../../../common/protocol/generated/record/topic-fold.ts';
import { surveyFoldResponse } from '../../../../common/protocol/generated/survey-fold.ts';
import { FoldWatch } from './fold-watch.ts';

const at = (ms: number): MonotonicMs => ms as MonotonicMs;
const drain: Fold = { ...topicFold({ from: 2, to: 1, drainUntilMs: 900 }), phase: 'drain' };
const targetDone = surveyFoldResponse({ partitions: [{ index: 0, isDone: true, offset: -1, bytes: 30 }] });

for (const [retentionBytes, policy, nowMs, bytesMax] of [
  [100, 'delete', 899, 70],
  [20, 'delete', 899, 0],
  [-1, 'delete', 899, -1],
  [100, 'compact', 899, -1],
  [-1, 'delete', 900, 0],
] as const)
  test(`a closed partition has the limit ${bytesMax} at ${nowMs} ms, with ${policy} and retention.bytes=${retentionBytes}`, () => {
    const watch = new FoldWatch(drain, at(0));
    watch.endSurvey([targetDone], 100, at(0));
    const question = watch.questionFor(1, { retentionBytes, cleanupPolicy: [policy] }, nowMs as WallMs);
    assert.deepEqual(question, { index: 1, bytesMax, isCopied: true });
  });

test('a report from the phase fold does not count as a finished key merge', () => {
  const watch = new FoldWatch({ ...drain, phase: 'fold' }, at(0));
  watch.endSurvey([targetDone], 100, at(0));
  watch.beginSurvey(drain, at(1));
  assert.equal(
    watch.questionFor(1, { retentionBytes: -1, cleanupPolicy: ['compact'] }, 0 as WallMs).isCopied,
    false,
  );
});

test('a writer is forgotten after one grace period, and has left after a second one', () => {
  let fold: Fold = { ...drain, phase: 'gone', writers: ['app'] };
  const watch = new FoldWatch(fold, at(0));
  const found = [100, 101, 201, 202].map((ms) => {
    watch.beginSurvey(fold, at(ms));
    const { writers, haveWritersLeft } = watch.endSurvey([], 100, at(ms));
    fold = { ...fold, writers: [...writers] };
    return `${writers.length} ${haveWritersLeft}`;
  });
  assert.deepEqual(found, ['1 false', '0 false', '0 false', '0 true']);
});
