// The files of the write-ahead log: which partitions pin them, when they are freed, when the ring grows, and when files of another
// size are replaced.

import assert from 'node:assert/strict';
import { test } from 'node:test';

import { offset, partitionId } from '../../../common/base/brand.ts';
import { Prng } from '../../../common/base/prng.ts';
import {
  directory,
  limits,
  lineOf,
  makeBench,
  openWal,
  settle,
  topic,
} from '../../../test/sim/log/wal-fixture.ts';
import { SimDisk } from '../../../test/sim/world/sim-disk.ts';

/** A disk on which the ring cannot get its second file. */
function diskForOneFile(): SimDisk {
  const disk = new SimDisk({ prng: new Prng(5) });
  disk.capacityBytes = limits.fileBytes + 10_000;
  return disk;
}

test('a full ring grows by the files that `allow` grants, and a lower wish takes none away', async () => {
  const { disk, wal, append, notices } = await makeBench(undefined, { ...limits, usualFiles: 2 });
  const client = wal.client(topic, partitionId(7), () => undefined);
  let sent = 0;
  const filesWhenFull = async (): Promise<number> => {
    for (await settle(); wal.pendingBytes() < 40_000; await settle()) {
      append(client, sent++, 9_000);
      wal.commit();
    }
    return disk.list(directory).length;
  };
  const granted = (files: number): number => wal.allow(files * limits.fileBytes) / limits.fileBytes;
  assert.equal(await filesWhenFull(), 2);
  assert.deepEqual([granted(2.1), await filesWhenFull()], [3, 3]);
  assert.deepEqual([granted(0), wal.usage().ringBytes], [2, 3 * limits.fileBytes]);
  disk.capacityBytes = 32 * 4 * limits.fileBytes - 1;
  assert.equal(granted(4), 3, 'at most 1/32 of the volume');
  disk.capacityBytes = 1 << 30;
  const takenBytes = disk.reserve(disk.capacityBytes - disk.usedBytes - 3 * limits.fileBytes);
  assert.equal(granted(4), 3, 'at most a quarter of the free space');
  disk.release(takenBytes);
  assert.deepEqual([granted(100), await filesWhenFull()], [limits.filesMax, limits.filesMax]);
  assert.equal(notices.filter((line) => line.includes('enlarged')).length, limits.filesMax - 2);
});

test('an entry does not count on a granted file, because a lower wish takes the grant back', async () => {
  const { wal, append } = await makeBench(undefined, { ...limits, usualFiles: 2 });
  const client = wal.client(topic, partitionId(7), () => undefined);
  for (let sent = 0; wal.usage().liveBytes <= limits.fileBytes; await settle()) {
    append(client, sent++, 9_000);
    wal.commit();
  }
  wal.allow(4 * limits.fileBytes);
  assert.equal(wal.hasPlaceForEntry, true);
  for (let count = 0; count < 6; count++) append(client, 100 + count, 9_000);
  assert.equal(wal.hasPlaceForEntry, false);
});

test('a full ring waits for a release', async () => {
  const { disk, wal, append } = await makeBench();
  let durable = 0;
  const client = wal.client(topic, partitionId(7), (next) => {
    durable = next;
  });
  const sent: Uint8Array[] = [];
  while (wal.pendingBytes() < 40_000) {
    sent.push(append(client, sent.length, 9_000));
    wal.commit();
    await settle();
  }
  assert.ok(durable > 15 && durable < sent.length);
  assert.equal(disk.list(directory).length, limits.filesMax);
  assert.ok(wal.usage().share > 0.8 && wal.usage().share <= 1);
  const prng = new Prng(1);
  const found = (await openWal(disk.survivor(prng))).entries;
  assert.deepEqual(
    found,
    sent.slice(0, durable).map((batch) => lineOf(batch, 7)),
  );
  const stuck = durable;
  wal.release(() => offset(1), wal.mark());
  await settle();
  assert.equal(durable, stuck, 'one batch below the recovery point frees no file');
  wal.release(() => offset(stuck), wal.mark());
  await settle();
  assert.equal(durable, sent.length);
  assert.equal(wal.pendingBytes(), 0);
  const after = (await openWal(disk.survivor(prng))).entries;
  assert.equal(after.at(-1), lineOf(sent.at(-1) as Uint8Array, 7));
  assert.ok(sent.length - after.length <= stuck);
});

