/**
 * A background process with a log file. It ends with this process, even if this process is killed: the kernel then sends it a
 * signal (`setpriv --pdeathsig`). It is only ever stopped by its process id.
 */
import { type ChildProcess, spawn } from 'node:child_process';
import { closeSync, openSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import { MachineFault } from '../machine-fault.ts';
import { adopt, stopChild, tailOf } from '../process.ts';

const pollMs = 200;
const stopLimitMs = 10_000;
/** Debian installs network programs in folders that may be missing in PATH. */
export const administratorPath: string = `${process.env['PATH'] ?? ''}:/usr/sbin:/sbin`;

export class Daemon {
  readonly name: string;
  readonly #command: readonly string[];
  readonly #log: string;
  #child: ChildProcess | undefined;

  constructor({ name, command, log }: { name: string; command: readonly string[]; log: string }) {
    this.name = name;
    this.#command = command;
    this.#log = log;
  }

  /** Does nothing if the program is running. A second process would fail to bind the port, and the first one would be lost. */
  start(): void {
    if (this.running) return;
    const log = openSync(this.#log, 'a');
    // The programs of Kubernetes collect their garbage less often, which trades memory for CPU time.
    const env = { ...process.env, PATH: administratorPath, GOGC: '300' };
    const command = ['--pdeathsig', 'KILL', ...this.#command];
    this.#child = adopt(spawn('setpriv', command, { env, stdio: ['ignore', log, log] }));
    closeSync(log);
  }

  get running(): boolean {
    const child = this.#child;
    return child !== undefined && child.exitCode === null && child.signalCode === null;
  }

  /** The process id of the program itself, because `setpriv` replaces itself with it. */
  get pid(): number {
    const pid = this.#child?.pid;
    if (pid === undefined) {
      throw new Error(`${this.name} was not started`);
    }
    return pid;
  }

  /** Waits until `ready` returns true. Fails with the end of the log if the program exits or the time is up. */
  async until(ready: () => Promise<boolean>, limitMs: number): Promise<void> {
    const end = performance.now() + limitMs;
    while (!(await ready())) {
      if (!this.running || performance.now() > end) {
        const why = this.running ? `is not ready within ${limitMs} ms` : 'has ended';
        throw new MachineFault(
          'foreign program did not start',
          `${this.name} ${why}:\n${await tailOf(this.#log)}`,
        );
      }
      await sleep(pollMs);
    }
  }

  async stop(signal: NodeJS.Signals = 'SIGTERM'): Promise<void> {
    if (this.#child !== undefined) {
      await stopChild(this.#child, signal, stopLimitMs);
    }
  }
}
