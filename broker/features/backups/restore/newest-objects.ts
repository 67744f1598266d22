// Compares a tiered partition of a restore point with the objects that the bucket has now. This file lists and verifies the objects.
// `../rules/restore/log-extension.ts` decides which of them continue the log, and has an example.

import { processInParallel } from '../../../../common/flow/parallel-work.ts';
import type { EpochStart } from '../../../../common/base/leader-epochs.ts';
import { InvalidationStore } from '../../bucket/invalid/invalidation-store.ts';
import type { PointStore } from '../../bucket/points/point-store.ts';
import type { Invalidation } from '../../bucket/rules/invalidation.ts';
import { decodeTrailer, type ObjectTrailer } from '../../bucket/rules/object-format.ts';
import { partitionPrefix, type RemoteObject } from '../../bucket/rules/object-key.ts';
import { markersAfter } from '../../bucket/rules/open-transactions.ts';
import { validOffsets } from '../../bucket/rules/valid-offsets.ts';
import {
  coverageOf,
  extendedTo,
  type FoundPartition,
  newerObjects,
  type PartitionListing,
  comparedOffsets,
  mayExtend,
  unusedOffsets,
} from '../rules/restore/log-extension.ts';
import { listObjects, objectsOf } from './object-listings.ts';
import type { RestoreRun } from './restore-run.ts';
import type { SavedLog } from '../../bucket/rules/points/saved-log-format.ts';
import { edgesOf } from '../../bucket/rules/points/file-ranges.ts';
import { importCandidate, type RebuiltLog, rebuiltLog } from '../../bucket/rules/history/rebuilt-log.ts';

interface ObjectSearch {
  readonly knownInvalidations?: readonly Invalidation[];
  readonly endsAtPoint?: boolean;
  /** The log ends at the point if the newer objects would add a transaction. */
  readonly addsNoTransaction?: boolean;
}

const trailersInFlight = 8;

/** Yields the objects that may extend the log, newest first. Each comes with a listing in which it has its own entry. */
async function* candidates(
  run: Pick<RestoreRun, 'calls' | 'retry'>,
  prefix: string,
  saved: SavedLog,
  all: PartitionListing,
): AsyncGenerator<{ object: RemoteObject; listing: PartitionListing }> {
  for (const entry of newerObjects(saved, all)) {
    const objects = await objectsOf(run, prefix, entry);
    const listing = { ...all, objects: all.objects.toSpliced(all.objects.indexOf(entry), 1, ...objects) };
    for (const object of newerObjects(saved, { ...all, objects })) yield { object, listing };
  }
}

const trailerOf = (
  { ports }: Pick<RestoreRun, 'ports'>,
  store: PointStore,
  object: RemoteObject,
): Promise<ObjectTrailer | undefined> =>
  store.download(object.key, [object.dataBytes, object.trailerBytes], (bytes) =>
    decodeTrailer(bytes, object, ports.crc32c),
  );

/** Lets `rebuilt` begin earlier, as far as older objects are left and are proven to belong to it. */
async function withEarlierObjects(
  run: Pick<RestoreRun, 'ports' | 'calls' | 'retry'>,
  store: PointStore,
  { base, objects }: { readonly base: SavedLog; readonly objects: PartitionListing['objects'] },
  rebuilt: RebuiltLog,
): Promise<RebuiltLog> {
  const { startOffset, epochs } = rebuilt;
  if (
    !objects.some((one) => Math.max(one.baseOffset, base.startOffset) < Math.min(one.endOffset, startOffset))
  )
    return rebuilt;
  // The first object of an epoch has the trailer that reaches back furthest.
  const entry = objects.find(({ leaderEpoch }) => leaderEpoch === epochs[0]!.epoch);
  const prefix = partitionPrefix(store.clusterId, base.topicId, base.index);
  const oldest = entry && (await objectsOf(run, prefix, entry))[0];
  const earlier = (oldest && (await trailerOf(run, store, oldest))?.epochs) ?? [];
  if (earlier.length < 2 || earlier.at(-1)!.epoch !== epochs[0]!.epoch) return rebuilt;
  const longer = rebuiltLog(base, oldest!, [...earlier, ...epochs.slice(1)], objects);
  return withEarlierObjects(run, store, { base, objects }, longer);
}

