// `bytesFrom` estimates the unread bytes of a reader from memory alone: exact in the tail, from the index before it, interpolated
// where no index is loaded. `dataEnd` ignores transaction markers at the end of the log.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { LogFixture, timedBatch } from '../../../test/sim/log/log-fixture.ts';
import { batchOf, record } from '../../../test/support/wire/batch.ts';
import { attribute } from '../../../common/protocol/record-batch.ts';
import { bytesFrom, dataEnd } from './bytes-behind.ts';

const one = timedBatch([1]).length;
const two = timedBatch([1, 2]).length;

test('bytesFrom is exact in the tail, counted from the batch that holds the record', () => {
  const fixture = new LogFixture();
  assert.equal(bytesFrom(fixture.log, 0), 0);
  for (const times of [[1], [2, 3], [4]]) fixture.append(timedBatch(times));
  assert.deepEqual(
    [0, 1, 2, 3].map((offset) => bytesFrom(fixture.log, offset)),
    [2 * one + two, one + two, one + two, one],
  );
});

test('bytesFrom uses the index before the tail and never returns too few bytes', () => {
  const fixture = new LogFixture({ segmentBytes: one * 10, indexIntervalBytes: one * 2 });
  for (let at = 0; at < 35; at++) fixture.append(timedBatch([at]));
  fixture.log.tail.clear();
  assert.ok(fixture.log.segments.length > 3);
  for (let offset = 0; offset < 35; offset++) {
    const told = bytesFrom(fixture.log, offset)!;
    const exact = (35 - offset) * one;
    assert.ok(told >= exact && told <= exact + 4 * one, `${told} from ${offset}, not ${exact}`);
  }
});

test('bytesFrom interpolates in a segment whose index is not in memory', () => {
  const fixture = new LogFixture({ segmentBytes: one * 10 });
  for (let at = 0; at < 20; at++) fixture.append(timedBatch([at]));
  fixture.log.tail.clear();
  fixture.evictIndexes();
  assert.equal(bytesFrom(fixture.log, 3), 17 * one);
  assert.equal(bytesFrom(fixture.log, 0), 20 * one);
  assert.equal(bytesFrom(fixture.log, 12), 8 * one);
});

test('dataEnd ignores markers at the end, counts markers between data, and respects the limit', () => {
  const fixture = new LogFixture();
  const marker = (): Uint8Array =>
    batchOf([record('marker')], { attributes: attribute.control | attribute.transactional });
  assert.equal(dataEnd(fixture.log, 0), 0);
  for (const batch of [timedBatch([1, 2]), marker(), timedBatch([3]), marker(), marker()])
    fixture.append(batch);
  assert.equal(dataEnd(fixture.log, 6), 4);
  assert.equal(dataEnd(fixture.log, 4), 4);
  assert.equal(dataEnd(fixture.log, 3), 2, 'up to a last stable offset before the end');
  assert.equal(dataEnd(fixture.log, 1), 1);
  fixture.log.tail.clear();
  assert.equal(dataEnd(fixture.log, 6), 6, 'offsets that are not in memory count as data');
});
