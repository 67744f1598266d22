// The wait of one loop. An event can end it early, and `close` leaves no timer behind.

import type { TimerHandle, Timers } from '../../../../common/port/timers.ts';

export class WakeableWait {
  readonly #timers: Pick<Timers, 'after'>;
  #timer: TimerHandle | undefined;
  #resolve: (() => void) | undefined;
  #isWakeable = false;
  #isClosed = false;

  constructor(timers: Pick<Timers, 'after'>) {
    this.#timers = timers;
  }

  /** Resolves after `ms`, which may be Infinity, or at the next `wake`. */
  untilWoken(ms: number): Promise<void> {
    this.#isWakeable = true;
    return this.#begin(ms);
  }

  /** Resolves after `ms`. Only `close` ends it early. */
  sleep(ms: number): Promise<void> {
    this.#isWakeable = false;
    return this.#begin(ms);
  }

  wake(): void {
    if (this.#isWakeable) this.#end();
  }

  close(): void {
    this.#isClosed = true;
    this.#end();
  }

  #begin(ms: number): Promise<void> {
    if (this.#isClosed) return Promise.resolve();
    return new Promise((resolve) => {
      this.#resolve = resolve;
      if (ms < Infinity) this.#timer = this.#timers.after(ms, () => this.#end());
    });
  }

  #end(): void {
    this.#timer?.cancel();
    this.#resolve?.();
    this.#timer = undefined;
    this.#resolve = undefined;
  }
}
