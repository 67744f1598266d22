// A copy ends at offset 100, and its source begins at 150.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { LostOffsets } from './lost-offsets.ts';

function begun(count = 0, endOffset = 0): LostOffsets {
  const lost = new LostOffsets(count, endOffset);
  lost.begin();
  return lost;
}

test('offsets that were deleted before the copy began are no loss', () => {
  assert.equal(new LostOffsets(0, 0).onDeleted(0, 150, 0).kind, 'no-loss');
});

test('lost offsets are skipped only after the metadata has counted them', () => {
  const lost = begun();
  assert.equal(lost.onDeleted(100, 150, 0).kind, 'await-metadata');
  assert.equal(lost.onDeleted(100, 150, 0).kind, 'await-metadata');
  assert.deepEqual([lost.state(0), lost.state(50)], ['reported', 'stored']);
  assert.deepEqual(lost.onDeleted(100, 150, 50), { kind: 'skip', from: 100 });
  assert.equal(lost.state(50), 'settled');
});

test('a start that moves on during the wait is counted without a second wait', () => {
  const lost = begun();
  lost.onDeleted(100, 150, 0);
  assert.equal(lost.onDeleted(100, 170, 50).kind, 'skip');
  assert.deepEqual([lost.count, lost.endOffset], [70, 170]);
});

test('a new leader does not count a stored loss again', () => {
  const lost = begun(50, 150);
  assert.equal(lost.onDeleted(100, 150, 50).kind, 'skip-again');
  lost.onDeleted(100, 160, 50);
  assert.equal(lost.count, 60);
});
