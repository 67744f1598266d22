// The expected texts are those of `toISOString`.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { isoTime } from './iso-time.ts';

test('formats times in UTC, also around leap days and the ends of years', () => {
  const times = [
    [0, '1970-01-01T00:00:00.000Z'],
    [951827696789, '2000-02-29T12:34:56.789Z'],
    [1709251259999, '2024-03-01T00:00:59.999Z'],
    [1798761599999, '2026-12-31T23:59:59.999Z'],
    [1798761600001, '2027-01-01T00:00:00.001Z'],
    [4107568089010, '2100-03-01T07:08:09.010Z'],
  ] as const;
  for (const [ms, text] of times) assert.equal(isoTime(ms), text);
});
