/** Slows callers that send too many requests, or fail to sign in. */
import * as limits from '../limits.ts';
import { HttpError } from './errors.ts';

function remember<T>(table: Map<string, T>, key: string, value: T): void {
  table.delete(key);
  table.set(key, value);
  if (table.size > limits.trackedCallersMax) table.delete(table.keys().next().value!);
}

export class RequestRates {
  /** The time at which each caller has its whole burst again. */
  readonly #restedAtMs = new Map<string, number>();

  /** Counts a request. Throws HttpError with status 429 if the caller is over its limit. */
  count(caller: string, nowMs: number): void {
    const { requestsPerSecond, requestBurst } = limits;
    const stepMs = 1000 / requestsPerSecond;
    const restedAtMs = Math.max(nowMs, this.#restedAtMs.get(caller) ?? 0) + stepMs;
    if (restedAtMs - nowMs > requestBurst * stepMs)
      throw new HttpError(429, `The limit is ${requestsPerSecond} requests a second.`, stepMs);
    remember(this.#restedAtMs, caller, restedAtMs);
  }
}

export class SignInAttempts {
  readonly #failures = new Map<string, { count: number; atMs: number }>();

  /**
   * Counts an attempt as failed before its result is known, so parallel attempts gain nothing. The returned function takes that
   * back. Throws HttpError.
   */
  begin(address: string, name: string, nowMs: number): () => void {
    const entries = [
      { key: `${address} ${name}`, free: limits.freeFailuresPerName },
      { key: address, free: limits.freeFailuresPerAddress },
    ].map(({ key, free }) => {
      const { count = 0, atMs = 0 } = this.#failures.get(key) ?? {};
      if (nowMs - atMs > limits.failureMemoryMs) return { key, count: 0, atMs };
      const delayMs = count < free ? 0 : Math.min(limits.signInDelayMsMax, 2000 * 2 ** (count - free));
      const waitMs = atMs + delayMs - nowMs;
      if (waitMs <= 0) return { key, count, atMs };
      throw new HttpError(
        429,
        `Too many failed sign-ins. Try again in ${Math.ceil(waitMs / 1000)} s.`,
        waitMs,
      );
    });
    for (const { key, count } of entries) remember(this.#failures, key, { count: count + 1, atMs: nowMs });
    return () => {
      for (const { key, atMs } of entries) {
        const entry = this.#failures.get(key);
        if (entry === undefined) continue;
        if (entry.atMs === nowMs) entry.atMs = atMs;
        if (--entry.count <= 0) this.#failures.delete(key);
      }
    };
  }
}
