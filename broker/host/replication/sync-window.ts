// Delays the write of small batches, for topics with `caudal.performance`. More of them then share one sync, one response to each follower,
// and one write to each connection. Producers also make larger batches while they wait.
//
// A producer that waits for each acknowledgement would only become slower. So after a window in which no partition got a second batch, the
// next batches are not delayed.

import { atLevel, syncWindow } from '../../base/performance-level.ts';
import type { TimerHandle, Timers } from '../../port/timers.ts';

const skippedAfterUseless = 500;

export class SyncWindow {
  readonly #timers: Timers;
  readonly #flush: () => void;
  #timer: TimerHandle | undefined;
  #windowMs = 0;
  #bytes = 0;
  #isShared = false;
  #toSkip = 0;

  constructor(timers: Timers, flush: () => void) {
    this.#timers = timers;
    this.#flush = flush;
  }

  /** A batch was appended. `isSecond`: its partition has another one that is not written yet. */
  onAppend(level: number, bytes: number, isSecond: boolean): void {
    const windowMs = atLevel(level, syncWindow.ms);
    if (windowMs === 0) return this.#flush();
    this.#bytes += bytes;
    this.#isShared ||= isSecond;
    this.#toSkip = isSecond ? 0 : Math.max(0, this.#toSkip - 1);
    if (this.#toSkip > 0 || this.#bytes >= syncWindow.bytes || windowMs < this.#windowMs)
      return this.#flush();
    if (this.#timer !== undefined) return;
    this.#windowMs = windowMs;
    this.#timer = this.#timers.after(windowMs, () => {
      if (!this.#isShared) this.#toSkip = skippedAfterUseless;
      this.#flush();
    });
  }

  /** All batches are written now, for whichever topic. */
  onFlush(): void {
    this.#timer?.cancel();
    this.#timer = undefined;
    this.#windowMs = 0;
    this.#bytes = 0;
    this.#isShared = false;
  }
}
