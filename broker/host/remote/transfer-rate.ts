// Limits the bytes per second of all uploads, or of all downloads. One transfer may exceed the rate. The next one then waits.

import type { Clock } from '../../../common/port/clock.ts';
import type { BucketCalls } from './bucket-calls.ts';

/** The rate can be changed at any time, so nobody waits longer without asking again. */
const waitMsMax = 1_000;

export class TransferRate {
  readonly #calls: BucketCalls;
  readonly #clock: Pick<Clock, 'monotonic'>;
  readonly #rate: () => number;
  #excessBytes = 0;
  #countedAt = 0;

  constructor(calls: BucketCalls, clock: Pick<Clock, 'monotonic'>, rate: () => number) {
    this.#calls = calls;
    this.#clock = clock;
    this.#rate = rate;
  }

  async take(bytes: number): Promise<void> {
    while (this.#rate() <= Number.MAX_SAFE_INTEGER && !this.#calls.isClosed) {
      const [now, perMs] = [this.#clock.monotonic(), this.#rate() / 1_000];
      this.#excessBytes = Math.max(0, this.#excessBytes - (now - this.#countedAt) * perMs);
      this.#countedAt = now;
      if (this.#excessBytes === 0) {
        this.#excessBytes = bytes;
        return;
      }
      await this.#calls.pause(Math.min(waitMsMax, this.#excessBytes / perMs));
    }
  }
}
