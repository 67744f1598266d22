// Random histories of one log, with truncations, crashes, clean stops and damaged index files. After each step,
// lookups by offset and by time must give the same results as a list of all records.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { readCold } from '../../../broker/log/read/log-reader.ts';
import { offsetForTimestamp, offsetOfMaxTimestamp } from '../../../broker/log/read/offset-lookup.ts';
import { timestampNear } from '../../../broker/log/read/record-age.ts';
import { closeLogStore } from '../../../broker/log/recovery/store-open.ts';
import type { LeaderEpoch } from '../../../common/base/brand.ts';
import { ChunkPool } from '../../../common/base/chunk.ts';
import { crc32c } from '../../../common/base/hash/crc32c.ts';
import { DiskError } from '../../../common/port/disk.ts';
import { batchBaseOffset } from '../../../common/protocol/record-batch.ts';
import { settle, tinyIndexLimits } from '../crash/store-fixture.ts';
import { noCompression } from '../world/no-compression.ts';
import type { SimDisk } from '../world/sim-disk.ts';
import { Follower } from './follower.ts';
import { timedBatch } from './log-fixture.ts';

const pool = new ChunkPool({ chunkBytesMin: 4096, freeBytesMax: 0 });
const batchBytes = timedBatch([1]).length;
const indexName = /\.(time)?index$/;

class History {
  readonly follower: Follower;
  /** By offset. */
  readonly times: number[] = [];
  /** Timestamps are out of order by up to this much. */
  jitter = 0;
  #epoch = 1;

  constructor(follower: Follower) {
    this.follower = follower;
  }

