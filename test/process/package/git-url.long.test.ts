// An install from a git URL, which builds the package. installs.long.test.ts has the same with -g.
import assert from 'node:assert/strict';
import { existsSync } from 'node:fs';
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { test } from 'node:test';

import { installFromGit } from './git-install.ts';
import { assertWorks, folderFor } from '../../support/package/user.ts';

test('`npm install GIT_URL` gives a working `npx caudal`', async (context) => {
  const cwd = await folderFor(context);
  await writeFile(join(cwd, 'package.json'), '{}\n');
  const env = await installFromGit(cwd, []);
  assert.ok(!existsSync(join(cwd, 'node_modules/rolldown')), 'the build tools stay in the temporary clone');
  const command = join(cwd, 'node_modules/.bin/caudal');
  await assertWorks(
    context,
    { words: [command], cwd, env },
    { words: ['npx', '--no', '--', 'caudal'], cwd, env },
  );
});
