// Differences of platforms that the disk adaptor hides. The platform is imitated; test/process/contract has the rules for all disks.

import assert from 'node:assert/strict';
import fs from 'node:fs';
import { syncBuiltinESMExports } from 'node:module';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test, type TestContext } from 'node:test';
import { blockBytes } from './aligned-memory.ts';
import { deviceWaits } from './device-waits.ts';
import { nodeDisk } from './disk.ts';

/** Lets the adaptor see the mocks of `fs`, until the test ends. */
function applyMocks(context: TestContext): void {
  syncBuiltinESMExports();
  context.after(() => {
    context.mock.restoreAll();
    syncBuiltinESMExports();
  });
}

for (const [title, sizes] of [
  ['virtiofs, whose block size is that of transfers', { bsize: 1 << 20, frsize: 4096 }],
  ['a Node without frsize', { bsize: 4096 }],
  ['a file system that leaves frsize at 0', { bsize: 4096, frsize: 0 }],
] as const)
  test(`the space of a disk is right with ${title}`, (context) => {
    context.mock.method(fs, 'statfsSync', () => ({ blocks: 1000, bavail: 10, ...sizes }));
    applyMocks(context);
    assert.deepEqual(nodeDisk.space(tmpdir()), {
      totalBytes: 4_096_000,
      freeBytes: 40_960,
      marginBytes: 128_000,
    });
  });

for (const [platform, syncs] of [
  ['darwin', 1],
  ['linux', 0],
] as const)
  test(`a durable write on ${platform} is followed by ${syncs} syncs`, async (context) => {
    const folder = fs.mkdtempSync(join(tmpdir(), 'caudal-disk-'));
    context.after(() => fs.rmSync(folder, { recursive: true }));
    context.mock.property(process, 'platform', platform);
    const fdatasync = context.mock.method(fs, 'fdatasync');
    applyMocks(context);
    const file = await nodeDisk.preallocate(join(folder, 'file'), blockBytes);
    await file.writeDurable(nodeDisk.allocateAligned(blockBytes).fill(7), 0);
    file.close();
    assert.equal(fdatasync.mock.callCount(), syncs);
    assert.equal(fs.readFileSync(join(folder, 'file')).at(-1), 7);
  });

test('prefetch never rejects, and leaves the error of a missing file to the later call', async () => {
  const missing = `${import.meta.dirname}/missing`;
  await nodeDisk.prefetch!(missing);
  await nodeDisk.prefetch!(import.meta.dirname, [import.meta.filename, missing]);
  assert.throws(() => nodeDisk.readFile(missing), { code: 'not-found' });
});

test('preallocate syncs a large file in steps of 4 MiB, so that no durable write waits for all of it', async (context) => {
  const folder = fs.mkdtempSync(join(tmpdir(), 'caudal-disk-'));
  context.after(() => fs.rmSync(folder, { recursive: true }));
  const path = join(folder, 'file');
  const syncedMebibytes: number[] = [];
  context.mock.method(deviceWaits, 'sync', (running: Promise<unknown>) => {
    const size = fs.statSync(`${path}.tmp`, { throwIfNoEntry: false })?.size;
    if (size !== undefined) syncedMebibytes.push(size >> 20);
    return running;
  });
  (await nodeDisk.preallocate(path, 9 << 20)).close();
  assert.deepEqual(syncedMebibytes, [4, 8, 9]);
});

for (const refusedCall of ['none', 'openSync', 'read'] as const)
  test(`an uncached read is a plain one only if O_DIRECT is refused: ${refusedCall}`, async (context) => {
    const file = nodeDisk.open(import.meta.filename, 'read');
    context.after(() => file.close());
    let plainReads = 0;
    file.watchReads(() => plainReads++);
    if (refusedCall !== 'none')
      context.mock.method(fs, refusedCall).mock.mockImplementationOnce(() => {
        throw Object.assign(new Error('invalid argument'), { code: 'EINVAL' });
      });
    applyMocks(context);
    const into = Buffer.alloc(11);
    assert.equal(await file.readUncached(into, 3), 11);
    assert.equal(into.toString(), 'Differences');
    assert.equal(plainReads, refusedCall === 'none' && process.platform === 'linux' ? 0 : 1);
  });
