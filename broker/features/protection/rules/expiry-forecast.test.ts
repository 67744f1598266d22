// The time until unread records expire, for typical groups. A producer writes one record of 100 bytes each second.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Prng } from '../../../../common/base/prng.ts';
import { ExpiryForecast, type RetentionLimits } from './expiry-forecast.ts';

const minute = 60;
const hour = 60 * minute;
const day = 24 * hour;
const byTime = (seconds: number): RetentionLimits => ({ retentionMs: seconds * 1000, retentionBytes: -1 });
const bySize = (seconds: number): RetentionLimits => ({ retentionMs: -1, retentionBytes: seconds * 100 });

/** Returns the committed offset at a second. The record with offset N is written at second N, and the samples begin at second 0. */
type Reader = (second: number) => number;

interface Watch {
  readonly limits: RetentionLimits;
  readonly seconds: number;
  readonly every?: number;
  readonly hasMembers?: boolean;
}

/** The forecast in seconds, by the second of each sample. */
function forecastsOf(reader: Reader, watch: Watch): Map<number, number> {
  const { limits, seconds, every = 5, hasMembers = true } = watch;
  const forecast = new ExpiryForecast();
  const found = new Map<number, number>();
  for (let second = 0; second <= seconds; second += every) {
    const offset = Math.min(second, Math.floor(reader(second)));
    const records = second - offset;
    forecast.add(
      { atMs: second * 1000, offset, records, bytes: records * 100, ageMs: records * 1000 },
      limits,
    );
    found.set(second, forecast.msUntilExpiry(limits, hasMembers) / 1000);
  }
  return found;
}

/** The seconds at which there was a forecast. */
const warnings = (reader: Reader, watch: Watch): number[] =>
  [...forecastsOf(reader, watch)].flatMap(([second, left]) => (left < Infinity ? [second] : []));

const committingEach =
  (seconds: number, reader: Reader): Reader =>
  (second) =>
    reader(second - (second % seconds));

/** The pauses are random, with this mean. */
function committingAtRandom(seed: number, mean: number, reader: Reader): Reader {
  const prng = new Prng(seed);
  let last = 0;
  let next = 0;
  return (second) => {
    while (next <= second) {
      last = next;
      next += -mean * Math.log(1 - prng.unit());
    }
    return reader(last);
  };
}

const steady: Reader = (second) => second - 35 * minute;
const steadyReaders: Readonly<Record<string, () => Reader>> = {
  'commits every 3 seconds': () => committingEach(3, steady),
  'commits every 47 seconds': () => committingEach(47, steady),
  'commits every 10 minutes': () => committingEach(10 * minute, steady),
  'commits every hour': () => committingEach(hour, steady),
  'commits at random': () => committingAtRandom(1, 2 * minute, steady),
  'reads in bursts': () => (second) =>
    steady(second - (second % 900) + Math.max(0, (second % 900) - 840) * 15),
  'catches up': () => committingEach(47, (second) => steady(second * 1.05)),
};

for (const [what, reader] of Object.entries(steadyReaders))
  test(`a group with a lag of 35 minutes that ${what} has no forecast under the retention of a day`, () => {
    for (const limits of [byTime(day), bySize(day)])
      for (const every of [5, 31, 5 * minute])
        assert.deepEqual(warnings(reader(), { limits, seconds: 8 * hour, every }), [], `every ${every} s`);
  });

test('a nightly job without members has no forecast once it was seen to commit', () => {
  const watch = { limits: byTime(7 * day), seconds: 30 * day, every: 5 * minute, hasMembers: false };
  const found = warnings(
    committingEach(day, (second) => second),
    watch,
  );
  assert.deepEqual([found[0], found.at(-1)], [5 * minute, day - 5 * minute]);
});

test('a group without members counts as stopped in the first sample', () => {
  for (const limits of [byTime(600), bySize(600)])
    assert.equal(forecastsOf(() => -100, { limits, seconds: 0, hasMembers: false }).get(0), 500);
});

test('a group whose members are stuck is warned after an hour, or after a tenth of its time', () => {
  for (const limitsOf of [byTime, bySize]) {
    const ofDay = forecastsOf(() => 0, { limits: limitsOf(day), seconds: 2 * hour });
    assert.deepEqual(
      [ofDay.get(hour - minute), ofDay.get(hour + 2 * minute)],
      [Infinity, 23 * hour - 2 * minute],
    );
    assert.equal(
      forecastsOf(() => 0, { limits: limitsOf(hour), seconds: hour }).get(7 * minute),
      53 * minute,
    );
  }
});

test('a slow group is warned without a break, long before its loss and with about the right time', () => {
  for (const speed of [0.25, 0.5, 0.9])
    for (const commitSeconds of [3, 2 * minute])
      for (const every of [5, 5 * minute]) {
        const lossAt = (day - hour) / (1 - speed);
        const reader = committingEach(commitSeconds, (second) => speed * second - hour);
        const found = forecastsOf(reader, {
          limits: byTime(day),
          seconds: Math.min(0.95 * lossAt, 2 * day),
          every,
        });
        for (const [second, left] of found)
          if (second > 0.1 * lossAt)
            assert.ok(
              Math.abs(left / (lossAt - second) - 1) < 0.15,
              `speed ${speed}, commits each ${commitSeconds} s, samples each ${every} s: ${left} at ${second}`,
            );
      }
});

