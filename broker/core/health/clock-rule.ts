// The rule for wall clocks: the time of a cluster is that on which more than half of its clocks agree.

import type { BrokerId } from '../../../common/base/brand.ts';

/** Clocks agree if they differ by no more than this. It is far above the usual delay of a heartbeat. */
export const clockToleranceMs = 10_000;

/** The position is the code in a heartbeat. */
export const clockOutcomes = [
  // Too few brokers have reported yet.
  'waiting',
  'agreed',
  // The clocks differ, and no time has a majority.
  'disputed',
  // There is no second clock.
  'alone',
] as const;
export type ClockOutcome = (typeof clockOutcomes)[number];

/** Both times are equal if the clocks have agreed. */
export interface ClockVerdict {
  readonly outcome: ClockOutcome;
  readonly earliestMs: number;
  readonly latestMs: number;
}

/** The time that each node's machine shows at one moment. It has at least one entry. */
export type ClockTimes = ReadonlyMap<BrokerId, number>;

/** `count` is the number of clocks that have a vote, including those that have not reported yet. */
export function judgeClocks(clocks: ClockTimes, count: number): ClockVerdict {
  const times = [...clocks.values()].sort((left, right) => left - right);
  const all = { earliestMs: times[0]!, latestMs: times.at(-1)! };
  if (count <= 1) return { outcome: 'alone', ...all };
  // Each majority of neighbours includes the median.
  const median = times[(times.length - 1) >> 1]!;
  const agreeing = times.filter((time) => Math.abs(time - median) <= clockToleranceMs).length;
  if (agreeing > count / 2) return { outcome: 'agreed', earliestMs: median, latestMs: median };
  return { outcome: agreeing === times.length ? 'waiting' : 'disputed', ...all };
}

/** Returns how far each wrong clock is ahead. In a dispute, each clock is compared with the farthest one. */
export function wrongClocks(clocks: ClockTimes, verdict: ClockVerdict): Map<BrokerId, number> {
  const { outcome, earliestMs, latestMs } = verdict;
  const wrong = new Map<BrokerId, number>();
  if (outcome === 'waiting') return wrong;
  for (const [broker, time] of clocks) {
    const aheadMs = time - (time - earliestMs > latestMs - time ? earliestMs : latestMs);
    if (Math.abs(aheadMs) > clockToleranceMs) wrong.set(broker, Math.round(aheadMs));
  }
  return wrong;
}
