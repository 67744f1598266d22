// Keys, trailers, validity and summaries of objects, and the rules of uploads.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { crc32c } from '../../../../common/base/hash/crc32c.ts';
import { joinCrc32c } from '../../../../common/base/hash/crc32c-join.ts';
import type { EpochStart } from '../../../../common/base/leader-epochs.ts';
import { batchOf, record, withFlippedBit } from '../../../../test/support/wire/batch.ts';
import { topicConfigsProblem } from '../../../core/config/config-validation.ts';
import { effectiveTopicConfig, noConfigLayers } from '../../../core/config/effective-config.ts';
import {
  decodeTrailer,
  describeBlock,
  encodeTrailer,
  isIntactBlock,
} from '../../bucket/rules/object-format.ts';
import { keyBefore, objectKey, parseObjectKey, type RemoteObject } from '../../bucket/rules/object-key.ts';
import { ObjectSummary, spanOf, spansMax } from '../../bucket/rules/object-summary.ts';
import { copyLag, isTiered, isUploadDue } from './tiering-rules.ts';
import { validOffsets } from '../../bucket/rules/valid-offsets.ts';

function objectOf(baseOffset: number, endOffset: number, fields: Partial<RemoteObject> = {}): RemoteObject {
  const sizes = { dataBytes: 100, trailerBytes: 40, crc: 0xfe, uploadTime: 5_000, maxTimestamp: endOffset };
  const facts = { baseOffset, endOffset, dataEndOffset: endOffset, leaderEpoch: 1, ...sizes, ...fields };
  return { ...facts, key: objectKey('p/', facts) };
}

const history = (...starts: [number, number][]): EpochStart[] =>
  starts.map(([epoch, startOffset]) => ({ epoch, startOffset }) as EpochStart);

test('a key has all facts of its object, and sorts by its end', () => {
  for (const maxTimestamp of [-1, 0, 2 ** 63]) {
    const object = objectOf(3, 10, { maxTimestamp, dataEndOffset: 8 });
    assert.deepEqual(parseObjectKey('p/', object.key), object);
  }
  const { key } = objectOf(3, 10);
  assert.deepEqual([key > keyBefore('p/', 9), key > keyBefore('p/', 10)], [true, false]);
  for (const wrong of [
    'p/notes.txt',
    `${key}.copy`,
    objectOf(10, 10).key,
    objectOf(0, 1, { trailerBytes: 1e8 }).key,
  ])
    assert.equal(parseObjectKey('p/', wrong), undefined, wrong);
});

test('an object is valid for the offsets of its leader epoch', () => {
  const epochs = history([1, 0], [3, 10], [4, 20]);
  const valid = (leaderEpoch: number, start = 0): unknown =>
    validOffsets(objectOf(5, 25, { leaderEpoch }), epochs, start);
  assert.deepEqual(
    [0, 1, 2, 3, 4, 5].map((epoch) => valid(epoch)),
    [undefined, { from: 5, end: 10 }, undefined, { from: 10, end: 20 }, { from: 20, end: 25 }, undefined],
  );
  assert.deepEqual([valid(1, 7), valid(1, 10)], [{ from: 7, end: 10 }, undefined]);
  assert.deepEqual(validOffsets(objectOf(0, 9), history([2, 6]), 0), { from: 0, end: 6 });
});

test('each changed bit of a block or a trailer is detected, and so is a trailer of another object', () => {
  const batch = batchOf([record('a'), record('b')]);
  const { dataEndOffset: _, ...block } = describeBlock(batch, crc32c);
  const object = objectOf(0, 2, { dataBytes: batch.length });
  const aborted = [{ producerId: 7, firstOffset: 0, lastOffset: 5, lastStableOffset: 6 }];
  const trailer = {
    blocks: [block],
    epochs: history([1, 0]),
    aborted,
    open: [{ producerId: 7, producerEpoch: 3 }],
    hasTransactions: true,
  };
  const bytes = encodeTrailer(object, trailer, crc32c);
  assert.deepEqual(decodeTrailer(bytes, object, crc32c), trailer);
  assert.ok(isIntactBlock(batch, block, crc32c));
  for (let bit = 0; bit < 8; bit++) {
    for (const at of batch.keys()) assert.ok(!isIntactBlock(withFlippedBit(batch, at, bit), block, crc32c));
    for (const at of bytes.keys())
      assert.equal(decodeTrailer(withFlippedBit(bytes, at, bit), object, crc32c), undefined);
  }
  for (const other of [{ leaderEpoch: 2 }, { endOffset: 3 }, { dataBytes: 1 }])
    assert.equal(decodeTrailer(bytes, { ...object, ...other }, crc32c), undefined);
});

