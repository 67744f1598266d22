/** A source archive has the same list of files as a clone, also after a build and a run. */
import assert from 'node:assert/strict';
import { copyFile, mkdir, mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { test } from 'node:test';
import { projectFiles } from './project-files.ts';
import { root } from './repository.ts';

test('without Git, the list has all files that .gitignore does not name', async (t) => {
  const folder = await mkdtemp(join(tmpdir(), 'caudal-archive-'));
  t.after(() => rm(folder, { recursive: true }));
  const kept = ['.ci/run', 'broker/build', 'console/web/data/a.ts', 'image/runtime/a.sh'];
  const ignored = [
    'data/a',
    'dist/a.js',
    'test/node_modules/a.js',
    'test/a.log',
    'runtime/a',
    'caudal-1.tgz',
  ];
  for (const path of [...kept, ...ignored]) {
    await mkdir(dirname(join(folder, path)), { recursive: true });
    await writeFile(join(folder, path), '');
  }
  await copyFile(join(root, '.gitignore'), join(folder, '.gitignore'));
  assert.deepEqual(projectFiles(folder), [...kept, '.gitignore'].sort());
});
