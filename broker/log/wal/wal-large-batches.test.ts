// Batches that do not fit into a file of the usual size. They get large files, of which there are at most two, and never wait
// forever.

import assert from 'node:assert/strict';
import { test } from 'node:test';

import { offset, partitionId } from '../../../common/base/brand.ts';
import { Prng } from '../../../common/base/prng.ts';
import { DiskError } from '../../../common/port/disk.ts';
import {
  directory,
  limits,
  lineOf,
  makeBench,
  openWal,
  settle,
  topic,
} from '../../../test/sim/log/wal-fixture.ts';

const large = 2 * limits.fileBytes;

test('a batch larger than a file becomes durable together with smaller ones, and a start finds all of them', async () => {
  const { disk, wal, append } = await makeBench();
  let durable = 0;
  const client = wal.client(topic, partitionId(0), (next) => (durable = next));
  assert.ok(large < limits.batchBytesMax);
  const sent = [100, large, 100, 9_000, large, 100].map((bytes, at) => append(client, at, bytes));
  wal.commit();
  await settle();
  assert.equal(durable, sent.length);
  const left = disk.survivor(new Prng(1));
  const found = await openWal(left);
  assert.deepEqual(
    found.entries,
    sent.map((batch) => lineOf(batch)),
  );
  await found.wal.reset();
  const other = found.wal.client(topic, partitionId(1), () => undefined);
  found.wal.append(other, sent[0]!);
  found.wal.commit();
  await settle();
  for (const { name } of left.list(directory))
    assert.equal(
      left.readFile(`${directory}/${name}`).length,
      limits.fileBytes,
      'the large files were removed',
    );
});

test('a large batch that waits for a file requests a checkpoint, and continues after it', async () => {
  const { disk, wal, append } = await makeBench();
  let durable = 0;
  const client = wal.client(topic, partitionId(0), (next) => (durable = next));
  for (let at = 0; at < 5; at++) append(client, at, large);
  wal.commit();
  await settle();
  assert.equal(durable, 2, 'two large files hold one batch each');
  for (; durable < 5; await settle()) {
    assert.equal(wal.usage().share, 1, 'a checkpoint is due');
    const before: number = durable;
    wal.release(() => offset(before), wal.mark());
    await settle();
    assert.ok(durable > before, `${durable} of 5`);
  }
  assert.ok(disk.usedBytes < 2 * limits.batchBytesMax + limits.filesMax * limits.fileBytes);
});

test('without disk space for a large file, hasRoom rejects a large batch but accepts smaller ones', async () => {
  const { disk, wal, failures } = await makeBench();
  assert.ok(wal.hasRoom(large, 1));
  disk.capacityBytes = disk.usedBytes + 2 * large;
  assert.ok(!wal.hasRoom(large, 1));
  assert.ok(wal.hasRoom(9_000, 1) && !wal.isStalled);
  assert.deepEqual(failures, []);
});

test('creates large files even when the free disk space cannot be read', async () => {
  const { disk, wal, failures, append } = await makeBench();
  disk.space = (path) => {
    throw new DiskError('io', path, 'the device does not answer');
  };
  let durable = 0;
  const client = wal.client(topic, partitionId(0), (next) => (durable = next));
  assert.ok(wal.hasRoom(large, 1));
  append(client, 0, large);
  wal.commit();
  await settle();
  assert.deepEqual([durable, failures], [1, []]);
});
