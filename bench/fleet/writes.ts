/** Statistics of timed writes. All times are milliseconds since 1970, so that several processes can compare them. */

export interface FleetWrite {
  readonly plannedMs: number;
  /** From the planned time to the acknowledgement. */
  readonly latencyMs: number;
}

export interface TimeSpan {
  readonly fromMs: number;
  readonly toMs: number;
}

export const spanOf = ({ plannedMs, latencyMs }: FleetWrite): TimeSpan => ({
  fromMs: plannedMs,
  toMs: plannedMs + latencyMs,
});

export const contains = ({ fromMs, toMs }: TimeSpan, ms: number): boolean => fromMs <= ms && ms < toMs;

export function percentileOf(writes: readonly FleetWrite[], percent: number): number {
  if (writes.length === 0) throw new Error('a percentile needs at least one write');
  const sorted = Float64Array.from(writes, ({ latencyMs }) => latencyMs).toSorted();
  return sorted[Math.floor((sorted.length * percent) / 100)]!;
}

/** The share of `whole`, from 0 to 1, that at least one of `parts` covers. */
export function coveredShare(whole: TimeSpan, parts: readonly TimeSpan[]): number {
  const overlapping = parts.filter(({ fromMs, toMs }) => fromMs < whole.toMs && toMs > whole.fromMs);
  let coveredMs = 0;
  let reachedMs = whole.fromMs;
  for (const { fromMs, toMs } of overlapping.toSorted((a, b) => a.fromMs - b.fromMs)) {
    const endMs = Math.min(toMs, whole.toMs);
    coveredMs += Math.max(0, endMs - Math.max(fromMs, reachedMs));
    reachedMs = Math.max(reachedMs, endMs);
  }
  return coveredMs / (whole.toMs - whole.fromMs);
}
