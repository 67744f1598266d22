// A follower copies the batches of its leader, truncates its log where the leader has other records, and leaves the broker and
// returns. Some tests cut the power at a certain step; test/sim/storage cuts it at random steps.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { openTransactionsAt } from '../../../broker/log/read/open-transactions.ts';
import type { LeaderEpoch, Offset } from '../../../common/base/brand.ts';
import { attribute } from '../../../common/protocol/record-batch.ts';
import { batchOf, batchOfBytes, record } from '../../support/wire/batch.ts';
import { DiskError } from '../../../common/port/disk.ts';
import { settle } from '../crash/store-fixture.ts';
import { Follower } from './follower.ts';

test('a copied log has the offsets and leader epochs of the leader, also with gaps that compaction has left', async () => {
  const follower = await Follower.start({ segmentBytes: 2500 });
  for (const [offset, epoch] of [
    [0, 1],
    [4, 1],
    [9, 3],
    [20, 3],
    [2 ** 33, 4],
  ] as const)
    await follower.copy(offset, epoch);
  await follower.checkpoint();
  await follower.cutPower();
  const { log } = follower.stored;
  assert.equal(log.logEndOffset, 2 ** 33 + 1);
  const starts = log.epochs.starts.map(({ epoch, startOffset }) => [epoch, startOffset]);
  assert.deepEqual(starts.slice(0, 3), [
    [1, 0],
    [3, 9],
    [4, 2 ** 33],
  ]);
  // A segment begins where the one before it ends, but never too far from its records for the indexes.
  assert.deepEqual(
    log.segments.map(({ baseOffset }) => baseOffset),
    [0, 5, 2 ** 33 - 2 ** 31 + 1],
  );
});

test('a copied batch that ends a transaction changes the state of its producer', async () => {
  const follower = await Follower.start();
  const producer = { producerId: 7, producerEpoch: 2 };
  const data = batchOf([record('a')], { ...producer, baseSequence: 0, attributes: attribute.transactional });
  await follower.copy(0, 1, data);
  assert.equal(follower.stored.log.producers.transactions.firstOpen, 0);
  const commit = record(Uint8Array.of(0, 0, 0, 0, 0, 5), { key: Uint8Array.of(0, 0, 0, 1) });
  const attributes = attribute.transactional | attribute.control;
  await follower.copy(1, 1, batchOf([commit], { ...producer, attributes }));
  const { producers } = follower.stored.log;
  assert.deepEqual([producers.transactions.firstOpen, producers.get(7)?.coordinatorEpoch], [undefined, 5]);
});

test('a search finds a transaction whose producer has expired in release 0.3.0', async () => {
  const follower = await Follower.start();
  const producer = { producerId: 7, producerEpoch: 2, attributes: attribute.transactional };
  await follower.copy(0, 1, batchOf([record('a')], { ...producer, baseSequence: 0 }));
  const abort = record(Uint8Array.of(0, 0, 0, 0, 0, 5), { key: Uint8Array.of(0, 0, 0, 0) });
  const attributes = attribute.transactional | attribute.control;
  await follower.copy(1, 1, batchOf([abort], { ...producer, attributes }));
  // The checkpoint of that release then says that the log has no producers.
  follower.stored.log.producers.clear();
  await follower.checkpoint();
  await follower.kill();
  assert.equal(follower.stored.log.producers.isInUse, false);
  assert.deepEqual([...(await openTransactionsAt(follower.stored.log, 1)).firstOffsets], [[7, 0]]);
});

for (const powerCut of ['none', 'before', 'after'])
  test(`a truncation opens the transaction of an expired producer again (power cut: ${powerCut})`, async () => {
    const follower = await Follower.start();
    const producer = { producerId: 7, producerEpoch: 2, attributes: attribute.transactional };
    await follower.copy(0, 1, batchOf([record('a')], { ...producer, baseSequence: 0 }));
    const abort = record(Uint8Array.of(0, 0, 0, 0, 0, 5), { key: Uint8Array.of(0, 0, 0, 0) });
    const attributes = attribute.transactional | attribute.control;
    await follower.copy(1, 1, batchOf([abort], { ...producer, attributes }));
    assert.equal(follower.stored.log.producers.expire(1, 0), 1);
    await follower.checkpoint();
    if (powerCut === 'before') await follower.cutPower();
    await follower.copy(2, 1);
    await follower.checkpoint();
    await follower.truncate(1);
    if (powerCut === 'after') await follower.cutPower();
    assert.equal(follower.stored.log.producers.transactions.firstOpen, 0);
  });

