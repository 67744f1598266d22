/** Simulated machines with a common network, clock and seed. */
import { Prng } from '../../../common/base/prng.ts';
import type { Logger } from '../../../common/port/logger.ts';
import { sleep } from '../../../common/port/timers.ts';
import { SimBucket } from './sim-bucket.ts';
import { SimMachine } from './sim-machine.ts';
import { SimNetwork } from './sim-network.ts';
import { SimTimers } from './sim-timers.ts';
import type { SimRangeOptions } from './sim-file-ranges.ts';
import type { BudgetTable } from '../../../broker/budget/budget-table.ts';

/** A story that takes longer is considered hung. */
const storyMsMax = 600_000;

export class SimWorld {
  readonly prng: Prng;
  readonly timers: SimTimers = new SimTimers();
  readonly network: SimNetwork;
  readonly #awaited: { readonly isTrue: () => boolean; readonly resolve: () => void }[] = [];
  #failure: { readonly error: unknown } | undefined;
  /** Undefined until `addBucket`. */
  bucket: SimBucket | undefined;
  /** With it, the brokers of new machines send ranges of files. */
  fileRanges: SimRangeOptions | undefined;
  /** For the brokers of new machines. */
  budgetTable: BudgetTable | undefined;
  /** Gives new machines their loggers. */
  loggerOf: ((address: string) => Logger) | undefined;
  /** Checks invariants. If it throws, the story fails. */
  afterEachEvent: () => void = () => {};

  constructor(seed: number) {
    this.prng = new Prng(seed);
    this.network = new SimNetwork({ timers: this.timers, prng: this.prng.fork() });
  }

  machine(address: string): SimMachine {
    return new SimMachine(address, this);
  }

  /** All brokers that start from now on use this bucket. */
  addBucket(): SimBucket {
    return (this.bucket = new SimBucket(this.timers, this.prng.fork()));
  }

  /** Watches a background task, which need not end. If it rejects, the story fails with its error. */
  watch(task: Promise<unknown>): void {
    task.catch((error: unknown) => this.fail(error));
  }

  fail(error: unknown): void {
    this.#failure ??= { error };
  }

  /** Advances simulated time until `story` has finished, and returns its result. Fails after `limitMs`. */
  async run<T>(story: () => Promise<T>, limitMs: number = storyMsMax): Promise<T> {
    let isOver = false;
    const result = story().finally(() => {
      isOver = true;
    });
    result.catch(() => undefined);
    const untilMs = this.timers.nowMs + limitMs;
    const hasEnded = (): boolean => isOver || this.#failure !== undefined;
    // Each run begins with the promise callbacks, so the story continues before the next event.
    while (!hasEnded() && this.timers.nowMs < untilMs) {
      await this.timers.run({
        until: () => {
          this.afterEachEvent();
          return hasEnded() || this.#awaited.some(({ isTrue }) => isTrue());
        },
        untilMs,
      });
      const at = this.#awaited.findIndex(({ isTrue }) => isTrue());
      if (at >= 0) this.#awaited.splice(at, 1)[0]!.resolve();
    }
    if (this.#failure !== undefined) throw this.#failure.error;
    const awaited = this.#awaited.map(({ isTrue }) => `; it waits for ${isTrue}`).join('');
    // Not an assertion: this deadline does not say which guarantee is broken, so it must not count as the find of a planted bug.
    if (!isOver)
      throw new Error(`the story has not ended after ${limitMs / 60_000} simulated minutes${awaited}`);
    return result;
  }

  /** Resolves directly after the event that makes the condition true, and before the next one. */
  when(isTrue: () => boolean): Promise<void> {
    return new Promise((resolve) => void this.#awaited.push({ isTrue, resolve }));
  }

  sleep(ms: number): Promise<void> {
    return sleep(this.timers, ms);
  }
}