test('a group that is only a little too slow is warned without a break in the last day before its loss', () => {
  for (const limits of [byTime(day), bySize(day)])
    for (const speed of [0.97, 0.99, 0.995])
      for (const commitSeconds of [7, 2 * minute]) {
        const lossAt = (12 * hour) / (1 - speed);
        const reader = committingEach(commitSeconds, (second) => speed * second - 12 * hour);
        // The pause between two commits brings the loss forward.
        const seconds = lossAt - commitSeconds / (1 - speed);
        const missed = [...forecastsOf(reader, { limits, seconds, every: 301 })].filter(
          ([second, left]) => second > seconds - day && left > 2 * (lossAt - second),
        );
        assert.deepEqual(missed.slice(0, 1), [], `speed ${speed}, commits each ${commitSeconds} s`);
      }
});

test('a group that keeps its new distance after an outage has no forecast in the following weeks', () => {
  const delayed: Reader = (second) => Math.max(0, second - 5 * hour);
  for (const reader of [committingEach(47, delayed), committingEach(607, delayed)]) {
    const found = warnings(reader, { limits: byTime(day), seconds: 14 * day, every: 5 * minute });
    assert.ok(found.at(-1)! < 12 * hour, `the last forecast is at second ${found.at(-1)}`);
  }
});

test('a stuck group is warned although the estimate of its age jumps when other readers load an index', () => {
  const forecast = new ExpiryForecast();
  for (let second = 0; second <= 20 * hour; second += minute) {
    // Without the index, the record counts as being as new as its segment.
    const hasIndex = second % hour < 10 * minute;
    const ageMs = 1000 * (hasIndex ? second + 2 * hour : second);
    forecast.add({ atMs: second * 1000, offset: 0, records: 1 + second, bytes: 1, ageMs }, byTime(day));
    if (second >= 16 * hour)
      assert.ok(
        forecast.msUntilExpiry(byTime(day), true) <= 1000 * (day - second) * 1.5,
        `at second ${second}`,
      );
  }
});

test('near the limit, a slow group is warned from the first sample on, and a steady one only in its first minute', () => {
  const watch = { limits: byTime(6 * hour), seconds: hour };
  const slow = committingEach(3, (second) => second / 4 - 5 * hour);
  assert.equal(warnings(slow, watch).length, hour / 5 + 1);
  assert.ok(
    warnings(
      committingEach(20, (second) => second - 5 * hour),
      watch,
    ).every((second) => second < minute),
  );
});

test('the forecast ends within two minutes when a group catches up or keeps its new distance', () => {
  for (const speed of [1, 1.2, 5]) {
    const reader: Reader = (second) => speed * Math.max(0, second - 5 * hour);
    const found = warnings(committingEach(3, reader), { limits: byTime(day), seconds: 8 * hour });
    assert.ok(
      found.includes(5 * hour) && found.at(-1)! < 5 * hour + 2 * minute,
      `speed ${speed}: ${found.at(-1)}`,
    );
  }
});

test('a group that stops after a long outage is still warned while half of its time is left', () => {
  const reader: Reader = (second) => (second < 4 * hour ? 0 : Math.min(second, 5 * hour));
  const found = forecastsOf(reader, { limits: byTime(6 * hour), seconds: 9 * hour });
  assert.equal(found.get(8 * hour + minute), 3 * hour - minute);
});

test('a group that is reset to old records and catches up has no forecast', () => {
  const reader: Reader = (second) => (second < hour ? second : 2 * second - 12 * hour);
  assert.deepEqual(warnings(reader, { limits: byTime(day), seconds: 3 * hour }), []);
});

test('a group that reads a burst has a forecast only if it will not finish in time', () => {
  const leftAfter = (read: number): number => {
    const forecast = new ExpiryForecast();
    for (const [atMs, offset] of [
      [0, 0],
      [60_000, read],
    ] as const)
      forecast.add({ atMs, offset, records: 300 - offset, bytes: 1, ageMs: 70_000 + atMs }, byTime(600));
    return forecast.msUntilExpiry(byTime(600), true);
  };
  assert.deepEqual([leftAfter(100), leftAfter(1)], [Infinity, 470_000]);
});

test('a group beyond the limit has no time left, also if it catches up', () => {
  assert.equal(forecastsOf((second) => 2 * second - 900, { limits: byTime(600), seconds: 30 }).get(30), 0);
});

test('near the limit, an early commit of a slow group does not interrupt its warning', () => {
  const reader: Reader = (second) => -5 * hour + 4 * Math.floor((second + 14) / 16);
  const watch = { limits: byTime(6 * hour), seconds: 5 * minute, every: 2 };
  assert.equal(warnings(reader, watch).length, forecastsOf(reader, watch).size);
});
