// The monotonic clock and the wall clock. The state machines in broker/core never use this port: they get the time as an argument.

import type { MonotonicMs, WallMs } from '../base/brand.ts';

export interface Clock {
  /** Fractional milliseconds; for deadlines and durations. */
  monotonic(): MonotonicMs;
  /** Whole milliseconds; for timestamps that people and clients see. May jump. */
  wall(): WallMs;
  /** Grows while the machine sleeps and `monotonic` stands still. Only differences count. It is slow, and missing if unknown. */
  sleptMs?(): number;
  /** Defined while the clock of the machine may be wrong. Only the clock of a broker knows that. */
  doubt?(): TimeRange | undefined;
  /** True if `wall` may differ from the clock of the machine, which dates the files. */
  readonly isContradicted?: boolean;
  /** Returns true while writes of clients must wait for the clock of another node. */
  readonly awaitsPeer?: (() => boolean) | undefined;
  /** The callbacks for the first comparison of clocks. Undefined if none is pending. */
  readonly onFirstComparison?: (() => void)[] | undefined;
}

/** The true time is between these two. */
export interface TimeRange {
  readonly earliestMs: WallMs;
  readonly latestMs: WallMs;
  /** True if most clocks have shown `earliestMs`. `wall` then returns that time. */
  readonly isAgreed: boolean;
}

/** The `earliestMs` of a broker that has not compared its clock yet. Nothing has expired at that time. */
export const unknownTime = 0 as WallMs;

/** The time by which stored data may expire. Never store it: it may be far in the past. */
export const expiryTime = (clock: Omit<Clock, 'monotonic'>): WallMs =>
  clock.doubt?.()?.earliestMs ?? clock.wall();

/** True while `wall` may be too late for an expiry. Work that needs one time for both purposes then waits. */
export function isTimeUncertain(clock: Clock): boolean {
  return clock.doubt?.()?.isAgreed === false;
}