test('the checksum of an object follows from those of its parts', () => {
  const bytes = Uint8Array.from({ length: 5_000 }, (_, at) => at * 31);
  for (const at of [0, 1, 777, 5_000])
    assert.equal(
      joinCrc32c(crc32c(bytes, 0, at), crc32c(bytes, at, 5_000), 5_000 - at),
      crc32c(bytes, 0, 5_000),
    );
});

test('a summary stays small, counts overlaps once, and keeps its gaps', () => {
  const summary = new ObjectSummary();
  const add = (from: number, end: number): void => summary.add(spanOf(objectOf(from, end), { from, end }, 0));
  for (let at = 0; at < 10_000; at += 10) if (at !== 500) add(at, at + 10);
  add(20, 90);
  assert.deepEqual([summary.spans.length, summary.bytes], [spansMax, 99_900]);
  assert.ok(summary.spans.every(({ objects }) => objects <= 32));
  assert.deepEqual(summary.gaps(0, 10_000), [{ from: 500, end: 510 }]);
  assert.deepEqual(
    [0, 505, 600].map((at) => summary.coveredAround(at)),
    [
      { from: 0, end: 500 },
      { from: 505, end: 505 },
      { from: 510, end: 10_000 },
    ],
  );
  assert.equal(summary.skipOlder(0, 9_000), 500);
});

const configOf = (values: Record<string, string>) =>
  effectiveTopicConfig(new Map(Object.entries(values)), noConfigLayers);

test('compacted and internal topics are not tiered, and small objects wait', () => {
  const on = { 'remote.storage.enable': 'true' };
  assert.deepEqual(
    [
      isTiered('a', configOf(on)),
      isTiered('__transaction_state', configOf(on)),
      isTiered('a', configOf({ ...on, 'cleanup.policy': 'compact,delete' })),
    ],
    [true, false, false],
  );
  const pace = { objectBytesMax: 64e6, intervalMs: 900_000, retentionCheckMs: 300_000 };
  const isDue = (bytes: number, ageMs: number, values = {}): boolean =>
    isUploadDue(configOf(values), { bytes, ageMs, isDiskFilling: false }, pace);
  assert.deepEqual([isDue(63e6, 800_000), isDue(64e6, 0), isDue(1, 900_000)], [false, true, true]);
  const short = { 'local.retention.ms': '0' };
  assert.deepEqual([isDue(1, 200_000, short), isDue(1, 300_000, short)], [false, true]);
  assert.equal(copyLag(configOf({})), undefined);
  assert.deepEqual(copyLag(configOf({ 'remote.copy.lag.ms': '-1', 'local.retention.ms': '9' })), {
    retentionMs: 9,
    retentionBytes: -1,
  });
});

test('a local retention above the retention is refused only with a bucket', () => {
  const values = new Map([
    ['remote.storage.enable', 'true'],
    ['retention.ms', '5'],
    ['local.retention.ms', '6'],
  ]);
  const withBucket = { ...noConfigLayers, static: new Map([['caudal.remote.url', 's3://b']]) };
  assert.equal(topicConfigsProblem(values, noConfigLayers), undefined);
  assert.match(topicConfigsProblem(values, withBucket) ?? '', /must not exceed retention.ms/);
  assert.equal(topicConfigsProblem(new Map([...values, ['segment.ms', '9']]), withBucket, values), undefined);
});
