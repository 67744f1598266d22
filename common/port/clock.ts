// The monotonic clock and the wall clock. The state machines in broker/core never use this port: they get the time as an argument.

import type { MonotonicMs, WallMs } from '../base/brand.ts';

export interface Clock {
  /** Fractional milliseconds; for deadlines and durations. */
  monotonic(): MonotonicMs;
  /** Whole milliseconds; for timestamps that people and clients see. May jump. */
  wall(): WallMs;
}
