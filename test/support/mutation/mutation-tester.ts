/**
 * Looks for planted bugs with one simulation. A seed finds a bug only if the expected check fails, and the seed passes without the bug.
 *
 * The seed of the bug runs first. A change of the product can shift the events of each seed, so the nearest other seeds follow.
 */
import type { Mutant } from './planted-bug.ts';
import type { Failure } from './failure.ts';
import { SimulationProcess, type Trial } from './simulation-process.ts';

/** Each failure costs a process and a control run. So a mutation test with a wrong expectation ends after this many. */
const otherFailuresMax = 12;

export interface Find {
  readonly seed: number;
  readonly message: string;
}

const summaryOf = ({ kind, message }: Failure): string =>
  `${kind === 'check' ? 'another check' : 'no check'}: ${message.replace(/\s+/g, ' ').slice(0, 300)}`;

function seedsAround(first: number, count: number): readonly number[] {
  const lowest = Math.max(1, first - Math.floor(count / 2));
  const seeds = Array.from({ length: count }, (_, at) => lowest + at);
  return seeds.sort((one, other) => Math.abs(one - first) - Math.abs(other - first));
}

export class MutationTester {
  readonly #folder: URL;
  readonly #seedsMax: number;
  readonly #control: SimulationProcess;
  /** Trials that have passed without a bug, as JSON. */
  readonly #passed = new Set<string>();

  /** `folder` has `mutation-run.ts` and `mutants.ts`. */
  constructor(folder: URL, seedsMax: number) {
    this.#folder = folder;
    this.#seedsMax = seedsMax;
    this.#control = new SimulationProcess(folder);
  }

  /** Number of runs without a bug that have passed. */
  get controlRuns(): number {
    return this.#passed.size;
  }

  /** Rejects if the bug is not found. */
  async find({ name, expects, seed: first = 1, words = [] }: Mutant, signal: AbortSignal): Promise<Find> {
    const planted = new SimulationProcess(this.#folder, name);
    const others: string[] = [];
    let tried = 0;
    try {
      for (const seed of seedsAround(first, this.#seedsMax)) {
        tried++;
        const failure = await planted.run({ seed, words }, signal);
        if (failure === undefined) continue;
        if (failure.kind === 'broken') throw new Error(`the simulation cannot run: ${failure.report}`);
        await this.#assertPassesWithoutBug({ seed, words }, signal);
        if (failure.kind === 'check' && expects.test(failure.message))
          return { seed, message: failure.message };
        if (others.push(`seed ${seed}, ${summaryOf(failure)}`) === otherFailuresMax) break;
      }
    } finally {
      planted.close();
    }
    throw new Error([`none of ${tried} seeds fails a check with ${expects}`, ...others].join('\n  '));
  }

  close(): void {
    this.#control.close();
  }

  async #assertPassesWithoutBug(trial: Trial, signal: AbortSignal): Promise<void> {
    const key = JSON.stringify(trial);
    if (this.#passed.has(key)) return;
    const failure = await this.#control.run(trial, signal);
    if (failure !== undefined) throw new Error(`seed ${trial.seed} fails without the bug: ${failure.report}`);
    this.#passed.add(key);
  }
}
