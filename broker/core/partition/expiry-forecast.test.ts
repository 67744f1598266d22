// The time until unread records expire, for typical groups.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { type BacklogSample, msUntilExpiry } from './expiry-forecast.ts';

const byTime = { retentionMs: 600_000, retentionBytes: -1 };
const bySize = { retentionMs: -1, retentionBytes: 100_000 };
const sample = (atSeconds: number, records: number, ageSeconds: number): BacklogSample => ({
  atMs: atSeconds * 1000,
  records,
  bytes: records * 100,
  ageMs: ageSeconds * 1000,
});

const cases = [
  ['has a small backlog between its commits', byTime, sample(0, 1, 1), sample(30, 5, 5), Infinity],
  ['is seen for the first time', byTime, undefined, sample(0, 100, 100), 500],
  ['is seen for the first time, under a size limit', bySize, undefined, sample(0, 200, 100), 400],
  ['reads at half the speed of the producer', byTime, sample(0, 80, 80), sample(40, 100, 100), 1000],
  ['does so under a size limit', bySize, sample(0, 80, 80), sample(40, 100, 100), 1800],
  ['catches up', byTime, sample(0, 300, 300), sample(30, 200, 200), Infinity],
  ['will finish a burst in time', byTime, sample(0, 300, 70), sample(30, 200, 100), Infinity],
  ['will not finish a burst in time', byTime, sample(0, 300, 70), sample(30, 299, 100), 500],
  ['is beyond the limit', byTime, sample(0, 900, 900), sample(30, 700, 700), 0],
] as const;

for (const [what, limits, earlier, now, seconds] of cases)
  test(`a group that ${what} has ${seconds} seconds`, () =>
    assert.equal(Math.round(msUntilExpiry(limits, now, earlier) / 1000), seconds));
