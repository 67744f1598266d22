// Deletions on a disk that takes its time for each file.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { Prng } from '../../common/base/prng.ts';
import { SimDisk } from '../../test/sim/world/sim-disk.ts';
import { ScheduledDeletions } from './scheduled-deletions.ts';

function slowDisk(...paths: string[]) {
  const disk = new SimDisk({ prng: new Prng(1) });
  for (const path of paths) {
    disk.makeDirectory(path.slice(0, path.lastIndexOf('/')));
    disk.open(path, 'create').close();
  }
  const discard = disk.discard.bind(disk);
  const running: (() => void)[] = [];
  disk.discard = (path) => new Promise((resolve) => running.push(() => resolve(discard(path))));
  /** Lets the one running deletion end. Returns the files that are left. */
  const finishOne = async (): Promise<string[]> => {
    await nextTurn();
    assert.equal(running.length, 1);
    running.pop()!();
    await nextTurn();
    return paths.filter((path) => disk.exists(path));
  };
  return { disk, finishOne, deletions: new ScheduledDeletions(disk) };
}

test('files are deleted one at a time, and a second call waits for the first one', async () => {
  const { disk, deletions, finishOne } = slowDisk('/gone/a', '/gone/b', '/log/c', '/log/later');
  deletions.addFolders(['/gone', '/missing'], 1);
  deletions.addFiles(['/log/c'], 1);
  deletions.addFiles(['/log/later'], 2);
  const ended: string[] = [];
  for (const call of ['first', 'second']) void deletions.run(1).then(() => ended.push(call));
  assert.deepEqual(await finishOne(), ['/gone/b', '/log/c', '/log/later']);
  assert.deepEqual([await finishOne(), ended], [['/log/c', '/log/later'], []]);
  assert.deepEqual([await finishOne(), ended], [['/log/later'], ['first', 'second']]);
  assert.equal(disk.exists('/gone'), false);
});

test('the files of a folder that moves during the deletion are found', async () => {
  const { disk, deletions, finishOne } = slowDisk('/old/a', '/old/b');
  deletions.addFiles(['/old/a', '/old/b'], 0);
  const run = deletions.run(0);
  await nextTurn();
  disk.rename('/old', '/new');
  deletions.onFoldersMoved(new Map([['/old', '/new']]));
  for (let files = 0; files < 3; files++) await finishOne();
  await run;
  assert.deepEqual(disk.list('/new'), []);
});

test('a stop waits only for the current file', async () => {
  const { deletions, finishOne } = slowDisk('/gone/a', '/gone/b', '/log/c');
  deletions.addFolders(['/gone'], 0);
  deletions.addFiles(['/log/c'], 0);
  const run = deletions.run(0);
  await nextTurn();
  deletions.stop();
  assert.deepEqual(await finishOne(), ['/gone/b', '/log/c']);
  await run;
});