test('truncation removes the batch with the offset and all later ones, and restores epochs and producers', async () => {
  const follower = await Follower.start({ segmentBytes: 2500 });
  const of = (baseSequence: number) =>
    batchOf([record('x'), record('y')], { producerId: 7, producerEpoch: 0, baseSequence });
  for (let count = 0; count < 10; count++) {
    await follower.copy(count * 2, count < 5 ? 1 : 2, of(count * 2));
    if (count === 3) await follower.checkpoint();
  }
  await follower.checkpoint();
  const { stored } = follower;
  await follower.truncate(11);
  const { log } = stored;
  assert.deepEqual([log.logEndOffset, stored.acknowledgeableOffset, log.epochs.latest()?.epoch], [10, 10, 1]);
  assert.equal(log.producers.get(7)?.batches.at(-1)?.lastSequence, 9);
  await follower.copy(10, 4, of(10));
  await follower.cutPower();
  const after = follower.stored.log;
  assert.deepEqual([after.logEndOffset, after.epochs.epochFor(10 as Offset)], [12, 4]);
  assert.equal(after.producers.get(7)?.batches.at(-1)?.lastSequence, 11);
});

test('a start after a truncation reads no batch', async () => {
  const segmentBytes = 20_000;
  const follower = await Follower.start({ segmentBytes });
  for (let offset = 0; offset < 200; offset++) {
    await follower.copy(offset, 1);
    if (offset % 40 === 39) await follower.checkpoint();
  }
  await follower.truncate(195);
  assert.equal(await follower.cutPower(), 0);
  assert.equal(follower.stored.log.logEndOffset, 195);
});

test('a partition that has left the broker returns without its old records, also after a power cut', async () => {
  const follower = await Follower.start();
  for (const offset of [0, 1, 2]) await follower.copy(offset, 1);
  await follower.checkpoint();
  await follower.leaveAndReturn();
  assert.equal(follower.stored.log.logEndOffset, 0);
  await follower.copy(0, 2);
  await follower.cutPower();
  assert.deepEqual(
    [follower.stored.log.logEndOffset, follower.stored.log.epochs.epochFor(0 as Offset)],
    [1, 2 as LeaderEpoch],
  );
  assert.deepEqual([...follower.life.opened.damaged], []);
});

for (const [where, next] of [
  ['in a gap', 9],
  ['between two segments with a long gap', 2 ** 33],
] as const)
  test(`a log that is truncated ${where} ends with the last batch before it, also after a power cut`, async () => {
    const follower = await Follower.start({ cleanupPolicy: ['compact'] });
    await follower.copy(0, 1);
    await follower.copy(next, 1);
    await follower.checkpoint();
    await follower.truncate(next);
    assert.equal(follower.stored.log.logEndOffset, 1);
    await follower.loseUnsynced();
    await follower.copy(1, 2);
    await follower.loseUnsynced();
    assert.deepEqual(follower.batches, [
      [0, 1],
      [1, 2],
    ]);
  });

test('a log without records after its start continues there after a truncation', async () => {
  const follower = await Follower.start();
  await follower.copy(0, 1);
  await follower.copy(9, 1);
  await follower.checkpoint();
  await follower.life.opened.store.deleteRecordsBefore(follower.stored, 5 as Offset, 'delete-records');
  await follower.truncate(7);
  await follower.copy(5, 2);
  await follower.loseUnsynced();
  assert.deepEqual([follower.stored.log.logStartOffset, follower.batches], [5, [[5, 2]]]);
});

test('a log that becomes durable while it is truncated does not get its old records back', async () => {
  for (let steps = 0; steps < 60; steps++) {
    const follower = await Follower.start({ flushMode: 'replicated' });
    for (const offset of [0, 1, 2, 3]) await follower.copy(offset, 1);
    const { stored, life } = follower;
    Object.assign(follower.topics.get('t')!.config, { flushMode: 'durable' });
    life.opened.store.configure(stored, { ...stored.log.config, flushMode: 'durable' });
    // The truncation waits for the write-ahead log while the checkpoint ends.
    life.disk.faults.slowWrite = 1;
    const checkpoint = follower.checkpoint();
    for (let step = 0; step < steps; step++) await Promise.resolve();
    void follower.copy(4, 1);
    await Promise.all([checkpoint, follower.truncate(2)]);
    await follower.cutPower();
    assert.equal(follower.stored.log.logEndOffset, 2, `after ${steps} steps of the checkpoint`);
  }
});

