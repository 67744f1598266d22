// RecoveryReads reads tails synchronously while that is fast. After a slow read, the next ones use the thread pool for a while.
// Large reads always use it.

import assert from 'node:assert/strict';
import { test } from 'node:test';

import type { MonotonicMs, WallMs } from '../../../common/base/brand.ts';
import type { DiskFile } from '../../../common/port/disk.ts';
import { syncReadBytesMax, RecoveryReads } from './recovery-reads.ts';

/** A file whose synchronous reads take `lastsMs`. `ways` records how each read was done. */
function fixture(): { lastsMs: number; ways: string[]; read(bytes: number): Promise<number> } {
  let now = 0;
  const clock = { monotonic: () => now as MonotonicMs, wall: () => 0 as WallMs };
  const reads = new RecoveryReads(clock);
  const made = {
    lastsMs: 0.01,
    ways: [] as string[],
    read: async (bytes: number): Promise<number> => reads.read(file as DiskFile, new Uint8Array(bytes), 0),
  };
  const file: Pick<DiskFile, 'read' | 'readSync'> = {
    read: async ({ byteLength }) => {
      made.ways.push('pool');
      return byteLength;
    },
    readSync: ({ byteLength }) => {
      made.ways.push('at once');
      now += made.lastsMs;
      return byteLength;
    },
  };
  return made;
}

test('small reads are synchronous while they are fast', async () => {
  const it = fixture();
  assert.equal(await it.read(100), 100);
  assert.equal(await it.read(syncReadBytesMax), syncReadBytesMax);
  assert.deepEqual(it.ways, ['at once', 'at once']);
});

test('a read above promptBytesMax uses the thread pool', async () => {
  const it = fixture();
  assert.equal(await it.read(syncReadBytesMax + 1), syncReadBytesMax + 1);
  assert.deepEqual(it.ways, ['pool']);
});

test('after a slow read, the next 32 reads use the thread pool, then one is synchronous again', async () => {
  const it = fixture();
  it.lastsMs = 3;
  for (let read = 0; read < 40; read++) await it.read(10);
  const tried = it.ways.flatMap((way, index) => (way === 'at once' ? [index] : []));
  assert.deepEqual(tried, [0, 33]);
});

test('concurrent calls of withBuffer get different buffers, which are reused later', async () => {
  const reads = new RecoveryReads({ monotonic: () => 0 as MonotonicMs, wall: () => 0 as WallMs });
  const seen: Uint8Array[] = [];
  const use = (): Promise<void> =>
    reads.withBuffer(async (buffer) => {
      seen.push(buffer);
      await Promise.resolve();
    });
  await Promise.all([use(), use()]);
  await use();
  assert.notEqual(seen[0], seen[1]);
  assert.ok(seen[2] === seen[0] || seen[2] === seen[1]);
});
