// Finds the objects and the copies that invalidations have made invalid. It needs only the bucket, so commands use it
// without a cluster.
//
// An unclean election or a restore can give up records that the bucket still has. This folder keeps them for
// `caudal.kept.records.ms`, so that an administrator can export them:
//
//   unclean-recoveries.ts, or a restore --> invalidation in the bucket (invalidation-store.ts)
//                                              |--> kept-objects.ts     the leader keeps the objects
//                                              |--> invalid-review.ts   the controller reports them, and keeps their points
//                                              +--> invalid-records.ts  `caudal restore export` reads them
//
// - An *invalidation* is a note in the bucket that an unclean election or a restore has removed records from a log.
//   Objects with those records are *invalid*, and are kept for a period, so that they can be exported.
// - A *copy* is a file of a restore point with batches that no object of tiered storage has.

import type {
  SavedPartition,
  SavedPartitionFile,
} from '../../../../common/protocol/generated/record/saved-partition.ts';
import {
  headNoteOf,
  invalidationOf,
  type EpochRange,
  invalidFrom,
  type ListedInvalidation,
} from '../rules/invalidation.ts';
import { partitionPrefix, type RemoteObject } from '../rules/object-key.ts';
import { partitionKey, type RestorePoint } from '../rules/point-format.ts';
import { pointFileKey, type ListedPoint } from '../rules/point-key.ts';
import type { KeepingReason } from '../../../core/removal/reasons.ts';
import { processInParallel } from '../../../../common/flow/parallel-work.ts';
import type { BucketCalls } from '../bucket-calls.ts';
import type { PointStore } from '../points/point-store.ts';

export interface PointWithContent {
  readonly listed: ListedPoint;
  readonly point: RestorePoint;
}

/** The records of one leader epoch in a copy. */
export interface CopyRange extends EpochRange {
  readonly copy: SavedPartitionFile;
}

/** The invalid records of one leader epoch in an object or a copy. */
export interface InvalidObject {
  readonly key: string;
  /** The invalidation that applies. It names the partition and the period. */
  readonly invalidation: ListedInvalidation;
  readonly reason: KeepingReason;
  readonly leaderEpoch: number;
  readonly from: number;
  readonly end: number;
  readonly source:
    | { readonly kind: 'object'; readonly object: RemoteObject }
    /** `point` is the newest restore point that has the copy, and `saved` is the partition in that point. */
    | {
        readonly kind: 'copy';
        readonly copy: SavedPartitionFile;
        readonly point: ListedPoint;
        readonly saved: SavedPartition;
      };
}

export interface InvalidSearch {
  readonly calls: BucketCalls;
  readonly clusterId: string;
  readonly retry: <T>(work: () => Promise<T>) => Promise<T>;
  readonly invalidations: readonly ListedInvalidation[];
  /** The restore points whose copies are searched, oldest first. */
  readonly points: readonly PointWithContent[];
  /**
   * If this is false for all invalidations of a partition, its objects are not listed. Its copies are still searched.
   */
  readonly mayHaveObjects?: (invalidation: ListedInvalidation) => boolean;
}

const listingsInFlight = 16;

/** Downloads the points, and leaves out the damaged ones. */
export async function readPoints(
  store: PointStore,
  points: readonly ListedPoint[],
): Promise<PointWithContent[]> {
  const intact: PointWithContent[] = [];
  for (const listed of points) {
    const point = await store.read(listed);
    if (point !== undefined) intact.push({ listed, point });
  }
  return intact;
}

/**
 * Splits the copies of a partition by leader epoch. Records below the log start offset were deleted, and are left out.
 */
export function pointFileRanges({ files, epochs, startOffset }: SavedPartition): CopyRange[] {
  return files.flatMap((copy) => {
    const first = Math.max(copy.baseOffset, startOffset);
    const starts = epochs.map((start) => start.startOffset).filter((at) => first < at && at < copy.endOffset);
    return [first, ...starts].map((baseOffset, at) => ({
      copy,
      baseOffset,
      endOffset: starts[at] ?? copy.endOffset,
      leaderEpoch: epochs.findLast((start) => start.startOffset <= baseOffset)?.epoch ?? 0,
    }));
  });
}

