// Limits the bytes per second of all uploads, or of all downloads. One transfer may exceed the rate. The next one then waits.

import { RateLimit } from '../../../common/flow/rate-limit.ts';
import type { Clock } from '../../../common/port/clock.ts';
import type { BucketCalls } from '../bucket/bucket-calls.ts';

/** The setting of the rate can change at any time, so a waiting transfer reads it again after this time. */
const waitMsMax = 1_000;

export class TransferRate {
  /** Only its pauses are used, because they end at once when the broker stops. */
  readonly #calls: BucketCalls;
  readonly #clock: Pick<Clock, 'monotonic'>;
  readonly #rate: () => number;
  readonly #limit = new RateLimit();

  constructor(calls: BucketCalls, clock: Pick<Clock, 'monotonic'>, rate: () => number) {
    this.#calls = calls;
    this.#clock = clock;
    this.#rate = rate;
  }

  /** Resolves when a transfer of `bytes` may begin. A rate above `Number.MAX_SAFE_INTEGER` means no limit. */
  async take(bytes: number): Promise<void> {
    while (this.#rate() <= Number.MAX_SAFE_INTEGER && !this.#calls.isClosed) {
      const now = this.#clock.monotonic();
      const waitMs = this.#limit.waitMs(now, this.#rate());
      if (waitMs === 0) return this.#limit.add(bytes, now, this.#rate());
      await this.#calls.pause(Math.min(waitMsMax, waitMs));
    }
  }
}
