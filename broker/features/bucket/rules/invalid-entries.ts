// Joins invalid objects into the entries that `caudal kept` and the metrics show, beside the entries of the disks.
//
// See `docs/internals/histories.md`.

import type { TopicId } from '../../../../common/base/brand.ts';
import { keptUntil } from './invalidation.ts';
import type { KeepingReason } from '../../../core/removal/reasons.ts';
import type { InvalidObject } from './invalid-parts.ts';

/** The objects of one partition with the same invalidation and leader epoch. */
export interface BucketEntry {
  /** Unique within the partition. A change of the period does not change it. */
  readonly id: string;
  readonly topicId: TopicId;
  readonly partition: number;
  readonly leaderEpoch: number;
  readonly startOffset: number;
  readonly endOffset: number;
  /** -1 if it has only point files, whose keys have no time. */
  readonly maxTimestamp: number;
  readonly bytes: number;
  readonly reason: KeepingReason;
  readonly deservesAlert: boolean;
  readonly keptAtMs: number;
  readonly untilMs: number;
  /** Sorted by offset. */
  readonly objects: readonly InvalidObject[];
}

/** The start of a mirror's source moves all the time. */
export const deservesAlert = ({ reason }: InvalidObject): boolean => reason !== 'source-start';

const idOf = ({ invalidation, leaderEpoch }: InvalidObject): string =>
  `${leaderEpoch}-${invalidation.offset}-${invalidation.sinceMs}`;

function entryOf(objects: readonly InvalidObject[], keepMs: number): BucketEntry {
  const first = objects[0]!;
  const { invalidation, leaderEpoch, from, reason } = first;
  let endOffset = from;
  let maxTimestamp = -1;
  let bytes = 0;
  for (const { stored, end } of objects) {
    endOffset = Math.max(endOffset, end);
    if (stored.kind === 'object') maxTimestamp = Math.max(maxTimestamp, stored.object.maxTimestamp);
    bytes += stored.kind === 'object' ? stored.object.dataBytes : stored.pointFile.bytes;
  }
  return {
    id: idOf(first),
    topicId: invalidation.topicId,
    partition: invalidation.index,
    leaderEpoch,
    startOffset: from,
    endOffset,
    maxTimestamp,
    bytes,
    reason,
    deservesAlert: deservesAlert(first),
    keptAtMs: invalidation.sinceMs,
    untilMs: keptUntil(invalidation.sinceMs, keepMs),
    objects,
  };
}

/** `found` has the order of `findInvalidObjects`. */
export function bucketEntries(found: readonly InvalidObject[], keepMs: number): BucketEntry[] {
  const groups = Map.groupBy(
    found,
    (one) => `${one.invalidation.topicId} ${one.invalidation.index} ${idOf(one)}`,
  );
  return Array.from(groups.values(), (objects) => entryOf(objects, keepMs));
}
