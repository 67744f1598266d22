/**
 * Gives each of the slowest 1 % of writes one cause: the first of `causes` whose events, on any broker, cover a third of its time.
 *
 * An overlap is no proof. An event that lasts most of the time also gets the writes that were slow for a later cause.
 */
import { coveredShare, type FleetWrite, percentileOf, spanOf, type TimeSpan } from './writes.ts';

/** A checkpoint loads the cores and the disk, and a wait for a core makes a disk write look slow. That decides the order. */
export const causes = ['Collection', 'Checkpoint', 'Compiler', 'Cores', 'Disk', 'Unexplained'] as const;
export type SlowCause = (typeof causes)[number];

export interface CauseEvent extends TimeSpan {
  readonly cause: SlowCause;
}

const coveredShareMin = 1 / 3;

/** The percentage of each cause among the slowest writes. */
export function causeShares(
  writes: readonly FleetWrite[],
  events: readonly CauseEvent[],
): Map<SlowCause, number> {
  const byCause = Map.groupBy(events, ({ cause }) => cause);
  const causeOf = (write: FleetWrite): SlowCause =>
    causes.find((cause) => coveredShare(spanOf(write), byCause.get(cause) ?? []) >= coveredShareMin) ??
    'Unexplained';
  const p99 = percentileOf(writes, 99);
  const found = writes.filter(({ latencyMs }) => latencyMs >= p99).map(causeOf);
  return new Map(
    causes.map((cause) => [cause, (100 * found.filter((one) => one === cause).length) / found.length]),
  );
}
