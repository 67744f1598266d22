// Compares a tiered partition of a restore point with the objects that the bucket has now. The old cluster has gone on after the point:
// newer objects extend the log, and retention may have deleted its start.
//
// - The *trailer* is the index at the end of an object: its blocks of batches, the leader epochs of the log, and its
//   aborted transactions (`broker/features/bucket/rules/object-format.ts`).
// - A *run* of objects is a range of offsets that valid objects cover without a gap (`broker/features/bucket/rules/object-runs.ts`).
// - An *invalidation* is a note in the bucket that an unclean election or a restore has removed records from a log.
//   Objects with those records are *invalid*, and are kept for a period, so that they can be exported.
// - The parameter `run` is no run of objects. It is the `RestoreRun`: the access to the bucket, with retries and the
//   report of progress.
// A `SavedPartition` is one partition in a restore point. Objects have its records from `startOffset` to
// `filesOffset`, and point files have the rest, up to `endOffset`.

import type { EpochStart } from '../../../../common/base/leader-epochs.ts';
import type { SavedPartition } from '../../../../common/protocol/generated/record/saved-partition.ts';
import { leaderEpochJump } from '../../../core/metadata/feature-records/restore-state.ts';
import { affects, lastRecordEpoch, type Invalidation } from '../../bucket/rules/invalidation.ts';
import { decodeTrailer } from '../../bucket/rules/object-format.ts';
import { partitionPrefix, type RemoteObject } from '../../bucket/rules/object-key.ts';
import { runsOf, startAfterInvalid } from '../../bucket/rules/object-runs.ts';
import { markersAfter } from '../../bucket/rules/open-transactions.ts';
import { type ValidOffsets, validOffsets } from '../../bucket/rules/valid-offsets.ts';
import type { ListedRemoteObject } from '../../bucket/bucket-calls.ts';
import { InvalidationStore } from '../../bucket/invalid/invalidation-store.ts';
import type { PointStore } from '../../bucket/points/point-store.ts';
import type { RestoreRun } from './restore-run.ts';

export interface FoundPartition {
  readonly saved: SavedPartition;
  /** The object with the last offset of the log. Missing if a point file has that offset. */
  readonly lastObject?: RemoteObject | undefined;
  /** The highest leader epoch of all objects, valid or not. -1 if there is no object. */
  readonly highestEpoch: number;
  /**
   * The offsets of the point that no object has any more. If they were the first ones, the log starts after them.
   * Otherwise a fetch of them fails.
   */
  readonly missing: readonly ValidOffsets[];
}

/** Leader epochs jump with each restore, so an epoch tells how many restores came before it. */
const generationOfEpoch = (epoch: number): number => Math.floor(epoch / leaderEpochJump);

/**
 * True if the object belongs to a cluster that was restored from another point, and that cluster has other records at
 * offsets of `saved`. The trailer may lack the leader epochs of those offsets. The invalidations of that restore then
 * decide.
 */
function isOfOtherHistory(
  saved: SavedPartition,
  object: RemoteObject,
  {
    epochs,
    invalidations,
  }: { readonly epochs: readonly EpochStart[]; readonly invalidations: readonly Invalidation[] },
): boolean {
  const leaderEpoch = lastRecordEpoch(saved);
  if (leaderEpoch < 0 || generationOfEpoch(object.leaderEpoch) === generationOfEpoch(leaderEpoch))
    return false;
  const last = { leaderEpoch, baseOffset: saved.endOffset - 1, endOffset: saved.endOffset };
  const epochThere = epochs.findLast(({ startOffset }) => startOffset < saved.endOffset)?.epoch;
  if (epochThere !== undefined) return epochThere !== leaderEpoch;
  return invalidations.some(
    (invalidation) => invalidation.endEpoch <= object.leaderEpoch && affects(invalidation, last),
  );
}

/**
 * Extends a partition by the objects that were uploaded after its point. The leader epochs come from the trailer of the
 * newest usable object, because its leader knew the latest history of the log.
 */
