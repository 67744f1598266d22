// Finds the records of other histories, after a person has gone back and forth between restore points. For example:
//
//   history A   epoch 0         a0 a1
//   history B   epoch 100,001   a0 b1 b2      restored from a point of A that ends at 1
//   history C   epoch 200,001   a0 a1 c2 c3   restored from a point of A that ends at 2
//
// A restore of B deletes the invalidations of b1 and b2. A later restore of C must write them again, although the points of B are older.
// If C starts at 3 by then, it has forgotten its earlier epochs, and cannot tell a1 from b1. So all epochs that it lacks are kept.
// That also marks a0 and a1. A log that still has these records *disproves* their invalidation.

import type { EpochStart } from '../../../../../common/base/leader-epochs.ts';
import {
  affects,
  type EpochRange,
  type Invalidation,
  invalidFrom,
  isUndone,
  type LogHistory,
  lowestInvalidations,
  overlapInvalidation,
} from '../../../bucket/rules/invalidation.ts';
import type { PointFacts } from '../../../bucket/rules/point-key.ts';
import { validOffsets } from '../../../bucket/rules/valid-offsets.ts';

export interface OtherRecords {
  /** The records of the partition in point files and objects. */
  readonly ranges: readonly EpochRange[];
  /** The invalidations of the partition, also those that the log undoes. */
  readonly noted: readonly Invalidation[];
  /** True if a cluster with another history may have deleted invalidations that this log needs. */
  readonly isReturn: boolean;
}

/** True if a later owner of the bucket has left the point of this time. A plan has the time of its origin, and so does not count. */
export function wasLeft(
  timeMs: number,
  points: readonly (Pick<PointFacts, 'timeMs'> & { readonly generation: number })[],
): boolean {
  const origin = points.find((one) => one.timeMs === timeMs)!;
  return points.some((one) => one.generation > origin.generation && one.timeMs !== timeMs);
}

/** Returns the epochs of `ranges` that are below the last one of the log, but of which it has no record. */
function lackingEpochs({ epochs, startOffset }: LogHistory, ranges: readonly EpochRange[]): Set<number> {
  const lacking = new Set(
    ranges.map(({ leaderEpoch }) => leaderEpoch).filter((epoch) => epoch < (epochs.at(-1)?.epoch ?? 0)),
  );
  for (const { epoch } of epochs) lacking.delete(epoch);
  // The epochs of an imported log, or those from a trailer, may begin after the first record.
  for (const range of ranges)
    if (validOffsets(range, epochs as EpochStart[], startOffset) !== undefined)
      lacking.delete(range.leaderEpoch);
  return lacking;
}

/** Returns the missing invalidations. The review after the next point would be too late, because the start of the log may move before it. */
export function ofOtherHistories(log: LogHistory, { ranges, noted, isReturn }: OtherRecords): Invalidation[] {
  const holding = noted.filter((one) => !isUndone(one, log));
  const lacking = lackingEpochs(log, ranges);
  const missing = ranges.flatMap((range) => {
    const mayBeForeign = isReturn || noted.some((one) => affects(one, range) && !holding.includes(one));
    const { leaderEpoch } = range;
    const needed =
      mayBeForeign && lacking.has(leaderEpoch)
        ? { firstEpoch: leaderEpoch, endEpoch: leaderEpoch + 1, offset: 0 }
        : overlapInvalidation(range, log);
    if (needed === undefined) return [];
    const from = invalidFrom(needed, range);
    return holding.some((one) => affects(one, range) && one.offset <= from) ? [] : needed;
  });
  return lowestInvalidations(missing);
}

/**
 * Returns the invalidations of single epochs, as `ofOtherHistories` makes them, that mark records of the log. The epochs of a log may
 * begin after its start, and only the `objects` tell the epochs there.
 */
export function disprovedBy<Note extends Invalidation>(
  log: LogHistory,
  objects: readonly EpochRange[],
  noted: readonly Note[],
): Note[] {
  const marksLog = (note: Note, object: EpochRange): boolean => {
    const valid = affects(note, object) && validOffsets(object, log.epochs as EpochStart[], log.startOffset);
    return !!valid && Math.max(valid.from, note.offset) < Math.min(valid.end, log.endOffset);
  };
  return noted
    .filter(({ firstEpoch, endEpoch, removed }) => removed === undefined && endEpoch === firstEpoch + 1)
    .filter((note) => isUndone(note, log) || objects.some((object) => marksLog(note, object)));
}

/** False for the invalidation of an election after the point that has `log`. Such a point is too old to disprove it. */
export const endsWithin = ({ endEpoch }: Invalidation, log: LogHistory): boolean =>
  endEpoch <= (log.epochs.at(-1)?.epoch ?? -1);
