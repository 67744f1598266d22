// Tests that readers in order get every batch once, from few reads of files, and never stale or damaged ones.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { LogFixture, timedBatch } from '../../../test/sim/log/log-fixture.ts';
import type { Offset } from '../../../common/base/brand.ts';
import { crc32c } from '../../../common/base/hash/crc32c.ts';
import { Prng } from '../../../common/base/prng.ts';
import { ReadPath } from '../../host/replication/read/read-path.ts';
import { CorruptLogError } from '../corrupt-log.ts';
import type { LogConfig } from '../log-config.ts';
import { nextOffsetOf } from './log-reader.ts';
import type { ReadResult } from './read-result.ts';

const idleMs = 5_000;
const abandonedAfterReads = 20;

/** Reads the files of a log with a `ReadPath`, and counts the reads. Nothing is in the cache of the newest records. */
class Bench {
  readonly fixture: LogFixture;
  readonly timers: (() => void)[] = [];
  readonly readPath: ReadPath;
  readonly batches: Uint8Array[] = [];
  fileReads = 0;

  constructor(config: Partial<LogConfig> = {}, bytesMax = 1 << 20, sharedBytesMax = bytesMax) {
    this.fixture = new LogFixture(config);
    const { pool } = this.fixture;
    const timers = {
      after: (delayMs: number, callback: () => void) => {
        assert.equal(delayMs, idleMs);
        this.timers.push(callback);
        return { cancel: () => undefined };
      },
    };
    const limits = {
      blockBytesMin: 2048,
      blockBytesMax: 4096,
      bytesMax,
      sharedBytesMax,
      abandonedAfterReads,
      idleMs,
    };
    this.readPath = new ReadPath({ pool, crc32c, coldReadsMax: 2, inAdvance: { tasks: timers, limits } });
    const { files } = this.fixture.log.context;
    const lease = files.lease.bind(files);
    files.lease = (path) => {
      this.fileReads++;
      return lease(path);
    };
  }

  /** Appends batches of three records. */
  append(count: number, timestamp = 1): void {
    for (let done = 0; done < count; done++)
      this.batches.push(this.fixture.append(timedBatch([timestamp, timestamp, timestamp])));
    this.fixture.log.tail.clear();
  }

  async read(offset: number, maxBytes = 300): Promise<Buffer> {
    const range = { offset, limitOffset: this.fixture.log.logEndOffset, maxBytes, minOneBatch: true };
    const result: ReadResult = await this.readPath.read(this.fixture.log, range);
    const bytes = Buffer.concat(result.parts);
    for (const chunk of result.chunks) chunk.release();
    return bytes;
  }

  /** Reads from `offset` to the end, as a consumer does. Returns all bytes. */
  async readOn(offset: number, maxBytes?: number): Promise<Buffer> {
    const parts: Buffer[] = [];
    for (let next = offset; next < this.fixture.log.logEndOffset; next = nextOffsetOf([parts.at(-1)!]))
      parts.push(await this.read(next, maxBytes));
    return Buffer.concat(parts);
  }
}

test('a reader that goes on in order gets every batch once, over all segments, with few reads from files', async () => {
  for (const maxBytes of [1, 300, 700, 10_000]) {
    const bench = new Bench({ segmentBytes: 9_000 });
    bench.append(400);
    assert.ok(bench.fixture.log.segments.length > 3);
    const read = await bench.readOn(0, maxBytes);
    assert.ok(read.equals(Buffer.concat(bench.batches)), `${maxBytes} bytes at a time`);
    assert.ok(bench.fileReads <= read.length / 2048 + 10, `${bench.fileReads} reads of ${read.length} bytes`);
  }
});

test('readers with any offsets and response sizes get consecutive batches, although their blocks overlap', async () => {
  for (let seed = 1; seed <= 40; seed++) {
    const prng = new Prng(seed);
    const bench = new Bench({ segmentBytes: prng.pick([9_000, 1 << 20]) }, prng.pick([16_384, 1 << 20]));
    bench.append(200);
    const readSome = async (): Promise<void> => {
      let next = prng.between(0, 599);
      for (let count = prng.between(1, 8); count > 0 && next < 600; count--) {
        const read = await bench.read(next, prng.pick([1, 700, 3_000, 10_000]));
        const expected = Buffer.concat(bench.batches.slice(Math.floor(next / 3))).subarray(0, read.length);
        assert.ok(read.length > 0 && read.equals(expected), `seed ${seed}, offset ${next}`);
        next = nextOffsetOf([read]);
      }
    };
    for (let round = 0; round < 10; round++) await Promise.all([readSome(), readSome()]);
  }
});

