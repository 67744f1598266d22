// PartitionLog: when it rolls a segment, and its state after a failed write.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { LogFixture, timedBatch } from '../../test/sim/log/log-fixture.ts';
import type { LeaderEpoch } from '../../common/base/brand.ts';
import { DiskError } from '../../common/port/disk.ts';

const bases = ({ log }: LogFixture): number[] => log.segments.map((segment) => segment.baseOffset);

test('a batch that does not fit rolls the segment; a batch larger than segment.bytes gets a segment of its own', () => {
  const size = timedBatch([1]).length;
  const fixture = new LogFixture({ segmentBytes: size * 2 });
  for (let count = 0; count < 5; count++) fixture.append(timedBatch([1]));
  fixture.append(timedBatch(Array.from({ length: 200 }, () => 1)));
  fixture.append(timedBatch([1]));
  assert.deepEqual(bases(fixture), [0, 2, 4, 5, 205]);
});

test('rolls when a batch is segment.ms newer than the first batch of the segment', () => {
  const fixture = new LogFixture({ segmentMs: 100 });
  for (const time of [1000, 1050, 1099, 1100, 1150, 1200]) fixture.append(timedBatch([time]));
  assert.deepEqual(bases(fixture), [0, 3, 5]);
});

test('segment.jitter.ms rolls each segment earlier by a different time, at most by the setting', () => {
  const fixture = new LogFixture({ segmentMs: 100, segmentJitterMs: 60 });
  for (let time = 0; time < 2000; time++) fixture.append(timedBatch([time]));
  const starts = bases(fixture);
  const ages = starts.slice(1).map((start, index) => start - starts[index]!);
  assert.ok(Math.min(...ages) > 40 && Math.max(...ages) <= 100, ages.join());
  assert.ok(new Set(ages).size > 5, ages.join());
});

test('rolls by the wall clock when the records have no timestamp', () => {
  const fixture = new LogFixture({ segmentMs: 100 });
  for (const now of [5000, 5050, 5099, 5100, 5150]) fixture.append(timedBatch([-1]), now);
  assert.deepEqual(bases(fixture), [0, 3]);
});

test('with LogAppendTime, rolls by the append time and ignores the timestamps of the producer', () => {
  const fixture = new LogFixture({ segmentMs: 100, messageTimestampType: 'LogAppendTime' });
  fixture.append(timedBatch([1]), 5000);
  fixture.append(timedBatch([1e12]), 5050);
  fixture.append(timedBatch([2]), 5100);
  assert.deepEqual(bases(fixture), [0, 2]);
});

test('a failed write that would start a segment leaves the log unchanged, and the next append succeeds', async () => {
  const size = timedBatch([1]).length;
  const fixture = new LogFixture({ segmentBytes: size * 2 });
  fixture.append(timedBatch([10]));
  fixture.append(timedBatch([20]));
  // Space for the index files only.
  fixture.disk.capacityBytes = fixture.disk.usedBytes + 60;
  const { log } = fixture;
  assert.throws(
    () => fixture.append(timedBatch([30])),
    (error) => error instanceof DiskError && error.code === 'no-space',
  );
  assert.deepEqual([log.logEndOffset, log.writtenOffset, log.pending.bytes], [2, 2, 0]);
  assert.deepEqual(bases(fixture), [0]);
  assert.equal(log.active.sealed, false, 'the last segment is still active');
  fixture.disk.capacityBytes = Infinity;
  const batch = fixture.append(timedBatch([40]));
  const read = await fixture.cold({ offset: 2 });
  assert.deepEqual(Buffer.concat(read.parts), Buffer.from(batch));
});

test('a rollback restores the offsets, removes the leader epochs beyond them, and clears the tail', () => {
  const fixture = new LogFixture();
  fixture.append(timedBatch([1]));
  const { log } = fixture;
  log.pending.append(timedBatch([2]), undefined, 3 as LeaderEpoch, undefined);
  log.pending.append(timedBatch([3]), undefined, 4 as LeaderEpoch, undefined);
  assert.equal(log.logEndOffset, 3);
  log.onRolledBack();
  log.pending.release();
  assert.deepEqual([log.logEndOffset, log.writtenOffset, log.pending.bytes], [1, 1, 0]);
  assert.deepEqual(log.epochs.latest(), { epoch: 3, startOffset: 1 });
  assert.equal(log.tail.find(1), -1);
});
