// Compares a tiered partition of a restore point with the objects that the bucket has now. This file lists and verifies the objects.
// `../rules/restore/log-extension.ts` decides which of them continue the log, and has an example.

import type { SavedPartition } from '../../../../common/protocol/generated/record/saved-partition.ts';
import { InvalidationStore } from '../../bucket/invalid/invalidation-store.ts';
import type { PointStore } from '../../bucket/points/point-store.ts';
import type { Invalidation } from '../../bucket/rules/invalidation.ts';
import { decodeTrailer } from '../../bucket/rules/object-format.ts';
import { partitionPrefix } from '../../bucket/rules/object-key.ts';
import { markersAfter } from '../../bucket/rules/open-transactions.ts';
import {
  coverageOf,
  extendedTo,
  type FoundPartition,
  isOfOtherHistory,
  newerObjects,
  type PartitionListing,
} from '../rules/restore/log-extension.ts';
import { listObjects } from './object-listings.ts';
import type { RestoreRun } from './restore-run.ts';

/** Extends a partition up to the newest intact object of its own history. */
async function extended(
  run: Pick<RestoreRun, 'ports' | 'calls' | 'retry'>,
  store: PointStore,
  saved: SavedPartition,
  listing: PartitionListing,
): Promise<SavedPartition> {
  for (const object of newerObjects(saved, listing)) {
    const trailer = await store.download(object.key, [object.dataBytes, object.trailerBytes], (bytes) =>
      decodeTrailer(bytes, object, run.ports.crc32c),
    );
    if (trailer !== undefined && isOfOtherHistory(saved, object, trailer.epochs, listing)) continue;
    // If the server ignores checksums, the leader may have stopped before it had verified its last upload.
    if (trailer === undefined || !(await store.isIntact(object))) {
      run.ports.logger.error('an object after the restore point is damaged', { key: object.key });
      continue;
    }
    const longer = extendedTo(saved, object, trailer.epochs, listing);
    if (longer !== undefined) return longer;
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
  const listed = await listObjects(run, prefix, 0);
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
  const highestEpoch = listed.reduce((highest, { leaderEpoch }) => Math.max(highest, leaderEpoch), -1);
  return { ...coverageOf(saved, inPoint, { objects, invalidations }), highestEpoch };
}
