// Chooses the restore points that stay for `caudal.remote.recovery.window.ms`. Time is divided into slots, and each slot keeps its
// first point. Older slots are longer. Each slot lies within one longer slot, so a point that a later pruning needs is never deleted.
//
// For example, the window is 7 days, and it is Monday 09:30 UTC. The first point of each day stays, from the last Monday on. The point of
// that Monday is outside of the window, but a restore to 09:30 of that day needs it.

import { type ListedPoint, ownerOfPoint } from '../../../bucket/rules/point-key.ts';

export interface RecoveryWindow {
  readonly windowMs: number;
  /** The time between two regular points. */
  readonly intervalMs: number;
  /** It may be too early, which only keeps more points. */
  readonly nowMs: number;
}

const minuteMs = 60_000;
const hourMs = 60 * minuteMs;
const dayMs = 24 * hourMs;

/** The length of the slots at this age. A window of a week has at most about 70 slots, and one of a year about 140. */
function slotMsAt(ageMs: number): number {
  if (ageMs < 2 * minuteMs) return 10_000;
  if (ageMs < 2 * hourMs) return 5 * minuteMs;
  if (ageMs < dayMs) return hourMs;
  return ageMs < 35 * dayMs ? dayMs : 7 * dayMs;
}

const isComplete = ({ failedPartitions }: ListedPoint): boolean => failedPartitions === 0;

/** A slot prefers a complete point. Without one, another point still has most partitions. */
function firstOfSlots(
  points: readonly ListedPoint[],
  timeOf: (point: ListedPoint) => number,
  { windowMs, nowMs }: RecoveryWindow,
): ListedPoint[] {
  const slotOf = (point: ListedPoint, slotMs: number): number => Math.floor(timeOf(point) / slotMs);
  return points.filter((point) => {
    const ageMs = nowMs - timeOf(point);
    if (ageMs >= windowMs) return false;
    const slotMs = slotMsAt(ageMs);
    const rivals = points.filter((other) => slotOf(other, slotMs) === slotOf(point, slotMs));
    return point === (rivals.find(isComplete) ?? rivals[0]);
  });
}

/** The times of points never fall. After a point of a clock that was ahead, each one is 1 ms after the one before it. */
const isMisdated = (point: ListedPoint, before: ListedPoint | undefined): boolean =>
  before !== undefined &&
  ownerOfPoint(point) === ownerOfPoint(before) &&
  point.timeMs - before.timeMs <= point.number - before.number;

/** `points` are sorted by their ids. After a restore, that is not the order of their times. */
export function pointsOfWindow(points: readonly ListedPoint[], window: RecoveryWindow): ListedPoint[] {
  const { windowMs, intervalMs, nowMs } = window;
  if (windowMs === 0 || points.length === 0) return [];
  // Misdated points would all share one slot, so their numbers tell their age.
  const misdated = points.filter((point, at) => isMisdated(point, points[at - 1]));
  const countedMs = ({ number }: ListedPoint): number => number * intervalMs;
  // The plan of a restore has the time of its origin, which shows better what clients saw at that time.
  const dated = points
    .filter((point) => !misdated.includes(point))
    .sort((left, right) => left.timeMs - right.timeMs)
    .filter((point, at, sorted) => point.timeMs !== sorted[at - 1]?.timeMs);
  const before = dated.filter(({ timeMs }) => timeMs <= nowMs - windowMs);
  return [
    ...before.slice(-1),
    ...before.filter(isComplete).slice(-1),
    ...firstOfSlots(dated, ({ timeMs }) => timeMs, window),
    ...firstOfSlots(misdated, countedMs, { ...window, nowMs: countedMs(points.at(-1)!) }),
  ];
}
