// A disk that is full for a while: which operations are rejected, and that postponed work is completed once there is space. Only
// then may a shutdown be marked as clean.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { LeaderEpoch, Offset } from '../../../common/base/brand.ts';
import { crc32c } from '../../../common/base/hash/crc32c.ts';
import { Prng } from '../../../common/base/prng.ts';
import { cleanShutdownName, closeLogStore } from '../../../broker/log/recovery/store-open.ts';
import type { StoredPartition } from '../../../broker/log/stored-partition.ts';
import { DiskError } from '../../../common/port/disk.ts';
import { setBatchCrc } from '../../../common/protocol/record-batch.ts';
import { encodeBatch } from '../../../common/protocol/record.ts';
import { boot, type Life, newTopic, partitionOf, settle, type Topic, Topics } from '../crash/store-world.ts';
import { SimDisk } from '../world/sim-disk.ts';

interface Trial {
  readonly life: Life;
  readonly prng: Prng;
  readonly topics: Topics;
  readonly stored: readonly StoredPartition[];
  sequence: number;
}

/** A topic with an upper-case name is replicated: it does not use the write-ahead log. */
async function start(prng: Prng, names: readonly string[]): Promise<Trial> {
  const kindOf = (name: string): 'durable' | 'replicated' =>
    name === name.toUpperCase() ? 'replicated' : 'durable';
  const topics = new Topics(names.map((name): [string, Topic] => [name, newTopic(prng, name, kindOf(name))]));
  const life = await boot(new SimDisk({ prng }), topics, prng);
  const stored = [...topics.values()].map((topic) => partitionOf(life, topic));
  return { life, prng, topics, stored, sequence: 0 };
}

/** Writes one batch of an idempotent producer into each log. The batch has a value of one kilobyte. */
async function write(trial: Trial): Promise<void> {
  const { store } = trial.life.opened;
  const value = trial.prng.fill(new Uint8Array(1000));
  const record = { offset: 0, timestamp: 1, key: null, value, headers: [] };
  const producer = { producerId: 7, producerEpoch: 0, baseSequence: trial.sequence++ };
  for (const stored of trial.stored) {
    const bytes = encodeBatch([record], producer);
    setBatchCrc(bytes, 0, crc32c(bytes, 21, bytes.length));
    store.append(stored, bytes, undefined, 0 as LeaderEpoch);
  }
  store.endOfTurn();
  await settle(12);
}

test('after a checkpoint has failed on a full disk, a clean shutdown makes all records durable', async () => {
  for (let seed = 0; seed < 20; seed++) {
    const trial = await start(new Prng(seed), ['a', 'b']);
    const { life } = trial;
    const { store, checkpointer } = life.opened;
    await write(trial);
    await life.housekeeping.checkpoint();
    await write(trial);
    const acknowledgeable = trial.stored.map((stored) => stored.acknowledgeableOffset);
    assert.deepEqual(acknowledgeable, [2, 2]);
    life.disk.capacityBytes = life.disk.usedBytes;
    await life.housekeeping.checkpoint();
    assert.equal(store.state, 'full');
    life.disk.capacityBytes = Infinity;
    await closeLogStore(store, checkpointer, 1);
    life.disk.cut();
    const next = await boot(life.disk.survivor(trial.prng), trial.topics, trial.prng);
    assert.ok(next.opened.wasClean);
    // This start has reset the write-ahead log, so only the segments have the records.
    next.disk.cut();
    const last = await boot(next.disk.survivor(trial.prng), trial.topics, trial.prng);
    const ends = [...trial.topics.values()].map((topic) => partitionOf(last, topic).log.logEndOffset);
    assert.deepEqual(ends, acknowledgeable, `seed ${seed}`);
  }
});

test('a shutdown is not marked as clean when a sync fails during its checkpoints', async () => {
  let failed = 0;
  for (let effect = 0; effect < 24; effect++) {
    const trial = await start(new Prng(effect), ['a', 'b', 'c']);
    const { disk, opened } = trial.life;
    await write(trial);
    const first = disk.effectCount;
    disk.onDurableEffect(({ number }) => {
      if (number === first + effect) disk.faults.syncFailures = 1;
      return 'go-on';
    });
    const underWay = opened.checkpointer.run().catch(() => undefined);
    const ended = await closeLogStore(opened.store, opened.checkpointer, 1).then(
      () => 'clean',
      (error: unknown) => {
        if (!(error instanceof DiskError)) throw error;
        return 'unclean';
      },
    );
    await underWay;
    if (opened.store.state === 'offline') {
      failed++;
      assert.equal(ended, 'unclean', `effect ${effect}`);
    }
    assert.equal(disk.exists(`/data/${cleanShutdownName}`), ended === 'clean', `effect ${effect}`);
  }
  assert.ok(failed > 3, `${failed} shutdowns had a failure`);
});

