// Decides which records of an object or a point file are invalid.
//
// - An *invalidation* is a note in the bucket that records have left a log (`invalidation.ts`). Those records are *invalid*.
// - A *point file* is a file of a restore point with batches that no object of tiered storage has.
//
// For example, an object has the offsets 100 to 199. A mirror moves the log start to 120, and an unclean election ends the epoch at
// 180. The object then has two parts that are kept: the *head* from 100 to 119, and the invalid records from 180 to 199.

import type {
  SavedPartition,
  SavedPartitionFile,
} from '../../../../common/protocol/generated/record/saved-partition.ts';
import type { KeepingReason } from '../../../core/removal/reasons.ts';
import {
  headNoteOf,
  invalidationOf,
  type EpochRange,
  invalidFrom,
  type ListedInvalidation,
} from './invalidation.ts';
import type { RemoteObject } from './object-key.ts';
import { partitionKey, type RestorePoint } from './point-format.ts';
import { pointFileKey, type ListedPoint } from './point-key.ts';

export interface PointWithContent {
  readonly listed: ListedPoint;
  readonly point: RestorePoint;
}

/** The records of one leader epoch in a point file. */
export interface PointFileRange extends EpochRange {
  readonly pointFile: SavedPartitionFile;
}

/** The invalid records of one leader epoch in an object or a point file. */
export interface InvalidObject {
  readonly key: string;
  /** The invalidation that applies. It names the partition and the period. */
  readonly invalidation: ListedInvalidation;
  readonly reason: KeepingReason;
  readonly leaderEpoch: number;
  readonly from: number;
  readonly end: number;
  readonly stored:
    | { readonly kind: 'object'; readonly object: RemoteObject }
    /** `point` is the newest restore point that has the point file, and `saved` is the partition in that point. */
    | {
        readonly kind: 'point-file';
        readonly pointFile: SavedPartitionFile;
        readonly point: ListedPoint;
        readonly saved: SavedPartition;
      };
}

/**
 * Splits the point files of a partition by leader epoch. Records below the log start offset were deleted, and are left out.
 */
export function pointFileRanges({ files, epochs, startOffset }: SavedPartition): PointFileRange[] {
  return files.flatMap((pointFile) => {
    const first = Math.max(pointFile.baseOffset, startOffset);
    const starts = epochs
      .map((start) => start.startOffset)
      .filter((at) => first < at && at < pointFile.endOffset);
    return [first, ...starts].map((baseOffset, at) => ({
      pointFile,
      baseOffset,
      endOffset: starts[at] ?? pointFile.endOffset,
      leaderEpoch: epochs.findLast((start) => start.startOffset <= baseOffset)?.epoch ?? 0,
    }));
  });
}

function invalidPart(
  range: EpochRange,
  invalidations: readonly ListedInvalidation[],
): Omit<InvalidObject, 'key' | 'stored'> | undefined {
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
): Omit<InvalidObject, 'key' | 'stored'> | undefined {
  const { leaderEpoch, baseOffset: from } = object;
  const invalidation = headNoteOf(object, invalidations);
  if (invalidation?.removed === undefined || invalidOffset <= from) return undefined;
  const { reason, end } = invalidation.removed;
  return { invalidation, reason, leaderEpoch, from, end: Math.min(end, invalidOffset) };
}

/** Returns at most two parts: a kept head, and the records that have left the log. `invalidations` belong to the partition of the object. */
export function invalidPartsOf(
  object: RemoteObject,
  invalidations: readonly ListedInvalidation[],
): InvalidObject[] {
  const part = invalidPart(object, invalidations);
  return [keptHead(object, invalidations, part?.from), part]
    .filter((one) => one !== undefined)
    .map((one) => ({ ...one, key: object.key, stored: { kind: 'object', object } }));
}

/** True if the object has later records, which the same note does not keep. */
export const isHead = ({ stored, end }: InvalidObject): boolean =>
  stored.kind === 'object' && end < stored.object.endOffset;

/** `points` are sorted, oldest first. */
export function invalidPointFiles(
  clusterId: string,
  points: readonly PointWithContent[],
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
        const key = pointFileKey(clusterId, saved, range.pointFile);
        const stored = { kind: 'point-file', pointFile: range.pointFile, point: listed, saved } as const;
        found.set(`${key} ${range.leaderEpoch}`, { ...part, key, stored });
      }
    }
  return [...found.values()];
}

/**
 * `caudal kept destroy` replaces a point file by an empty object, so that it differs from a lost one. `pointFiles` has the sizes of
 * all point files, by key.
 */
export const withoutDestroyed = (
  found: readonly InvalidObject[],
  pointFiles: ReadonlyMap<string, number>,
): InvalidObject[] => found.filter(({ key }) => pointFiles.get(key) !== 0);
