// The mark of forwarded batches.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { batchOf, record } from '../../../../../test/support/wire/batch.ts';
import { crc32c } from '../../../../../common/base/hash/crc32c.ts';
import { forwardedProducerId } from '../../../../core/partition/producer-id-ranges.ts';
import { isForwardedBatch } from '../../../../core/partition/forwarded-mark.ts';
import { forwardedBatchOf } from './forwarded-batch.ts';

const records = [record('a'), record('b')];

test('a forwarded batch of an idempotent producer differs only in its id and checksum', () => {
  const producer = { producerId: 7, producerEpoch: 3, baseSequence: 40 };
  const batch = batchOf(records, producer);
  const forwarded = forwardedBatchOf(batch, crc32c);
  assert.deepEqual(
    [...forwarded],
    [...batchOf(records, { ...producer, producerId: forwardedProducerId(7) })],
  );
  assert.ok(isForwardedBatch(forwarded, 0));
  assert.ok(!isForwardedBatch(batch, 0));
});

test('a batch without a producer id is recognized after it is forwarded, and still has no id', () => {
  for (const producerEpoch of [-1, 0]) {
    const batch = batchOf(records, { producerId: -1, producerEpoch });
    const forwarded = forwardedBatchOf(batch, crc32c);
    assert.deepEqual([...forwarded], [...batchOf(records, { producerId: -1, producerEpoch: 0x4657 })]);
    assert.ok(isForwardedBatch(Uint8Array.of(9, ...forwarded), 1));
    assert.ok(!isForwardedBatch(batch, 0));
  }
});

test('a producer of the source cluster whose epoch equals the mark is not forwarded', () => {
  assert.ok(
    !isForwardedBatch(batchOf(records, { producerId: 7, producerEpoch: 0x4657, baseSequence: 0 }), 0),
  );
});
