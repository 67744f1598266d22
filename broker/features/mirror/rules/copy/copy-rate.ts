// Limits the bytes that one broker copies for one mirror. A response may exceed the rate, because it has at least one batch. The next fetch
// then waits until the average is below the rate again.

import { RateLimit } from '../../../../../common/flow/rate-limit.ts';

/** The rate can change at any time, so nobody waits longer without asking again. */
const waitMsMax = 500;
/** A response has the bytes for this part of a second, so that the copy is even. */
const responseSeconds = 0.25;
const responseBytesMin = 4096;

export class CopyRate {
  #bytesPerSecond = Infinity;
  readonly #limit = new RateLimit();

  /** Infinity removes the limit. */
  setRate(bytesPerSecond: number, now: number): void {
    this.#limit.advance(now, this.#bytesPerSecond);
    this.#bytesPerSecond = Math.max(1, bytesPerSecond);
  }

  get responseBytesMax(): number {
    return Math.max(responseBytesMin, Math.ceil(this.#bytesPerSecond * responseSeconds));
  }

  onCopied(bytes: number, now: number): void {
    this.#limit.add(bytes, now, this.#bytesPerSecond);
  }

  /** Returns the time until the next fetch may ask again; 0 if it may be sent now. */
  waitMs(now: number): number {
    return Math.min(waitMsMax, this.#limit.waitMs(now, this.#bytesPerSecond));
  }
}
