// The reads and the memory of a log must not follow the size of its segments, or the number of its aborted
// transactions. Each operation runs on a freshly started store, at two sizes.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import type { PartitionLog } from '../../../broker/log/partition-log.ts';
import { abortedBetween } from '../../../broker/log/read/aborted-lookup.ts';
import { bytesFrom } from '../../../broker/log/read/bytes-behind.ts';
import { readCold } from '../../../broker/log/read/log-reader.ts';
import { offsetForTimestamp, offsetOfMaxTimestamp } from '../../../broker/log/read/offset-lookup.ts';
import { timestampNear } from '../../../broker/log/read/record-age.ts';
import { closeLogStore } from '../../../broker/log/recovery/store-open.ts';
import { TransactionIndex } from '../../../broker/log/segment/transaction-index.ts';
import type { LeaderEpoch, Offset } from '../../../common/base/brand.ts';
import { ChunkPool } from '../../../common/base/chunk.ts';
import { crc32c } from '../../../common/base/hash/crc32c.ts';
import { attribute } from '../../../common/protocol/record-batch.ts';
import { encodeMarker } from '../../../common/protocol/transaction-marker.ts';
import { settle } from '../../sim/crash/store-fixture.ts';
import { Follower } from '../../sim/log/follower.ts';
import { timedBatch } from '../../sim/log/log-fixture.ts';
import { noCompression as compression } from '../../sim/world/no-compression.ts';
import type { SimDisk } from '../../sim/world/sim-disk.ts';
import { batchOf, record } from '../../support/wire/batch.ts';
import { countedDisk } from '../budget/counted-disk.ts';

const indexLimits = { bytesMax: 32_768, syncBytes: 16_384, shortScanBytes: 4096 };
const pool = new ChunkPool({ chunkBytesMin: 4096, freeBytesMax: 0 });

/** Counts the use of the files of one log since the last start began. */
class CountedLog {
  follower!: Follower;
  bytesRead = 0;
  opens = 0;

  /** Each batch has one offset, and one entry in the offset index. */
  static async filled(
    segments: number,
    batches: number,
    batchAt: (offset: number) => Uint8Array,
  ): Promise<CountedLog> {
    const counted = new CountedLog();
    const follower = await Follower.start({ segmentBytes: 1 << 30, flushMode: 'replicated' });
    counted.follower = follower;
    follower.topics.indexLimits = indexLimits;
    await follower.kill();
    const { stored, life } = follower;
    for (let offset = 0; offset < segments * batches; offset++) {
      if (offset % batches === 0) stored.log.roll();
      life.opened.store.append(stored, batchAt(offset), undefined, 0 as LeaderEpoch);
      if (offset % 100 === 99 || batches === 1) life.opened.store.endOfTurn();
    }
    await follower.checkpoint();
    follower.damage = (disk) => counted.#watch(disk);
    return counted;
  }

  get log(): PartitionLog {
    return this.follower.stored.log;
  }

  #watch(disk: SimDisk): void {
    this.bytesRead = 0;
    this.opens = 0;
    const open = disk.open.bind(disk);
    const readFile = disk.readFile.bind(disk);
    const isCounted = (path: string): boolean => /t-0\/.*(log|index)$/.test(path);
    disk.open = (path, mode) => {
      if (!isCounted(path)) return open(path, mode);
      this.opens++;
      return countedDisk(open(path, mode), (name, bytes) => {
        if (name === 'bytes read') this.bytesRead += bytes;
      });
    };
    disk.readFile = (path) => {
      const before = this.bytesRead;
      const bytes = readFile(path);
      if (isCounted(path)) this.bytesRead = before + bytes.length;
      return bytes;
    };
  }

  async restart(): Promise<void> {
    const { store, checkpointer } = this.follower.life.opened;
    await closeLogStore(store, checkpointer, 1);
    await this.follower.kill();
  }

  async read(offset: number): Promise<void> {
    const range = { offset, limitOffset: Infinity, maxBytes: 1, minOneBatch: true };
    assert.ok((await readCold(this.log, range, { pool, crc32c })).bytes > 0);
  }
}

/** The newest record of the first segment is its first one. */
const timedLog = (batches: number): Promise<CountedLog> =>
  CountedLog.filled(3, batches, (offset) => timedBatch([offset === 0 ? batches : offset]));

const operations: Readonly<Record<string, (counted: CountedLog, end: number) => Promise<void>>> = {
  'a clean start': () => Promise.resolve(),
  async 'a read of the last record after a kill'(counted, end) {
    await counted.follower.kill();
    await counted.read(end - 1);
  },
  async 'a read of the last record after a power cut'(counted, end) {
    await counted.follower.loseUnsynced();
    await counted.read(end - 1);
  },
  'a read in a sealed segment': (counted, end) => counted.read(end / 2),
  async 'a pass of retention'({ follower, log }, end) {
    await follower.life.housekeeping.retain(() => end as Offset);
    assert.equal(log.segments[0]!.knownMaxTimestamp, end / 3);
  },
  async 'a lookup by time'({ log }, end) {
    assert.equal(
      (await offsetForTimestamp({ log, limitOffset: end, compression }, end / 2))?.offset,
      end / 2,
    );
  },
  async 'a lookup of the newest timestamp'({ log }, end) {
    assert.equal((await offsetOfMaxTimestamp({ log, limitOffset: end, compression }))?.offset, end - 1);
  },
  async 'a lookup of the newest timestamp before uncommitted records'({ log }, end) {
    assert.equal((await offsetOfMaxTimestamp({ log, limitOffset: end - 5, compression }))?.offset, end - 6);
  },
  async 'the lag of a group'({ log }, end) {
    const offset = (end * 5) / 6;
    const lag = (): unknown[] => [timestampNear(log, offset), bytesFrom(log, offset)];
    lag();
    await settle();
    assert.deepEqual(lag(), [offset, log.size / 6]);
  },
};

