// A partition whose durable records are missing is out of service, also after later restarts. A start must never take what is left for
// the whole log: new records would get the offsets of the lost ones.

import assert from 'node:assert/strict';
import { test } from 'node:test';

import { openLate } from '../../../broker/log/recovery/late-opening.ts';
import { closeLogStore } from '../../../broker/log/recovery/store-open.ts';
import { boot, settle } from '../crash/store-fixture.ts';
import type { SimDisk } from '../world/sim-disk.ts';
import { batchOfBytes } from '../../support/wire/batch.ts';
import { Follower } from './follower.ts';

const folder = '/data/t-0';
const logFiles = (disk: SimDisk): string[] =>
  disk.list(folder).flatMap(({ name }) => (name.endsWith('.log') ? [`${folder}/${name}`] : []));

async function stop({ life }: Follower): Promise<void> {
  await closeLogStore(life.opened.store, life.opened.checkpointer, 1);
}

async function start(follower: Follower): Promise<void> {
  follower.life = await boot(follower.disk, follower.topics, follower.prng);
}

const restarts: Readonly<Record<string, (follower: Follower) => Promise<unknown>>> = {
  'a clean stop': async (follower) => {
    await stop(follower);
    await start(follower);
  },
  'a kill': (follower) => follower.kill(),
  'a checkpoint and a power cut': async (follower) => {
    await follower.checkpoint();
    await follower.cutPower();
  },
};

const damages: Readonly<Record<string, (disk: SimDisk) => void | Promise<void>>> = {
  'the last segment is too short': async (disk) => {
    const file = disk.open(logFiles(disk).at(-1)!, 'write');
    file.truncate(file.size() >> 1);
    await file.sync();
    file.close();
  },
  'a segment is missing': (disk) => disk.remove(logFiles(disk)[0]!),
  'the last segment is missing': (disk) => disk.remove(logFiles(disk).at(-1)!),
  'all segments are missing': (disk) => logFiles(disk).forEach((path) => disk.remove(path)),
  'the folder is missing': (disk) => disk.removeDirectory(folder),
};

for (const [damage, apply] of Object.entries(damages))
  for (const [name, restart] of Object.entries(restarts))
    test(`${damage}: the partition stays out of service after ${name}`, async () => {
      const follower = await Follower.start({ segmentBytes: 2500 });
      for (let offset = 0; offset < 10; offset++) await follower.copy(offset, 1);
      await stop(follower);
      // The write-ahead log has moved on: it cannot repair the partition.
      follower.disk.removeDirectory('/data/wal');
      await apply(follower.disk);
      for (const path of ['/data', folder])
        if (follower.disk.exists(path)) await follower.disk.syncDirectory(path);
      await start(follower);
      for (let round = 0; round < 3; round++) {
        assert.deepEqual([...follower.life.opened.damaged.keys()], ['t-0'], `after ${round} restarts`);
        await restart(follower);
      }
    });

test('a log keeps its leader epochs when its missing folder is put back', async () => {
  const follower = await Follower.start({ segmentBytes: 2500 });
  for (let offset = 0; offset < 6; offset++) {
    const producer = { producerId: 1, producerEpoch: 0, baseSequence: offset };
    await follower.copy(offset, offset, batchOfBytes(1000, producer));
  }
  const { starts } = follower.stored.log.epochs;
  await stop(follower);
  follower.disk.rename(folder, '/aside');
  await start(follower);
  await stop(follower);
  follower.disk.rename('/aside', folder);
  await start(follower);
  assert.deepEqual(follower.stored.log.epochs.starts, starts);
});

