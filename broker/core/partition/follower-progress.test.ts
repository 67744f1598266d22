// When a follower lags.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { BrokerId, MonotonicMs, Offset } from '../../../common/base/brand.ts';
import { FollowerProgress } from './follower-progress.ts';

const lagMaxMs = 30_000;

/** The log grows by one record in each millisecond. Returns the first time within five minutes at which the follower lags. */
function lagsAt(offsetAt: (ms: number) => number): number | undefined {
  const follower = new FollowerProgress(2 as BrokerId, 0 as MonotonicMs);
  for (let ms = 100; ms < 300_000; ms += 100) {
    const now = ms as MonotonicMs;
    const logEndOffset = ms as Offset;
    const fetchOffset = Math.max(0, offsetAt(ms)) as Offset;
    follower.onFetch({ fetchOffset, logStartOffset: 0, brokerEpoch: 1, logEndOffset, now });
    if (follower.isLagging(logEndOffset, now, lagMaxMs)) return ms;
  }
  return undefined;
}

test('a follower that is always a second behind does not lag', () => {
  assert.equal(
    lagsAt((ms) => ms - 1_000),
    undefined,
  );
});

test('a follower lags before it is behind by more than the limit', () => {
  assert.ok(lagsAt((ms) => ms / 2)! <= 2 * lagMaxMs + 200);
  assert.ok(lagsAt((ms) => Math.min(ms, 10_000))! <= 10_000 + lagMaxMs + 200);
});
