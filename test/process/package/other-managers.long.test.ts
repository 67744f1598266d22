// The tarball under pnpm and Yarn, with the commands and the settings of docs/start/install.md.
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { copyFile, writeFile } from 'node:fs/promises';
import { delimiter, dirname, join } from 'node:path';
import { test, type TestContext } from 'node:test';

import { root } from '../../support/repository.ts';
import { mustRun } from '../../support/process.ts';
import {
  installedPackage,
  npm,
  packageManager,
  systemPath,
  userEnv,
} from '../../support/package/installed.ts';
import { folderFor } from '../../support/package/user.ts';

const installed = await installedPackage();
const page = readFileSync(join(root, 'docs/start/install.md'), 'utf8');

const script = `
import { startBroker } from 'caudal/testing';
const broker = await startBroker();
console.log(broker.bootstrapServers);
await broker.stop();`;

/** Installs the package in a new project that has `files`, and starts a broker there with the test library. */
async function assertStartsBroker(
  context: TestContext,
  name: 'pnpm' | 'yarn',
  files: Readonly<Record<string, string>>,
): Promise<void> {
  const cwd = await folderFor(context);
  await copyFile(installed.tarball, join(cwd, 'caudal.tgz'));
  for (const [file, text] of Object.entries({ 'package.json': '{}', 'start.mjs': script, ...files }))
    await writeFile(join(cwd, file), text);
  const manager = await packageManager(name);
  const env = {
    ...userEnv,
    // These package managers need a newer Node than the oldest that Caudal supports.
    PATH: [dirname(process.execPath), systemPath].join(delimiter),
    YARN_NPM_REGISTRY_SERVER: (await npm(cwd, ['config', 'get', 'registry'])).trim(),
    YARN_ENABLE_TELEMETRY: 'false',
  };
  const options = { cwd, env, timeoutMs: 900_000 };
  const documented = new RegExp(`^${name} (add \\S+)`, 'm').exec(page)![1]!;
  await mustRun(manager, documented.replace(/\/path\/to\/\S+/, './caudal.tgz').split(' '), options);
  const { stdout } = await mustRun(manager, ['exec', 'node', 'start.mjs'], options);
  assert.match(String(stdout), /^127\.0\.0\.1:\d+$/m);
}

test('pnpm installs the package with the documented settings', (context) =>
  assertStartsBroker(context, 'pnpm', { 'pnpm-workspace.yaml': /```yaml\n([^`]*)```/.exec(page)![1]! }));

test('the test library starts a broker although Yarn keeps the package in a zip file', (context) =>
  assertStartsBroker(context, 'yarn', { 'yarn.lock': '' }));

test("Yarn 1 installs the package on the system's Node, although it checks the engine of each dependency", async (context) => {
  const cwd = await folderFor(context);
  await writeFile(join(cwd, 'package.json'), '{}');
  const registry = (await npm(cwd, ['config', 'get', 'registry'])).trim();
  const flags = ['--registry', registry, '--cache-folder', join(cwd, 'cache')];
  const options = { cwd, env: userEnv, timeoutMs: 900_000 };
  await mustRun(
    await packageManager('yarn1'),
    ['add', `caudal@file:${installed.tarball}`, ...flags],
    options,
  );
  const { stdout } = await mustRun(join(cwd, 'node_modules/.bin/caudal'), ['--version'], options);
  assert.match(String(stdout), /\d+\.\d+\.\d+/);
});
