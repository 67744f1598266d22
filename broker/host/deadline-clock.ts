// Time for the deadlines of group members. Deadlines are in wall-clock time, like the records. When the event loop was blocked or
// the wall clock jumped, all deadlines are shifted by that time, so that no member expires because of it. One timer serves all
// partitions. It fires at least every `checkIntervalMs` while there is a deadline, and does not run otherwise.

import type { WallMs } from '../../common/base/brand.ts';
import type { Clock } from '../../common/port/clock.ts';
import type { TimerHandle, Timers } from '../../common/port/timers.ts';

export interface Timed {
  nextDeadline(): WallMs | undefined;
  shiftDeadlines(ms: number): void;
  expire(now: WallMs): void;
}

/** Maximum time between two checks. A blocked event loop may remain undetected for this time. */
const checkIntervalMs = 250;
/** Shorter delays of the timer are normal. */
const stallMs = 100;

export class DeadlineClock {
  readonly #clock: Clock;
  readonly #timers: Timers;
  readonly #timed: () => Iterable<Timed>;
  /** Wall clock minus monotonic clock. */
  #wallAhead: number;
  #timer: TimerHandle | undefined;
  /** Monotonic time of the timer. */
  #dueAt = Infinity;

  constructor(clock: Clock, timers: Timers, timed: () => Iterable<Timed>) {
    this.#clock = clock;
    this.#timers = timers;
    this.#timed = timed;
    this.#wallAhead = clock.wall() - clock.monotonic();
  }

  /** Returns the time for a decision. Call it before each decision, because it shifts the deadlines if time was lost. */
  now(): WallMs {
    const monotonic = this.#clock.monotonic();
    const wall = this.#clock.wall();
    let shift = 0;
    const jump = wall - monotonic - this.#wallAhead;
    if (Math.abs(jump) > stallMs) {
      shift += jump;
      this.#wallAhead += jump;
    }
    const late = monotonic - this.#dueAt;
    if (late > stallMs) {
      shift += late;
      // So this delay is not counted again when the timer fires.
      this.#dueAt = monotonic;
    }
    if (shift !== 0) for (const one of this.#timed()) one.shiftDeadlines(shift);
    return wall;
  }

  /** Call it when the deadlines of `one` have changed. */
  watch(one: Timed): void {
    const next = one.nextDeadline();
    if (next !== undefined) this.#arm(next - this.#clock.wall());
  }

  #arm(inMs: number): void {
    const delay = Math.min(checkIntervalMs, Math.max(0, inMs));
    const dueAt = this.#clock.monotonic() + delay;
    if (dueAt >= this.#dueAt) return;
    this.#timer?.cancel();
    this.#dueAt = dueAt;
    if (delay > 0) this.#timer = this.#timers.after(delay, () => this.#onTimer());
    else this.#timer = this.#atEndOfTurn();
  }

  /** For a deadline that has already passed. A timer would wait for at least one millisecond. */
  #atEndOfTurn(): TimerHandle {
    let cancelled = false;
    this.#timers.atEndOfTurn(() => {
      if (!cancelled) this.#onTimer();
    });
    return {
      cancel: () => {
        cancelled = true;
      },
    };
  }

  #onTimer(): void {
    const now = this.now();
    this.#timer = undefined;
    this.#dueAt = Infinity;
    for (const one of this.#timed()) one.expire(now);
    for (const one of this.#timed()) this.watch(one);
  }

  stop(): void {
    this.#timer?.cancel();
    this.#timer = undefined;
    this.#dueAt = Infinity;
  }
}
