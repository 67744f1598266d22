// Decides which offsets a tiered partition has after a restore. The old cluster has gone on after the point: newer objects extend the
// log, and retention may have deleted its start. For example:
//
//   the point     offsets 0 to 499
//   the objects   100 to 299, 300 to 499, and 500 to 799
//   the result    offsets 100 to 799; the offsets 0 to 99 are reported as missing
//
// See `docs/internals/histories.md#rebuild-a-log`.

import type { EpochStart } from '../../../../../common/base/leader-epochs.ts';
import { generationOfEpoch } from '../../../bucket/rules/history/deletion-notes.ts';
import { affects, type Invalidation, lastRecordEpoch } from '../../../bucket/rules/invalidation.ts';
import type { RemoteObject } from '../../../bucket/rules/object-key.ts';
import { gapEdges, runsOf, wasPassed } from '../../../bucket/rules/object-runs.ts';
import { type ValidOffsets, validOffsets } from '../../../bucket/rules/valid-offsets.ts';
import type { SavedLog } from '../../../bucket/rules/points/saved-log-format.ts';
import { PointFileList } from '../../../bucket/rules/points/file-list.ts';
import { edgesOf } from '../../../bucket/rules/points/file-ranges.ts';
import { startAtPoint } from '../saved-log.ts';
import type { JoinedObject } from './joined-objects.ts';
import { epochsFrom, type RebuiltLog } from '../../../bucket/rules/history/rebuilt-log.ts';

/** The content of the bucket for one partition. */
export interface PartitionListing {
  /** Without those whose size is wrong. They may be joined, except at `comparedOffsets`. */
  readonly objects: readonly JoinedObject[];
  readonly invalidations: readonly Invalidation[];
}

export interface FoundPartition {
  readonly saved: SavedLog;
  /** The object with the last offset of the log. Missing if a point file has that offset. */
  readonly lastObject?: RemoteObject | undefined;
  /** The highest leader epoch of all objects, valid or not. -1 if there is no object. */
  readonly highestEpoch: number;
  /**
   * The offsets of the point that no object has any more, and deleted ones before them. If they were the first ones, the log
   * starts after them. Otherwise a fetch of them fails.
   */
  readonly missing: readonly ValidOffsets[];
  readonly unused?: ValidOffsets | undefined;
}

/** The offsets with which the rules of this file compare single objects. */
export const comparedOffsets = (saved: SavedLog, invalidations: readonly Invalidation[]): number[] => [
  saved.startOffset,
  saved.endOffset,
  ...saved.epochs.map(({ startOffset }) => startOffset),
  ...edgesOf(invalidations),
];

/** The objects that may extend the log, newest first. */
export function newerObjects(saved: SavedLog, { objects, invalidations }: PartitionListing): JoinedObject[] {
  const lastEpoch = saved.epochs.at(-1)?.epoch ?? -1;
  const newer = objects
    .filter(({ leaderEpoch, endOffset }) => leaderEpoch >= lastEpoch && endOffset > saved.endOffset)
    // A partition that was never saved has no leader epochs that could tell its objects from those of a lost cluster.
    .filter(
      (object) => lastEpoch >= 0 || !invalidations.some((invalidation) => affects(invalidation, object)),
    );
  return newer.sort(
    (left, right) => right.leaderEpoch - left.leaderEpoch || right.endOffset - left.endOffset,
  );
}

/** The offsets after the end of the log that newer objects span. Those are damaged, or not proven to continue it. */
export function unusedOffsets(saved: SavedLog, listing: PartitionListing): ValidOffsets | undefined {
  const newer = newerObjects(saved, listing);
  if (newer.length === 0) return undefined;
  const from = newer.reduce((lowest, { baseOffset }) => Math.min(lowest, baseOffset), Infinity);
  const end = newer.reduce((highest, { endOffset }) => Math.max(highest, endOffset), 0);
  return { from: Math.max(from, saved.endOffset), end };
}

/** False if `object` belongs to a later owner of the bucket, and `rebuilt` does not prove that it continues the point. */
export function mayExtend(inPoint: SavedLog, object: RemoteObject, rebuilt: RebuiltLog): boolean {
  const lastEpoch = lastRecordEpoch(inPoint);
  if (lastEpoch < 0) return true;
  const isSameOwner =
    generationOfEpoch(object.leaderEpoch) === generationOfEpoch(inPoint.epochs.at(-1)!.epoch);
  return isSameOwner || lastRecordEpoch({ ...rebuilt, endOffset: inPoint.endOffset }) === lastEpoch;
}

/** Objects have all records of the result. */
export const extendedTo = (
  inPoint: SavedLog,
  { endOffset }: RemoteObject,
  rebuilt: RebuiltLog,
): SavedLog => ({
  ...inPoint,
  startOffset: rebuilt.startOffset,
  filesOffset: endOffset,
  endOffset,
  epochs: [...rebuilt.epochs],
  files: new PointFileList(),
});

/**
 * Moves the start of `saved` to its first usable object, and finds the gaps from the start that it had in the point.
 * `trailerStart` is the offset of the first epoch in the trailer that has extended the log.
 */
export function coverageOf(
  saved: SavedLog,
  inPoint: SavedLog,
  { objects, invalidations }: PartitionListing,
  trailerStart = 0,
): Omit<FoundPartition, 'highestEpoch'> {
  const { filesOffset } = saved;
  // The epochs of a trailer begin at the log start. Those of an imported log may begin later, so only a move counts.
  const knownStart = trailerStart > (inPoint.epochs[0]?.startOffset ?? 0) ? trailerStart : 0;
  const edges = gapEdges(objects, saved.epochs as EpochStart[], {
    from: saved.startOffset,
    end: filesOffset,
  });
  // The objects that a deletion has left before a gap are inherited, so the new cluster keeps them.
  const startOffset =
    edges.find((edge) => wasPassed(edge, knownStart, invalidations))?.offset ?? saved.startOffset;
  const runs = runsOf(objects, saved.epochs as EpochStart[], startOffset).filter(
    ({ from }) => from < filesOffset,
  );
  // A run is a range that objects cover without a gap. So the gaps lie before each run, and between the last run and the point files.
  const missing = [...runs, { from: filesOffset }]
    .map(({ from }, at) => ({ from: runs[at - 1]?.end ?? startAtPoint(inPoint), end: from }))
    .filter(({ from, end }) => from < end);
  const endsLog = (object: RemoteObject): boolean =>
    object.endOffset === saved.endOffset &&
    validOffsets(object, saved.epochs as EpochStart[], startOffset)?.end === saved.endOffset;
  const start = runs[0]?.from ?? filesOffset;
  return {
    saved: { ...saved, startAtCut: -1, startOffset: start, epochs: epochsFrom(start, saved.epochs) },
    lastObject: saved.files.length === 0 ? objects.find(endsLog) : undefined,
    missing,
  };
}
