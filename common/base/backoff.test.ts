/** The waits between retries. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { backoffMs } from './backoff.ts';

test('the wait doubles with each failure, up to its maximum', () => {
  const waits = [0, 1, 2, 3, 4, 32, 5_000].map((failures) => backoffMs(failures, 100, 1_000));
  assert.deepEqual(waits, [100, 200, 400, 800, 1_000, 1_000, 1_000]);
});

test('a first wait of 0 stays 0 after any number of failures', () => {
  assert.equal(backoffMs(5_000, 0, 1_000), 0);
});
