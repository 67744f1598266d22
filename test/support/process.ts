/**
 * Child processes for tests: runs a command until it exits and keeps its output, or starts a server that is stopped later.
 * Invariant: a process that is started here ends with the test process. Signals are sent to its process id, never by name.
 */
import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { readFile, rm, mkdtemp } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

export interface Output {
  readonly code: number | null;
  readonly stdout: Buffer;
  readonly stderr: string;
}

export interface RunOptions {
  readonly cwd?: string;
  readonly env?: Readonly<Record<string, string>>;
  readonly input?: string | Buffer;
  readonly timeoutMs?: number;
}

const running = new Set<ChildProcess>();
const killAll = (): void => {
  for (const child of running) {
    child.kill('SIGKILL');
  }
};
process.on('exit', killAll);
for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP'] as const) {
  process.once(signal, () => {
    killAll();
    // This handler is already removed, so the signal now ends the process.
    process.kill(process.pid, signal);
  });
}

/** Registers a child process, so that it is killed when this process ends. */
export function adopt(child: ChildProcess): ChildProcess {
  running.add(child);
  child.once('exit', () => running.delete(child));
  return child;
}

/** Runs a command until it exits. The caller checks the exit code. */
export async function run(
  command: string,
  args: readonly string[],
  options: RunOptions = {},
): Promise<Output> {
  const child = adopt(
    spawn(command, args, { cwd: options.cwd, env: { ...process.env, ...options.env }, stdio: 'pipe' }),
  );
  const out: Buffer[] = [];
  const err: Buffer[] = [];
  child.stdout?.on('data', (chunk: Buffer) => out.push(chunk));
  child.stderr?.on('data', (chunk: Buffer) => err.push(chunk));
  child.stdin?.on('error', () => undefined);
  child.stdin?.end(options.input ?? '');
  const timer = setTimeout(() => child.kill('SIGKILL'), options.timeoutMs ?? 60_000);
  try {
    const [code] = (await once(child, 'close')) as [number | null];
    return { code, stdout: Buffer.concat(out), stderr: Buffer.concat(err).toString() };
  } finally {
    clearTimeout(timer);
  }
}

/** Runs a command and throws with its output when it fails. */
export async function mustRun(
  command: string,
  args: readonly string[],
  options: RunOptions = {},
): Promise<Output> {
  const output = await run(command, args, options);
  if (output.code !== 0) {
    const tail = `${output.stdout.toString().slice(-2000)}\n${output.stderr.slice(-4000)}`;
    throw new Error(`${command} ${args.join(' ')} ended with ${output.code}\n${tail}`);
  }
  return output;
}

/** Sends a signal to a child process and waits until it exits. Returns false if it had to be killed after `waitMs`. */
export async function stopChild(
  child: ChildProcess,
  signal: NodeJS.Signals,
  waitMs = 20_000,
): Promise<boolean> {
  if (child.exitCode !== null || child.signalCode !== null) {
    return true;
  }
  const gone = once(child, 'exit');
  let inTime = true;
  child.kill(signal);
  const timer = setTimeout(() => {
    inTime = false;
    child.kill('SIGKILL');
  }, waitMs);
  await gone;
  clearTimeout(timer);
  return inTime;
}

/** Starts a server for the first time. If that fails, removes everything that it created. */
export async function startedOrRemoved<S extends { start(): Promise<void>; remove(): Promise<void> }>(
  server: S,
): Promise<S> {
  try {
    await server.start();
    return server;
  } catch (error) {
    await server.remove();
    throw error;
  }
}

/** Creates a new folder in the temporary folder of the system. */
export function temporaryFolder(name: string): Promise<string> {
  return mkdtemp(join(tmpdir(), `caudal-${name}-`));
}

export async function removeFolder(folder: string): Promise<void> {
  await rm(folder, { recursive: true, force: true, maxRetries: 3 });
}

/** The last lines of a file, for messages about a process that failed. */
export async function tailOf(file: string, lines = 25): Promise<string> {
  const text = await readFile(file, 'utf8').catch(() => '');
  return text.trimEnd().split('\n').slice(-lines).join('\n');
}
