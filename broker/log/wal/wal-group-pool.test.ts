// The buffers of the write-ahead groups: which ones stay in memory, and which ones are used again.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';

import { partitionId } from '../../../common/base/brand.ts';
import { Prng } from '../../../common/base/prng.ts';
import { limits, lineOf, makeBench, openWal, settle, topic } from '../../../test/sim/log/wal-fixture.ts';
import { SimDisk } from '../../../test/sim/world/sim-disk.ts';
import { WalGroupPool } from './wal-group-pool.ts';

setFlagsFromString('--expose-gc');
const collect = runInNewContext('gc') as () => void;
const mib = 1 << 20;

/** Notes each buffer that the disk allocates from now on. */
function allocationsOf(disk: SimDisk): WeakRef<ArrayBufferLike>[] {
  const buffers: WeakRef<ArrayBufferLike>[] = [];
  const allocate = disk.allocateAligned.bind(disk);
  disk.allocateAligned = (size) => {
    const bytes = allocate(size);
    buffers.push(new WeakRef(bytes.buffer));
    return bytes;
  };
  return buffers;
}

for (const [kind, bodyBytes] of [
  ['fills a group', limits.groupBytes - 1_000],
  ['is larger than a group', limits.groupBytes + 1_000],
] as const)
  test(`a quiet partition keeps no buffer after a batch that ${kind}`, async () => {
    const { disk, wal, append } = await makeBench(undefined, { ...limits, filesMax: 8 });
    const buffers = allocationsOf(disk);
    for (let id = 0; id < 9; id++) {
      const client = wal.client(topic, partitionId(id), () => undefined);
      append(client, 0, bodyBytes);
    }
    wal.commit();
    await settle();
    assert.equal(wal.pendingBytes(), 0);
    assert.ok(buffers.length >= 8);
    wal.buffers.trim();
    wal.buffers.trim();
    await settle();
    collect();
    const liveBytes = buffers.reduce((sum, one) => sum + (one.deref()?.byteLength ?? 0), 0);
    const ownedBytes = wal.buffers.freeBytes + limits.groupBytes;
    assert.ok(
      liveBytes <= ownedBytes,
      `${liveBytes} bytes are live, ${ownedBytes} free or in the open group`,
    );
  });

test('large batches use the buffers of written ones, and a start finds each of them unchanged', async () => {
  const { disk, wal, append } = await makeBench(undefined, { ...limits, filesMax: 8 });
  const buffers = allocationsOf(disk);
  const client = wal.client(topic, partitionId(0), () => undefined);
  const sent: Uint8Array[] = [];
  for (const bodyBytes of [25_000, 30_000, 17_000, 28_000]) {
    // The second batch arrives while the first is on its way to the disk.
    for (let count = 0; count < 2; count++) {
      sent.push(append(client, sent.length, bodyBytes));
      wal.commit();
    }
    await settle();
    assert.equal(wal.pendingBytes(), 0);
  }
  assert.equal(buffers.length, 2);
  const { entries } = await openWal(disk.survivor(new Prng(1)));
  assert.deepEqual(
    entries,
    sent.map((batch) => lineOf(batch)),
  );
});

test('a large group has the size that it asked for, and free buffers have a limit', () => {
  const pool = new WalGroupPool(new SimDisk({ prng: new Prng(1) }), mib);
  const groups = [10, 10, 10, 10].map((size) => pool.take(size * mib));
  for (const group of groups) pool.giveBack(group);
  assert.equal(pool.freeBytes, 30 * mib);
  assert.equal(pool.take(2 * mib).capacity, 2 * mib);
  assert.equal(pool.take(40 * mib).capacity, 40 * mib);
  assert.equal(pool.freeBytes, 20 * mib);
  pool.trim();
  assert.equal(pool.freeBytes, 0);
});