test('a checkpoint keeps the write-ahead entry of a truncation that has not reached the log', async () => {
  const follower = await Follower.start();
  for (const offset of [0, 1, 2, 3]) await follower.copy(offset, 1);
  await follower.checkpoint();
  const completeTruncation = await follower.beginTruncation(2);
  await follower.fillWriteAheadFile();
  await follower.checkpoint();
  await completeTruncation();
  await follower.copy(2, 2);
  await follower.loseUnsynced();
  assert.deepEqual(follower.batches, [
    [0, 1],
    [1, 1],
    [2, 2],
  ]);
});

for (const when of ['before', 'during'])
  test(`records between two truncations survive a power cut after a checkpoint ${when} the first one`, async () => {
    const follower = await Follower.start();
    for (const offset of [0, 1, 2, 3]) await follower.copy(offset, 1);
    const { checkpoints } = follower.stored.log;
    // The log is synced, and the checkpoint file waits.
    const goOn = follower.hold(
      (kind) => kind === 'sync' && when === 'during' && checkpoints.pending !== undefined,
    );
    const checkpoint = follower.checkpoint();
    await (when === 'before' ? checkpoint : settle(60));
    assert.deepEqual([checkpoints.pending?.validEnd, checkpoints.trustedEnd], [4, when === 'before' ? 4 : 0]);
    const truncation = follower.truncate(2);
    await settle(60);
    goOn();
    await Promise.all([checkpoint, truncation]);
    for (const offset of [2, 3]) await follower.copy(offset, 2);
    await follower.fillWriteAheadFile();
    // The checkpoint skips the log because of the second truncation, so the new record 2 is only in the write-ahead log.
    const completeTruncation = await follower.beginTruncation(3);
    await follower.checkpoint();
    await completeTruncation();
    await follower.copy(3, 3);
    await follower.loseUnsynced();
    assert.deepEqual(follower.batches, [
      [0, 1],
      [1, 1],
      [2, 2],
      [3, 3],
    ]);
  });

test('truncated records do not return if the next record has started a segment at their offset', async () => {
  const follower = await Follower.start({ segmentBytes: 4500 });
  for (const offset of [0, 1, 2, 3]) await follower.copy(offset, 1);
  await follower.checkpoint();
  await follower.truncate(2);
  await follower.copy(2, 2, batchOfBytes(3000));
  const { log } = follower.stored;
  assert.deepEqual(
    log.segments.map(({ baseOffset }) => baseOffset),
    [0, 2],
  );
  // The system may write the name of the new segment before the truncation of the old one.
  await follower.disk.syncDirectory(log.directory);
  await follower.loseUnsynced();
  assert.deepEqual(follower.batches, [
    [0, 1],
    [1, 1],
    [2, 2],
  ]);
});

test('with flush.mode=replicated, a power cut does not join a truncated batch and the next segment of the new leader', async () => {
  const follower = await Follower.start({ flushMode: 'replicated', segmentBytes: 2500 });
  for (const offset of [0, 1]) await follower.copy(offset, 1);
  await follower.checkpoint();
  await follower.truncate(1);
  for (const offset of [1, 2]) await follower.copy(offset, 2);
  // The system writes the new segment before the changes of the old one.
  const { active, directory } = follower.stored.log;
  assert.equal(active.baseOffset, 2);
  await active.sync();
  await follower.disk.syncDirectory(directory);
  await follower.loseUnsynced();
  // After a last batch of epoch 2, the leader would see no reason to replace offset 1.
  assert.deepEqual(follower.batches, [[0, 1]]);
});

for (const end of ['kill', 'loseUnsynced'] as const)
  test(`a log without a checkpoint keeps its start offset when a checkpoint runs during its truncation (${end})`, async () => {
    // The write-ahead log has the start offset, but no records that would keep its file.
    const follower = await Follower.start({ flushMode: 'replicated' });
    for (const offset of [0, 1, 2, 3]) await follower.copy(offset, 1);
    await follower.life.opened.store.deleteRecordsBefore(follower.stored, 2 as Offset, 'delete-records');
    await follower.fillWriteAheadFile();
    const completeTruncation = await follower.beginTruncation(3);
    await follower.checkpoint();
    await completeTruncation();
    // A released file is read at the next start unless a later write marks it as dead.
    await follower.fillWriteAheadFile();
    await follower[end]();
    assert.equal(follower.stored.log.logStartOffset, 2);
  });

