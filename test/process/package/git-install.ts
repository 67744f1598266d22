/** Installs the checkout from a git URL with the system's Node. PATH has no make and no compiler. */
import { readFile, symlink } from 'node:fs/promises';
import { join } from 'node:path';

import { mustRun } from '../../support/process.ts';
import { root } from '../../support/repository.ts';
import { npm } from '../../support/package/installed.ts';
import { pathWithOnly } from '../../support/package/user.ts';

/** git needs the last three. */
const programs = ['node', 'npm', 'npx', 'git', 'sh', 'tar', 'gzip', 'basename', 'sed', 'uname'];
const gitSettings = [
  'user.name=test',
  'user.email=test@example.invalid',
  'commit.gpgsign=false',
  'core.compression=1',
];

/** Runs `npm install` with `flags` in `cwd`. Returns the variables for later commands. `replaced` has paths for some of the programs. */
export async function installFromGit(
  cwd: string,
  flags: readonly string[],
  replaced: Readonly<Record<string, string>> = {},
): Promise<{ PATH: string }> {
  // A repository of one commit, so that changes that are not committed yet are tested too.
  const repository = join(cwd, 'caudal.git');
  await mustRun('git', ['init', '--quiet', '--bare', repository]);
  const before = [
    `--git-dir=${repository}`,
    `--work-tree=${root}`,
    ...gitSettings.flatMap((one) => ['-c', one]),
  ];
  const options = { cwd: root, timeoutMs: 600_000 };
  await mustRun('git', [...before, 'add', '--all'], options);
  await mustRun('git', [...before, 'commit', '--quiet', '--no-verify', '--message=checkout'], options);
  const ofSystem = programs.filter((name) => !Object.hasOwn(replaced, name));
  const env = { PATH: await pathWithOnly(join(cwd, 'path'), ofSystem) };
  for (const [name, file] of Object.entries(replaced)) await symlink(file, join(env.PATH, name));
  const page = await readFile(join(root, 'docs/start/install.md'), 'utf8');
  const documented = /^npm (install.*?) git\+file:/m.exec(page)![1]!.split(' ');
  await npm(cwd, [...documented, ...flags, `git+file://${repository}`], env);
  return env;
}
