// Compares the log of a replica with the objects of its partition. Objects have only committed records. So a replica that lacks the newest
// object must continue after it, or an unclean election would give up records that the bucket still has.
//
// For example, the log ends at 300, and objects have the offsets 0 to 499. The replica empties its disk and continues at 500.
//
// See `docs/internals/histories.md#rebuild-a-log`.

import type { LeaderEpoch, Offset } from '../../../../common/base/brand.ts';
import type { EpochStart } from '../../../../common/base/leader-epochs.ts';
import { ObjectStoreError } from '../../../../common/port/object-store.ts';
import type { BrokerPorts } from '../../../ports.ts';
import {
  lastRecordEpoch,
  type LogHistory,
  type ListedInvalidation,
} from '../../bucket/rules/invalidation.ts';
import { decodeTrailer, type ObjectTrailer } from '../../bucket/rules/object-format.ts';
import { partitionPrefix, type RemoteObject } from '../../bucket/rules/object-key.ts';
import { type GapEdge, gapEdges, runsOf, wasPassed } from '../../bucket/rules/object-runs.ts';
import { type LostMarker, markersAfter } from '../../bucket/rules/open-transactions.ts';
import type { PartitionLog } from '../../../log/partition-log.ts';
import type { BucketCalls } from '../../bucket/bucket-calls.ts';
import type { BucketCheck } from '../../bucket/bucket-check.ts';
import { downloadIntact } from '../../bucket/intact-download.ts';
import { listingLimits } from '../../bucket/rules/listing-limits.ts';
import { type ObjectChain, ObjectDigest } from '../rules/object-digest.ts';
import type { ObjectUploads } from '../upload/object-uploads.ts';
import type { InvalidationStore } from '../../bucket/invalid/invalidation-store.ts';
import { epochsFrom, importCandidate, rebuiltLog } from '../../bucket/rules/history/rebuilt-log.ts';

export interface ContinuationContext {
  readonly ports: Pick<BrokerPorts, 'crc32c' | 'logger'>;
  readonly calls: BucketCalls;
  readonly check: BucketCheck;
  readonly uploads: ObjectUploads;
  readonly invalidations: InvalidationStore;
  readonly clusterId: string;
}

/** Only the objects of the epochs from `firstEpoch` to `endEpoch - 1` belong to the partition. */
export interface ContinuedLog {
  readonly log: PartitionLog;
  readonly firstEpoch: number;
  readonly endEpoch: number;
}

/** The log that a replica has after it has skipped to the end of the objects. All its records are in the bucket. */
export interface Continuation {
  readonly startOffset: Offset;
  readonly endOffset: Offset;
  readonly epochs: readonly EpochStart[];
  /** They end the transactions that are open after the last object. */
  readonly lostMarkers: readonly LostMarker[];
}

export const historyOfLog = (log: PartitionLog): LogHistory => ({
  epochs: [...log.epochs.starts],
  startOffset: log.logStartOffset,
  endOffset: log.logEndOffset,
});

/**
 * True if the log lacks the records of the object below `end`. It is false if the log has records of a later epoch,
 * because the leader of that epoch had all valid records.
 */
function lacks(log: PartitionLog, { leaderEpoch }: RemoteObject, end: number): boolean {
  if (end <= log.logStartOffset) return false;
  const lastEpoch = lastRecordEpoch(historyOfLog(log));
  // An imported log may have records without leader epochs.
  const hasOtherEpoch = lastEpoch >= 0 && lastEpoch < leaderEpoch;
  return hasOtherEpoch || (lastEpoch <= leaderEpoch && log.logEndOffset < end);
}

/**
 * Resolves to undefined if the object is damaged. That can happen if its leader stopped before it had verified the
 * upload. `downloadIntact` repeats a download that has wrong bytes, because the damage may have happened in transit.
 */
async function trailerOfIntact(
  { calls, check, uploads, ports }: ContinuationContext,
  object: RemoteObject,
): Promise<ObjectTrailer | undefined> {
  const intact = await downloadIntact<ObjectTrailer>(object.key, async () => {
    const bytes = new Uint8Array(object.trailerBytes);
    await calls.get(object.key, object.dataBytes, bytes);
    const trailer = decodeTrailer(bytes, object, ports.crc32c);
    if (trailer === undefined) return { kind: 'wrong-bytes', checksum: ports.crc32c(bytes, 0, bytes.length) };
    // A server that verifies checksums has refused a damaged upload. On other servers, the whole object is read back.
    if (check.checksChecksums === true) return { kind: 'done', value: trailer };
    const checksum = await uploads.checksumOf(object);
    return checksum === object.crc ? { kind: 'done', value: trailer } : { kind: 'wrong-bytes', checksum };
  });
  if (intact === undefined)
    ports.logger.error('an object after the end of the log is damaged', { key: object.key });
  return intact;
}