test('a partition that left just before a power cut returns without its old records', async () => {
  const follower = await Follower.start();
  const first = batchOfBytes(1000);
  await follower.copy(0, 1, first);
  // Half of the write-ahead file is full, so the next one exists. Only then the start after the power cut keeps the entries.
  await follower.copy(1, 1, batchOfBytes(35_000));
  await follower.copy(2, 1);
  follower.topics.get('t')!.isAway = true;
  follower.life.opened.store.drop(follower.stored, 'topic-deleted');
  await follower.loseUnsynced();
  // The leader still has record 0, but not the others.
  await follower.copy(0, 1, first);
  await follower.kill();
  assert.deepEqual(follower.batches, [[0, 1]]);
});

test('a truncation reads only the end of its segment, and the indexes stay right', async () => {
  const follower = await Follower.start({ indexIntervalBytes: 2_000 });
  const times: number[] = [];
  const grow = async (count: number, epoch: number): Promise<void> => {
    for (let done = 0; done < count; done++) {
      const offset = times.length;
      const timestamp = 1_000 + times.length + follower.prng.between(0, 30);
      const producer = { producerId: 7, producerEpoch: 0, baseSequence: offset };
      times.push(timestamp);
      await follower.copy(offset, epoch, batchOf([record('x'.repeat(500), { timestamp })], producer));
    }
  };
  for (let round = 0; round < 15; round++) {
    await grow(20, 1);
    await follower.checkpoint();
  }
  let readBytes = 0;
  follower.disk.wait = async (kind, bytes) => void (readBytes += kind === 'read' ? bytes : 0);
  for (let epoch = 2; epoch < 30; epoch++) {
    await follower.checkpoint();
    await grow(10, epoch);
    times.length -= follower.prng.between(1, 9);
    readBytes = 0;
    await follower.truncate(times.length);
    const { active } = follower.stored.log;
    // The batches after the snapshot are read twice: first to find damage.
    assert.ok(readBytes > 0 && readBytes < 45_000, `${readBytes} of ${active.size} bytes were read`);
    const newest = Math.max(...times);
    await active.indexes.complete();
    assert.equal(active.knownMaxTimestamp, newest);
    assert.ok(active.indexes.offsets.last!.value < active.size);
    assert.ok(active.indexes.times.last!.offset <= times.indexOf(newest));
  }
});

test('indexes that are rebuilt during a truncation have no removed batches', async () => {
  const follower = await Follower.start({ indexIntervalBytes: 500 });
  for (let offset = 0; offset < 20; offset++) await follower.copy(offset, 1);
  await follower.checkpoint();
  await follower.kill();
  const { log } = follower.stored;
  const file = log.context.files.use(log.active.logPath);
  const read = file.read.bind(file);
  file.read = async (into, position) => {
    const count = await read(into, position);
    if (log.logEndOffset > 5) log.truncateAt(0, 5 * batchOfBytes(1000).length, 5 as Offset);
    return count;
  };
  log.active.indexes.reset('none');
  await log.active.indexes.complete();
  assert.equal(log.logEndOffset, 5);
  assert.ok(log.active.indexes.offsets.last!.value < log.active.size);
});

for (const [isTruncated, start] of [
  [false, 4],
  [true, 0],
] as const)
  test(`retention that waits for a checkpoint ${isTruncated ? 'spares the records of a new leader' : 'runs after it'}`, async () => {
    const follower = await Follower.start({ segmentBytes: 2500, retentionBytes: 0 });
    const { housekeeping } = follower.life;
    for (let offset = 0; offset < 6; offset++) await follower.copy(offset, 1);
    assert.equal(await housekeeping.retainOne(follower.stored, 4 as Offset), 0);
    if (isTruncated) {
      await follower.truncate(1);
      for (let offset = 1; offset < 6; offset++) await follower.copy(offset, 2);
    }
    await follower.checkpoint();
    await housekeeping.retainCovered();
    assert.equal(follower.stored.log.logStartOffset, start);
  });

