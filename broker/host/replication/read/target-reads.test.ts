// Tests which partitions a full response to a follower still takes, and which reads of a fetch wait for the disk.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { setImmediate } from 'node:timers/promises';
import { offset } from '../../../../common/base/brand.ts';
import { crc32c } from '../../../../common/base/hash/crc32c.ts';
import { Tasks } from '../../../../common/flow/tasks.ts';
import { silentLogger } from '../../../../common/port/logger.ts';
import { lead } from '../../../../test/sim/log/led-replica.ts';
import { LogFixture } from '../../../../test/sim/log/log-fixture.ts';
import { Endpoint } from '../../../../test/support/server/endpoint.ts';
import { batchOf, record } from '../../../../test/support/wire/batch.ts';
import { recordCountOf } from '../../../log/read/log-reader.ts';
import { ReadAdmission } from '../../../log/read/read-admission.ts';
import { StoredPartition } from '../../../log/stored-partition.ts';
import { Replica } from '../replica.ts';
import type { FetchTarget } from './fetch-target.ts';
import { ReadPath } from './read-path.ts';
import { TargetReads } from './target-reads.ts';

/** A partition with batches of one record, which the reader reads from its start. */
function targetWith(batches: number, valueBytes: number, place: 'memory' | 'file'): FetchTarget {
  const fixture = new LogFixture({ flushMode: 'replicated' });
  const partition = lead(new Replica(new StoredPartition(fixture.log, false)), 3);
  for (let count = 0; count < batches; count++) fixture.append(batchOf([record('x'.repeat(valueBytes))]));
  partition.onProgress();
  if (place === 'file') fixture.log.tail.clear();
  return {
    partition,
    fetchOffset: 0,
    waitOffset: 0,
    maxBytes: 1 << 20,
    currentLeaderEpoch: -1,
    lastFetchedEpoch: -1,
    knownHighWatermark: Infinity,
    logStartOffset: 0,
    toldLogStartOffset: -1,
    countedOffset: 0,
    isHeld: false,
  };
}

/** The number of records that each of `others` gets behind a backfill that fills the response. */
async function recordsBehindBackfill(
  others: FetchTarget[],
  reader: 'follower' | 'uncommitted',
): Promise<number[]> {
  const readPath = new ReadPath({ pool: new LogFixture().pool, crc32c, coldReadsMax: 2 });
  const options = { reader, minBytes: 1, maxBytes: 128 << 10, maxWaitMs: 0 };
  const targets = [targetWith(3, 100_000, 'memory'), ...others];
  const results = await new TargetReads(targets, options, { readPath, logger: silentLogger }).readAll();
  return results.slice(1).map(({ read }) => recordCountOf(read.parts));
}

for (const place of ['memory', 'file'] as const)
  test(`a follower gets a few records from ${place}, but no second backfill`, async () => {
    const others = [targetWith(10, 10_000, place), targetWith(3, 100, place)];
    assert.deepEqual(await recordsBehindBackfill(others, 'follower'), [0, 3]);
    assert.deepEqual(await recordsBehindBackfill(others, 'uncommitted'), [0, 0]);
  });

test('a full response adds only a limited number of reads from files', async () => {
  const others = Array.from({ length: 4 }, () => targetWith(1, 100, 'file'));
  assert.deepEqual(await recordsBehindBackfill(others, 'follower'), [1, 1, 0, 0]);
});

for (const reader of ['follower', 'uncommitted', 'committed'] as const)
  test(`records that are deleted during their read from a file are not sent (${reader})`, async () => {
    const readPath = new ReadPath({ pool: new LogFixture().pool, crc32c, coldReadsMax: 2 });
    const options = { reader, minBytes: 1, maxBytes: 128 << 10, maxWaitMs: 0 };
    const targets = [targetWith(3, 100, 'file'), targetWith(3, 100, 'file')];
    const reading = new TargetReads(targets, options, { readPath, logger: silentLogger }).readAll();
    targets[0]!.partition.stored.log.advanceStart(offset(2));
    const counts = (await reading).map(({ read }) => recordCountOf(read.parts));
    assert.deepEqual(counts, [0, 3]);
  });

