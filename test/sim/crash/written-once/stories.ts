// Stories about runs that bypass the write-ahead log. Each one puts a slow call, a fault or damage where random cuts seldom do.

import assert from 'node:assert/strict';
import { FlushScheduler } from '../../../../broker/host/replication/flush-scheduler.ts';
import type { LogConfig } from '../../../../broker/log/log-config.ts';
import type { LogStore } from '../../../../broker/log/log-store.ts';
import { segmentName } from '../../../../broker/log/segment/segment.ts';
import type { LeaderEpoch, Offset } from '../../../../common/base/brand.ts';
import { batchOfBytes } from '../../../support/wire/batch.ts';
import { Follower } from '../../log/follower.ts';
import type { SimDisk } from '../../world/sim-disk.ts';
import { SimWorld } from '../../world/sim-world.ts';
import { newTopic, partitionOf, settle } from '../store-fixture.ts';

/** The batches of `fillWriteAheadFile` are below the threshold. */
const bypassBytes = 16_000;
const large = batchOfBytes(17_000);
const small = batchOfBytes(500);
const oneBatchEach = { segmentBytes: large.length };
const segmentPath = (base: number): string => `/data/t-0/${segmentName(base)}.log`;
const storeOf = ({ life }: Follower): LogStore => life.opened.store;
const holdSyncs = (follower: Follower): (() => void) => follower.hold((kind) => kind === 'sync');

async function start(config: Partial<LogConfig> = {}): Promise<Follower> {
  const follower = await Follower.start(config);
  storeOf(follower).bypass.bytesMin = follower.topics.bypassBytes = bypassBytes;
  return follower;
}

/** A checkpoint covers offset 0, and offset 1 has bypassed the write-ahead log. */
async function bypassing(config: Partial<LogConfig> = {}): Promise<Follower> {
  const follower = await start(config);
  await follower.copy(0, 0, small);
  await follower.checkpoint();
  await follower.copy(1, 0, large);
  assert.equal(storeOf(follower).bypass.syncedBytes, large.length, 'the large batch is written once');
  return follower;
}

/** The `synced` entry of the next run does not reach the disk. */
function loseNextEntry(follower: Follower): void {
  const { bypass } = storeOf(follower);
  const { syncedBytes } = bypass;
  follower.hold((kind) => kind === 'write-durable' && bypass.syncedBytes > syncedBytes);
}

async function assertKept(follower: Follower, end: number): Promise<void> {
  await settle();
  const { acknowledgeableOffset } = follower.stored;
  await follower.loseUnsynced();
  const lost = 'acknowledged records are lost';
  assert.deepEqual([...follower.life.opened.damaged], [], lost);
  assert.ok(follower.stored.log.logEndOffset >= acknowledgeableOffset, lost);
  assert.equal(acknowledgeableOffset, end, 'the acknowledged offset');
}

function flipLastByte(disk: SimDisk): void {
  const bytes = disk.readFile(segmentPath(0));
  disk.open(segmentPath(0), 'write').writeSync([Uint8Array.of(~bytes.at(-1)!)], bytes.length - 1);
}

/** The start reports the damage and changes no segment. So does the next one, when the write-ahead log has moved on. */
async function assertFound(follower: Follower, damage: (disk: SimDisk) => void): Promise<void> {
  const sizes = (): number[] =>
    follower.disk.inspect((path) => /t-0\/\d+\.log$/.test(path)).map(({ length }) => length);
  let damaged: number[] = [];
  follower.damage = (disk) => {
    damage(disk);
    damaged = sizes();
  };
  await follower.loseUnsynced();
  assert.ok(follower.life.opened.damaged.has('t-0'), 'the damage is not reported');
  assert.deepEqual(sizes(), damaged, 'the damaged log is truncated');
  follower.damage = () => undefined;
  for (let files = 0; files < 3; files++) {
    await follower.fillWriteAheadFile();
    await follower.checkpoint();
  }
  await follower.kill();
  assert.ok(follower.life.opened.damaged.has('t-0'), 'the damage is forgotten');
}

