// Limits the bytes that one broker copies for one mirror. A response may exceed the rate, because it has at least one batch. The next fetch
// then waits until the average is below the rate again.

/** The rate can change at any time, so nobody waits longer without asking again. */
const waitMsMax = 500;
/** A response has the bytes for this part of a second, so that the copy is even. */
const responseSeconds = 0.25;
const responseBytesMin = 4096;

export class CopyRate {
  #bytesPerSecond = Infinity;
  /** Bytes above the rate, at the time `#countedAt`. */
  #excessBytes = 0;
  #countedAt = 0;

  /** Infinity removes the limit. */
  setRate(bytesPerSecond: number, now: number): void {
    this.#count(now);
    this.#bytesPerSecond = Math.max(1, bytesPerSecond);
  }

  get responseBytesMax(): number {
    return Math.max(responseBytesMin, Math.ceil(this.#bytesPerSecond * responseSeconds));
  }

  onCopied(bytes: number, now: number): void {
    this.#count(now);
    this.#excessBytes += bytes;
  }

  /** Returns the time until the next fetch may ask again; 0 if it may be sent now. */
  waitMs(now: number): number {
    this.#count(now);
    return Math.min(waitMsMax, Math.ceil((this.#excessBytes * 1_000) / this.#bytesPerSecond));
  }

  #count(now: number): void {
    const isLimited = this.#bytesPerSecond < Infinity;
    const paidBytes = isLimited ? ((now - this.#countedAt) / 1_000) * this.#bytesPerSecond : Infinity;
    this.#excessBytes = Math.max(0, this.#excessBytes - paidBytes);
    this.#countedAt = now;
  }
}
