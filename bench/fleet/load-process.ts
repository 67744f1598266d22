/** A load program that answers each line on stdin with one line. The header of load/main.go describes those of the fleet. */
import { type ChildProcess, spawn } from 'node:child_process';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { adopt } from '../../test/support/process.ts';
import { buildOptimizedGo } from '../../test/support/programs/go.ts';
import type { FleetWrite } from './writes.ts';

const leaveMs = 10_000;

export class LoadProcess {
  readonly #child: ChildProcess;
  readonly #lines: AsyncIterator<string>;
  readonly #closed: Promise<unknown>;
  #errors = '';

  private constructor(child: ChildProcess) {
    this.#child = child;
    this.#lines = createInterface({ input: child.stdout! })[Symbol.asyncIterator]();
    this.#closed = new Promise((resolve) => child.once('close', resolve));
    child.stderr!.on('data', (text: Buffer) => (this.#errors = `${this.#errors}${text}`.slice(-2000)));
    // `#nextLine` reports the end of the program, with its reason.
    child.stdin!.on('error', () => undefined);
  }

  static start([program, ...args]: readonly string[], owned: AsyncDisposableStack): LoadProcess {
    const load = new LoadProcess(adopt(spawn(program!, args)));
    owned.defer(() => load.#close());
    return load;
  }

  /** Starts the fleet. */
  static async connect(
    flags: Readonly<Record<string, string | number>>,
    owned: AsyncDisposableStack,
  ): Promise<LoadProcess> {
    const folder = await buildOptimizedGo('bench-fleet', join(import.meta.dirname, 'load'));
    const args = Object.entries(flags).map(([name, value]) => `-${name}=${value}`);
    const load = LoadProcess.start([join(folder, 'fleet'), ...args], owned);
    await load.#nextLine();
    return load;
  }

  async start(recordsPerSecond: number): Promise<void> {
    await this.ask(`${recordsPerSecond}`);
  }

  /** Returns the writes since `start`. Rejects unless all of them get acknowledged and read. */
  async stop(): Promise<FleetWrite[]> {
    return JSON.parse(await this.ask('stop')) as FleetWrite[];
  }

  ask(line: string): Promise<string> {
    this.#child.stdin!.write(`${line}\n`);
    return this.#nextLine();
  }

  async #nextLine(): Promise<string> {
    const line = await this.#lines.next();
    if (line.done !== true) return line.value;
    await this.#closed;
    throw new Error(`the load has failed: ${this.#errors}`);
  }

  async #close(): Promise<void> {
    this.#child.stdin!.end();
    const timer = setTimeout(() => this.#child.kill('SIGKILL'), leaveMs);
    await this.#closed;
    clearTimeout(timer);
  }
}
