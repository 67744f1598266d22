/** What a user does with an installed `caudal`: runs it, starts a broker, and sends a record through it. */
import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { mkdir, symlink } from 'node:fs/promises';
import { join } from 'node:path';
import type { TestContext } from 'node:test';

import { CommandProcess } from '../command-process.ts';
import { patienceMs } from '../patience.ts';
import { mustRun, type Output, removeFolder, run, temporaryFolder } from '../process.ts';
import { userEnv } from './installed.ts';

export interface Caudal {
  /** The command line before the arguments, such as `npx caudal`. */
  readonly words: readonly [string, ...string[]];
  readonly cwd: string;
  readonly env?: Readonly<Record<string, string>>;
}

export async function folderFor(context: TestContext): Promise<string> {
  const folder = await temporaryFolder('package');
  context.after(() => removeFolder(folder));
  return folder;
}

/** The path of a program of the system, outside the checkout. */
export async function systemProgram(name: string): Promise<string> {
  return (await mustRun('sh', ['-c', `command -v ${name}`], { env: userEnv })).stdout.toString().trim();
}

/** Creates a folder for PATH that has only these programs of the system. */
export async function pathWithOnly(folder: string, names: readonly string[]): Promise<string> {
  await mkdir(folder);
  for (const name of names) await symlink(await systemProgram(name), join(folder, name));
  return folder;
}

export function runCaudal({ words, cwd, env }: Caudal, args: readonly string[], input = ''): Promise<Output> {
  const [file, ...before] = words;
  return run(file, [...before, ...args], {
    cwd,
    env: { ...userEnv, ...env },
    input,
    timeoutMs: 5 * patienceMs,
  });
}

/** Starts a command that prints a ready line, and waits for that line. */
export async function started(
  context: TestContext,
  { words, cwd, env }: Caudal,
  args: readonly string[],
): Promise<CommandProcess> {
  const [file, ...before] = words;
  const child = spawn(file, [...before, ...args], { cwd, env: { ...process.env, ...userEnv, ...env } });
  const command = new CommandProcess(child, args[0]!, 5 * patienceMs);
  context.after(() => child.kill('SIGKILL'));
  await command.untilReady();
  return command;
}

export const brokerArguments = (dataDir: string): readonly string[] => [
  'broker',
  `--data-dir=${dataDir}`,
  '--listener=127.0.0.1:0',
  '--admin=127.0.0.1:0',
];

/** The record goes in through stdin and comes out through stdout. Its codec needs a native package. */
export async function assertCarriesRecord(broker: CommandProcess, client: Caudal): Promise<void> {
  const withBroker = { ...client, env: { ...client.env, CAUDAL_BOOTSTRAP_SERVERS: broker.address('kafka') } };
  const output = async (args: readonly string[], input?: string): Promise<string> => {
    const { code, stdout, stderr } = await runCaudal(withBroker, args, input);
    assert.equal(code, 0, stderr);
    return stdout.toString();
  };
  await output(['topic', 'create', 'orders', '--partitions=1']);
  await output(['produce', 'orders', '--compression=snappy'], 'grüße\n');
  assert.equal(await output(['consume', 'orders', '--from=start', '--max=1']), 'grüße\n');
}

/** Starts a broker, sends a record through it, and stops it. */
export async function assertWorks(context: TestContext, caudal: Caudal, client?: Caudal): Promise<void> {
  const broker = await started(context, caudal, brokerArguments(join(caudal.cwd, 'data')));
  await assertCarriesRecord(broker, client ?? caudal);
  broker.child.kill('SIGTERM');
  assert.equal(await broker.ended, 0, broker.err.join('\n'));
}
