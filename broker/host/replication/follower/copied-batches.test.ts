// Tests which batches of a leader a follower accepts.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { timedBatch } from '../../../../test/sim/log/log-fixture.ts';
import { withFlippedBit } from '../../../../test/support/wire/batch.ts';
import type { LeaderEpoch, Offset } from '../../../../common/base/brand.ts';
import { crc32c } from '../../../../common/base/hash/crc32c.ts';
import { placeBatch } from '../../../../common/protocol/record-batch.ts';
import { batchesToAdd, type CopyPosition, InvalidCopyError, startOfOverlap } from './copied-batches.ts';

/** A batch of two records. */
function batchAt(offset: number, epoch = 3): Uint8Array {
  const bytes = timedBatch([1, 2]);
  placeBatch(bytes, 0, offset, epoch);
  return bytes;
}

const size = batchAt(0).length;
const position: CopyPosition = {
  logEndOffset: 10 as Offset,
  lastEpoch: 2,
  leaderEpoch: 3 as LeaderEpoch,
  highWatermark: 12,
};

const added = (...batches: Uint8Array[]): number =>
  batchesToAdd(Buffer.concat(batches), position, crc32c).length;

test('adds batches that continue the log, without known and incomplete ones', () => {
  assert.equal(added(batchAt(10), batchAt(12)), 2 * size);
  assert.equal(added(batchAt(6), batchAt(8), batchAt(10)), size);
  assert.equal(added(batchAt(10), batchAt(12).subarray(0, size - 1)), size);
  assert.equal(added(batchAt(8)), 0);
});

test('accepts a gap only below the high watermark, where compaction may have removed records', () => {
  assert.equal(added(batchAt(12)), size);
  assert.throws(() => added(batchAt(13)), InvalidCopyError);
  assert.throws(() => added(batchAt(10), batchAt(13)), InvalidCopyError);
});

test('rejects damaged batches, and batches of impossible leader epochs', () => {
  assert.throws(() => added(withFlippedBit(batchAt(10), size - 1)), InvalidCopyError);
  assert.throws(() => added(withFlippedBit(batchAt(10), 16)), InvalidCopyError);
  assert.throws(() => added(batchAt(10, 1)), InvalidCopyError);
  assert.throws(() => added(batchAt(10, 4)), InvalidCopyError);
  assert.throws(() => added(batchAt(10, 3), batchAt(12, 2)), InvalidCopyError);
});

test('finds the start of a batch in which the log ends', () => {
  assert.equal(startOfOverlap(batchAt(9), position), 9);
  assert.equal(startOfOverlap(batchAt(8), position), undefined);
  assert.equal(startOfOverlap(batchAt(10), position), undefined);
  assert.equal(startOfOverlap(new Uint8Array(0), position), undefined);
});
