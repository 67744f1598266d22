// Tells if this broker takes new records at the moment. Replays and the copies of mirrors give way only then, because that costs speed.

import type { Clock } from '../../../common/port/clock.ts';

/** Producers count as active for this time after a write. */
const activeMs = 1_000;

export class ProducerActivity {
  readonly #clock: Pick<Clock, 'monotonic'>;
  #wroteAt = -Infinity;

  constructor(clock: Pick<Clock, 'monotonic'>) {
    this.#clock = clock;
  }

  onWrite(): void {
    this.#wroteAt = this.#clock.monotonic();
  }

  get areActive(): boolean {
    return this.#clock.monotonic() - this.#wroteAt < activeMs;
  }
}
