/** Statistics of a few figures. */

export interface Spread {
  readonly median: number;
  readonly min: number;
  readonly max: number;
}

export function spreadOf(values: readonly number[]): Spread {
  if (values.length === 0 || values.some((value) => !Number.isFinite(value))) {
    throw new Error(`cannot compute a median of [${values.join()}]`);
  }
  const sorted = values.toSorted((a, b) => a - b);
  const middle = sorted.length >> 1;
  const upper = sorted[middle] ?? 0;
  const median = sorted.length % 2 === 1 ? upper : ((sorted[middle - 1] ?? 0) + upper) / 2;
  return { median, min: sorted[0] ?? 0, max: sorted.at(-1) ?? 0 };
}

const windowRunsMin = 3;
/** A smaller gain is noise. */
const noticeableGain = 1.03;

/**
 * True if the last third of the figures is, on average, at most 3 % better than the third before it. Both have at least three figures.
 * The windows grow with the series, because a JVM that warms up slowly gains less in three runs than the noise hides.
 */
export function hasStoppedImproving(figures: readonly number[], better: 'higher' | 'lower'): boolean {
  const windowRuns = Math.max(windowRunsMin, Math.floor(figures.length / 3));
  if (figures.length < 2 * windowRuns) return false;
  const sum = (values: readonly number[]): number => values.reduce((total, value) => total + value);
  const earlier = sum(figures.slice(-2 * windowRuns, -windowRuns));
  const later = sum(figures.slice(-windowRuns));
  return better === 'higher' ? later <= earlier * noticeableGain : earlier <= later * noticeableGain;
}
