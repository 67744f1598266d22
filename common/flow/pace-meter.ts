// Measures the mean rate of long work in the last minute, and estimates the time that the rest takes.

import type { Clock } from '../port/clock.ts';

export interface Pace {
  readonly perSecond: number;
  readonly remainingMs: number;
}

const windowMs = 60_000;

export class PaceMeter {
  readonly #clock: Pick<Clock, 'monotonic'>;
  /** Oldest first. */
  #samples: { readonly atMs: number; readonly done: number }[] = [];

  constructor(clock: Pick<Clock, 'monotonic'>) {
    this.#clock = clock;
  }

  /** Call it every few seconds, also while the work stands still. */
  sample(done: number): void {
    const atMs = this.#clock.monotonic();
    this.#samples = [...this.#samples.filter((one) => atMs - one.atMs <= windowMs), { atMs, done }];
  }

  /** Undefined if the work has not advanced since the oldest sample. */
  pace(done: number, total: number): Pace | undefined {
    const [first] = this.#samples;
    if (first === undefined || done <= first.done) return undefined;
    const seconds = Math.max(1, this.#clock.monotonic() - first.atMs) / 1_000;
    const perSecond = Math.ceil((done - first.done) / seconds);
    return { perSecond, remainingMs: Math.ceil((1_000 * (total - done)) / perSecond) };
  }
}
