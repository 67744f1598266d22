// Tests that the simulated disk is as hostile as the port allows (common/port/disk.ts). Within a few hundred seeds, every outcome
// that is allowed after a power cut occurs, and none that is forbidden.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Prng } from '../../../common/base/prng.ts';
import { DiskError } from '../../../common/port/disk.ts';
import { PowerCutError, SimDisk } from './sim-disk.ts';
import { SimInode } from './sim-inode.ts';
import { SimNames } from './sim-names.ts';
import { SimTimers } from './sim-timers.ts';

const seeds = 400;
const pageBytes = 4096;

const filled = (length: number, value: number): Uint8Array => new Uint8Array(length).fill(value);

async function makeDisk(): Promise<SimDisk> {
  const disk = new SimDisk({ prng: new Prng(1) });
  disk.makeDirectory('/d');
  await disk.syncDirectory('/');
  return disk;
}

function writeFile(disk: SimDisk, path: string, bytes: Uint8Array): ReturnType<SimDisk['open']> {
  const file = disk.open(path, 'create');
  file.writeSync([bytes], 0);
  return file;
}

/** Counts the descriptions of the disk after a power cut, over many seeds. */
function outcomes(disk: SimDisk, describe: (left: SimDisk) => string): Map<string, number> {
  const seen = new Map<string, number>();
  for (let seed = 0; seed < seeds; seed++) {
    const outcome = describe(disk.survivor(new Prng(seed)));
    seen.set(outcome, (seen.get(outcome) ?? 0) + 1);
  }
  return seen;
}

const namesOf = (disk: SimDisk): string =>
  disk
    .list('/d')
    .map((entry) => entry.name)
    .join(' ');

test('synced data always survives', async () => {
  const disk = await makeDisk();
  const file = writeFile(disk, '/d/a', filled(10_000, 1));
  await file.sync();
  await disk.syncDirectory('/d');
  file.writeSync([filled(10_000, 2)], 10_000);
  const seen = outcomes(disk, (left) => {
    const bytes = left.readFile('/d/a');
    return String(bytes.length >= 10_000 && bytes.subarray(0, 10_000).every((byte) => byte === 1));
  });
  assert.deepEqual([...seen.keys()], ['true']);
});

test('any subset of unsynced pages can survive, even a later page without an earlier one', async () => {
  const disk = await makeDisk();
  const file = writeFile(disk, '/d/a', filled(3 * pageBytes, 1));
  await file.sync();
  await disk.syncDirectory('/d');
  file.writeSync([filled(3 * pageBytes, 2)], 0);
  const seen = outcomes(disk, (left) => {
    const bytes = left.readFile('/d/a');
    return [0, 1, 2]
      .map((page) => new Set(bytes.subarray(page * pageBytes, (page + 1) * pageBytes)))
      .map((values) => (values.size > 1 ? 'torn' : [...values].join()))
      .join(' ');
  });
  for (const expected of ['1 1 1', '2 2 2', '1 2 1', '2 1 2', '1 1 2', 'torn torn torn']) {
    assert.ok(seen.has(expected), `never seen: ${expected}`);
  }
});

test('a file size can survive without the data, and data without the new size', async () => {
  const disk = await makeDisk();
  const file = writeFile(disk, '/d/a', filled(100, 1));
  await file.sync();
  await disk.syncDirectory('/d');
  file.writeSync([filled(8_000, 2)], 100);
  const seen = outcomes(disk, (left) => {
    const bytes = left.readFile('/d/a');
    const kept = bytes.subarray(100);
    return `${bytes.length} ${kept.some((byte) => byte === 0) ? 'zeros' : ''}${kept.some((byte) => byte === 2) ? 'bytes' : ''}`;
  });
  for (const expected of ['100 ', '8100 zeros', '8100 bytes', '8100 zerosbytes']) {
    assert.ok(seen.has(expected), `never seen: ${expected}; ${[...seen.keys()].join(', ')}`);
  }
});

test('an unsynced truncation can be undone', async () => {
  const disk = await makeDisk();
  const file = writeFile(disk, '/d/a', filled(9_000, 1));
  await file.sync();
  await disk.syncDirectory('/d');
  file.truncate(500);
  const seen = outcomes(disk, (left) => String(left.readFile('/d/a').length));
  assert.deepEqual([...seen.keys()].sort(), ['500', '9000']);
});

