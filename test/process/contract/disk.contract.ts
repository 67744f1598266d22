// Contract tests for all adaptors of common/port/disk.ts, real and simulated. They do not cover power cuts, which a test cannot
// cause on a real disk; test/sim/world/sim-disk.test.ts tests the simulated ones.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { type Disk, DiskError, type DiskErrorCode } from '../../../common/port/disk.ts';

export interface DiskUnderTest {
  readonly disk: Disk;
  /** An empty folder. */
  readonly root: string;
  readonly dispose: () => void;
}

const failsWith =
  (code: DiskErrorCode) =>
  (error: unknown): boolean => {
    assert.ok(error instanceof DiskError, String(error));
    assert.equal(error.code, code);
    return true;
  };

const bytesOf = (...values: number[]): Uint8Array => Uint8Array.from(values);
const pattern = (length: number, seed: number): Uint8Array =>
  Uint8Array.from({ length }, (_, index) => (index * 31 + seed) & 0xff);

export function diskContract(name: string, make: () => DiskUnderTest): void {
  const check = (title: string, body: (disk: Disk, root: string) => void | Promise<void>): void => {
    test(`${name}: ${title}`, async () => {
      const { disk, root, dispose } = make();
      try {
        await body(disk, root);
      } finally {
        dispose();
      }
    });
  };

  check('open only creates a file with the mode create', (disk, root) => {
    const path = `${root}/a`;
    assert.throws(() => disk.open(path, 'read'), failsWith('not-found'));
    assert.throws(() => disk.open(path, 'write'), failsWith('not-found'));
    assert.throws(() => disk.open(`${root}/none/a`, 'create'), failsWith('not-found'));
    assert.equal(disk.exists(path), false);
    disk.open(path, 'create').close();
    assert.equal(disk.exists(path), true);
    const file = disk.open(path, 'read');
    assert.equal(file.path, path);
    assert.equal(file.size(), 0);
    assert.throws(() => file.writeSync([bytesOf(1)], 0), DiskError);
    file.close();
    assert.throws(() => disk.open(`${path}/b`, 'create'), failsWith('not-a-directory'));
    assert.equal(disk.exists(`${path}/b`), false);
    assert.equal(disk.exists(`${root}/none/a`), false);
    disk.makeDirectory(`${root}/folder`);
    assert.equal(disk.exists(`${root}/folder`), true);
    assert.throws(() => disk.open(`${root}/folder`, 'create'), DiskError);
    assert.throws(() => disk.remove(`${root}/folder`), DiskError);
  });

  check('writeSync writes many buffers in order; bytes before the position are zeros', (disk, root) => {
    const file = disk.open(`${root}/a`, 'create');
    const buffers = Array.from({ length: 2_500 }, (_, index) => pattern(index % 7, index));
    file.writeSync(buffers, 10);
    const expected = Uint8Array.from([...new Uint8Array(10), ...buffers.flatMap((buffer) => [...buffer])]);
    assert.equal(file.size(), expected.length);
    const read = new Uint8Array(expected.length);
    assert.equal(file.readSync(read, 0), expected.length);
    assert.deepEqual(read, expected);
    file.writeSync([], 5);
    file.writeSync([new Uint8Array(0)], 5);
    assert.equal(file.size(), expected.length);
    file.close();
    assert.deepEqual(disk.readFile(`${root}/a`), expected);
  });

  check('modifiedMs changes only with the content of a file, not by reading or renaming it', (disk, root) => {
    const file = disk.open(`${root}/a`, 'create');
    file.writeSync([pattern(10, 1)], 0);
    const changed = file.modifiedMs();
    assert.ok(changed > 0);
    file.readSync(new Uint8Array(10), 0);
    disk.rename(`${root}/a`, `${root}/b`);
    assert.equal(file.modifiedMs(), changed);
    file.close();
    const again = disk.open(`${root}/b`, 'read');
    assert.equal(again.modifiedMs(), changed);
    assert.deepEqual(disk.stat(`${root}/b`), { size: 10, modifiedMs: changed });
    assert.throws(() => disk.stat(`${root}/a`), { code: 'not-found' });
    again.close();
  });

  check('a link has the bytes of its file, and keeps them when the first name is removed', (disk, root) => {
    const file = disk.open(`${root}/a`, 'create');
    disk.link(`${root}/a`, `${root}/b`);
    file.writeSync([pattern(10, 1)], 0);
    file.close();
    assert.throws(() => disk.link(`${root}/a`, `${root}/b`), failsWith('exists'));
    disk.remove(`${root}/a`);
    assert.deepEqual(disk.readFile(`${root}/b`), pattern(10, 1));
    assert.throws(() => disk.link(`${root}/a`, `${root}/c`), failsWith('not-found'));
  });

  check('setModifiedMs sets the time that a later reader of the file gets', (disk, root) => {
    const file = disk.open(`${root}/a`, 'create');
    file.writeSync([pattern(10, 1)], 0);
    file.setModifiedMs(1_400_000_000_000);
    file.close();
    const again = disk.open(`${root}/a`, 'read');
    assert.equal(again.modifiedMs(), 1_400_000_000_000);
    again.close();
  });

  check('a read returns fewer bytes only at the end of the file', async (disk, root) => {
    const file = disk.open(`${root}/a`, 'create');
    file.writeSync([pattern(10_000, 3)], 0);
    const into = new Uint8Array(5_000).fill(7);
    assert.equal(await file.read(into, 8_000), 2_000);
    assert.deepEqual(into.subarray(0, 2_000), pattern(10_000, 3).subarray(8_000));
    assert.equal(into[2_000], 7);
    assert.equal(file.readSync(into, 9_999), 1);
    assert.equal(file.readSync(into, 10_000), 0);
    assert.equal(await file.read(into, 20_000), 0);
    file.close();
  });

  check(
    'an uncached read takes any position and length, and returns unsynced bytes too',
    async (disk, root) => {
      const content = pattern(700_001, 3).map((byte, at) => byte ^ (at >> 12));
      const file = disk.open(`${root}/a`, 'create');
      file.writeSync([content.subarray(0, 600_000)], 0);
      await file.sync();
      file.writeSync([content.subarray(600_000)], 600_000);
      for (const position of [0, 1, 4_096, 4_095, 599_999, 700_000, 700_001, 700_002, 900_000])
        for (const length of [0, 1, 4_096, 300_000, 800_000]) {
          const expected = content.subarray(position, position + length);
          const into = new Uint8Array(length + 3).fill(7).subarray(3);
          assert.equal(await file.readUncached(into, position), expected.length);
          assert.equal(Buffer.compare(into.subarray(0, expected.length), expected), 0);
          assert.equal(into[expected.length] ?? 7, 7);
        }
      file.close();
    },
  );

  check('uncached reads get the open file, although it is replaced and closed', async (disk, root) => {
    const file = disk.open(`${root}/a`, 'create');
    file.writeSync([pattern(9_000, 1)], 0);
    disk.open(`${root}/b`, 'create').close();
    disk.rename(`${root}/b`, `${root}/a`);
    const first = new Uint8Array(4_500);
    const second = new Uint8Array(4_500);
    const reads = Promise.all([file.readUncached(first, 0), file.readUncached(second, 4_500)]);
    file.close();
    assert.deepEqual(await reads, [4_500, 4_500]);
    assert.deepEqual(Uint8Array.of(...first, ...second), pattern(9_000, 1));
  });

  check('truncate shortens a file, or extends it with zeros', (disk, root) => {
    const file = disk.open(`${root}/a`, 'create');
    file.writeSync([pattern(9_000, 1)], 0);
    file.truncate(5_000);
    assert.equal(file.size(), 5_000);
    file.truncate(12_000);
    const read = new Uint8Array(12_000);
    assert.equal(file.readSync(read, 0), 12_000);
    assert.deepEqual(read.subarray(0, 5_000), pattern(9_000, 1).subarray(0, 5_000));
    assert.ok(read.subarray(5_000).every((byte) => byte === 0));
    file.close();
  });

  check('two descriptors share the same file, also after it is removed', async (disk, root) => {
    const one = disk.open(`${root}/a`, 'create');
    const other = disk.open(`${root}/a`, 'write');
    one.writeSync([bytesOf(1, 2, 3)], 0);
    disk.remove(`${root}/a`);
    const read = new Uint8Array(3);
    assert.equal(other.readSync(read, 0), 3);
    assert.deepEqual(read, bytesOf(1, 2, 3));
    await other.sync();
    one.close();
    other.close();
    assert.throws(() => disk.remove(`${root}/a`), failsWith('not-found'));
  });

  check(
    'preallocate creates a file of zeros, and keeps an existing file of the same size',
    async (disk, root) => {
      const path = `${root}/ring`;
      const size = 3 * 4096 * 100;
      const file = await disk.preallocate(path, size);
      assert.equal(file.size(), size);
      assert.ok(disk.readFile(path).every((byte) => byte === 0));
      file.writeSync([bytesOf(9)], 5);
      file.close();
      const again = await disk.preallocate(path, size);
      const read = new Uint8Array(1);
      again.readSync(read, 5);
      assert.equal(read[0], 9);
      again.close();
      const other = await disk.preallocate(path, 4096);
      assert.equal(other.size(), 4096);
      other.close();
      assert.deepEqual(disk.list(root), [{ name: 'ring', directory: false }]);
    },
  );

  check('durable writes are readable immediately, aligned or not', async (disk, root) => {
    const size = 64 * 1024;
    const file = await disk.preallocate(`${root}/ring`, size);
    const expected = new Uint8Array(size);
    const aligned = disk.allocateAligned(10_000);
    assert.equal(aligned.length, 12_288);
    assert.ok(aligned.every((byte) => byte === 0));
    aligned.set(pattern(aligned.length, 5));
    const writes: [Uint8Array, number][] = [
      [aligned, 4096],
      [aligned.subarray(4096, 8192), 32_768],
      [aligned, 17],
      [pattern(4096, 8), 8192],
      [pattern(100, 9), 60_000],
    ];
    for (const [bytes, position] of writes) {
      await file.writeDurable(bytes, position);
      expected.set(bytes, position);
      const read = new Uint8Array(size);
      assert.equal(file.readSync(read, 0), size);
      assert.deepEqual(read, expected);
    }
    assert.equal(file.size(), size);
    file.close();
    const plain = disk.open(`${root}/ring`, 'write');
    await plain.writeDurable(bytesOf(4, 4), 1);
    expected.set([4, 4], 1);
    plain.close();
    assert.deepEqual(disk.readFile(`${root}/ring`), expected);
  });

  check('a read in flight completes after close', async (disk, root) => {
    const file = disk.open(`${root}/a`, 'create');
    file.writeSync([pattern(5_000, 2)], 0);
    const into = new Uint8Array(5_000);
    const reading = file.read(into, 0);
    file.close();
    file.close();
    assert.equal(await reading, 5_000);
    assert.deepEqual(into, pattern(5_000, 2));
  });

  check(
    'rename replaces an existing file, moves files between folders, and fails for a missing file',
    async (disk, root) => {
      disk.makeDirectory(`${root}/x/y/z`);
      disk.makeDirectory(`${root}/x/y`);
      const write = (path: string, value: number): void => {
        const file = disk.open(path, 'create');
        file.writeSync([bytesOf(value)], 0);
        file.close();
      };
      write(`${root}/a`, 1);
      write(`${root}/x/b`, 2);
      disk.rename(`${root}/a`, `${root}/x/b`);
      assert.deepEqual(disk.readFile(`${root}/x/b`), bytesOf(1));
      assert.equal(disk.exists(`${root}/a`), false);
      assert.throws(() => disk.rename(`${root}/a`, `${root}/b`), failsWith('not-found'));
      disk.rename(`${root}/x`, `${root}/w`);
      assert.deepEqual(disk.list(`${root}/w`), [
        { name: 'b', directory: false },
        { name: 'y', directory: true },
      ]);
      await disk.syncDirectory(`${root}/w`);
      write(`${root}/w/c`, 3);
      await disk.discard(`${root}/w/c`);
      assert.equal(disk.exists(`${root}/w/c`), false);
      disk.removeDirectory(`${root}/w`);
      assert.deepEqual(disk.list(root), []);
    },
  );

  check('errors have the codes not-found, not-a-directory and exists', async (disk, root) => {
    assert.throws(() => disk.list(`${root}/none`), failsWith('not-found'));
    assert.throws(() => disk.readFile(`${root}/none`), failsWith('not-found'));
    assert.throws(() => disk.removeDirectory(`${root}/none`), failsWith('not-found'));
    await assert.rejects(disk.discard(`${root}/none`), failsWith('not-found'));
    await assert.rejects(disk.syncDirectory(`${root}/none`), failsWith('not-found'));
    await assert.rejects(disk.preallocate(`${root}/none/a`, 4096), failsWith('not-found'));
    disk.open(`${root}/a`, 'create').close();
    assert.throws(() => disk.list(`${root}/a`), failsWith('not-a-directory'));
    assert.throws(() => disk.makeDirectory(`${root}/a`), failsWith('exists'));
  });

  check('a folder can be locked only once until the lock is released', (disk, root) => {
    const lock = disk.lockDirectory(root);
    assert.ok(lock !== undefined);
    assert.equal(disk.lockDirectory(root), undefined);
    lock.release();
    const again = disk.lockDirectory(root);
    assert.ok(again !== undefined);
    again.release();
    assert.throws(() => disk.lockDirectory(`${root}/none`), failsWith('not-found'));
  });

  check('space returns the total and the free bytes', (disk, root) => {
    const { totalBytes, freeBytes } = disk.space(root);
    assert.ok(totalBytes > 0 && freeBytes >= 0 && freeBytes <= totalBytes);
  });
}