test('a partition that was truncated and never written again does not pin files forever', async () => {
  const { wal, append } = await makeBench();
  const client = wal.client(topic, partitionId(0), () => undefined);
  const other = wal.client(topic, partitionId(1), () => undefined);
  append(client, 0);
  append(client, 5);
  wal.truncate(client, offset(1));
  for (let index = 0; index < 8; index++) append(other, index, 9_000);
  wal.commit();
  await settle();
  wal.release((_topic, partition) => offset(partition === 0 ? 1 : 8), wal.mark());
  await settle();
  assert.ok(wal.usage().liveBytes <= limits.fileBytes, 'all but the active file are free');
});

test('a disk without space for another file is no failure: the log stalls and continues once there is space', async () => {
  const { disk, wal, failures, append } = await makeBench(diskForOneFile());
  const client = wal.client(topic, partitionId(0), () => undefined);
  for (let index = 0; index < 12; index++) append(client, index, 9_000);
  wal.commit();
  await settle();
  assert.ok(wal.pendingBytes() > 0);
  assert.deepEqual(failures, []);
  assert.deepEqual(disk.list(directory).length, 1);
  assert.ok(wal.isStalled && !wal.hasRoom(0, 0), 'no checkpoint makes room');
  disk.capacityBytes = Infinity;
  wal.release(() => offset(0), wal.mark());
  await settle();
  assert.equal(wal.pendingBytes(), 0);
  assert.ok(!wal.isStalled && wal.hasRoom(1, 1));
});

test('isStalled is true before anything is appended when only more disk space can help', async () => {
  const first = await makeBench(diskForOneFile());
  const before = first.wal.client(topic, partitionId(0), () => undefined);
  first.append(before, 0);
  await first.wal.close();
  const { disk } = first;
  disk.capacityBytes = disk.usedBytes + limits.fileBytes - 1;
  const { wal, failures, append } = await makeBench(disk);
  assert.ok(wal.isStalled, 'the only file holds the log');
  wal.growAgain();
  wal.release(() => offset(0), wal.mark());
  await settle();
  assert.ok(wal.isStalled, 'nothing has changed');
  disk.capacityBytes++;
  assert.ok(wal.isStalled, 'still stalled until the file exists');
  wal.growAgain();
  await settle();
  assert.ok(!wal.isStalled);
  let durable = 0;
  const client = wal.client(topic, partitionId(0), (next) => {
    durable = next;
  });
  // Without space for a third file, two files alternate, as long as checkpoints free them.
  let index = 1;
  for (; index < 40; index++) {
    if (wal.needsRelease(9_000)) wal.release(() => offset(index), wal.mark());
    assert.ok(!wal.isStalled);
    append(client, index, 9_000);
    wal.commit();
    await settle();
    assert.equal(durable, index + 1, 'an accepted batch becomes durable');
  }
  assert.equal(disk.list(directory).length, 2);
  assert.deepEqual([wal.pendingBytes(), failures], [0, []]);
});

test('a ring that was hardly used logs a deletion after a restart on a full disk', async () => {
  const first = await makeBench();
  await first.wal.close();
  const { disk } = first;
  disk.capacityBytes = disk.usedBytes;
  const { wal } = await makeBench(disk);
  let isDurable = false;
  const client = wal.client(topic, partitionId(0), () => undefined);
  wal.startOffset(client, offset(5), () => (isDurable = true));
  wal.commit();
  await settle();
  assert.ok(isDurable && !wal.isStalled);
});

test('a start gives a ring with one file its second, before the disk can fill', async () => {
  const first = await makeBench(diskForOneFile());
  await first.wal.close();
  const { disk } = first;
  assert.equal(disk.list(directory).length, 1);
  disk.capacityBytes = Infinity;
  await makeBench(disk);
  assert.equal(disk.list(directory).length, 2);
});

test('files of another size are removed before the first append', async () => {
  const first = await makeBench();
  const client = first.wal.client(topic, partitionId(0), () => undefined);
  const sent = first.append(client, 0);
  await first.wal.close();
  const larger = { ...limits, fileBytes: 128 << 10 };
  const again = await openWal(first.disk, { limits: larger });
  assert.deepEqual(again.entries, [lineOf(sent)]);
  const second = await makeBench(first.disk, larger);
  assert.equal(second.disk.list(directory).length, 2);
  second.append(
    second.wal.client(topic, partitionId(0), () => undefined),
    0,
  );
  await second.wal.close();
  assert.deepEqual(
    second.disk.list(directory).map(({ name }) => second.disk.readFile(`${directory}/${name}`).length),
    [larger.fileBytes, larger.fileBytes],
  );
  assert.equal((await openWal(second.disk, { limits: larger })).entries.length, 1);
});