test('unsynced changes of names can be lost in any combination; a rename is atomic', async () => {
  const disk = await makeDisk();
  await writeFile(disk, '/d/old', filled(1, 1)).sync();
  await disk.syncDirectory('/d');
  await writeFile(disk, '/d/old.tmp', filled(1, 2)).sync();
  disk.rename('/d/old.tmp', '/d/old');
  disk.open('/d/other', 'create');
  const seen = outcomes(disk, (left) => `${namesOf(left)} ${left.readFile('/d/old')[0]}`);
  assert.deepEqual(
    [...seen.keys()].sort(),
    ['old 1', 'old 2', 'old old.tmp 1', 'old old.tmp other 1', 'old other 1', 'old other 2'].sort(),
  );
  await disk.syncDirectory('/d');
  assert.deepEqual(
    [...outcomes(disk, (left) => `${namesOf(left)} ${left.readFile('/d/old')[0]}`).keys()],
    ['old other 2'],
  );
});

test('a durable write in flight can be torn between sectors; the other sectors keep their old content', async () => {
  const disk = await makeDisk();
  const file = await disk.preallocate('/d/ring', 4 * pageBytes);
  await file.writeDurable(filled(2 * pageBytes, 1), 0);
  disk.onDurableEffect(() => 'cut-during');
  void file.writeDurable(filled(2 * pageBytes, 2), pageBytes);
  await new Promise((resolve) => setImmediate(resolve));
  assert.ok(disk.isDead);
  const patterns = outcomes(disk, (left) => {
    const bytes = left.readFile('/d/ring');
    assert.equal(bytes.length, 4 * pageBytes);
    assert.ok(bytes.subarray(0, pageBytes).every((byte) => byte === 1));
    let sectors = '';
    for (let at = pageBytes; at < 3 * pageBytes; at += 512) {
      const values = new Set(bytes.subarray(at, at + 512));
      assert.equal(values.size, 1, 'a sector is not torn');
      sectors += [...values][0];
    }
    return sectors;
  });
  assert.ok(patterns.has('1111111100000000'));
  assert.ok(patterns.has('2222222222222222'));
  assert.ok(patterns.size > 100);
});

test('cut-before prevents the effect, and cut-after happens after it', async () => {
  for (const [verdict, expected] of [
    ['cut-before', ['0']],
    ['cut-after', ['7']],
  ] as const) {
    const disk = await makeDisk();
    const file = await disk.preallocate('/d/ring', pageBytes);
    disk.onDurableEffect((effect) => (effect.kind === 'write-durable' ? verdict : 'go-on'));
    let answered = false;
    void file.writeDurable(filled(512, 7), 0).then(() => {
      answered = true;
    });
    await new Promise((resolve) => setImmediate(resolve));
    assert.equal(answered, false);
    assert.throws(() => disk.exists('/d'), PowerCutError);
    const seen = outcomes(disk, (left) => String(left.readFile('/d/ring')[0]));
    assert.deepEqual([...seen.keys()], expected);
  }
});

test('after a failed sync, the next one succeeds although data may be lost', async () => {
  let lost = 0;
  for (let seed = 0; seed < 20; seed++) {
    const disk = new SimDisk({ prng: new Prng(seed) });
    const file = writeFile(disk, '/a', filled(pageBytes, 1));
    await disk.syncDirectory('/');
    disk.faults.syncFailures = 1;
    await assert.rejects(file.sync(), DiskError);
    await file.sync();
    assert.equal(disk.readFile('/a')[0], 1, 'the page cache still has the data');
    if (disk.survivor(new Prng(seed)).readFile('/a')[0] === 0) lost++;
  }
  assert.ok(lost > 3 && lost < 17, `lost ${lost} of 20`);
});

test('a write to a full disk writes the part that fits', async () => {
  const disk = new SimDisk({ prng: new Prng(1), capacityBytes: 1_000 });
  const file = writeFile(disk, '/a', filled(900, 1));
  assert.throws(
    () => file.writeSync([filled(60, 2), filled(60, 3)], 900),
    (error: unknown) => error instanceof DiskError && error.code === 'no-space',
  );
  assert.equal(file.size(), 1_000);
  assert.equal(disk.space('/').freeBytes, 0);
  file.writeSync([filled(1_000, 4)], 0);
  file.truncate(10);
  assert.equal(disk.space('/').freeBytes, 990);
  await assert.rejects(disk.preallocate('/b', 2_000), DiskError);
  assert.deepEqual(
    disk.list('/').map((entry) => entry.name),
    ['a'],
  );
  disk.remove('/a');
  assert.equal(disk.space('/').freeBytes, 1_000);
});

