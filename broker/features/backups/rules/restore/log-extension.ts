// Decides which offsets a tiered partition has after a restore. The old cluster has gone on after the point: newer objects extend the
// log, and retention may have deleted its start. For example:
//
//   the point     offsets 0 to 499
//   the objects   100 to 299, 300 to 499, and 500 to 799
//   the result    offsets 100 to 799; the offsets 0 to 99 are reported as missing
//
// Each object ends with a *trailer*, which has the leader epochs of the log at the time of its upload. The trailer of the newest object
// tells which other objects belong to the log, because its leader knew the latest history.

import type { EpochStart } from '../../../../../common/base/leader-epochs.ts';
import { leaderEpochJump } from '../../../../core/metadata/feature-records/restore-state.ts';
import {
  affects,
  type Invalidation,
  lastRecordEpoch,
  lowestInvalidations,
} from '../../../bucket/rules/invalidation.ts';
import type { RemoteObject } from '../../../bucket/rules/object-key.ts';
import {
  gapEdges,
  overlapsOfFirstEpoch,
  startAfterDisputed,
  runsOf,
  startAfterInvalid,
  wasPassed,
  withForgottenEpochs,
} from '../../../bucket/rules/object-runs.ts';
import { type ValidOffsets, validOffsets } from '../../../bucket/rules/valid-offsets.ts';
import { disprovedBy, endsWithin, ofOtherHistories } from './other-histories.ts';
import type { SavedLog } from '../../../bucket/rules/points/saved-log-format.ts';
import { PointFileList } from '../../../bucket/rules/points/file-list.ts';
import { edgesOf } from '../../../bucket/rules/points/file-ranges.ts';
import type { JoinedObject } from './joined-objects.ts';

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
}

/** The offsets with which the rules of this file compare single objects. */
export const comparedOffsets = (saved: SavedLog, invalidations: readonly Invalidation[]): number[] => [
  saved.startOffset,
  saved.endOffset,
  ...saved.epochs.map(({ startOffset }) => startOffset),
  ...edgesOf(invalidations),
];

/** The joined entries of older epochs that reach into the first epoch of a trailer. `extendedTo` needs their single objects. */
export function entriesToSplit(
  objects: readonly JoinedObject[],
  inTrailer: readonly EpochStart[],
): JoinedObject[] {
  const overlaps = overlapsOfFirstEpoch(objects, inTrailer);
  return objects.filter(
    (entry) =>
      entry.joinedCount !== undefined &&
      overlaps.some((one) => affects(one, entry) && entry.baseOffset < one.offset),
  );
}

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

/** Leader epochs jump with each restore, so an epoch tells how many restores came before it. */
const generationOfEpoch = (epoch: number): number => Math.floor(epoch / leaderEpochJump);

/**
 * Returns invalidations for the later restored clusters that have uploaded their own records at offsets of `saved`. The bucket may lack
 * them, because each restore deletes the invalidations of the records that it brings back.
 */
function ofRivalClusters(saved: SavedLog, objects: readonly RemoteObject[]): Invalidation[] {
  if (lastRecordEpoch(saved) < 0) return [];
  const generation = generationOfEpoch(saved.epochs.at(-1)!.epoch);
  const rivals = objects.filter(
    ({ leaderEpoch, baseOffset }) =>
      generationOfEpoch(leaderEpoch) > generation && baseOffset < saved.endOffset,
  );
  return lowestInvalidations(
    rivals.map(({ leaderEpoch }) => ({
      firstEpoch: leaderEpoch,
      // At least half a jump separates the epochs of two clusters.
      endEpoch: leaderEpoch + leaderEpochJump / 2,
      offset: 0,
    })),
  );
}

/**
 * True if the object belongs to a cluster that was restored from another point, and that cluster has other records at
 * offsets of `saved`. The trailer may lack the leader epochs of those offsets. The objects of that cluster and the
 * invalidations of its restore then decide.
 */
export function isOfOtherHistory(
  saved: SavedLog,
  object: RemoteObject,
  epochs: readonly EpochStart[],
  { objects, invalidations }: PartitionListing,
): boolean {
  const leaderEpoch = lastRecordEpoch(saved);
  if (leaderEpoch < 0 || generationOfEpoch(object.leaderEpoch) === generationOfEpoch(leaderEpoch))
    return false;
  const last = { leaderEpoch, baseOffset: saved.endOffset - 1, endOffset: saved.endOffset };
  const epochThere = epochs.findLast(({ startOffset }) => startOffset < saved.endOffset)?.epoch;
  if (epochThere !== undefined) return epochThere !== leaderEpoch;
  const isInTrailer = ({ firstEpoch, endEpoch }: Invalidation): boolean =>
    epochs.some(({ epoch }) => firstEpoch <= epoch && epoch < endEpoch);
  if (ofRivalClusters(saved, objects).some(isInTrailer)) return true;
  return invalidations.some(
    (invalidation) => invalidation.endEpoch <= object.leaderEpoch && affects(invalidation, last),
  );
}

