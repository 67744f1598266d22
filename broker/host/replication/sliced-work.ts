// Spreads many small steps over several turns of the event loop, so that requests are served between them. Steps run in the order
// of their arrival. The first ones of a turn run at once.

import type { Timers } from '../../../common/port/timers.ts';

/** `isLate` is false if the step runs inside `run`. */
type Step = (isLate: boolean) => void;

export class SlicedWork {
  readonly #timers: Pick<Timers, 'atEndOfTurn'>;
  #stepsPerTurn: number;
  #stepsInTurn = 0;
  /** The steps from `#next` on wait. */
  #queue: Step[] = [];
  #next = 0;
  #done: PromiseWithResolvers<void> | undefined;

  constructor(timers: Pick<Timers, 'atEndOfTurn'>, stepsPerTurn: number) {
    this.#timers = timers;
    this.#stepsPerTurn = stepsPerTurn;
  }

  run(step: Step): void {
    if (this.#queue.length > 0 || this.#stepsInTurn >= this.#stepsPerTurn) {
      this.#queue.push(step);
      return;
    }
    if (this.#stepsInTurn++ === 0) this.#timers.atEndOfTurn(this.#onEndOfTurn);
    step(false);
  }

  /** Resolves when no step waits. Undefined if that is already so. */
  untilDone(): Promise<void> | undefined {
    if (this.#queue.length === 0) return undefined;
    this.#done ??= Promise.withResolvers();
    return this.#done.promise;
  }

  /** Runs all waiting steps now. */
  finish(): void {
    this.#runWaiting(Infinity);
  }

  /** Runs all waiting steps now, and each later one at once. */
  close(): void {
    this.#stepsPerTurn = Infinity;
    this.finish();
  }

  readonly #onEndOfTurn = (): void => {
    this.#runWaiting(this.#stepsPerTurn);
    if (this.#queue.length > 0) this.#timers.atEndOfTurn(this.#onEndOfTurn);
    else this.#stepsInTurn = 0;
  };

  #runWaiting(stepsMax: number): void {
    for (let steps = 0; steps < stepsMax && this.#next < this.#queue.length; steps++)
      this.#queue[this.#next++]!(true);
    if (this.#next < this.#queue.length) return;
    this.#queue = [];
    this.#next = 0;
    this.#done?.resolve();
    this.#done = undefined;
  }
}