test('the log that replaces a damaged one writes no record into the stray folder', async () => {
  const follower = await Follower.start();
  for (let offset = 0; offset < 3; offset++) await follower.copy(offset, 1);
  const { topic, topicId, partition } = follower.stored.log;
  await stop(follower);
  follower.disk.removeDirectory('/data/wal');
  // The start opens this segment, and the new log begins with one of the same name.
  await damages['the last segment is too short']!(follower.disk);
  const strayBytes = (): Uint8Array[] => follower.disk.inspect((path) => /-stray\/.*\.log$/.test(path));
  await start(follower);
  assert.ok(follower.life.opened.damaged.replace({ topic, topicId, partition }));
  const before = strayBytes();
  assert.ok(follower.stored.isHeld);
  await follower.life.opened.store.endHolds();
  await follower.copy(0, 2);
  await follower.checkpoint();
  assert.equal(before.length, 1);
  assert.deepEqual(strayBytes(), before);
  await follower.loseUnsynced();
  assert.deepEqual(follower.batches, [[0, 2]]);
});

test('a log syncs its own topic id, if its predecessor was dropped during the same sync', async () => {
  const follower = await Follower.start();
  await follower.copy(0, 1);
  const release = follower.hold((kind) => kind === 'sync');
  const checkpoint = follower.checkpoint();
  await settle();
  const returned = follower.leaveAndReturn();
  release();
  await Promise.all([checkpoint, returned]);
  await follower.copy(0, 2);
  await follower.checkpoint();
  const idFile = `${folder}/partition.metadata`;
  const written = follower.disk.readFile(idFile);
  await follower.loseUnsynced();
  assert.deepEqual(follower.disk.readFile(idFile), written);
});

async function flipBit(disk: SimDisk): Promise<void> {
  const path = logFiles(disk)[0]!;
  const file = disk.open(path, 'write');
  file.writeSync([Uint8Array.of(disk.readFile(path)[1500]! ^ 1)], 1500);
  await file.sync();
  file.close();
}

/** The start finds damage in the second batch, and only the write-ahead log has the fourth. Then the damage is undone. */
async function repairedFollower(): Promise<Follower> {
  const follower = await Follower.start();
  for (let offset = 0; offset < 4; offset++) {
    await follower.copy(
      offset,
      1,
      batchOfBytes(1000, { producerId: 1, producerEpoch: 0, baseSequence: offset }),
    );
    if (offset === 2) await flipBit(follower.disk);
    if (offset % 2 === 0) await follower.checkpoint();
  }
  await follower.loseUnsynced();
  assert.ok(follower.life.opened.damaged.has('t-0'));
  await flipBit(follower.disk);
  return follower;
}

test('a start opens a log whose damage is gone, with the batches that only the write-ahead log had', async () => {
  const follower = await repairedFollower();
  await follower.loseUnsynced();
  assert.equal(follower.batches.length, 4);
});

test('a start that does not know the saved batches, as that of release 0.5.0, finds the log too short', async () => {
  const follower = await repairedFollower();
  const { kept } = follower.life.opened.checkpointer;
  kept.set('t-0', { ...kept.get('t-0')!, unfinished: undefined });
  await stop(follower);
  await start(follower);
  assert.match(follower.life.opened.damaged.get('t-0')!, /ends at 3, but records up to offset 4/);
});

test('the late opening of a log that was replaced meanwhile does not change its successor', async () => {
  const follower = await repairedFollower();
  const { opened } = follower.life;
  const unopened = opened.damaged.unopened('t-0')!;
  const gate = Promise.withResolvers<void>();
  // The opening waits before its replay.
  const { budget } = opened.store.context;
  const { isSpent, nextSlice } = budget;
  Object.assign(budget, { isSpent: () => true, nextSlice: () => gate.promise });
  const opening = openLate(opened, unopened, follower.topics.get('t')!.config).catch(
    (error: unknown) => error,
  );
  await settle();
  Object.assign(budget, { isSpent, nextSlice });
  assert.ok(opened.damaged.replace(unopened.kept));
  assert.ok(follower.stored.isHeld);
  await opened.store.endHolds();
  for (let offset = 0; offset < 4; offset++) await follower.copy(offset, 2);
  await follower.checkpoint();
  const before = follower.disk.inspect((path) => path.startsWith(`${folder}/`));
  gate.resolve();
  await opening;
  assert.deepEqual(
    follower.disk.inspect((path) => path.startsWith(`${folder}/`)),
    before,
  );
  assert.equal(follower.batches.length, 4);
});