/**
 * A trailer lacks the epochs below the log start at its upload, so an invalid object of such an epoch could look valid. The other
 * objects then tell these epochs. If they cannot, the log starts after the invalid object.
 */
function withoutInvalid(
  start: number,
  epochs: readonly EpochStart[],
  { objects, invalidations }: PartitionListing,
): { readonly startOffset: number; readonly epochs: readonly EpochStart[] } {
  const afterInvalid = Math.max(
    startAfterInvalid(objects, epochs, invalidations),
    startAfterDisputed(objects, epochs),
  );
  if (afterInvalid <= start) return { startOffset: start, epochs };
  const longer = withForgottenEpochs(objects, epochs, invalidations, start);
  const { startOffset } = longer[0]!;
  const reachesTrailer = (runsOf(objects, longer, startOffset)[0]?.end ?? 0) > epochs[0]!.startOffset;
  return reachesTrailer && startOffset < afterInvalid
    ? { startOffset, epochs: longer }
    : { startOffset: afterInvalid, epochs };
}

/** Returns the log up to the end of `newest`, whose trailer has the epochs `inTrailer`. Undefined if that makes the log no longer. */
export function extendedTo(
  saved: SavedLog,
  newest: RemoteObject,
  inTrailer: readonly EpochStart[],
  { objects, invalidations }: PartitionListing,
): SavedLog | undefined {
  // The trailer cannot confirm records after its own object. The caller has passed over their objects, for example as damaged.
  const usable = objects.filter(
    ({ endOffset, leaderEpoch }) => leaderEpoch < newest.leaderEpoch || endOffset <= newest.endOffset,
  );
  // The restore of another history may have deleted the invalidation of an object, so the point and the other objects count too.
  const ofPoint = ofOtherHistories(saved, { ranges: objects, noted: [], isReturn: true });
  const disproved = disprovedBy(saved, objects, invalidations).filter((one) => endsWithin(one, saved));
  const holding = invalidations.filter((one) => !disproved.includes(one));
  const { startOffset, epochs } = withoutInvalid(saved.startOffset, inTrailer, {
    objects,
    invalidations: [
      ...holding,
      ...ofPoint,
      ...ofRivalClusters(saved, objects),
      ...overlapsOfFirstEpoch(objects, inTrailer),
    ],
  });
  const end = runsOf(usable, epochs, startOffset).at(-1)?.end ?? 0;
  if (end <= saved.endOffset) return undefined;
  return {
    ...saved,
    startOffset,
    filesOffset: end,
    endOffset: end,
    epochs: [...epochs],
    files: new PointFileList(),
  };
}

/** Skips the objects that a deletion has left before a gap. They are inherited, so the new cluster keeps them. */
function startAfterPassed(
  saved: SavedLog,
  inPoint: SavedLog,
  { objects, invalidations }: PartitionListing,
): number {
  const { startOffset: from, filesOffset: end, epochs } = saved;
  // The epochs of a trailer begin at the log start. Those of an imported log may begin later, so only a move counts.
  const first = epochs[0]?.startOffset ?? 0;
  const knownStart = first > (inPoint.epochs[0]?.startOffset ?? 0) ? first : 0;
  const edges = gapEdges(objects, epochs as EpochStart[], { from, end });
  return edges.find((edge) => wasPassed(edge, knownStart, invalidations))?.offset ?? from;
}

/** Moves the start of `saved` to its first usable object, and finds the gaps from the start that it had in the point. */
export function coverageOf(
  saved: SavedLog,
  inPoint: SavedLog,
  listing: PartitionListing,
): Omit<FoundPartition, 'highestEpoch'> {
  const { objects } = listing;
  const { filesOffset } = saved;
  const startOffset = startAfterPassed(saved, inPoint, listing);
  const runs = runsOf(objects, saved.epochs as EpochStart[], startOffset).filter(
    ({ from }) => from < filesOffset,
  );
  // A run is a range that objects cover without a gap. So the gaps lie before each run, and between the last run and the point files.
  const missing = [...runs, { from: filesOffset }]
    .map(({ from }, at) => ({ from: runs[at - 1]?.end ?? inPoint.startOffset, end: from }))
    .filter(({ from, end }) => from < end);
  const endsLog = (object: RemoteObject): boolean =>
    object.endOffset === saved.endOffset &&
    validOffsets(object, saved.epochs as EpochStart[], startOffset)?.end === saved.endOffset;
  return {
    saved: { ...saved, startOffset: runs[0]?.from ?? filesOffset },
    lastObject: saved.files.length === 0 ? objects.find(endsLog) : undefined,
    missing,
  };
}
