// Times in `--to`, `--from` and `--drain-until` that are likely a mistake.

import assert from 'node:assert/strict';
import { test } from 'node:test';

import { parseStartPosition } from '../consume/start-position.ts';
import { parseResetPlace } from '../group/reset-position.ts';
import { parseTime } from './parsers.ts';

const at = (timestampMs: number): unknown => ({ kind: 'timestamp', timestampMs });

test('the present time in another unit than milliseconds is refused, with the number to write', () => {
  for (const [text, unit] of [
    ['1795946400', 'seconds'],
    ['1795946400000000', 'microseconds'],
    ['1795946400000000000', 'nanoseconds'],
  ])
    for (const parse of [parseStartPosition, parseResetPlace])
      assert.throws(() => parse(`timestamp:${text}`), {
        code: 'commander.invalidArgument',
        message: new RegExp(`like ${unit}. For 2026-11-29T10:00:00.000Z, write 1795946400000.$`),
      });
  for (const ms of [0, 1000, 1_795_946_400_000]) assert.deepEqual(parseResetPlace(`timestamp:${ms}`), at(ms));
});

test('a day that does not exist is refused', () => {
  for (const text of ['2026-02-30', '2026-02-29T10:00:00Z', '2026-04-31T10:00', '2026-13-01'])
    for (const parse of [() => parseResetPlace(`timestamp:${text}`), () => parseTime(text)])
      assert.throws(parse, {
        code: 'commander.invalidArgument',
        message: `The day ${text.slice(0, 10)} does not exist.`,
      });
  assert.equal(parseTime('2028-02-29T00:30:00+01:00'), Date.UTC(2028, 1, 28, 23, 30));
});

test('a time before 1970 is the start of the log, and a part of a millisecond is dropped', () => {
  for (const text of ['timestamp:1969-12-31T23:59:59.999Z', 'duration:99999d', 'timestamp:-99999d'])
    assert.deepEqual(parseResetPlace(text), at(0));
  assert.deepEqual(parseResetPlace('duration:1.5ms', 1000), at(998));
});
