// The model of the crash tests accepts deleted batches that a recovery restores below the log start, but no hole in a log.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { TopicId } from '../../../common/base/brand.ts';
import { placeBatch } from '../../../common/protocol/record-batch.ts';
import { batchOf, record } from '../../support/wire/batch.ts';
import { PartitionModel } from './store-model.ts';

function batchAt(offset: number, epoch = 1): Uint8Array {
  const bytes = batchOf([record('x', { timestamp: 1 })]);
  placeBatch(bytes, 0, offset, epoch);
  return bytes;
}

const state = { logStartOffset: 2, cleanedOffset: 0, now: 0 };

/** Offsets 0 and 1 are deleted. Offset 2 is truncated and written again, and offset 3 follows. */
function modelAfterTruncation(): PartitionModel {
  const model = new PartitionModel('id' as TopicId, true);
  for (const offset of [0, 1, 2]) model.place(batchAt(offset));
  model.startMax = 2;
  model.truncating(2);
  model.truncated(2);
  for (const offset of [2, 3]) model.place(batchAt(offset, 2));
  return model;
}

test('deleted batches may return before the batch that follows a truncation at the log start', () => {
  const recovered = [batchAt(0), batchAt(1), batchAt(2, 2), batchAt(3, 2)];
  assert.doesNotThrow(() => modelAfterTruncation().check(recovered, state, 'log'));
});

test('a missing batch is a violation, below the log start and above it', () => {
  const check = (recovered: Uint8Array[]) => () => modelAfterTruncation().check(recovered, state, 'log');
  assert.throws(check([batchAt(0), batchAt(2, 2)]), /offset 2 follows 0/);
  assert.throws(check([batchAt(1), batchAt(3, 2)]), /offset 3 follows 1/);
});
