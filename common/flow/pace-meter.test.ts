// The rate is the mean of the last minute, and is missing while nothing advances.

import assert from 'node:assert/strict';
import { test } from 'node:test';

import type { Clock } from '../port/clock.ts';
import { PaceMeter } from './pace-meter.ts';

test('the rate follows the last minute, and ends when the work has stood still for a minute', () => {
  let nowMs = 0;
  let done = 500;
  const meter = new PaceMeter({ monotonic: () => nowMs } as Pick<Clock, 'monotonic'>);
  const work = (seconds: number, perSecond: number): void => {
    for (let second = 0; second < seconds; second++) {
      meter.sample(done);
      nowMs += 1_000;
      done += perSecond;
    }
  };
  assert.equal(meter.pace(done, 10_000), undefined);
  work(10, 100);
  assert.deepEqual(meter.pace(done, done + 300), { perSecond: 100, remainingMs: 3_000 });
  work(70, 10);
  assert.deepEqual(meter.pace(done, done + 300), { perSecond: 10, remainingMs: 30_000 });
  work(70, 0);
  assert.equal(meter.pace(done, done + 300), undefined);
});
