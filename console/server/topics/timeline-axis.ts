/** The time axis of a timeline: its range, its steps, and the place of an offset on it. */
import type { TimelineQuery } from '../../api/timeline.ts';
import { HttpError } from '../http/errors.ts';
import { maxOf } from '../sampler/snapshot.ts';
import type { BandExtent } from './timeline-bands.ts';

const stepsMax = 150;
const second = 1_000;
const minute = 60_000;
const hour = 3_600_000;
const day = 86_400_000;
const roundStepsMs = [
  ...[1, 10, 100].flatMap((unit) => [unit, 2 * unit, 5 * unit]),
  ...[second, minute].flatMap((unit) => [1, 2, 3, 5, 10, 15, 20, 30].map((count) => count * unit)),
  ...[1, 1.5, 2, 3, 4, 6, 12].map((count) => count * hour),
];

export interface TimeAxis {
  readonly fromMs: number;
  readonly toMs: number;
  readonly stepMs: number;
  /** From `fromMs` to the first step at or after `toMs`. */
  readonly timesMs: readonly number[];
}

export interface AxisFacts {
  readonly nowMs: number;
  readonly edgeMs: number | undefined;
  readonly extents: readonly BandExtent[];
}

/** Covers all records, and the retention edge if it is near. */
function wholeSpanMs(toMs: number, { edgeMs, extents }: AxisFacts): number {
  const oldest = maxOf(extents, ({ oldestMs }) => (oldestMs === undefined ? undefined : toMs - oldestMs));
  let spanMs = Math.max(minute, oldest ?? 15 * minute);
  if (edgeMs !== undefined && edgeMs < toMs) {
    const keptMs = toMs - edgeMs;
    // One record with a timestamp from long ago must not squeeze all others into the last step.
    if (extents.some(({ newestMs = 0 }) => newestMs >= edgeMs))
      spanMs = Math.min(spanMs, Math.max(minute, 2 * keptMs));
    if (keptMs < 2 * spanMs) spanMs = Math.max(spanMs, 1.05 * keptMs);
  }
  return Math.ceil(1.02 * spanMs);
}

export function axisOf(query: TimelineQuery, facts: AxisFacts): TimeAxis {
  const toMs = query.toMs ?? facts.nowMs;
  const wantedMs = Math.max(0, query.fromMs ?? toMs - (query.spanMs ?? wholeSpanMs(toMs, facts)));
  if (wantedMs >= toMs) throw new HttpError(400, 'The range must begin before its end.');
  const leastMs = (toMs - wantedMs) / (stepsMax - 1);
  const stepMs = roundStepsMs.find((one) => one >= leastMs) ?? Math.ceil(leastMs / day) * day;
  // Round times keep the picture still while the range follows the clock.
  const fromMs = wantedMs - (wantedMs % stepMs);
  const length = Math.ceil((toMs - fromMs) / stepMs) + 1;
  return { fromMs, toMs, stepMs, timesMs: Array.from({ length }, (_, at) => fromMs + at * stepMs) };
}

/**
 * The time at which a band has `offset`. `guessMs` is the timestamp of that record, as far as it is known. It counts only where it
 * agrees with the band, which it may not do if timestamps are out of order.
 */
export function timeOnAxis(
  axis: TimeAxis,
  offsets: readonly number[],
  offset: number,
  guessMs: number | undefined,
): number | undefined {
  const after = offsets.findIndex((one) => one > offset);
  if (offsets.length === 0) return guessMs;
  const lowMs = after < 0 ? axis.timesMs.at(-1)! : (axis.timesMs[after - 1] ?? -Infinity);
  const highMs = after < 0 ? Infinity : axis.timesMs[after]!;
  if (guessMs !== undefined && guessMs >= lowMs && guessMs < highMs) return guessMs;
  if (after <= 0) return undefined;
  const share = (offset - offsets[after - 1]!) / (offsets[after]! - offsets[after - 1]!);
  return Math.round(lowMs + share * (Math.min(highMs, axis.toMs) - lowMs));
}
