/**
 * Back-off for a conflict with another program. If that program reverts each change of the operator, the same plan repeats
 * endlessly. The first repetition is immediate. Each further one waits four times as long if the last was less than ten minutes
 * ago. This state is only in memory: losing it costs a few extra changes.
 */
import type { MonotonicMs } from '../../../common/base/brand.ts';
import type { Clock } from '../../../common/port/clock.ts';

const windowMs = 600_000;
const firstDelayMs = 1_000;
const delayMsMax = 300_000;
/** Number of identical plans that count as a conflict. The delays before the last three were 1, 4 and 16 seconds. */
const conflictTimes = 5;

interface Past {
  readonly planId: string;
  readonly times: number;
  readonly at: MonotonicMs;
}

export class ConflictBackoff {
  readonly #clock: Pick<Clock, 'monotonic'>;
  readonly #past = new Map<string, Past>();

  constructor(clock: Pick<Clock, 'monotonic'>) {
    this.#clock = clock;
  }

  /** Returns the remaining delay of plan `planId` for `key`. */
  delayMs(key: string, planId: string): number {
    const past = this.#past.get(key);
    if (past === undefined || past.planId !== planId || past.times < 2) return 0;
    const delay = Math.min(firstDelayMs * 4 ** (past.times - 2), delayMsMax);
    return Math.max(0, past.at + delay - this.#clock.monotonic());
  }

  /**
   * Returns true if the plan has repeated so often that another program must be reverting it. A store that lags behind cannot
   * explain so many repetitions.
   */
  isConflict(key: string, planId: string): boolean {
    const past = this.#past.get(key);
    return past?.planId === planId && past.times >= conflictTimes;
  }

  acted(key: string, planId: string): void {
    const past = this.#past.get(key);
    const at = this.#clock.monotonic();
    const same = past?.planId === planId && at - past.at < windowMs;
    this.#past.set(key, { planId, times: same ? past.times + 1 : 1, at });
  }

  forget(key: string): void {
    this.#past.delete(key);
  }
}