/** Writes until the only write-ahead file is full. The disk then has space for segments, but not for another write-ahead file. */
async function stall(trial: Trial): Promise<void> {
  const { disk, opened } = trial.life;
  disk.capacityBytes = disk.usedBytes + (90 << 10);
  const filler = disk.open('/data/.filler', 'create');
  filler.writeSync([new Uint8Array(20 << 10)], 0);
  let refused = false;
  trial.stored[0]!.listener = {
    onProgress() {},
    onWritten() {},
    onStartMoved() {},
    onOffline() {},
    onRefused: () => (refused = true),
  };
  for (let count = 0; !refused; count++) {
    assert.ok(count < 200, 'writes must be rejected when the write-ahead file is full');
    await write({ ...trial, stored: [trial.stored[0]!] });
  }
  assert.ok(opened.store.wal.isStalled);
  assert.equal(opened.store.state, 'full');
}

async function afterAWhile({ life }: Trial): Promise<void> {
  life.topics.time.nowMs += 6000;
  await life.housekeeping.checkpointIfNeeded();
  await settle(100);
}

test('without space for a second write-ahead file, writes are rejected until there is space', async () => {
  const trial = await start(new Prng(1), ['a']);
  const { store } = trial.life.opened;
  const log = trial.stored[0]!;
  await stall(trial);
  const acknowledgeable = log.acknowledgeableOffset;
  await assert.rejects(
    store.deleteRecordsBefore(log, 1 as Offset),
    (error) => error instanceof DiskError && error.code === 'no-space',
  );
  assert.equal(log.log.logStartOffset, 0);
  await afterAWhile(trial);
  assert.ok(store.wal.isStalled);
  trial.life.disk.capacityBytes = Infinity;
  await afterAWhile(trial);
  assert.ok(!store.wal.isStalled);
  await write(trial);
  assert.equal(store.state, 'online');
  assert.equal(log.acknowledgeableOffset, log.log.logEndOffset);
  assert.ok(log.acknowledgeableOffset > acknowledgeable);
});

test('deleting a topic frees the space that a write-ahead file needs', async () => {
  const trial = await start(new Prng(2), ['a', 'BIG']);
  const { store } = trial.life.opened;
  const big = trial.stored[1]!;
  for (let count = 0; count < 100; count++) await write({ ...trial, stored: [big] });
  await stall(trial);
  await write({ ...trial, stored: [big] });
  assert.equal(big.acknowledgeableOffset, 101, 'writes to a replicated topic are accepted');
  assert.equal(store.state, 'full');
  big.log.config = { ...big.log.config, fileDeleteDelayMs: 1000 };
  trial.topics.delete('BIG');
  store.drop(big);
  await afterAWhile(trial);
  assert.ok(!store.wal.isStalled);
  await write({ ...trial, stored: [trial.stored[0]!] });
  assert.equal(store.state, 'online');
});

test('a start on a full disk does not wait for the write-ahead log, although a partition has left the broker', async () => {
  const trial = await start(new Prng(3), ['a', 'b']);
  await write(trial);
  await trial.life.housekeeping.checkpoint();
  await stall(trial);
  trial.topics.delete('b');
  const { capacityBytes } = trial.life.disk;
  trial.life.disk.cut();
  const disk = trial.life.disk.survivor(trial.prng);
  disk.capacityBytes = Math.min(capacityBytes, disk.usedBytes + (20 << 10));
  let life: Life | undefined;
  void boot(disk, trial.topics, trial.prng).then((booted) => (life = booted));
  await settle(5000);
  assert.ok(life !== undefined, 'the start has ended');
  assert.ok(life.opened.store.wal.isStalled);
});

test('a disk stays full while only small writes fit, and is online with the first write after there is space', async () => {
  const trial = await start(new Prng(3), ['A']);
  const { disk, opened } = trial.life;
  const { store } = opened;
  await write(trial);
  const states: string[] = [];
  store.subscribeToState(() => states.push(store.state));
  for (let round = 0; round < 5; round++) {
    disk.capacityBytes = disk.usedBytes;
    await write(trial);
    disk.capacityBytes = disk.usedBytes + 2_000;
    await write(trial);
  }
  assert.equal(trial.stored[0]!.log.logEndOffset, 6, 'the writes that fit are accepted');
  assert.deepEqual(states, ['full']);
  disk.capacityBytes = Infinity;
  await write(trial);
  assert.deepEqual(states, ['full', 'online']);
});