function assertLevel(few: number, many: number, slack: number): void {
  assert.ok(many <= 1.25 * few + slack, `${few} at one size, ${many} at eight times that`);
}

test('the bytes that an operation reads do not follow the size of the segments', async (context) => {
  const logs = [await timedLog(2000), await timedLog(16_000)] as const;
  for (const [name, operation] of Object.entries(operations))
    await context.test(name, async (own) => {
      for (const counted of logs) {
        await counted.restart();
        await operation(counted, counted.log.logEndOffset);
      }
      own.diagnostic(`${logs[0].bytesRead} and ${logs[1].bytesRead} bytes`);
      assertLevel(logs[0].bytesRead, logs[1].bytesRead, 4096);
    });
});

/** A record and its abort marker take turns. */
function abortedBatch(offset: number): Uint8Array {
  const producer = { producerId: 1, producerEpoch: 0 };
  if (offset % 2 === 1)
    return encodeMarker({ ...producer, kind: 'abort', coordinatorEpoch: 0 }, offset, crc32c);
  const fields = { ...producer, attributes: attribute.transactional, baseSequence: offset / 2 };
  return batchOf([record('value', { timestamp: offset })], fields);
}

test('a start and a read with read_committed open only the files of a few segments', async (context) => {
  const logs = [
    await CountedLog.filled(4, 200, abortedBatch),
    await CountedLog.filled(32, 200, abortedBatch),
  ] as const;
  for (const counted of logs) {
    await counted.restart();
    assert.equal((await abortedBetween(counted.log, 100, 110)).length, 5);
    context.diagnostic(`${counted.opens} opens, ${counted.bytesRead} bytes`);
  }
  assertLevel(logs[0].opens, logs[1].opens, 0);
  assertLevel(logs[0].bytesRead, logs[1].bytesRead, 0);
});

test('compaction reads and writes the aborts of a log in portions', async (context) => {
  const held: number[] = [];
  const collect = context.mock.method(TransactionIndex.prototype, 'collect');
  for (const batches of [4000, 32_000]) {
    const { follower, log } = await CountedLog.filled(1, batches, abortedBatch);
    Object.assign(log.config, { cleanupPolicy: ['compact'], minCleanableDirtyRatio: 0 });
    log.roll();
    const writes = context.mock.method(log.context.files.indexPages, 'putWritten');
    collect.mock.resetCalls();
    assert.equal(await follower.life.cleaner.run(), 1);
    const read = collect.mock.calls.map(({ arguments: [search] }) => search.found.length);
    const written = writes.mock.calls.map(({ arguments: [, bytes] }) => bytes.length / 34);
    held.push(Math.max(...read, ...written));
    assert.equal((await abortedBetween(log, 0, batches)).length, batches / 2);
  }
  context.diagnostic(`${held.join(' and ')} aborts`);
  assertLevel(held[0]!, held[1]!, 2000);
});

async function usedMemory(): Promise<number> {
  setFlagsFromString('--expose-gc');
  const collect = runInNewContext('gc') as () => void;
  collect();
  await settle();
  collect();
  const { heapUsed, arrayBuffers } = process.memoryUsage();
  return heapUsed + arrayBuffers;
}

test('the memory of an active replica does not follow its batches and aborts', async (context) => {
  const memory: number[] = [];
  for (const batches of [4000, 32_000]) {
    const counted = await CountedLog.filled(1, batches, abortedBatch);
    for (let offset = 0; offset < batches; offset += 250) {
      await counted.read(offset);
      assert.equal((await abortedBetween(counted.log, offset, offset + 2)).length, 1);
    }
    // The simulated disk is in memory too. It keeps the renamed files, so only the memory of the segment goes.
    const before = await usedMemory();
    counted.log.truncateFullyTo(batches as Offset);
    memory.push(before - (await usedMemory()));
    assert.equal(counted.log.size, 0);
  }
  context.diagnostic(`${memory.join(' and ')} bytes`);
  assertLevel(Math.max(0, memory[0]!), memory[1]!, 400_000);
});

test('a pass of retention asks the budget for long work before each log', async () => {
  const { follower } = await CountedLog.filled(2, 100, abortedBatch);
  await follower.fillWriteAheadFile();
  let pauses = 0;
  const budget = { isSpent: () => true, nextSlice: () => Promise.resolve(void pauses++) };
  Object.assign(follower.life.opened.store.context, { budget });
  await follower.life.housekeeping.retain(() => 0 as Offset);
  assert.ok(pauses >= 2, `${pauses} pauses`);
});

test('the times of unexpired segments are read beside retention, until all are known or the broker stops', async () => {
  const counted = await CountedLog.filled(1200, 1, () => timedBatch([2 ** 50]));
  const known = (): number =>
    counted.log.segments.filter((one) => one.knownMaxTimestamp !== undefined).length;
  for (const stops of [false, true]) {
    await counted.restart();
    const { housekeeping } = counted.follower.life;
    await housekeeping.retain(() => 0 as Offset);
    const afterPass = known();
    assert.ok(afterPass < 1100, `the pass has waited for ${afterPass} segments`);
    if (stops) housekeeping.stop();
    await settle(10_000);
    if (stops) assert.ok(known() <= afterPass + 1);
    else assert.equal(known(), 1199);
  }
});
