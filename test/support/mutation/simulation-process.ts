/**
 * Runs seeds of a simulation in a child process, with one planted bug or with none. Seeds that pass share a process. A failure ends
 * the process, because the remains of a failed run could fail the next one.
 */
import { type ChildProcess, fork } from 'node:child_process';
import { once } from 'node:events';
import type { Failure } from './failure.ts';

/** The type of `run` in each `mutation-run.ts`. It throws or rejects if a check fails. */
export type Simulation = (seed: number, words: readonly string[]) => unknown;

/** The type of `storyOf` in a `mutation-run.ts` whose words name a story. It throws or rejects unless they name exactly one. It plays nothing. */
export type StoryLookup = (words: readonly string[]) => unknown;

export interface Trial {
  readonly seed: number;
  readonly words: readonly string[];
}

export interface Outcome {
  readonly failure?: Failure;
}

interface Running {
  readonly child: ChildProcess;
  /** Resolves when the process has ended. */
  readonly ended: Promise<Outcome>;
}

export class SimulationProcess {
  readonly #folder: URL;
  readonly #bugName: string | undefined;
  #running: Running | undefined;

  constructor(folder: URL, bugName?: string) {
    this.#folder = folder;
    this.#bugName = bugName;
  }

  /** Resolves with undefined if the seed passes. `signal` kills the process and rejects. */
  async run(trial: Trial, signal: AbortSignal): Promise<Failure | undefined> {
    const { child, ended } = (this.#running ??= this.#start());
    // If the process is gone, `ended` says why.
    child.send(trial, () => undefined);
    try {
      const response = once(child, 'message', { signal }).then(([outcome]) => outcome as Outcome);
      const { failure } = await Promise.race([response, ended]);
      if (failure !== undefined) this.close();
      return failure;
    } catch (error) {
      child.kill('SIGKILL');
      this.close();
      throw error;
    }
  }

  /** The process exits by itself, so that it writes its compile cache. */
  close(): void {
    if (this.#running?.child.connected) this.#running.child.disconnect();
    this.#running = undefined;
  }

  #start(): Running {
    const child = fork(new URL('simulation-main.ts', import.meta.url), [this.#folder.href], {
      env: { ...process.env, CAUDAL_MUTANT: this.#bugName },
      execArgv: [],
      stdio: ['ignore', 'ignore', 'pipe', 'ipc'],
    });
    let stderr = '';
    child.stderr!.on('data', (chunk: Buffer) => (stderr += chunk.toString()));
    const ended = new Promise<Outcome>((resolve) =>
      child.on('close', (code, signal) => {
        const message = `the process ended with ${code ?? signal}`;
        resolve({ failure: { kind: 'broken', message, report: `${message}\n${stderr}` } });
      }),
    );
    return { child, ended };
  }
}
