// Delays the write of small batches, for topics with `caudal.performance`. More of them then share one sync, one response to each follower,
// and one write to each connection. Producers also make larger batches while they wait.
//
// Producers that wait for acknowledgements before they send more would only become slower. They are silent in the second half of a window.
// After such a window, batches are not delayed for a while. This pause doubles each time, so these producers lose about 2 % of their time.

import { atLevel, syncWindow } from '../../base/performance-level.ts';
import type { Clock } from '../../port/clock.ts';
import type { TimerHandle, Timers } from '../../port/timers.ts';

const pauseMsMin = 125;
const pauseMsMax = 1_000;

export class SyncWindow {
  readonly #timers: Timers;
  readonly #clock: Pick<Clock, 'monotonic'>;
  readonly #flush: () => void;
  #timer: TimerHandle | undefined;
  #windowMs = 0;
  #bytes = 0;
  #lastBatchMs = 0;
  #pauseMs = 0;
  #pausedUntilMs = -Infinity;

  constructor(timers: Timers, clock: Pick<Clock, 'monotonic'>, flush: () => void) {
    this.#timers = timers;
    this.#clock = clock;
    this.#flush = flush;
  }

  onAppend(level: number, bytes: number): void {
    const windowMs = atLevel(level, syncWindow.ms);
    if (windowMs === 0) return this.#flush();
    const now = this.#clock.monotonic();
    this.#lastBatchMs = now;
    this.#bytes += bytes;
    if (now < this.#pausedUntilMs || this.#bytes >= syncWindow.bytes || windowMs < this.#windowMs)
      return this.#flush();
    if (this.#timer !== undefined) return;
    this.#windowMs = windowMs;
    this.#timer = this.#timers.after(windowMs, () => this.#onElapsed(now + windowMs / 2));
  }

  #onElapsed(halfTimeMs: number): void {
    const wasUseful = this.#lastBatchMs >= halfTimeMs;
    this.#pauseMs = wasUseful ? 0 : Math.min(Math.max(2 * this.#pauseMs, pauseMsMin), pauseMsMax);
    this.#pausedUntilMs = this.#clock.monotonic() + this.#pauseMs;
    this.#flush();
  }

  /** All batches are written now, for whichever topic. */
  onFlush(): void {
    this.#timer?.cancel();
    this.#timer = undefined;
    this.#windowMs = 0;
    this.#bytes = 0;
  }
}
