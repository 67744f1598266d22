// A token bucket that may go into debt: work is done first and paid for by a pause afterwards. It starts full.

import type { MonotonicMs } from '../../../common/base/brand.ts';

export interface AllowanceTerms {
  readonly perSecond: number;
  /** The bucket holds the tokens of this time. */
  readonly burstMs: number;
  /** Debt that would take longer to repay is forgiven. */
  readonly debtMsMax?: number;
}

export class Allowance {
  readonly terms: AllowanceTerms;
  /** The time at which the tokens are, or were, zero. */
  #emptyAt = Number.NEGATIVE_INFINITY;

  constructor(terms: AllowanceTerms) {
    this.terms = terms;
  }

  /** A negative `count` gives tokens back. */
  take(count: number, now: MonotonicMs): void {
    const { perSecond, burstMs, debtMsMax = Number.MAX_SAFE_INTEGER } = this.terms;
    const emptyAt = Math.max(this.#emptyAt, now - burstMs) + (count / perSecond) * 1_000;
    this.#emptyAt = Math.min(emptyAt, now + debtMsMax);
  }

  /** Time until the debt is repaid, in whole milliseconds. */
  debtMs(now: MonotonicMs): number {
    return Math.max(0, Math.round(this.#emptyAt - now));
  }

  /** Time since the bucket became full. Negative if it is not full. */
  fullForMs(now: MonotonicMs): number {
    return now - this.terms.burstMs - this.#emptyAt;
  }
}