test('a second reader close behind needs no reads from files', async () => {
  const bench = new Bench();
  bench.append(100);
  await bench.readOn(0);
  const { fileReads } = bench;
  assert.ok((await bench.readOn(30)).equals(Buffer.concat(bench.batches.slice(10))));
  assert.equal(bench.fileReads, fileReads);
});

test('readers that have shared a block get more memory, so they may drift apart', async () => {
  for (const isShared of [false, true]) {
    const bench = new Bench({}, 16_384, 1 << 20);
    bench.append(400);
    const second = nextOffsetOf([await bench.read(0)]);
    const third = nextOffsetOf([await bench.read(second, 4096)]);
    if (isShared) await bench.read(second, 4096);
    await bench.readOn(third);
    const { fileReads } = bench;
    await bench.readOn(third);
    assert.equal(bench.fileReads === fileReads, isShared);
  }
});

test('the blocks of readers that have stopped make room for a new reader', async () => {
  const bench = new Bench({}, 8_192);
  bench.append(1_000);
  for (let offset = 0; offset < 900; offset += 150)
    await bench.read(nextOffsetOf([await bench.read(offset)]));
  bench.fileReads = 0;
  const read = await bench.readOn(1_200);
  assert.ok(read.equals(Buffer.concat(bench.batches.slice(400))));
  const readsMax = abandonedAfterReads + read.length / 2048 + 10;
  assert.ok(bench.fileReads <= readsMax, `${bench.fileReads} reads of ${read.length} bytes`);
});

test('more readers than blocks cause few additional reads from files', async () => {
  const bench = new Bench({}, 8_192);
  bench.append(2_000);
  const rounds = 10;
  const offsets = Array.from({ length: 2 * abandonedAfterReads }, (_, reader) => reader * 150);
  for (let round = 0; round < rounds; round++)
    for (const [reader, offset] of offsets.entries())
      offsets[reader] = nextOffsetOf([await bench.read(offset)]);
  assert.ok(bench.fileReads <= 1.25 * rounds * offsets.length, `${bench.fileReads} reads`);
});

test('records that were truncated are never returned, even if others have their offsets now', async () => {
  const bench = new Bench();
  bench.append(40);
  await bench.readOn(0);
  const { log } = bench.fixture;
  const kept = 20;
  const position = bench.batches.slice(0, kept).reduce((sum, batch) => sum + batch.length, 0);
  log.truncateAt(0, position, (kept * 3) as Offset);
  bench.batches.length = kept;
  bench.append(20, 2);
  for (const offset of [0, kept * 3 - 3, kept * 3])
    assert.ok(
      (await bench.readOn(offset)).equals(Buffer.concat(bench.batches.slice(offset / 3))),
      `${offset}`,
    );
});

test('the first block of a segment is not returned after a truncation of that segment', async () => {
  const bench = new Bench();
  const { log } = bench.fixture;
  bench.append(1);
  log.roll();
  bench.append(3);
  await bench.readOn(0);
  log.truncateAt(1, bench.batches[0]!.length, 6 as Offset);
  bench.batches.length = 2;
  bench.append(2, 2);
  assert.ok((await bench.readOn(0)).equals(Buffer.concat(bench.batches)));
});

test('damaged bytes are reported and never returned', async () => {
  const bench = new Bench();
  bench.append(60);
  const damaged = 35;
  bench.fixture.flip(0, damaged * bench.batches[0]!.length + 80, 3);
  let next = 0;
  const parts: Buffer[] = [];
  await assert.rejects(async () => {
    for (;;) {
      const part = await bench.read(next);
      parts.push(part);
      next = nextOffsetOf([part]);
    }
  }, CorruptLogError);
  assert.equal(next, damaged * 3);
  assert.ok(Buffer.concat(parts).equals(Buffer.concat(bench.batches.slice(0, damaged))));
});

test('memory is limited while many read, and freed when nobody reads', async () => {
  const bench = new Bench({}, 8_192);
  bench.append(300);
  const { pool } = bench.fixture;
  const before = pool.usedBytes;
  const starts = [0, 150, 300, 450, 600];
  const reads = await Promise.all(starts.map((offset) => bench.readOn(offset)));
  for (const [index, offset] of starts.entries())
    assert.ok(reads[index]!.equals(Buffer.concat(bench.batches.slice(offset / 3))), `from ${offset}`);
  assert.ok(pool.usedBytes - before <= 8_192, `${pool.usedBytes - before} bytes`);
  assert.ok(pool.usedBytes > before);
  for (let check = 0; check < 2; check++) bench.timers.shift()!();
  assert.equal(pool.usedBytes, before);
  assert.equal(bench.timers.length, 0);
});
