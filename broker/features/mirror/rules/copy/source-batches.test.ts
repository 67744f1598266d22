// The check of a source cluster's batches passes only what the log can store.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { crc32c } from '../../../../../common/base/hash/crc32c.ts';
import { joinBytes } from '../../../../../common/protocol/old-formats/join-bytes.ts';
import { attribute, firstHole } from '../../../../../common/protocol/record-batch.ts';
import { type BatchFields, batchOf, record } from '../../../../../test/support/wire/batch.ts';
import { adjacentBytes, type CheckedSourceBatches, checkSourceBatches } from './source-batches.ts';

const rules = {
  offsetMin: 0,
  logEnd: 0,
  highWatermark: 100,
  batchBytesMax: 1_000,
  batchesMax: 3,
  enoughBytes: Infinity,
};
const pair = (baseOffset: number, fields: BatchFields = {}): Uint8Array =>
  batchOf([record('a'), record('b')], { baseOffset, ...fields });
const check = (...batches: readonly Uint8Array[]): CheckedSourceBatches =>
  checkSourceBatches(joinBytes(batches), rules, crc32c);

const invalid: Readonly<Record<string, Uint8Array>> = {
  'its checksum is wrong': pair(2, { crc: 1 }),
  'it has the unknown format 3': pair(2, { magic: 3 }),
  'it claims to have 7 bytes': pair(2, { batchLength: -5 }),
  'it has 2012 bytes, and the limit is 1000': pair(2, { batchLength: 2_000 }),
  'it has the offsets 1 to 2': pair(1),
  'it has the offsets 5 to 4': pair(5, { lastOffsetDelta: -1 }),
  'it ends at offset 100, but the partition ends at 100': pair(99),
  'it claims 3 records for 2 offsets': pair(2, { recordsCount: 3 }),
  'it claims -1 records for 2 offsets': pair(2, { recordsCount: -1 }),
  'it has the unknown compression codec 5': pair(2, { attributes: 5 }),
  'its producer id is above 2^53 - 1': pair(2, { producerId: 2n ** 60n }),
  'it is a compressed control batch': pair(2, { attributes: attribute.control | 1 }),
  'its control record is invalid: a record claims 50 bytes': pair(2, {
    attributes: attribute.control,
    payload: Uint8Array.of(100),
  }),
};

for (const [fault, batch] of Object.entries(invalid))
  test(`the check ends before a batch if ${fault}`, () => {
    const checked = check(pair(0), batch, pair(50));
    assert.deepEqual([checked.count, checked.nextOffset, checked.fault], [1, 2, fault]);
  });

test('a batch whose base offset has jumped forward does not pass, if the next batch shows that', () => {
  const { count, fault } = check(pair(0), pair(66), pair(4));
  assert.deepEqual([count, fault], [1, 'the offsets of the next batch are lower']);
});

test('a partial batch at the end is no fault, wherever it was cut', () => {
  const second = pair(2);
  for (let length = 0; length < second.length; length++) {
    const { count, fault } = check(pair(0), second.subarray(0, length));
    assert.deepEqual([count, fault], [1, undefined]);
  }
});

test('the check ends without a fault before old messages, and after the maximum number of batches', () => {
  const beforeOld = check(pair(0), pair(2, { magic: 1 }));
  assert.deepEqual([beforeOld.count, beforeOld.fault], [1, undefined]);
  const many = check(pair(0), pair(2), pair(4), pair(6));
  assert.deepEqual([many.count, many.nextOffset, many.fault], [3, 6, undefined]);
});

test('a gap ends the adjacent batches, and a gap or a removed record is a hole', () => {
  const withGap = joinBytes([pair(0), pair(2), pair(7)]);
  assert.equal(adjacentBytes(withGap), 2 * pair(0).length);
  assert.equal(firstHole(withGap, 0), 4);
  assert.equal(firstHole(joinBytes([pair(0), pair(2)]), 0), undefined);
  assert.equal(firstHole(joinBytes([pair(0), pair(2, { lastOffsetDelta: 2 })]), 0), 2);
});

test('the check ends after enough bytes, but not before the batch that confirms a gap', () => {
  const countOf = (...batches: Uint8Array[]): number =>
    checkSourceBatches(joinBytes(batches), { ...rules, enoughBytes: 1 }, crc32c).count;
  assert.equal(countOf(pair(0), pair(2)), 1);
  assert.equal(countOf(pair(66), pair(68), pair(70)), 2);
  assert.equal(countOf(pair(66), pair(2)), 0);
});