export const stories: Readonly<Record<string, () => Promise<void>>> = {
  async 'a checkpoint from before the folder does not allow a bypass'() {
    const follower = await start();
    await follower.checkpoint();
    await follower.copy(0, 0, large);
    await assertKept(follower, 1);
  },

  async 'a large batch after a truncation survives'() {
    const follower = await bypassing();
    await follower.truncate(1);
    await follower.copy(1, 1, large);
    await assertKept(follower, 2);
  },

  async 'a checkpoint does not cover the entry of a full disk that is still in flight'() {
    const follower = await bypassing();
    const release = follower.hold((kind) => kind === 'write-durable');
    follower.disk.capacityBytes = follower.disk.usedBytes + 100;
    await follower.copy(2, 0, large);
    follower.disk.capacityBytes = Infinity;
    await follower.checkpoint();
    release();
    // The log takes no batch until the entry is durable.
    await settle();
    await follower.copy(2, 0, large);
    await assertKept(follower, 3);
  },

  async 'after a failed write, a log refuses batches until its run has ended'() {
    const follower = await bypassing();
    const release = holdSyncs(follower);
    await follower.copy(2, 0, large);
    follower.disk.capacityBytes = follower.disk.usedBytes + 100;
    await follower.copy(3, 0, large);
    follower.disk.capacityBytes = Infinity;
    await follower.copy(3, 0, small);
    assert.equal(follower.stored.log.logEndOffset, 3, 'the batch is refused');
    release();
    await settle();
    await storeOf(follower).endHolds();
    await follower.copy(3, 0, large);
    await assertKept(follower, 4);
  },

  async 'a former leader keeps a large batch of an earlier epoch'() {
    const follower = await bypassing();
    follower.stored.log.beginEpoch(5 as LeaderEpoch);
    await follower.checkpoint();
    await follower.truncate(2);
    await follower.copy(2, 4, large);
    assert.equal(storeOf(follower).bypass.syncedBytes, large.length, 'a start of 0.5.0 would remove the run');
    await assertKept(follower, 3);
  },

  async 'a small batch does not overtake a run'() {
    const follower = await bypassing();
    holdSyncs(follower);
    await follower.copy(2, 0, large);
    await follower.copy(3, 0, small);
    await assertKept(follower, 2);
  },

  async 'a small rest returns to the write-ahead log'() {
    const follower = await bypassing();
    const release = holdSyncs(follower);
    await follower.copy(2, 0, large);
    await follower.copy(3, 0, small);
    holdSyncs(follower);
    release();
    await assertKept(follower, 4);
  },

  async 'small batches that fill a write group begin a run'() {
    const follower = await bypassing();
    const release = follower.hold((kind) => kind === 'write-durable');
    for (let offset = 2; offset < 7; offset++) await follower.copy(offset, 0, batchOfBytes(5000));
    assert.ok(storeOf(follower).bypass.syncedBytes > large.length, 'no run has begun');
    release();
    await assertKept(follower, 7);
  },

  async 'a run in a new segment waits for its name, also during a checkpoint'() {
    const follower = await bypassing({ segmentBytes: large.length + small.length });
    await follower.copy(2, 0, small);
    follower.hold((kind) => kind === 'sync-directory');
    void follower.checkpoint();
    await settle();
    await follower.copy(3, 0, large);
    await assertKept(follower, 3);
  },

  async 'a truncation waits for a slow sync'() {
    const follower = await bypassing();
    const release = holdSyncs(follower);
    await follower.copy(2, 0, large);
    const truncation = follower.truncate(1);
    await settle();
    release();
    await truncation;
    await assertKept(follower, 1);
  },

  async 'a stop waits for a slow sync'() {
    const follower = await bypassing();
    const release = holdSyncs(follower);
    await follower.copy(2, 0, large);
    const closing = storeOf(follower).close();
    await settle();
    release();
    await closing;
    await assertKept(follower, 3);
  },

  async 'a failed sync takes the disk offline and acknowledges nothing'() {
    const follower = await bypassing();
    follower.disk.faults.syncFailures = 1;
    await follower.copy(2, 0, large);
    assert.equal(storeOf(follower).state, 'offline');
    await assertKept(follower, 2);
  },

  async 'eight syncs run at a time, and all unsynced bytes hold producers back'() {
    const follower = await start();
    const store = storeOf(follower);
    const flushes = new FlushScheduler(store, new SimWorld(1).machine('10.0.0.1').ports.timers);
    const { config } = follower.stored.log;
    const logs = Array.from('abcdefghij', (name) =>
      partitionOf(follower.life, { ...newTopic(follower.prng, name, 'durable'), config }),
    );
    const write = (batch: Uint8Array): Promise<void> => {
      for (const stored of logs) store.append(stored, batch, undefined, 0 as LeaderEpoch);
      store.endOfTurn();
      return settle();
    };
    await write(small);
    await follower.checkpoint();
    let syncs = 0;
    const release = follower.hold((kind) => kind === 'sync' && ++syncs > 0);
    await write(large);
    assert.equal(syncs, 8);
    assert.equal(flushes.pendingBytes, 10 * large.length, 'unsynced bytes do not count');
    release();
    await settle();
    assert.equal(flushes.pendingBytes, 0);
    for (const stored of logs) assert.equal(stored.durableOffset, 2);
  },

  async 'deleted runs and deleted small batches leave the state of their producers'() {
    for (const config of [oneBatchEach, {}]) {
      const follower = await bypassing(config);
      for (const [producerId, bytes] of [500, 17_000, 500].entries())
        await follower.copy(
          2 + producerId,
          0,
          batchOfBytes(bytes, { producerId, producerEpoch: 0, baseSequence: 0 }),
        );
      const before = follower.stored.log.producers.active();
      await storeOf(follower).deleteRecordsBefore(follower.stored, 5 as Offset, 'delete-records');
      await assertKept(follower, 5);
      assert.deepEqual(follower.stored.log.producers.active(), before, 'a producer is forgotten');
    }
  },

  async 'without its checkpoint file, a start does not repeat a truncation that a run has followed'() {
    for (const offset of [0, 1]) {
      const follower = await bypassing();
      await follower.truncate(offset);
      await follower.copy(offset, 1, large);
      const { size } = follower.stored.log.active;
      follower.damage = (disk) => disk.remove('/data/caudal-recovery-checkpoint');
      await follower.loseUnsynced();
      assert.ok(follower.life.opened.damaged.has('t-0'), 'the damage is not reported');
      assert.equal(follower.disk.stat(segmentPath(0)).size, size, 'acknowledged records are lost');
    }
  },

  async 'a run that is deleted before its sync does not name the next segment'() {
    const follower = await bypassing(oneBatchEach);
    let held = 0;
    const release = follower.hold((kind) => kind === 'sync-directory' && held++ === 0);
    await follower.copy(2, 0, large);
    await follower.copy(3, 0, large);
    await follower.checkpoint();
    await storeOf(follower).deleteRecordsBefore(follower.stored, 4 as Offset, 'delete-records');
    await follower.life.housekeeping.retainBelowStart(follower.stored);
    release();
    await settle();
    await follower.copy(4, 0, large);
    await assertKept(follower, 5);
  },

  async 'a producer whose last deleted batch is gone gets no outdated state'() {
    const follower = await bypassing(oneBatchEach);
    const producer = { producerId: 7, producerEpoch: 0 };
    await follower.copy(2, 0, batchOfBytes(500, { ...producer, baseSequence: 0 }));
    await follower.copy(3, 0, batchOfBytes(17_000, { ...producer, baseSequence: 1 }));
    await follower.copy(4, 0, large);
    await storeOf(follower).deleteRecordsBefore(follower.stored, 4 as Offset, 'delete-records');
    follower.damage = (disk) => disk.remove(segmentPath(3));
    await assertKept(follower, 5);
    assert.equal(follower.stored.log.producers.get(7), undefined, 'the producer has an outdated state');
  },

  'a flipped byte in a run is damage': async () => assertFound(await bypassing(), flipLastByte),

  async 'a run is not acknowledged while its damage would look like a torn tail'() {
    const follower = await bypassing();
    loseNextEntry(follower);
    await follower.copy(2, 0, large);
    assert.equal(storeOf(follower).bypass.syncedBytes, 2 * large.length, 'the run is synced');
    follower.damage = flipLastByte;
    await assertKept(follower, 2);
  },

  'a lost end of a run is damage': async () =>
    assertFound(await bypassing(), (disk) => disk.open(segmentPath(0), 'write').truncate(small.length)),

  async 'a lost segment between two runs is damage'() {
    const follower = await bypassing(oneBatchEach);
    await follower.copy(2, 0, large);
    await assertFound(follower, (disk) => disk.remove(segmentPath(1)));
  },

  async 'a lost folder is damage if its only records are a run'() {
    const follower = await start();
    await follower.copy(0, 0, small);
    await storeOf(follower).deleteRecordsBefore(follower.stored, 1 as Offset, 'delete-records');
    await follower.checkpoint();
    await follower.copy(1, 0, large);
    assert.equal(storeOf(follower).bypass.syncedBytes, large.length, 'the large batch is written once');
    await assertFound(follower, (disk) => disk.rename('/data/t-0', '/lost'));
  },

  async 'a checkpoint that began before a run does not recycle its entry'() {
    const follower = await bypassing();
    let held = 0;
    const release = follower.hold((kind) => kind === 'sync' && held++ === 0);
    const checkpoint = follower.checkpoint();
    await settle();
    await follower.copy(2, 0, large);
    await follower.fillWriteAheadFile();
    // Now only the entry of the run keeps the first file.
    storeOf(follower).drop(storeOf(follower).get('other', 0)!, 'topic-deleted');
    follower.topics.delete('other');
    release();
    await checkpoint;
    await follower.fillWriteAheadFile();
    await assertFound(follower, flipLastByte);
  },
};
