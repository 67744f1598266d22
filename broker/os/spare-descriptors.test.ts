// The real disk in a process whose descriptors are all in use.

import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { test } from 'node:test';
import { removeFolder, temporaryFolder } from '../../test/support/process.ts';

const script = `
  const { nodeDisk: disk } = require('./disk.ts');
  const folder = process.argv[1] + '/log';
  require('./spare-descriptors.ts').keepSpareDescriptors(Number(process.argv[2]));
  const leak = () => { try { for (;;) fs.openSync('/dev/null', 'r'); } catch {} };
  const steps = [
    () => disk.makeDirectory(folder),
    () => disk.open(folder + '/a', 'create').close(),
    async () => (await disk.preallocate(folder + '/b', 65536)).close(),
    () => disk.readFile(folder + '/b'),
    () => disk.list(folder),
    () => disk.syncDirectory(folder),
    () => disk.removeDirectory(folder),
  ];
  (async () => {
    for (const step of [...steps, ...steps, ...steps]) { leak(); await step(); }
  })().then(() => 'done', (error) => error.code).then((text) => fs.writeSync(1, text));
`;

test('with spare descriptors, the disk works while a leak takes each free one', async (context) => {
  const folder = await temporaryFolder('spares');
  context.after(() => removeFolder(folder));
  const run = (spares: string): string =>
    execFileSync('sh', ['-c', 'ulimit -n 128; exec "$0" -e "$@"', process.execPath, script, folder, spares], {
      cwd: import.meta.dirname,
      encoding: 'utf8',
    });
  assert.deepEqual([run('0'), run('3')], ['too-many-open-files', 'done']);
});
