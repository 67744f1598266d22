/** Checkpoints of many busy logs on a cloud volume. CI has an eighth of the logs, and an eighth of the write-ahead log. */
import assert from 'node:assert/strict';
import { test, type TestContext } from 'node:test';
import type { SyncedLog } from '../../../broker/log/checkpoint/log-checkpoints.ts';
import { ChunkPool } from '../../../common/base/chunk.ts';
import { inCi } from '../../support/length.ts';
import { BusyLogs, type BusyShape, busyTopic } from './busy-logs.ts';

const many: BusyShape = inCi({ logs: 400, walFileBytes: 4 << 20 }, { logs: 3000, walFileBytes: 32 << 20 });
/** In this time, each log gets about 128 KiB. */
const roundMs = many.logs * 2.6;
/** During a checkpoint, the write-ahead log gets about 37 of the 50 MB/s. So the producers' backlog grows with the length of that checkpoint. */
const slowestMsMax = inCi(500, 1250);
const few: BusyShape = { logs: 40, walFileBytes: 2 << 20 };

test(`checkpoints of ${many.logs} busy logs do not stop the writes`, (t) =>
  BusyLogs.play(many, async (busy) => {
    // The write-ahead log grows, and each log gets its folder and its first snapshot.
    t.diagnostic(`warm-up: ${JSON.stringify(await busy.write(4 * roundMs))}`);
    const period = await busy.write(3 * roundMs);
    t.diagnostic(JSON.stringify({ ...period, walFiles: busy.walFiles }));
    assert.ok(period.syncs / period.megabytes < 12, `${period.syncs} syncs for ${period.megabytes} MB`);
    assert.ok(period.longestStopMs < 120, `no write was acknowledged for ${period.longestStopMs} ms`);
    assert.ok(period.slowestMs < slowestMsMax, `a write took ${period.slowestMs} ms`);
    assert.ok(busy.walFiles <= 32);
  }));

interface BegunCheckpoint {
  /** Written since the previous checkpoint began. */
  readonly mib: number;
  readonly syncsInFlight: number | undefined;
}

/** The checkpoints of 400 logs, which want 50 MiB between two of them. The last one follows a few records for each log. */
function checkpointsWithin(memoryMiB: number, t: TestContext): Promise<BegunCheckpoint[]> {
  return BusyLogs.play({ logs: 400, walFileBytes: 4 << 20, memoryBytes: memoryMiB << 20 }, async (busy) => {
    await busy.write(2000);
    await busy.world.sleep(61_000);
    const { checkpointer, store } = busy.broker.storage;
    const begun: BegunCheckpoint[] = [];
    const run = checkpointer.run.bind(checkpointer);
    let bytes = store.durableBytes;
    t.mock.method(checkpointer, 'run', (syncsInFlight?: number) => {
      begun.push({ mib: (store.durableBytes - bytes) / 2 ** 20, syncsInFlight });
      bytes = store.durableBytes;
      return run(syncsInFlight);
    });
    await busy.write(1000);
    await busy.world.sleep(61_000);
    await busy.write(130);
    await busy.world.sleep(61_000);
    return begun.filter(({ mib }) => mib > 0);
  });
}

test('a checkpoint of many logs begins at 3/16 of the memory with 12 syncs, and with one under a light load', async (t) => {
  const begun = await checkpointsWithin(160, t);
  const [first] = begun;
  assert.ok(first!.mib > 30 && first!.mib < 36, JSON.stringify(begun));
  assert.equal(first!.syncsInFlight, 12);
  assert.equal(begun.at(-1)!.syncsInFlight, undefined);
});

test('a checkpoint of many logs begins with one sync if the memory holds their bytes', async (t) => {
  const begun = await checkpointsWithin(512, t);
  assert.ok(begun[0]!.mib > 40, JSON.stringify(begun));
  for (const { syncsInFlight } of begun) assert.equal(syncsInFlight, undefined);
});

test('a checkpoint first syncs the logs that the previous checkpoint has skipped', (t) =>
  BusyLogs.play(few, async (busy) => {
    const { checkpointer, store } = busy.broker.storage;
    // In 12 ms each log gets a batch. In 6 ms only the first 20 do.
    for (const ms of [12, 6]) {
      await busy.write(ms);
      await checkpointer.run();
    }
    await busy.write(12);
    const synced: number[] = [];
    for (const { log } of store.partitions().filter((stored) => stored.log.topic === busyTopic)) {
      const onSynced = log.checkpoints.onSynced.bind(log.checkpoints);
      t.mock.method(log.checkpoints, 'onSynced', (state: SyncedLog) => {
        synced.push(log.partition);
        onSynced(state);
      });
    }
    await checkpointer.run();
    const partitions = [...busy.ends.keys()];
    assert.deepEqual(synced, [...partitions.slice(20), ...partitions.slice(0, 20)]);
  }));

test('a checkpoint of many logs widens the window of the disk if it begins with several syncs', () =>
  BusyLogs.play({ logs: 80, walFileBytes: 4 << 20 }, async (busy) => {
    const { checkpointer, store } = busy.broker.storage;
    for (const syncsInFlight of [1, 12]) {
      await busy.write(25);
      const { completed } = checkpointer;
      const running = checkpointer.run(syncsInFlight);
      let wasShared = false;
      for (; checkpointer.completed === completed; await busy.world.sleep(1))
        wasShared ||= store.backlog.isShared;
      await running;
      assert.equal(wasShared, syncsInFlight > 1);
      assert.equal(store.backlog.isShared, false);
    }
  }));

test('a start restores the records of many logs without holding all of them in memory', (t) =>
  BusyLogs.play({ logs: 400, walFileBytes: 4 << 20 }, async (busy) => {
    await busy.write(800);
    busy.machine.cutPower();
    busy.machine.powerOn('nothing');
    const take = Reflect.get(ChunkPool.prototype, 'take');
    let mostBytes = 0;
    t.mock.method(ChunkPool.prototype, 'take', function (this: ChunkPool, bytes: number) {
      mostBytes = Math.max(mostBytes, this.usedBytes);
      return take.call(this, bytes);
    });
    await busy.start();
    assert.ok(busy.broker.storage.replayedBatches > 2000, 'over 30 MB were only in the write-ahead log');
    assert.ok(mostBytes > 0 && mostBytes < 16 << 20, `${mostBytes} bytes`);
    for (const [partition, end] of busy.ends.entries())
      assert.equal(await busy.client.highWatermark(busyTopic, partition), end);
  }));

test('the write-ahead log of few busy logs keeps its eight files', () =>
  BusyLogs.play(few, async (busy) => {
    await busy.write(500);
    assert.ok(busy.walFiles <= 8, `${busy.walFiles} files`);
  }));

test('the write-ahead log of many busy logs takes at most 1/32 of a small volume', () =>
  BusyLogs.play({ ...few, logs: 200 }, async (busy) => {
    busy.machine.limitDisk(32 * 10 * few.walFileBytes);
    await busy.write(600);
    assert.equal(busy.walFiles, 10);
  }));