function invalidPart(
  range: EpochRange,
  invalidations: readonly ListedInvalidation[],
): Omit<InvalidObject, 'key' | 'source'> | undefined {
  const invalidation = invalidationOf(range, invalidations);
  return (
    invalidation && {
      invalidation,
      reason: invalidation.removed?.reason ?? 'superseded-history',
      leaderEpoch: range.leaderEpoch,
      from: invalidFrom(invalidation, range),
      end: range.endOffset,
    }
  );
}

/** The first records of an object, which the start of a mirrored log has passed. Those from `invalidOffset` on have a part of their own. */
function keptHead(
  object: RemoteObject,
  invalidations: readonly ListedInvalidation[],
  invalidOffset = Infinity,
): Omit<InvalidObject, 'key' | 'source'> | undefined {
  const { leaderEpoch, baseOffset: from } = object;
  const invalidation = headNoteOf(object, invalidations);
  if (invalidation?.removed === undefined || invalidOffset <= from) return undefined;
  const { reason, end } = invalidation.removed;
  return { invalidation, reason, leaderEpoch, from, end: Math.min(end, invalidOffset) };
}

/** True if the object has later records, which the same note does not keep. */
export const isHead = ({ source, end }: InvalidObject): boolean =>
  source.kind === 'object' && end < source.object.endOffset;

function invalidCopies(
  { clusterId, points }: InvalidSearch,
  invalidationsByPartition: ReadonlyMap<string, readonly ListedInvalidation[]>,
): InvalidObject[] {
  const found = new Map<string, InvalidObject>();
  for (const { listed, point } of points)
    for (const saved of point.partitions) {
      const invalidations = invalidationsByPartition.get(partitionKey(saved));
      if (invalidations === undefined) continue;
      for (const range of pointFileRanges(saved)) {
        const part = invalidPart(range, invalidations);
        if (part === undefined) continue;
        const key = pointFileKey(clusterId, saved, range.copy);
        const source = { kind: 'copy', copy: range.copy, point: listed, saved } as const;
        found.set(`${key} ${range.leaderEpoch}`, { ...part, key, source });
      }
    }
  return [...found.values()];
}

/** `invalidations` belong to one partition. */
async function invalidObjectsOf(
  { calls, clusterId }: InvalidSearch,
  invalidations: readonly ListedInvalidation[],
): Promise<InvalidObject[]> {
  const prefix = partitionPrefix(clusterId, invalidations[0]!.topicId, invalidations[0]!.index);
  const found: InvalidObject[] = [];
  const lowestOffset = Math.min(...invalidations.map(({ offset }) => offset));
  for await (const page of calls.objects(prefix, lowestOffset, 1_000))
    for (const object of page) {
      const part = invalidPart(object, invalidations);
      for (const one of [keptHead(object, invalidations, part?.from), part])
        if (one !== undefined) found.push({ ...one, key: object.key, source: { kind: 'object', object } });
    }
  return found;
}

/** The result is sorted by topic id, partition, leader epoch and offset. Rejects with ObjectStoreError. */
export async function findInvalidObjects(search: InvalidSearch): Promise<InvalidObject[]> {
  const invalidationsByPartition = Map.groupBy(search.invalidations, partitionKey);
  const found = invalidCopies(search, invalidationsByPartition);
  const { mayHaveObjects = () => true } = search;
  await processInParallel(
    invalidationsByPartition.values().filter((invalidations) => invalidations.some(mayHaveObjects)),
    () => listingsInFlight,
    async (invalidations) => {
      for (const one of await search.retry(() => invalidObjectsOf(search, invalidations))) found.push(one);
    },
  );
  const byText = (left: string, right: string): number => Number(left > right) - Number(left < right);
  return found.sort(
    (left, right) =>
      byText(left.invalidation.topicId, right.invalidation.topicId) ||
      left.invalidation.index - right.invalidation.index ||
      left.leaderEpoch - right.leaderEpoch ||
      left.from - right.from ||
      byText(left.key, right.key),
  );
}

/**
 * `caudal kept destroy` replaces a copy by an empty object, so that it differs from a lost one. `copies` has the sizes of
 * all copies, by key.
 */
export const withoutDestroyed = (
  found: readonly InvalidObject[],
  copies: ReadonlyMap<string, number>,
): InvalidObject[] => found.filter(({ key }) => copies.get(key) !== 0);