/** Extends a partition up to the newest intact object of its own history. */
async function extended(
  run: Pick<RestoreRun, 'ports' | 'calls' | 'retry'>,
  store: PointStore,
  inPoint: SavedLog,
  all: PartitionListing,
): Promise<Omit<FoundPartition, 'highestEpoch'>> {
  const prefix = partitionPrefix(store.clusterId, inPoint.topicId, inPoint.index);
  let saved = inPoint;
  let found = coverageOf(saved, inPoint, all);
  // A longer log may share an epoch with a trailer that was passed before, so the search repeats.
  for (;;) {
    const base = saved;
    let hasPassed = false;
    for await (const { object, listing } of candidates(run, prefix, base, all)) {
      const trailer = await trailerOf(run, store, object);
      const rebuilt = trailer && rebuiltLog(base, object, trailer.epochs, all.objects);
      if (rebuilt !== undefined && !mayExtend(inPoint, object, rebuilt)) {
        hasPassed = true;
        continue;
      }
      // If the server ignores checksums, the leader may have stopped before it had verified its last upload.
      if (rebuilt === undefined || !(await store.isIntact(object))) {
        if (base === inPoint)
          run.ports.logger.error('an object after the restore point is damaged', { key: object.key });
        continue;
      }
      const log = await withEarlierObjects(run, store, { base, objects: all.objects }, rebuilt);
      const before = importCandidate(base.startOffset, log, all.objects, all.invalidations);
      const isImported = before && (await trailerOf(run, store, before))?.epochs.length === 0;
      saved = extendedTo(inPoint, object, isImported ? { ...log, startOffset: base.startOffset } : log);
      found = coverageOf(saved, inPoint, listing, isImported ? 0 : trailer?.epochs[0]?.startOffset);
      break;
    }
    if (!hasPassed || saved === base) return { ...found, unused: unusedOffsets(saved, all) };
  }
}

/**
 * True if the objects that extend `inPoint` to `saved` may bring a part of a transaction. It reads their trailers until one says so.
 * The records of a damaged object cannot be read, so it brings none.
 */
export async function addsTransactions(
  run: Pick<RestoreRun, 'ports' | 'calls' | 'retry'>,
  store: PointStore,
  inPoint: SavedLog,
  saved: SavedLog,
): Promise<boolean> {
  const from = inPoint.endOffset;
  if (saved.endOffset <= from) return false;
  let isFound = false;
  const prefix = partitionPrefix(store.clusterId, inPoint.topicId, inPoint.index);
  const check = async (object: RemoteObject): Promise<void> => {
    if (isFound || validOffsets(object, saved.epochs as EpochStart[], from) === undefined) return;
    const { hasTransactions = false, open = [] } = (await trailerOf(run, store, object)) ?? {};
    // An object may lie between the records and the marker of a transaction that was open at the cut.
    if (hasTransactions || open.length > 0) isFound = true;
  };
  for (const entry of (await listObjects(run, prefix, { from, edges: [] })).objects)
    if (!isFound) await processInParallel(await objectsOf(run, prefix, entry), () => trailersInFlight, check);
  return isFound;
}

/** Adds the markers that the log lacks if it ends with an object. Point files reach up to the high watermark, and so have these markers. */
export async function withLostMarkers(
  run: Pick<RestoreRun, 'ports'>,
  store: PointStore,
  found: FoundPartition,
): Promise<FoundPartition> {
  const { saved, lastObject: last } = found;
  const trailer = last && (await trailerOf(run, store, last));
  const lostMarkers = trailer === undefined ? [] : markersAfter(trailer, saved.endOffset);
  return { ...found, saved: { ...saved, lostMarkers } };
}

/**
 * Extends a partition of a point by newer objects, and finds its missing offsets. Without `knownInvalidations`, it
 * lists the invalidations of the partition. With `endsAtPoint`, it only finds the missing offsets.
 */
export async function withNewestObjects(
  run: Pick<RestoreRun, 'ports' | 'calls' | 'retry'>,
  store: PointStore,
  inPoint: SavedLog,
  { knownInvalidations, endsAtPoint = false, addsNoTransaction = false }: ObjectSearch = {},
): Promise<FoundPartition> {
  const prefix = partitionPrefix(store.clusterId, inPoint.topicId, inPoint.index);
  const { calls, ports } = run;
  const retry = <T>(work: () => Promise<T>): Promise<T> => run.retry(work);
  const invalidationStore = new InvalidationStore({
    calls,
    crc32c: ports.crc32c,
    clusterId: store.clusterId,
    retry,
  });
  const listNotes = async (): Promise<readonly Invalidation[]> =>
    knownInvalidations ?? invalidationStore.list(inPoint.topicId, inPoint.index);
  // A leader writes its notes before its objects, so they are listed last. But their offsets must be known before.
  for (let invalidations = await listNotes(); ;) {
    const edges = comparedOffsets(inPoint, invalidations);
    const { objects, highestEpoch } = await listObjects(run, prefix, { from: 0, edges });
    invalidations = await listNotes();
    if (!edgesOf(invalidations).every((offset) => edges.includes(offset))) continue;
    const all = { objects, invalidations };
    const found = endsAtPoint ? undefined : await extended(run, store, inPoint, all);
    if (
      found === undefined ||
      (addsNoTransaction && (await addsTransactions(run, store, inPoint, found.saved)))
    )
      return { ...coverageOf(inPoint, inPoint, all), highestEpoch };
    return { ...found, highestEpoch };
  }
}
