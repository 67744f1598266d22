/** The formatters at their edges. */
import assert from 'node:assert/strict';
import test from 'node:test';

import { formatBytes, formatCount, formatDuration, formatRate, formatTime, plural } from './format.ts';

test('an offset above 2^53 keeps all its digits', () => {
  assert.equal(formatCount('9223372036854775807'), '9,223,372,036,854,775,807');
});

test('sizes, rates and durations have a unit, and zero differs from unknown', () => {
  assert.deepEqual([0, 999, 1536, 2 ** 30, undefined].map(formatBytes), [
    '0 B',
    '999 B',
    '1.5 KiB',
    '1 GiB',
    '–',
  ]);
  assert.equal(formatRate(12_345, 'records'), '12.3K records/s');
  assert.deepEqual(
    [0, 0.5, 0.05, 0.001].map((rate) => formatRate(rate)),
    ['0/s', '0.5/s', '3/min', '3.6/h'],
  );
  assert.deepEqual([0, 250, 1500, 59_900, 7_500_000, 604_800_000].map(formatDuration), [
    '0 s',
    '250 ms',
    '1.5 s',
    '1 min',
    '2 h 5 min',
    '7 d',
  ]);
});

test('a time is local, and a timestamp that is no date stays a number', () => {
  assert.equal(formatTime(new Date(2030, 0, 31, 12).getTime()), '2030-01-31 12:00:00');
  assert.equal(formatTime(9e15), '9000000000000000 ms');
});

test('a count of one has the singular, also as a decimal string', () => {
  assert.equal(plural('1', 'offset'), '1 offset');
  assert.equal(plural('9007199254740993', 'offset'), '9,007,199,254,740,993 offsets');
});
