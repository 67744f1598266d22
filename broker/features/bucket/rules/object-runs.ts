// Finds the offsets of a log that its objects have, and tells the gaps of a deletion from damage.
//
// See `docs/internals/histories.md#gaps`.

import type { EpochStart } from '../../../../common/base/leader-epochs.ts';
import { isDeletionNote } from './history/deletion-notes.ts';
import { covers, type EpochRange, type Invalidation } from './invalidation.ts';
import { type ValidOffsets, validOffsets } from './valid-offsets.ts';

/**
 * Returns the ranges of offsets from `start` on that valid objects cover without a gap, in order. Such a range is
 * called a run.
 */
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

/** The last object before a gap, and the first offset of that gap. */
export interface GapEdge<Range extends EpochRange> {
  readonly object: Range;
  readonly offset: number;
}

/** Finds the gaps between `from` and `end` that have objects before them, the last one first. */
export function gapEdges<Range extends EpochRange>(
  objects: readonly Range[],
  history: readonly EpochStart[],
  { from, end }: ValidOffsets,
): GapEdge<Range>[] {
  const runEnds = new Set(runsOf(objects, history, from).map((run) => run.end));
  return objects
    .map((object) => ({ object, offset: validOffsets(object, history, from)?.end ?? end }))
    .filter(({ offset }) => offset < end && runEnds.has(offset))
    .sort((left, right) => right.offset - left.offset);
}

/**
 * True if the start of the log had passed all records before the gap. Such a gap is no damage: a leader uploads nothing below its start,
 * and older objects may wait for their deletion, or be kept. A log that began before the gap would stop each reader there.
 *
 * The proof is a start that the log is known to have reached, the note of a deletion, or a note that keeps the object.
 */
export const wasPassed = (
  { object, offset }: GapEdge<EpochRange>,
  knownStart: number,
  invalidations: readonly Invalidation[],
): boolean =>
  offset <= knownStart ||
  invalidations.some((note) =>
    isDeletionNote(note)
      ? object.leaderEpoch <= note.endEpoch && offset < note.offset
      : note.removed !== undefined && covers(note, object),
  );
