// The waits that a limit of bytes per second asks for.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { RateLimit } from './rate-limit.ts';

test('the next transfer waits until the rate has allowed the bytes of the last one', () => {
  const limit = new RateLimit();
  assert.equal(limit.waitMs(0, 1_000), 0);
  limit.add(2_000, 0, 1_000);
  assert.deepEqual(
    [0, 500, 1_999.5, 2_000].map((now) => limit.waitMs(now, 1_000)),
    [2_000, 1_500, 1, 0],
  );
});

test('idle time gives no credit for later transfers', () => {
  const limit = new RateLimit();
  limit.add(500, 60_000, 1_000);
  assert.equal(limit.waitMs(60_000, 1_000), 500);
});

test('a new rate applies to the excess at once, and Infinity removes the excess', () => {
  const limit = new RateLimit();
  limit.add(2_000, 0, 1_000);
  assert.deepEqual(
    [4_000, Infinity, 1_000].map((rate) => limit.waitMs(0, rate)),
    [500, 0, 0],
  );
});