/** Resolves to undefined without objects. */
async function digestOf(
  { clusterId, calls, invalidations }: ContinuationContext,
  { log, firstEpoch, endEpoch }: ContinuedLog,
  newestMax: number,
): Promise<ObjectDigest | undefined> {
  const prefix = partitionPrefix(clusterId, log.topicId, log.partition);
  const listNotes = (): Promise<ListedInvalidation[]> => invalidations.list(log.topicId, log.partition);
  let digest: ObjectDigest | undefined;
  let steps = 0;
  for await (const listed of calls.objectsInSteps(prefix, log.logStartOffset)) {
    // `isWhole` is false if the size of an object differs from the size in its key. That object is damaged.
    const objects = listed.filter(
      ({ isWhole, leaderEpoch }) => isWhole && firstEpoch <= leaderEpoch && leaderEpoch < endEpoch,
    );
    if (objects.length === 0) continue;
    digest ??= new ObjectDigest(await listNotes(), newestMax);
    digest.add(objects);
    steps++;
  }
  // The invalidations must be at least as new as the objects.
  if (steps > 1 && JSON.stringify(await listNotes()) !== JSON.stringify(digest!.invalidations))
    throw new ObjectStoreError('other', 'the invalidations have changed during the listing');
  return digest;
}

/**
 * For a log that stays as it is. Finds the markers of its open transactions that the newest object knows as ended. Otherwise the disk and the
 * bucket could give the same records different outcomes. Rejects with ObjectStoreError.
 */
export async function findLostMarkers(
  context: ContinuationContext,
  continued: ContinuedLog,
): Promise<LostMarker[]> {
  const { log } = continued;
  const newest = (await digestOf(context, continued, 1))?.newest[0];
  if (newest === undefined) return [];
  const { object, end } = newest;
  const isSameLog = lastRecordEpoch(historyOfLog(log)) === object.leaderEpoch && end <= log.logEndOffset;
  const trailer = isSameLog && end === object.endOffset ? await trailerOfIntact(context, object) : undefined;
  return (trailer === undefined ? [] : markersAfter(trailer, end)).filter(({ producerId }) => {
    const firstOffset = log.producers.get(producerId)?.currentTxnFirstOffset ?? -1;
    return firstOffset >= 0 && firstOffset < end;
  });
}

/** Finds the last gap that a deletion has left. `epochs` are those of the newest trailer, and begin at the log start of its leader. */
async function lastPassedGap(
  context: ContinuationContext,
  edges: readonly GapEdge<ObjectChain>[],
  epochs: readonly EpochStart[],
  invalidations: readonly ListedInvalidation[],
): Promise<number | undefined> {
  for (const edge of edges) {
    if (wasPassed(edge, 0, invalidations)) return edge.offset;
    if (!wasPassed(edge, epochs[0]?.startOffset ?? 0, [])) continue;
    // An imported log may never have had epochs for its first records. Nobody has deleted those.
    const trailer = await trailerOfIntact(context, edge.object.last);
    if (trailer !== undefined && trailer.epochs.length > 0) return edge.offset;
  }
  return undefined;
}

/**
 * Finds where the log must continue. Resolves to undefined if the log stays as it is. Rejects with ObjectStoreError.
 */
export async function findContinuation(
  context: ContinuationContext,
  continued: ContinuedLog,
  newestMax: number = listingLimits.pageKeys,
): Promise<Continuation | undefined> {
  const { log, endEpoch } = continued;
  const digest = await digestOf(context, continued, newestMax);
  if (digest === undefined) return undefined;
  const { chains: objects, invalidations } = digest;
  for (const { object, end } of digest.newest) {
    if (!lacks(log, object, end)) return undefined;
    const trailer = await trailerOfIntact(context, object);
    if (trailer === undefined) continue;
    const inTrailer = trailer.epochs.filter(({ startOffset }) => startOffset < end);
    const rebuilt = rebuiltLog(historyOfLog(log), object, inTrailer, objects);
    const before = importCandidate(log.logStartOffset, rebuilt, objects, invalidations);
    const isImported = before && (await trailerOfIntact(context, before.last))?.epochs.length === 0;
    const start = isImported ? log.logStartOffset : rebuilt.startOffset;
    const history = [...rebuilt.epochs, { epoch: endEpoch as LeaderEpoch, startOffset: end as Offset }];
    const edges = gapEdges(objects, history, { from: start, end });
    const passed = await lastPassedGap(context, edges, inTrailer, invalidations);
    // The log will start at the first run, because the former leader has deleted the objects before it.
    const runs = runsOf(objects, history, passed ?? start);
    if (runs.length === 0) continue;
    // If a gap between the runs has records that this disk still has, the log stays as it is. The later objects then
    // become invalid, and can be exported.
    const hasLastCopy = runs
      .slice(1)
      .some(
        ({ from }, at) => Math.max(runs[at]!.end, log.localStartOffset) < Math.min(from, log.logEndOffset),
      );
    if (hasLastCopy) return undefined;
    const lostMarkers = end === object.endOffset ? markersAfter(trailer, end) : [];
    const epochs = epochsFrom(runs[0]!.from, rebuilt.epochs);
    return { startOffset: runs[0]!.from as Offset, endOffset: end as Offset, epochs, lostMarkers };
  }
  return digest.isCut ? findContinuation(context, continued, 8 * newestMax) : undefined;
}
