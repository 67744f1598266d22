/** One broker of `caudal dev`, as a child process. Invariant: at most one process runs, and only an end that nobody asked for is a failure. */
import { type ChildProcess, spawn } from 'node:child_process';
import { closeSync, existsSync, openSync, readFileSync } from 'node:fs';
import { createInterface } from 'node:readline';

import type { BrokerPlan } from './broker-plan.ts';
import type { OrphanGuard } from './orphan-guard.ts';

export interface BrokerFailure {
  readonly broker: LocalBroker;
  /** The text for the user, such as `broker 2 has ended (SIGKILL)`, with the end of the broker's log. */
  readonly message: string;
  /** The exit code is undefined after a signal, or if the process could not be created. */
  readonly exitCode: number | undefined;
}

interface Surroundings {
  /** Without a log file, the broker writes to the stderr of this process. */
  readonly logFile: string | undefined;
  readonly guard: OrphanGuard;
  readonly onFailure: (failure: BrokerFailure) => void;
}

/** One process of the broker. */
interface Run {
  readonly child: ChildProcess;
  readonly ended: Promise<void>;
  isEnding: boolean;
  isPaused: boolean;
  readyLine?: string;
}

const logLinesMax = 10;
/** A broker that hangs does not answer SIGALRM. */
const storeCodeMsMax = 2_000;
const endingSignals: ReadonlySet<string | null> = new Set(['SIGTERM', 'SIGKILL', 'SIGALRM']);

export class LocalBroker {
  readonly plan: BrokerPlan;
  readonly logFile: string | undefined;
  /** Set if the last process has failed. */
  failure: BrokerFailure | undefined;
  readonly #surroundings: Surroundings;
  #run: Run | undefined;

  constructor(plan: BrokerPlan, surroundings: Surroundings) {
    this.plan = plan;
    this.logFile = surroundings.logFile;
    this.#surroundings = surroundings;
  }

  get pid(): number | undefined {
    return this.#run?.child.pid;
  }

  /** The process runs, and is neither paused nor stopping. */
  get isUp(): boolean {
    return this.#run !== undefined && !this.#run.isPaused && !this.#run.isEnding;
  }

  /** The line that the broker prints when it serves clients. Undefined before. */
  get readyLine(): string | undefined {
    return this.#run?.readyLine;
  }

  /** Resolves when the broker serves clients, or has ended. Does nothing if it runs. */
  start(): Promise<void> {
    if (this.#run !== undefined) return Promise.resolve();
    const log = this.logFile === undefined ? 'inherit' : openSync(this.logFile, 'a');
    // The same Node, flags and program as this process. In a session of its own, a broker does not get the Ctrl-C of the terminal.
    const child = spawn(
      process.execPath,
      [...process.execArgv, process.argv[1]!, 'broker', ...this.plan.args],
      {
        detached: true,
        stdio: ['ignore', 'pipe', log],
      },
    );
    this.#surroundings.guard.watch(child);
    if (log !== 'inherit') closeSync(log);
    const ended = Promise.withResolvers<void>();
    const ready = Promise.withResolvers<void>();
    const run: Run = { child, ended: ended.promise, isEnding: false, isPaused: false };
    this.#run = run;
    this.failure = undefined;
    let spawnError: Error | undefined;
    child.on('error', (error) => {
      spawnError = error;
    });
    if (child.stdout)
      createInterface({ input: child.stdout }).on('line', (line) => {
        if (!line.startsWith('caudal ready ')) return;
        run.readyLine = line;
        ready.resolve();
      });
    child.once('close', (code, signal) => {
      this.#run = undefined;
      const isAsked = run.isEnding && (code === 0 || endingSignals.has(signal));
      if (!isAsked) this.#fail(run, spawnError?.message ?? signal ?? `exit code ${code}`, code);
      ended.resolve();
    });
    return Promise.race([ready.promise, ended.promise]);
  }

  #fail({ readyLine }: Run, cause: string, code: number | null): void {
    const what = readyLine === undefined ? 'did not start' : 'has ended';
    const message = `broker ${this.plan.id} ${what} (${cause})${this.endOfLog()}`;
    this.failure = { broker: this, message, exitCode: code === null || code < 0 ? undefined : code };
    this.#surroundings.onFailure(this.failure);
  }

  /** The last lines of the log, to append to a message. */
  endOfLog(): string {
    if (this.logFile === undefined || !existsSync(this.logFile)) return '';
    const lines = readFileSync(this.logFile, 'utf8').trimEnd().split('\n').slice(-logLinesMax);
    // A broker that cannot start gives the whole reason in its last line.
    const [, reason] = /^caudal: (.*)/.exec(lines.at(-1)!) ?? [];
    if (reason !== undefined) return `: ${reason}`;
    return lines[0] === '' ? '' : `; its log ends with:\n${lines.join('\n')}`;
  }

  /** Resolves when the process has ended. After SIGTERM, the broker first gives its partitions to the others. */
  async end(signal: 'SIGTERM' | 'SIGKILL'): Promise<void> {
    const run = this.#run;
    if (run === undefined) return;
    // A second SIGTERM would cut the shutdown short.
    if (!run.isEnding || signal === 'SIGKILL') run.child.kill(signal);
    run.isEnding = true;
    if (run.isPaused) this.setPaused(false);
    await run.ended;
  }

  /** Ends the process without a shutdown. One that serves first stores its compiled code, if the next start needs it (cli/launch.ts). */
  async discard(): Promise<void> {
    const run = this.#run;
    if (!this.isUp || run?.readyLine === undefined) return this.end('SIGKILL');
    run.isEnding = true;
    run.child.kill('SIGALRM');
    const timer = setTimeout(() => run.child.kill('SIGKILL'), storeCodeMsMax);
    await run.ended;
    clearTimeout(timer);
  }

  setPaused(isPaused: boolean): void {
    if (this.#run === undefined) return;
    this.#run.isPaused = isPaused;
    this.#run.child.kill(isPaused ? 'SIGSTOP' : 'SIGCONT');
  }
}