/** Other reads hold all six slots of the disk. The test sets the time. */
class TakenSlots {
  nowMs = 0;
  readonly admission = new ReadAdmission({
    clock: { monotonic: () => this.nowMs as never },
    tasks: new Tasks(new Endpoint({ routes: [] }), 'reads'),
    diskReadBytes: () => 0,
    probe: () => Promise.resolve(),
    onSlowProbe: () => undefined,
    writes: { lastWriteAt: 0, unsyncedBytes: 0 },
    isSuspected: () => false,
  });
  readonly #ends: (() => void)[] = [];

  constructor() {
    for (let count = 0; count < 6; count++) this.hold();
  }

  hold(): void {
    const read = (): Promise<void> => new Promise((resolve) => void this.#ends.push(resolve));
    void this.admission.run('background', () => false, read);
  }

  async freeOne(): Promise<void> {
    this.#ends.shift()!();
    await setImmediate();
  }

  /** Returns the record count of each target, or undefined while the fetch waits. */
  fetch(
    targets: FetchTarget[],
    reader: 'follower' | 'uncommitted',
    hasIdle = false,
  ): () => Promise<number[] | undefined> {
    for (const { partition } of targets) partition.stored.log.context.files.readAdmission = this.admission;
    const readPath = new ReadPath({
      pool: new LogFixture().pool,
      crc32c,
      coldReadsMax: 2,
      reader: 'consumer',
    });
    const options = { reader, minBytes: 1, maxBytes: 8 << 20, maxWaitMs: 0 };
    const reads = new TargetReads(targets, options, { readPath, logger: silentLogger }, { hasIdle });
    const results = Promise.resolve(reads.readAll());
    return async () =>
      (await Promise.race([results, setImmediate(undefined)]))?.map(({ read }) => recordCountOf(read.parts));
  }
}

const coldTarget = (): FetchTarget => targetWith(1, 100, 'file');

test('no read of a follower waits for a slot if it is in sync for one partition of its fetch or session', async () => {
  const disk = new TakenSlots();
  const atEnd = (): FetchTarget => ({ ...coldTarget(), fetchOffset: 1 });
  assert.deepEqual(await disk.fetch([coldTarget(), atEnd()], 'follower')(), [1, 0]);
  assert.deepEqual(await disk.fetch([coldTarget()], 'follower', true)(), [1]);
  assert.equal(await disk.fetch([coldTarget()], 'follower')(), undefined);
  assert.equal(await disk.fetch([coldTarget(), atEnd()], 'uncommitted', true)(), undefined);
});

for (const [waitMs, expected] of [
  [900, [1, 1, 1, 1]],
  [1_100, [1, 1, 0, 0]],
] as const)
  test(`after ${waitMs} ms in the queue of the disk, the partitions of a fetch have ${expected.join()} records`, async () => {
    const disk = new TakenSlots();
    const targets = [targetWith(1, 100, 'memory'), coldTarget(), coldTarget(), coldTarget()];
    const counts = disk.fetch(targets, 'uncommitted');
    disk.nowMs = waitMs;
    await disk.freeOne();
    assert.deepEqual(await counts(), expected);
    // The skipped reads have freed no slot that they did not have.
    disk.hold();
    assert.equal(await disk.fetch([coldTarget()], 'uncommitted')(), undefined);
  });

test('a fetch without records keeps its reads in the queue of the disk', async () => {
  const disk = new TakenSlots();
  const targets = [coldTarget(), coldTarget()];
  const counts = disk.fetch(targets, 'uncommitted');
  targets[0]!.partition.stored.log.close();
  disk.nowMs = 1_100;
  await disk.freeOne();
  assert.deepEqual(await counts(), [0, 1]);
});

test('a read that waits for a repair holds no slot', async () => {
  const disk = new TakenSlots();
  const damaged = coldTarget();
  const { context, segments } = damaged.partition.stored.log;
  context.files.use(segments[0]!.logPath).writeSync([Uint8Array.of(1)], 100);
  context.files.repairs = { onDamage: () => undefined, untilTried: () => new Promise(() => undefined) };
  const damagedCounts = disk.fetch([damaged], 'uncommitted');
  const intactCounts = disk.fetch([coldTarget()], 'uncommitted');
  await disk.freeOne();
  assert.equal(await damagedCounts(), undefined);
  assert.deepEqual(await intactCounts(), [1]);
});
