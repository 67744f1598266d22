// Rebuilds the offsets of a log from its objects, for a restore and for an unclean election. The leader epochs come from a trailer.

import type { EpochStart } from '../../../common/base/leader-epochs.ts';
import { affects, type EpochRange, type Invalidation } from './invalidation.ts';
import { type ValidOffsets, validOffsets } from './valid-offsets.ts';

/** The longest runs of offsets that valid objects cover, in order. */
export function runsOf(
  objects: readonly EpochRange[],
  history: readonly EpochStart[],
  start: number,
): ValidOffsets[] {
  const runs: ValidOffsets[] = [];
  const parts = objects.flatMap((object) => validOffsets(object, history, start) ?? []);
  for (const { from, end } of parts.sort((left, right) => left.from - right.from)) {
    const last = runs.at(-1);
    if (last === undefined || last.end < from) runs.push({ from, end });
    else runs[runs.length - 1] = { from: last.from, end: Math.max(last.end, end) };
  }
  return runs;
}

/**
 * The lowest log start offset at which no invalid object looks valid. A trailer has the leader epochs only from the log start offset of its
 * time on, and `validOffsets` accepts all earlier epochs below that. But invalid objects stay there for days, and only their invalidations tell them apart.
 */
export function startAfterInvalid(
  objects: readonly EpochRange[],
  history: readonly EpochStart[],
  invalidations: readonly Invalidation[],
): number {
  const [first] = history;
  if (first === undefined) return 0;
  const older = objects.filter(
    ({ leaderEpoch, baseOffset }) => leaderEpoch < first.epoch && baseOffset < first.startOffset,
  );
  // A later invalidation belongs to another history, such as that of a restore from an older point.
  const known = invalidations.filter(({ endEpoch }) => endEpoch <= history.at(-1)!.epoch);
  const invalid = older.filter((object) => known.some((invalidation) => affects(invalidation, object)));
  return invalid.reduce((start, { endOffset }) => Math.max(start, Math.min(endOffset, first.startOffset)), 0);
}
