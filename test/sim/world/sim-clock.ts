// The clocks of one simulated machine. Monotonic time is that of the simulation. The wall clock may be skewed and may jump, like
// real ones.

import { type MonotonicMs, monotonicMs, type WallMs, wallMs } from '../../../common/base/brand.ts';
import type { Clock } from '../../../common/port/clock.ts';

/** 2026-01-01T00:00:00Z: a round value that is easy to recognize in a trace. */
export const simEpochMs = 1_767_225_600_000;

/** Time that all machines of a simulation share. Only the event loop of the simulation advances it. */
export interface SimTime {
  readonly nowMs: number;
}

export class SimClock implements Clock {
  readonly #time: SimTime;
  /** Offset of the wall clock from the simulated time. */
  skewMs = 0;
  /** A further offset, for a sick clock. The models allow for `skewMs`, but this one must do no harm. */
  errorMs = 0;
  /** The time for which the machine was suspended. Only its wall clock has gone on meanwhile. */
  suspendedMs = 0;

  constructor(time: SimTime) {
    this.#time = time;
  }

  monotonic(): MonotonicMs {
    return monotonicMs(this.#time.nowMs);
  }

  wall(): WallMs {
    return wallMs(Math.floor(simEpochMs + this.#time.nowMs + this.skewMs + this.errorMs + this.suspendedMs));
  }

  sleptMs(): number {
    return this.suspendedMs;
  }
}