test('readBitFlip makes a read return one flipped bit', async () => {
  const disk = await makeDisk();
  const file = writeFile(disk, '/d/a', filled(1_000, 0));
  disk.faults.readBitFlip = 1;
  const into = new Uint8Array(1_000);
  file.readSync(into, 0);
  const set = into.filter((byte) => byte !== 0);
  assert.equal(set.length, 1);
  assert.ok([1, 2, 4, 8, 16, 32, 64, 128].includes(set[0] as number));
  disk.faults.readBitFlip = 0;
  file.readSync(into, 0);
  assert.ok(into.every((byte) => byte === 0));
});

test('writeBack writes dirty pages to the device without a sync', async () => {
  const disk = await makeDisk();
  disk.faults.writeBack = 1;
  let effects = 0;
  disk.onDurableEffect(({ kind }) => {
    if (kind === 'write-back') effects++;
    return 'go-on';
  });
  const file = disk.open('/d/a', 'create');
  for (let page = 0; page < 10; page++) file.writeSync([filled(pageBytes, 1)], page * pageBytes);
  assert.equal(effects, 10);
});

test('a killed process loses only its locks, and unsynced data stays unsynced', async () => {
  const disk = await makeDisk();
  writeFile(disk, '/d/a', filled(100, 1));
  assert.ok(disk.lockDirectory('/d') !== undefined);
  const next = disk.afterKill(new Prng(1));
  assert.deepEqual(next.readFile('/d/a'), filled(100, 1));
  assert.ok(next.lockDirectory('/d') !== undefined);
  const seen = outcomes(next, namesOf);
  assert.deepEqual([...seen.keys()].sort(), ['', 'a']);
});

test('equal seeds give equal disks, and a change of a surviving disk does not affect the original', async () => {
  const run = async (): Promise<string> => {
    const timers = new SimTimers();
    const prng = new Prng(9);
    const disk = new SimDisk({ prng, timers, latencyMs: () => prng.below(5) });
    disk.faults.writeBack = 0.5;
    const file = disk.open('/a', 'create');
    const trace: string[] = [];
    for (let index = 0; index < 20; index++) {
      file.writeSync([filled(prng.between(1, 9_000), index)], prng.below(50_000));
      void file.sync().then(() => trace.push(`${timers.nowMs}:${index}`));
    }
    await timers.run({ untilMs: 3 });
    const left = disk.survivor(new Prng(4));
    const bytes = left.exists('/a') ? left.readFile('/a') : new Uint8Array(0);
    if (left.exists('/a')) left.open('/a', 'write').writeSync([filled(50_000, 255)], 0);
    assert.ok(!disk.readFile('/a').includes(255));
    return `${trace.join(' ')} ${bytes.length} ${bytes.reduce((sum, byte) => (sum * 31 + byte) >>> 0, 0)}`;
  };
  assert.equal(await run(), await run());
});

test('a write into a page of zeros changes no other page', async () => {
  const disk = await makeDisk();
  writeFile(disk, '/d/zeros', filled(2 * pageBytes, 0)).writeSync([filled(1, 7)], 0);
  assert.equal(disk.readFile('/d/zeros').lastIndexOf(7), 0);
});

test('a slow sync of a folder does not undo a later one that has ended first', () => {
  const names = new SimNames();
  names.step([{ ...names.place('/a'), node: new SimInode() }]);
  const ofSlowSync = names.stepsSoFar();
  names.step([{ ...names.place('/a'), node: undefined }]);
  names.syncFolder(names.root, names.stepsSoFar());
  names.syncFolder(names.root, ofSlowSync);
  assert.equal(names.survivor(new Prng(1), 'nothing').find('/a'), undefined);
});

test('a slow sync of a file does not undo a later one that has ended first', () => {
  const file = new SimInode();
  file.write(filled(1, 1), 0);
  const ofSlowSync = file.syncImage();
  file.write(filled(2, 2), 0);
  file.finishSync(file.syncImage());
  file.finishSync(ofSlowSync);
  const left = new Uint8Array(2);
  file.survivor(new Prng(1), 'nothing').read(left, 0);
  assert.deepEqual([...left], [2, 2]);
});

test('rot is seen by reads and after a power cut, and makes no unsynced byte durable', async () => {
  const disk = await makeDisk();
  const file = writeFile(disk, '/d/f', filled(2, 1));
  await file.sync();
  await disk.syncDirectory('/d');
  const inode = disk.filesIn('/d').get('/d/f')!;
  inode.rot(filled(1, 7), 0);
  assert.equal(inode.isDirty(), false);
  file.writeSync([filled(2, 2)], 2);
  inode.rot(filled(2, 8), 1);
  assert.equal(disk.readFile('/d/f').join(), '7,8,8,2');
  const left = outcomes(disk, (one) => one.readFile('/d/f').join());
  assert.deepEqual([...left.keys()].sort(), ['7,8', '7,8,0,0', '7,8,8,2']);
});
