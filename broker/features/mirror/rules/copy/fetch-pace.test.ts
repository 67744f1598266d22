// The size of a mirror's fetches, their wait, and the pause between them.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { FetchPace } from './fetch-pace.ts';

const mib = 1 << 20;
const usual = { partitions: 1, hasAllPartitions: true, receivedBytes: 100, throttleTimeMs: 0, tookMs: 10 };

for (const [title, change, maxBytes, pauseMs] of [
  ['a full and fast response doubles the size', { receivedBytes: mib }, 2 * mib, 0],
  ['a slow response halves the size', { tookMs: 5_000 }, mib / 2, 0],
  ['a quota pauses the fetches for at most 30 seconds', { throttleTimeMs: 99_000 }, mib, 30_000],
  ['10,000 partitions without a backlog are fetched each 50 ms', { partitions: 10_000 }, mib, 40],
] as const)
  test(title, () => {
    const pace = new FetchPace();
    assert.equal(
      pace.onFinished({ ...usual, ...change }, () => false),
      pauseMs,
    );
    assert.equal(pace.maxBytes({ areFollowersBehind: false, responseBytesShare: Infinity }), maxBytes);
  });

test('a fetch that leaves partitions out waits for a slow bucket only after a second', () => {
  const pace = new FetchPace();
  pace.onAllFetched(0);
  assert.deepEqual([pace.waitMs(false, 4_000, 999), pace.waitMs(false, 4_000, 1_000)], [0, 4_000]);
});
