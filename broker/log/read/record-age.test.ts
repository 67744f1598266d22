// `timestampNear` estimates the time of a record from memory alone: from its batch in the tail, else from the time index, else from
// the newest timestamp of the segment. Without any of these it returns undefined.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { LogFixture, timedBatch } from '../../../test/sim/log/log-fixture.ts';
import { evenlyWrittenAt, timestampNear } from './record-age.ts';

test('returns the first timestamp of the batch when the record is in the tail', () => {
  const fixture = new LogFixture();
  assert.equal(timestampNear(fixture.log, 0), undefined);
  for (const times of [[100, 110], [120], [130, 140]]) fixture.append(timedBatch(times));
  assert.deepEqual(
    [0, 1, 2, 3, 4].map((offset) => timestampNear(fixture.log, offset)),
    [100, 100, 120, 130, 130],
  );
});

test('before the tail, uses the time index, and interpolates until its page is read', async () => {
  const fixture = new LogFixture({ segmentBytes: 1 << 20, indexIntervalBytes: 0 });
  for (let time = 1; time <= 10; time++) fixture.append(timedBatch([time * 10]));
  fixture.log.roll();
  fixture.append(timedBatch([500]));
  fixture.log.tail.clear();
  for (let offset = 0; offset < 9; offset++) {
    const near = timestampNear(fixture.log, offset)!;
    const written = (offset + 1) * 10;
    assert.ok(near >= written && near <= written + 10, `${near} for offset ${offset} of time ${written}`);
  }
  fixture.evictIndexes();
  assert.equal(timestampNear(fixture.log, 3), 46);
  await new Promise(setImmediate);
  assert.equal(timestampNear(fixture.log, 3), 40);
});

test('returns undefined when the producer set no timestamp', () => {
  const fixture = new LogFixture();
  fixture.append(timedBatch([-1]));
  assert.equal(timestampNear(fixture.log, 0), undefined);
});

test('spreads the offsets evenly between two entries of the time index, but not over a long pause', () => {
  const fixture = new LogFixture({ segmentBytes: 1 << 20, indexIntervalBytes: 1 << 20 });
  for (const times of [[100], [200, 300, 400, 500], [7_200_000, 7_200_100]]) {
    fixture.append(timedBatch(times));
    fixture.log.roll();
  }
  fixture.log.tail.clear();
  assert.deepEqual(
    [0, 1, 2, 3, 4, 5].map((offset) => evenlyWrittenAt(fixture.log, offset)),
    [100, 200, 300, 400, 500, 7_200_100],
  );
});