async function extended(
  run: Pick<RestoreRun, 'ports' | 'calls' | 'retry'>,
  store: PointStore,
  saved: SavedPartition,
  {
    objects,
    invalidations,
  }: { readonly objects: readonly RemoteObject[]; readonly invalidations: readonly Invalidation[] },
): Promise<SavedPartition> {
  const lastEpoch = saved.epochs.at(-1)?.epoch ?? -1;
  const newer = objects
    .filter(({ leaderEpoch, endOffset }) => leaderEpoch >= lastEpoch && endOffset > saved.endOffset)
    // A partition that was never saved has no leader epochs that could tell its objects from those of a lost cluster.
    .filter(
      (object) => lastEpoch >= 0 || !invalidations.some((invalidation) => affects(invalidation, object)),
    );
  newer.sort((left, right) => right.leaderEpoch - left.leaderEpoch || right.endOffset - left.endOffset);
  for (const object of newer) {
    const trailer = await store.download(object.key, [object.dataBytes, object.trailerBytes], (bytes) =>
      decodeTrailer(bytes, object, run.ports.crc32c),
    );
    if (trailer !== undefined && isOfOtherHistory(saved, object, { epochs: trailer.epochs, invalidations }))
      continue;
    // If the server ignores checksums, the leader may have stopped before it had verified its last upload.
    if (trailer === undefined || !(await store.isIntact(object))) {
      run.ports.logger.error('an object after the restore point is damaged', { key: object.key });
      continue;
    }
    // The trailer has the leader epochs only up to the end of its object, so it cannot confirm later records of the same
    // epoch. This loop has already passed over the objects with those records, for example because they are damaged.
    const usable = objects.filter(
      ({ endOffset, leaderEpoch }) => leaderEpoch < object.leaderEpoch || endOffset <= object.endOffset,
    );
    // The trailer lacks the leader epochs that were below the log start offset at its upload, as after retention. So an
    // invalid object of such an epoch could look valid. `startAfterInvalid` finds these objects by their invalidations,
    // and the log starts after them.
    const startOffset = Math.max(
      saved.startOffset,
      startAfterInvalid(objects, trailer.epochs, invalidations),
    );
    const end = runsOf(usable, trailer.epochs, startOffset).at(-1)?.end ?? 0;
    if (end > saved.endOffset)
      return {
        ...saved,
        startOffset,
        filesOffset: end,
        endOffset: end,
        epochs: [...trailer.epochs],
        files: [],
      };
  }
  return saved;
}

/** Adds the markers that the log lacks if it ends with an object. Point files reach up to the high watermark, and so have these markers. */
export async function withLostMarkers(
  { ports }: Pick<RestoreRun, 'ports'>,
  store: PointStore,
  found: FoundPartition,
): Promise<FoundPartition> {
  const { saved, lastObject: last } = found;
  const trailer =
    last &&
    (await store.download(last.key, [last.dataBytes, last.trailerBytes], (bytes) =>
      decodeTrailer(bytes, last, ports.crc32c),
    ));
  const lostMarkers = trailer === undefined ? [] : markersAfter(trailer, saved.endOffset);
  return { ...found, saved: { ...saved, lostMarkers } };
}

/**
 * Extends a partition of a point by newer objects, and finds its missing offsets. Without `knownInvalidations`, it
 * lists the invalidations of the partition.
 */
export async function withNewestObjects(
  run: Pick<RestoreRun, 'ports' | 'calls' | 'retry'>,
  store: PointStore,
  inPoint: SavedPartition,
  knownInvalidations?: readonly Invalidation[],
): Promise<FoundPartition> {
  const prefix = partitionPrefix(store.clusterId, inPoint.topicId, inPoint.index);
  const listed = await run.retry(async () => {
    const all: ListedRemoteObject[] = [];
    for await (const page of run.calls.objects(prefix, 0, 1_000)) all.push(...page);
    return all;
  });
  // `isWhole` is false if the size of an object differs from the size in its key. That object is damaged.
  const objects = listed.filter(({ isWhole }) => isWhole);
  const { calls, ports } = run;
  const retry = <T>(work: () => Promise<T>): Promise<T> => run.retry(work);
  const invalidationStore = new InvalidationStore({
    calls,
    crc32c: ports.crc32c,
    clusterId: store.clusterId,
    retry,
  });
  const invalidations = knownInvalidations ?? (await invalidationStore.list(inPoint.topicId, inPoint.index));
  const saved = await extended(run, store, inPoint, { objects, invalidations });
  const { startOffset, filesOffset } = saved;
  const runs = runsOf(objects, saved.epochs as EpochStart[], startOffset).filter(
    ({ from }) => from < filesOffset,
  );
  // The gaps are the offsets before each run, and those between the last run and the point files.
  const missing = [...runs, { from: filesOffset }]
    .map(({ from }, at) => ({ from: runs[at - 1]?.end ?? inPoint.startOffset, end: from }))
    .filter(({ from, end }) => from < end);
  const highestEpoch = listed.reduce((highest, { leaderEpoch }) => Math.max(highest, leaderEpoch), -1);
  const endsLog = (object: RemoteObject): boolean =>
    object.endOffset === saved.endOffset &&
    validOffsets(object, saved.epochs as EpochStart[], startOffset)?.end === saved.endOffset;
  return {
    saved: { ...saved, startOffset: runs[0]?.from ?? filesOffset },
    lastObject: saved.files.length === 0 ? objects.find(endsLog) : undefined,
    highestEpoch,
    missing,
  };
}
