// Tells if producers keep this broker busy at the moment. Other work gives way only then, because that costs speed. A broker has one
// instance, and each append of new records reports to it.

import type { Clock } from '../../../common/port/clock.ts';

/** Producers count as active for this time after a write. */
const activeMs = 1_000;

export class ProducerActivity {
  readonly #clock: Pick<Clock, 'monotonic'>;
  readonly #onBytes: ((bytes: number) => void) | undefined;
  #wroteAt = -Infinity;
  #relayedAt = -Infinity;

  /** `onBytes` gets the size of each write, direct or relayed. */
  constructor(clock: Pick<Clock, 'monotonic'>, onBytes?: (bytes: number) => void) {
    this.#clock = clock;
    this.#onBytes = onBytes;
  }

  /** A leader on this broker has appended a new batch. */
  onWrite(bytes: number): void {
    this.#wroteAt = this.#clock.monotonic();
    this.#onBytes?.(bytes);
  }

  /** This broker has appended batches that got their offsets elsewhere: as a follower that keeps up, or as a leader that adopts them. */
  onRelayed(bytes: number): void {
    if (bytes === 0) return;
    this.#relayedAt = this.#clock.monotonic();
    this.#onBytes?.(bytes);
  }

  /** Relayed batches do not count, or the work that adopts them would give way to itself. */
  get areActive(): boolean {
    return this.#isRecent(this.#wroteAt);
  }

  get areActiveOrRelayed(): boolean {
    return this.#isRecent(Math.max(this.#wroteAt, this.#relayedAt));
  }

  #isRecent(time: number): boolean {
    return this.#clock.monotonic() - time < activeMs;
  }
}
