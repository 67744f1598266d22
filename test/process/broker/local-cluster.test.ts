/**
 * `make cluster` with the commands that it prints. They create a topic, write and read. They work again after a broker was killed.
 * The ports are fixed, so this test cannot run beside `make cluster`.
 */
import assert from 'node:assert/strict';
import { type ChildProcess, spawn } from 'node:child_process';
import { readdir } from 'node:fs/promises';
import { join } from 'node:path';
import { test } from 'node:test';

import { brokerEnvironment } from '../../support/caudal.ts';
import { CommandProcess } from '../../support/command-process.ts';
import { patienceMs } from '../../support/patience.ts';
import { mustRun, removeFolder, temporaryFolder } from '../../support/process.ts';
import { root } from '../../support/repository.ts';

/** Runs the command of a target of the Makefile, without the build before it. */
async function spawnRecipe(target: string, data: string): Promise<ChildProcess> {
  const dryRun = ['--dry-run', '--no-print-directory', '--old-file=build', target, `DATA=${data}`];
  const { stdout } = await mustRun('make', dryRun, { cwd: root, env: { MAKEFLAGS: '' } });
  return spawn('bash', ['-c', stdout.toString()], { cwd: root, env: brokerEnvironment() });
}

test('the printed commands work, also with a killed broker, and SIGINT stops all brokers', async (context) => {
  const folder = await temporaryFolder('cluster');
  const child = await spawnRecipe('cluster', folder);
  const cluster = new CommandProcess(child, 'cluster', patienceMs);
  context.after(async () => {
    child.kill('SIGINT');
    await cluster.ended;
    await removeFolder(folder);
  });
  await cluster.until(() => cluster.out.includes('Ctrl-C stops them.'));
  const commands = cluster.out.filter((line) => line.startsWith('  '));
  const kills = commands.filter((line) => line.includes('kill -9'));
  assert.equal(kills.length, 3);
  const pasted = commands.filter((line) => line === kills[0] || !kills.includes(line));
  const count = 'bin/caudal consume orders --from start --exit | wc -l';
  const { stdout } = await mustRun('bash', ['-e', '-o', 'pipefail', '-c', [...pasted, count].join('\n')], {
    cwd: root,
    timeoutMs: patienceMs,
  });
  const numbers = stdout.toString().match(/^\d+$/gm);
  assert.deepEqual(numbers, ['1000', '2000']);

  child.kill('SIGINT');
  assert.equal(await cluster.ended, 0);
  assert.ok(
    commands.includes('  export CAUDAL_BOOTSTRAP_SERVERS=127.0.0.1:9192,127.0.0.1:9292,127.0.0.1:9392'),
  );
  const files = ['1', '2', '3', 'broker-1.log', 'broker-2.log', 'broker-3.log'];
  assert.deepEqual((await readdir(join(folder, 'cluster'))).toSorted(), files);
});
