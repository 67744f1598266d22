// Rebuilds the offsets of a log from its objects, for a restore and for an unclean election. The leader epochs come from a trailer.
//
// - The *trailer* is the index at the end of an object: its blocks of batches, the leader epochs of the log, and its
//   aborted transactions (`broker/features/bucket/rules/object-format.ts`).
// - An *invalidation* is a note in the bucket that an unclean election or a restore has removed records from a log.
//   Objects with those records are *invalid*, and are kept for a period, so that they can be exported.

import type { LeaderEpoch, Offset } from '../../../../common/base/brand.ts';
import type { EpochStart } from '../../../../common/base/leader-epochs.ts';
import {
  affects,
  covers,
  type EpochRange,
  type Invalidation,
  lowestInvalidations,
  overlapInvalidation,
} from './invalidation.ts';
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

/** An invalidation that reaches beyond the last epoch belongs to another history, such as a restore from an older point. */
const knownTo = (history: readonly EpochStart[], invalidations: readonly Invalidation[]): Invalidation[] =>
  invalidations.filter(({ endEpoch }) => endEpoch <= history.at(-1)!.epoch);

/**
 * Returns the lowest log start offset at which no invalid object looks valid. A trailer lacks the leader epochs below
 * the log start offset at the time of its upload, and `validOffsets` accepts every earlier epoch there. But invalid
 * objects of those epochs are kept for days, and only their invalidations identify them.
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
  const known = knownTo(history, invalidations);
  const invalid = older.filter((object) => known.some((invalidation) => affects(invalidation, object)));
  return invalid.reduce((start, { endOffset }) => Math.max(start, Math.min(endOffset, first.startOffset)), 0);
}

/** The objects of the first epoch of a trailer may show that it began earlier. Returns the invalidations of older epochs from there on. */
export function overlapsOfFirstEpoch(
  objects: readonly EpochRange[],
  [first]: readonly EpochStart[],
): Invalidation[] {
  if (first === undefined) return [];
  const startOffset = objects
    .filter(({ leaderEpoch }) => leaderEpoch === first.epoch)
    .reduce((lowest, { baseOffset }) => Math.min(lowest, baseOffset), first.startOffset as number);
  const epochs = [{ epoch: first.epoch, startOffset }];
  return lowestInvalidations(objects.flatMap((object) => overlapInvalidation(object, { epochs }) ?? []));
}

/** Returns the offset after the last one at which objects of two epochs look valid, or 0. One of them has another history. */
export function startAfterDisputed(objects: readonly EpochRange[], history: readonly EpochStart[]): number {
  if (history.length === 0) return 0;
  const parts = objects.flatMap((object) => {
    const valid = validOffsets(object, history, 0);
    return valid === undefined ? [] : { ...valid, epoch: object.leaderEpoch };
  });
  let start = 0;
  let furthest = { end: 0, epoch: -1 };
  for (const part of parts.sort((left, right) => left.from - right.from)) {
    if (part.from < furthest.end && part.epoch !== furthest.epoch)
      start = Math.max(start, Math.min(part.end, furthest.end));
    if (part.end > furthest.end) furthest = part;
  }
  return start;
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
 * The proof is a start that the log is known to have reached, or a note that keeps the object.
 */
export const wasPassed = (
  { object, offset }: GapEdge<EpochRange>,
  knownStart: number,
  invalidations: readonly Invalidation[],
): boolean =>
  offset <= knownStart || invalidations.some((note) => note.removed !== undefined && covers(note, object));

/**
 * Adds the leader epochs that a trailer has forgotten, back to `start`. They are those of the records that no invalidation marks.
 * The result begins later if such records have a gap, or if two epochs claim an offset. `history` must not be empty.
 */
export function withForgottenEpochs(
  objects: readonly EpochRange[],
  history: readonly EpochStart[],
  invalidations: readonly Invalidation[],
  start: number,
): EpochStart[] {
  const known = knownTo(history, invalidations);
  const unmarked = objects
    .map((object) => ({
      epoch: object.leaderEpoch as LeaderEpoch,
      from: Math.max(start, object.baseOffset) as Offset,
      end: known.reduce(
        (end, one) => (affects(one, object) ? Math.min(end, one.offset) : end),
        object.endOffset as number,
      ),
    }))
    .filter(
      ({ epoch, from, end }) => epoch <= history[0]!.epoch && from < Math.min(end, history[0]!.startOffset),
    )
    .sort((left, right) => right.end - left.end);
  const epochs = [...history];
  for (const [at, { epoch, from, end }] of unmarked.entries()) {
    const first = epochs[0]!;
    const isSame = epoch === first.epoch;
    if (isSame ? end < first.startOffset : end !== first.startOffset || epoch > first.epoch) break;
    let next = at + 1;
    while (unmarked[next]?.epoch === epoch && unmarked[next]!.end > from) next++;
    if ((unmarked[next]?.end ?? 0) > from) break;
    if (from < first.startOffset) epochs.splice(0, isSame ? 1 : 0, { epoch, startOffset: from });
  }
  return epochs;
}
