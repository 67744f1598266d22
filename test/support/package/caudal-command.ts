/** Runs the built `caudal` command like a user: in a separate process, with pipes for its streams. */
import assert from 'node:assert/strict';
import { type ChildProcess, spawn } from 'node:child_process';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { adopt, run } from '../process.ts';

const waitLimitMs = 120_000;

export const commandFile: string = join(dirname(fileURLToPath(import.meta.url)), '../../../dist/caudal.js');

export interface CommandOutput {
  readonly code: number | null;
  readonly stdout: string;
  readonly bytes: Buffer;
  readonly stderr: string;
}

export interface CommandOptions {
  readonly input?: string | Buffer;
  readonly env?: Readonly<Record<string, string>>;
}

/** Runs the command with a preset bootstrap address. */
export type Caudal = (args: readonly string[], options?: CommandOptions) => Promise<CommandOutput>;

export function caudalFor(bootstrap: string): Caudal {
  return async (args, options = {}) => {
    const env = { CAUDAL_BOOTSTRAP_SERVERS: bootstrap, ...options.env };
    const input = options.input ?? '';
    const output = await run(process.execPath, [commandFile, ...args], { env, input });
    const { code, stdout: bytes, stderr } = output;
    return { code, bytes, stdout: bytes.toString(), stderr };
  };
}

const oneLine = /^caudal: [^\n]+\n$/;
const createdTopic = /^caudal: created the topic [^\n]+\n/;

/** Runs the command. Asserts that it succeeds without output on stderr, except that `produce` may create its topic. Returns stdout. */
export async function succeeds(
  caudal: Caudal,
  args: readonly string[],
  options: CommandOptions = {},
): Promise<string> {
  const { code, stdout, stderr } = await caudal(args, options);
  assert.deepEqual([code, stderr.replace(createdTopic, '')], [0, ''], `caudal ${args.join(' ')}`);
  return stdout;
}

/** Runs the command. Asserts the exit code `code`, one line on stderr that matches `message`, and no stdout. */
export async function failsWith(
  caudal: Caudal,
  { code, message }: { readonly code: number; readonly message: RegExp },
  args: readonly string[],
): Promise<void> {
  const output = await caudal(args);
  assert.equal(output.code, code, output.stderr);
  assert.match(output.stderr.replace(createdTopic, ''), oneLine);
  assert.match(output.stderr, message);
  assert.equal(output.stdout, '');
}

/**
 * A running command that a test can write to, read from and signal. It stores all output, so that tests wait for states and never
 * miss an event. Each wait has a timeout, whose error names the missing state.
 */
export class RunningCommand {
  readonly child: ChildProcess;
  #stdout = '';
  #stderr = '';
  /** Resolves at the next output or when the process ends. */
  #news = Promise.withResolvers<void>();
  #ended: readonly [number | null, NodeJS.Signals | null] | undefined;

  constructor(bootstrap: string, args: readonly string[]) {
    const env = { ...process.env, CAUDAL_BOOTSTRAP_SERVERS: bootstrap };
    this.child = adopt(spawn(process.execPath, [commandFile, ...args], { env, stdio: 'pipe' }));
    this.child.stdout?.on('data', (bytes: Buffer) => this.#changed(() => (this.#stdout += String(bytes))));
    this.child.stderr?.on('data', (bytes: Buffer) => this.#changed(() => (this.#stderr += String(bytes))));
    this.child.stdin?.on('error', () => undefined);
    this.child.on('close', (code, signal) => this.#changed(() => (this.#ended = [code, signal])));
  }

  get stdout(): string {
    return this.#stdout;
  }

  get stderr(): string {
    return this.#stderr;
  }

  write(text: string): void {
    this.child.stdin?.write(text);
  }

  /** Resolves when `holds` is true for stdout. Throws if the command exits first. */
  async untilRead(what: string, holds: (stdout: string) => boolean): Promise<void> {
    await this.#until(what, () => holds(this.#stdout) || this.#ended !== undefined);
    if (!holds(this.#stdout)) throw this.#failure(`ended (${this.#ended?.join(' ')}) before ${what}`);
  }

  /** Returns the exit code and signal after the command has exited and all output has arrived. */
  async end(): Promise<readonly [number | null, NodeJS.Signals | null]> {
    await this.#until('its end', () => this.#ended !== undefined);
    return this.#ended ?? [null, null];
  }

  async #until(what: string, holds: () => boolean): Promise<void> {
    let late = false;
    const timer = setTimeout(() => this.#changed(() => (late = true)), waitLimitMs);
    try {
      while (!holds()) {
        if (late) throw this.#failure(`timed out waiting for ${what} after ${waitLimitMs} ms`);
        await this.#news.promise;
      }
    } finally {
      clearTimeout(timer);
    }
  }

  #changed(change: () => void): void {
    change();
    this.#news.resolve();
    this.#news = Promise.withResolvers();
  }

  #failure(what: string): Error {
    this.child.kill('SIGKILL');
    const { spawnargs } = this.child;
    return new Error(`${spawnargs.slice(2).join(' ')} ${what}\n${this.#stdout.slice(-500)}\n${this.#stderr}`);
  }
}
