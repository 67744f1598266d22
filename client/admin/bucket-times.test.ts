/** Estimates from spans. */
import assert from 'node:assert/strict';
import { test } from 'node:test';

import { BucketTimes } from './bucket-times.ts';

/** Each span has 10 offsets. */
function timesOf(maxTimestamps: number[], localStart: number, firstOnDiskMs = -1): BucketTimes {
  const spans = maxTimestamps.map((maxTimestamp, at) => ({
    startOffset: 10 * at,
    endOffset: 10 * at + 10,
    maxTimestamp,
    bytes: 1,
  }));
  return new BucketTimes({
    localStart,
    uploaded: undefined,
    bucketBytes: undefined,
    spans,
    found: { offset: localStart, timestamp: firstOnDiskMs },
  });
}

test('evenly written records get their own times and offsets, and those on the disk get none', () => {
  const times = timesOf([1090, 1190, 1290], 20, 1200);
  for (let offset = 0; offset < 20; offset++) {
    assert.equal(times.timeAt(offset), 1000 + 10 * offset);
    assert.equal(times.offsetAt(995 + 10 * offset), offset);
  }
  assert.deepEqual([times.offsetAt(0), times.offsetAt(1191), times.timeAt(20)], [0, undefined, undefined]);
});

test('a span that reaches into the disk hides no time of the disk', () => {
  const times = timesOf([1090, 9000], 15, 1150);
  assert.deepEqual([times.newestMs, times.offsetAt(1150), times.offsetAt(1151)], [1150, 14, undefined]);
  assert.equal(timesOf([9000], 0, 1150).offsetAt(0), undefined);
  assert.equal(timesOf([9000], 5, 1150).offsetAt(1151), undefined);
});

test('times never fall, and one that is no date is left out', () => {
  const times = timesOf([1090, 500, -1, 2 ** 62, 1390], 50);
  assert.deepEqual([times.timeAt(15), times.timeAt(29), times.newestMs], [1090, 1190, 1390]);
  assert.equal(timesOf([], 50).timeAt(0), undefined);
});
