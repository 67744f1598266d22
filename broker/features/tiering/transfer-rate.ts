// Limits the bytes per second of all uploads, or of all downloads. One transfer may exceed the rate. The next one then waits.

import type { Clock } from '../../../common/port/clock.ts';
import type { BucketCalls } from '../bucket/bucket-calls.ts';

/** The setting of the rate can change at any time, so a waiting transfer reads it again after this time. */
const waitMsMax = 1_000;

export class TransferRate {
  /** Only its pauses are used, because they end at once when the broker stops. */
  readonly #calls: BucketCalls;
  readonly #clock: Pick<Clock, 'monotonic'>;
  readonly #rate: () => number;
  /** The bytes of the last transfer that the rate has not paid off yet, as of `#countedAt`. */
  #excessBytes = 0;
  #countedAt = 0;

  constructor(calls: BucketCalls, clock: Pick<Clock, 'monotonic'>, rate: () => number) {
    this.#calls = calls;
    this.#clock = clock;
    this.#rate = rate;
  }

  /** Resolves when a transfer of `bytes` may begin. A rate above `Number.MAX_SAFE_INTEGER` means no limit. */
  async take(bytes: number): Promise<void> {
    while (this.#rate() <= Number.MAX_SAFE_INTEGER && !this.#calls.isClosed) {
      const now = this.#clock.monotonic();
      const perMs = this.#rate() / 1_000;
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
