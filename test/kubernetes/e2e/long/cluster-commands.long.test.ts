/** The commands for a cluster that is started by hand. Nothing of it is left after its process has exited or was killed. */
import assert from 'node:assert/strict';
import { type ChildProcess, spawn } from 'node:child_process';
import { readdirSync, readFileSync } from 'node:fs';
import { dirname } from 'node:path';
import { createInterface } from 'node:readline';
import { after, afterEach, test } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import { fileURLToPath } from 'node:url';
import { patienceMs } from '../../../support/patience.ts';
import { adopt, mustRun, removeFolder, stopChild, temporaryFolder } from '../../../support/process.ts';
import { skipWithoutCluster } from '../../../support/kubernetes/packages.ts';
import { kubectl } from '../../../support/kubernetes/tools.ts';

const skip = await skipWithoutCluster();
const program = fileURLToPath(new URL('../../../support/kubernetes/main.ts', import.meta.url));
/** A separate temporary folder, so that a cluster that a developer has started is not affected. */
const work = await temporaryFolder('by-hand');
const env = { ...process.env, TMPDIR: work };
let up: ChildProcess | undefined;

afterEach(async () => {
  if (up !== undefined) {
    await stopChild(up, 'SIGKILL');
  }
});
after(async () => {
  await removeFolder(work);
});

/** Runs `up` and returns the kubeconfig that it prints. */
async function start(): Promise<string> {
  up = adopt(
    spawn(process.execPath, [program, 'up', '--nodes', '1'], { env, stdio: ['ignore', 'pipe', 'inherit'] }),
  );
  const { stdout } = up;
  assert.ok(stdout);
  for await (const line of createInterface({ input: stdout })) {
    const kubeconfig = /KUBECONFIG=(\S+)/.exec(line)?.[1];
    assert.ok(kubeconfig, line);
    return kubeconfig;
  }
  return assert.fail('`up` ended without output');
}

const runCommand = (...verb: string[]): Promise<unknown> =>
  mustRun(process.execPath, [program, ...verb], { env });

/** Command lines of the processes that contain the path of the folder. */
function processesIn(folder: string): string[] {
  const pids = readdirSync('/proc').filter((name) => /^\d+$/.test(name));
  return pids.map(commandLine).filter((command) => command.includes(folder));
}

function commandLine(pid: string): string {
  try {
    return readFileSync(`/proc/${pid}/cmdline`, 'latin1').replaceAll('\0', ' ');
  } catch {
    return '';
  }
}

const links = (): string[] => readdirSync('/sys/class/net').filter((name) => name.startsWith('caudal-'));

test('commands cut and restore the power of a node, and stop the cluster', { skip }, async () => {
  const kubeconfig = await start();
  await assert.rejects(runCommand('off', '2'), /there is no node 2/);
  await runCommand('off', '1');
  assert.ok(!processesIn(dirname(dirname(kubeconfig))).some((command) => command.includes('kubelet.json')));
  await runCommand('on', '1');
  await kubectl(kubeconfig, ['wait', 'node/node-1', '--for=condition=Ready', '--timeout=50s']);
  await runCommand('down');
  assert.deepEqual(processesIn(dirname(dirname(kubeconfig))), []);
});

test('a killed process leaves no process and no network interface behind', { skip }, async () => {
  const before = links();
  const folder = dirname(dirname(await start()));
  const ours = links().filter((link) => !before.includes(link));
  assert.equal(ours.length, 1);
  assert.ok(processesIn(folder).length > 5);
  assert.ok(up);
  await stopChild(up, 'SIGKILL');
  const end = performance.now() + patienceMs;
  while (processesIn(folder).length > 0 || links().includes(ours[0] ?? '')) {
    const what = [...processesIn(folder), ...links()].join('\n');
    assert.ok(performance.now() < end, `still there:\n${what}`);
    await sleep(50);
  }
});