  async grow(count: number): Promise<void> {
    const { life, stored, prng } = this.follower;
    const { store } = life.opened;
    if (store.wal.usage().share > 0.6) await this.follower.checkpoint();
    for (let added = 0; added < count; added++) {
      this.times.push(1000 + 10 * this.times.length + prng.below(this.jitter + 1));
      store.append(stored, timedBatch(this.times.slice(-1)), undefined, this.#epoch as LeaderEpoch);
      store.endOfTurn();
    }
    await settle();
    assert.equal(stored.durableOffset, this.times.length);
  }

  async restart(): Promise<void> {
    const { store, checkpointer } = this.follower.life.opened;
    await closeLogStore(store, checkpointer, 1);
    await this.follower.cutPower();
  }

  async step(): Promise<void> {
    const { follower, times } = this;
    const roll = follower.prng.below(12);
    // It may begin a scan, which then runs beside the step.
    if (follower.prng.chance(0.3)) timestampNear(follower.stored.log, times.length - 1);
    if (roll < 5) await this.grow(follower.prng.pick([1, 5, 30]));
    else if (roll < 8) await follower.checkpoint();
    else if (roll === 8) await follower.kill();
    else if (roll === 9) await follower.cutPower();
    else if (roll === 10) await this.restart();
    else {
      times.length = Math.max(1, times.length - follower.prng.between(1, 30));
      await follower.truncate(times.length);
      this.#epoch++;
    }
  }

  async check(offset: number, where: string): Promise<void> {
    const { log } = this.follower.stored;
    const { times } = this;
    const target = { log, limitOffset: times.length, compression: noCompression };
    const [read, byTime, newest] = await Promise.all([
      readCold(log, { offset, limitOffset: Infinity, maxBytes: 1, minOneBatch: true }, { pool, crc32c }),
      offsetForTimestamp(target, times[offset]!),
      offsetOfMaxTimestamp({ ...target, limitOffset: offset + 1 }),
    ]);
    const first = times.findIndex((time) => time >= times[offset]!);
    assert.deepEqual(
      [batchBaseOffset(read.parts[0]!, 0), byTime?.offset, newest?.timestamp],
      [offset, first, Math.max(...times.slice(0, offset + 1))],
      where,
    );
  }

  async checkAll(where: string): Promise<void> {
    for (const offset of this.times.keys()) await this.check(offset, where);
  }

  damage(disk: SimDisk): void {
    const { prng } = this.follower;
    if (!disk.exists('/data/t-0')) return;
    for (const { name } of disk.list('/data/t-0').filter((one) => indexName.test(one.name))) {
      const path = `/data/t-0/${name}`;
      const bytes = disk.readFile(path);
      const file = disk.open(path, 'write');
      const at = prng.below(bytes.length + 1);
      const roll = prng.below(10);
      if (roll === 0) disk.remove(path);
      else if (roll === 1) file.truncate(at);
      else if (roll === 2) file.writeSync([new Uint8Array(48)], at);
      else if (roll < 6) file.writeSync([Uint8Array.of((bytes[at] ?? 0) ^ (1 << prng.below(8)))], at);
      file.close();
    }
  }
}

for (const isDamaged of [false, true])
  test(`lookups are right after crashes and truncations, with ${isDamaged ? 'damaged index files' : 'unordered timestamps'}`, async () => {
    for (let seed = 1; seed <= 6; seed++) {
      const config = { segmentBytes: 90 * batchBytes, indexIntervalBytes: (seed % 3) * batchBytes };
      const history = new History(await Follower.start(config, seed));
      const { follower, times } = history;
      if (isDamaged) follower.damage = (disk) => history.damage(disk);
      else history.jitter = seed % 2 === 0 ? 100 : 100_000;
      await history.grow(10);
      for (let step = 0; step < 50; step++) {
        await history.step();
        if (follower.prng.chance(0.3))
          await history.check(follower.prng.below(times.length), `seed ${seed}, step ${step}`);
      }
      await history.checkAll(`seed ${seed}`);
      assert.ok(follower.stored.log.context.files.indexPages.usedBytes <= tinyIndexLimits.bytesMax);
    }
  });

/** One sealed segment with an entry for each third batch. */
async function sealedHistory(): Promise<History> {
  const history = new History(await Follower.start({ indexIntervalBytes: 2 * batchBytes }));
  await history.grow(30);
  history.follower.stored.log.roll();
  await history.grow(1);
  return history;
}

// These entries are still in order, so only their batches contradict them.
for (const [suffix, at, right, wrong] of [
  ['.index', 8 + 4, 6 * batchBytes, 8 * batchBytes],
  ['.index', 8, 6, 4],
  ['.timeindex', 12 + 4, 1060, 1031],
  ['.timeindex', 12 + 8, 6, 9],
] as const)
  test(`a wrong value at byte ${at} of ${suffix} hides no record, and the file is rebuilt`, async () => {
    const history = await sealedHistory();
    const { follower } = history;
    const path = follower.stored.log.segments[0]!.path(suffix);
    const intact = follower.disk.readFile(path);
    const bytes = Buffer.from(intact);
    assert.equal(bytes.readUInt32BE(at), right);
    bytes.writeUInt32BE(wrong, at);
    follower.damage = (disk) => disk.open(path, 'write').writeSync([bytes], 0);
    await history.restart();
    await history.checkAll(suffix);
    assert.deepEqual(follower.disk.readFile(path), intact);
  });

test('appends, rolls, checkpoints and lookups work while the disk refuses index entries', async () => {
  const history = new History(await Follower.start({ segmentBytes: 60 * batchBytes }));
  const { disk, stored } = history.follower;
  await history.grow(10);
  const open = disk.open.bind(disk);
  disk.open = (path, mode) => {
    const file = open(path, mode);
    const write = file.writeSync.bind(file);
    if (indexName.test(path))
      file.writeSync = (_, position) => {
        write([Uint8Array.of(9, 9, 9)], position);
        throw new DiskError('no-space', path, 'ENOSPC');
      };
    return file;
  };
  await history.grow(100);
  await history.follower.checkpoint();
  assert.equal(stored.log.recoveryPoint, 110);
  for (const { indexes } of stored.log.segments) assert.ok(indexes.offsets.unwrittenCount <= 3);
  await history.checkAll('on the full disk');
  await history.follower.cutPower();
  await history.checkAll('after a start');
});

test('a stop leaves an incomplete time index with a length that release 0.3.0 rejects', async () => {
  const history = new History(await Follower.start());
  const { follower } = history;
  await history.grow(30);
  await follower.checkpoint();
  await history.grow(15);
  await follower.kill();
  await history.restart();
  const path = follower.stored.log.active.path('.timeindex');
  assert.equal(follower.disk.stat(path).size, 29 * 12 + 1);
  await history.checkAll('after the stop');
  await history.restart();
  assert.equal(follower.disk.stat(path).size, 44 * 12);
});

test('the first checkpoint after an upgrade lets the indexes of an idle log survive a crash', async () => {
  const history = new History(await Follower.start());
  const { follower } = history;
  // Earlier releases write no mark.
  follower.topics.indexLimits = { ...tinyIndexLimits, syncBytes: Infinity };
  await follower.kill();
  await history.grow(50);
  follower.topics.indexLimits = tinyIndexLimits;
  await history.restart();
  await follower.checkpoint();
  await follower.loseUnsynced();
  assert.equal(follower.disk.stat(follower.stored.log.active.path('.index')).size, 49 * 8);
});
