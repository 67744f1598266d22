// A leader derives the lag and the quiet time of a mirrored partition from the answers that it has seen.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { CopyProgress } from './copy-progress.ts';
import { SourceEnds } from './source-ends.ts';

const at = (answeredAt: number) => ({ askedAt: answeredAt - 10, answeredAt });

test('lag and quiet time are unknown until the source cluster has answered', () => {
  const progress = new CopyProgress();
  assert.deepEqual(
    [progress.lagMs(0, 0, 50), progress.possibleLagMs(0, 50), progress.quietMs(0, false)],
    [-1, -1, -1],
  );
});

test('the records of a backlog count as of the first answer, not as of their copy', () => {
  const progress = new CopyProgress();
  progress.onEnd(100, at(1_000));
  progress.onEnd(100, at(9_000));
  progress.onDirectRecord(99);
  assert.equal(progress.quietMs(100, false), 8_000);
});

test('a record that is not copied yet ends the quiet time, unless it may be a forwarded one', () => {
  const progress = new CopyProgress();
  progress.onEnd(100, at(1_000));
  progress.onEnd(101, at(9_000));
  assert.deepEqual([progress.quietMs(100, false), progress.quietMs(100, true)], [0, 8_000]);
  progress.onDirectRecord(100);
  assert.equal(progress.quietMs(101, true), 0);
});

test('timestamps count for the lag only while the backlog is copied', () => {
  const progress = new CopyProgress();
  progress.onEnd(100, at(1_000));
  progress.onEnd(200, at(2_000));
  const lags = [50, 100, 200].map((end) => progress.lagMs(end, 77_000, 2_500));
  assert.deepEqual(lags, [77_000, 500, 0]);
  assert.equal(progress.possibleLagMs(200, 2_500), 510);
});

test('after many ends, the bounds of a record are still right, and within a tenth of the whole time', () => {
  const ends = new SourceEnds();
  for (let end = 0; end <= 10_000; end++) ends.onEnd(end, end, end);
  for (let offset = 0; offset < 10_000; offset += 7) {
    const after = ends.writtenAfter(offset)!;
    const before = ends.writtenBefore(offset)!;
    assert.ok(
      after <= offset && offset < before && before - after <= 1_000,
      `${after} to ${before} for ${offset}`,
    );
  }
});
