// Slows down followers that copy old records, so that producers have priority. Both use the event loop and the disk of this broker.
//
// The copy pauses after each response. Beside busy producers, it runs a fifth of the time. With fewer new records the pause is shorter, and
// without them there is none. The copies from all leaders share this time.

import type { Clock } from '../../../../common/port/clock.ts';

/** Longest pause, as a multiple of the time that the response took. */
const pauseFactorMax = 4;
/** Producers count as busy if they have written this share of the copied bytes. */
const busyShare = 0.1;
/** A leader that was slow to answer must not stop the copy for long. */
const pauseMsMax = 1_000;

export class CatchUpPace {
  readonly #clock: Pick<Clock, 'monotonic'>;
  /** Since the last response. */
  #producedBytes = 0;
  #pausesUntil = 0;

  constructor(clock: Pick<Clock, 'monotonic'>) {
    this.#clock = clock;
  }

  /** This broker has appended new records, as a leader or as a follower that keeps up. */
  onProduced(bytes: number): void {
    this.#producedBytes += bytes;
  }

  /** Producers that wrote before a copy may have stopped long ago. */
  onCopyStart(): void {
    this.#producedBytes = 0;
  }

  /** False if `pauseAfter` would return 0, however long the response took. */
  get hasProducers(): boolean {
    return this.#producedBytes > 0 || this.#pausesUntil > this.#clock.monotonic();
  }

  /** A response with `bytes` of old records took `tookMs`. Returns the pause before the next request, in whole milliseconds. */
  pauseAfter(bytes: number, tookMs: number): number {
    const now = this.#clock.monotonic();
    const factor = pauseFactorMax * Math.min(1, this.#producedBytes / (bytes * busyShare));
    const pauseMs = Math.min(Math.max(0, this.#pausesUntil - now) + factor * tookMs, pauseMsMax);
    this.#producedBytes = 0;
    this.#pausesUntil = now + pauseMs;
    return Math.floor(pauseMs);
  }
}
