// Limits bytes per second. One transfer may exceed the rate. The next one then waits until the average is below the rate again.
// The caller passes the time and the rate with each call, because a setting can change the rate at any time.

export class RateLimit {
  /** Bytes above the rate, at the time `#countedAt`. */
  #excessBytes = 0;
  #countedAt = 0;

  /** If this is false, `waitMs` is 0 at any time. So the caller need not read the clock. */
  get hasExcess(): boolean {
    return this.#excessBytes > 0;
  }

  /** Counts a transfer. */
  add(bytes: number, now: number, bytesPerSecond: number): void {
    this.advance(now, bytesPerSecond);
    this.#excessBytes += bytes;
  }

  /** Returns the time until the next transfer may begin, in whole milliseconds; 0 if it may begin now. */
  waitMs(now: number, bytesPerSecond: number): number {
    this.advance(now, bytesPerSecond);
    return this.hasExcess ? Math.ceil((this.#excessBytes * 1_000) / bytesPerSecond) : 0;
  }

  /** Subtracts the bytes that the rate has allowed since the last call. Infinity allows all. */
  advance(now: number, bytesPerSecond: number): void {
    const seconds = (now - this.#countedAt) / 1_000;
    const allowedBytes = bytesPerSecond < Infinity ? seconds * bytesPerSecond : Infinity;
    this.#excessBytes = Math.max(0, this.#excessBytes - allowedBytes);
    this.#countedAt = now;
  }
}