test('retention during a truncation does not move the start of the log, also not after a crash', async () => {
  const follower = await Follower.start({ segmentBytes: 2500, retentionBytes: 0 });
  for (let offset = 0; offset < 6; offset++) await follower.copy(offset, 1);
  await follower.checkpoint();
  const endTruncation = await follower.beginTruncation(1);
  await follower.life.housekeeping.retainOne(follower.stored, 4 as Offset);
  await endTruncation();
  for (let offset = 1; offset < 6; offset++) await follower.copy(offset, 2);
  await follower.kill();
  assert.equal(follower.stored.log.logStartOffset, 0);
  assert.deepEqual(follower.batches, [[0, 1], ...[1, 2, 3, 4, 5].map((offset) => [offset, 2])]);
});

test('the store refuses each caller that moves the start of a log during its truncation', async () => {
  const follower = await Follower.start();
  for (let offset = 0; offset < 6; offset++) await follower.copy(offset, 1);
  const endTruncation = await follower.beginTruncation(1);
  await assert.rejects(
    follower.life.opened.store.deleteRecordsBefore(follower.stored, 4 as Offset, 'delete-records'),
    /the start of a log does not move during a truncation/,
  );
  await endTruncation();
  await follower.kill();
  assert.deepEqual([follower.stored.log.logStartOffset, follower.batches], [0, [[0, 1]]]);
});

test('a truncation whose entry is durable is completed although a read has failed since', async () => {
  const follower = await Follower.start({ segmentBytes: 2500, retentionBytes: 0 });
  for (let offset = 0; offset < 6; offset++) await follower.copy(offset, 1);
  await follower.checkpoint();
  const endTruncation = await follower.beginTruncation(1);
  follower.disk.faults.readBitFlip = 1;
  await endTruncation();
  follower.disk.faults.readBitFlip = 0;
  assert.deepEqual(follower.batches, [[0, 1]]);
});

for (const step of ['truncation', 'restart'] as const)
  test(`after a ${step} has failed between its entry and its files, retention moves no start, and the next start completes it`, async () => {
    const follower = await Follower.start({ segmentBytes: 2500, retentionBytes: 0 });
    for (let offset = 0; offset < 6; offset++) await follower.copy(offset, 1);
    await follower.checkpoint();
    const { disk, stored, life } = follower;
    const { truncator } = life.opened.store;
    const list = disk.list.bind(disk);
    disk.list = (path) => {
      throw new DiskError('no-space', path, 'ENOSPC');
    };
    const failing =
      step === 'truncation'
        ? follower.truncate(1)
        : truncator.restartAt(stored, 0 as Offset, 'other-replica');
    await assert.rejects(failing, DiskError);
    disk.list = list;
    await life.housekeeping.retain(() => 4 as Offset);
    await follower.kill();
    assert.deepEqual(
      [follower.stored.log.logStartOffset, follower.batches],
      [0, step === 'truncation' ? [[0, 1]] : []],
    );
  });

test('a truncation waits for a slow sync, which does not count for the records that follow it', async () => {
  const follower = await Follower.start();
  await follower.copy(0, 1);
  await follower.checkpoint();
  for (const offset of [1, 2]) await follower.copy(offset, 1);
  let syncs = 0;
  const release = follower.hold((kind) => kind === 'sync' && syncs++ === 0);
  const slow = follower.checkpoint();
  await settle();
  const truncation = follower.truncate(1);
  await settle(60);
  assert.equal(follower.stored.log.logEndOffset, 3);
  release();
  await truncation;
  await follower.copy(1, 2);
  await slow;
  await follower.fillWriteAheadFile();
  await follower.checkpoint();
  await follower.loseUnsynced();
  assert.deepEqual(follower.batches, [
    [0, 1],
    [1, 2],
  ]);
});

test('a truncation does not wait for a full write-ahead log that only a checkpoint of its own log can free', async () => {
  const follower = await Follower.start();
  for (const offset of [0, 1]) await follower.copy(offset, 0);
  for (let file = 0; file < 4; file++) await follower.fillWriteAheadFile();
  const { store } = follower.life.opened;
  assert.ok(store.wal.pendingBytes() > 0, 'the write-ahead log is full');
  await assert.rejects(follower.truncate(1), /full until the next checkpoint/);
  for (let round = 0; round < 3; round++) {
    await follower.checkpoint();
    await settle(20);
  }
  await follower.truncate(1);
  assert.deepEqual([store.state, follower.batches], ['online', [[0, 0]]]);
});
