// Plans the cleanups of the active controller. Each one deletes the objects that one removal note in the metadata names: those of a purged
// topic, or of the partitions that a fold has removed. A delayed put may still arrive, so the note ends only when a repeated cleanup finds nothing.

import type { MetadataImage } from '../../../core/metadata/image.ts';
import { logPrefixNoteOf, invalidationOf, type ListedInvalidation, type EpochRange } from './invalidation.ts';
import type { TopicId } from '../../../../common/base/brand.ts';
import { type Removal, removalsIn } from '../../../core/metadata/feature-records/removals.ts';
import { storedTopic } from '../../../core/metadata/topics.ts';
import { bucketLimits } from '../../../limits.ts';

export interface Cleanup extends Removal {
  /** A monotonic time. */
  dueAt: number;
  /** `noting`: the objects that must be kept still need their notes in the bucket. */
  stage: 'noting' | 'first' | 'repeated';
}

/** The numbers of objects that a cleanup has found. */
export interface CleanupResult {
  deleted: number;
  kept: number;
}

const topicFolder = /^([\w-]{22})\/$/;

/** Makes `cleanups` match the notes of the metadata. A note with a new cause begins again. */
export function followRemovals(
  cleanups: Map<TopicId, Cleanup>,
  removals: ReadonlyMap<TopicId, Removal['cause']>,
  dueAt: number,
): void {
  for (const { topicId, cause } of cleanups.values())
    if (removals.get(topicId) !== cause) cleanups.delete(topicId);
  for (const [topicId, cause] of removals)
    if (!cleanups.has(topicId)) cleanups.set(topicId, { topicId, cause, dueAt, stage: 'noting' });
}

/** Tells if the note may leave the metadata, and when the next cleanup is due if it does not. */
export function afterCleanup(
  stage: Cleanup['stage'],
  { deleted, kept }: CleanupResult,
  keepMs: number,
): { readonly endsNote: boolean; readonly restMs: number } {
  return {
    endsNote: stage === 'repeated' && deleted + kept === 0,
    restMs: Math.min(kept > 0 ? keepMs : Infinity, bucketLimits.lateRequestMs),
  };
}

/** True while one of the invalidations of its partition keeps the object, or its first records. `now` is a wall-clock time. */
export const isWithinPeriod = (
  object: EpochRange,
  known: readonly ListedInvalidation[],
  now: number,
  keepMs: number,
): boolean =>
  [invalidationOf(object, known), logPrefixNoteOf(object, known)].some(
    (one) => one !== undefined && now < one.sinceMs + keepMs,
  );

/** True if a folder of the cluster is named after a topic id that the metadata knows neither as a topic nor from a note. */
export function isUnknownTopicFolder(image: MetadataImage, folder: string): boolean {
  const id = topicFolder.exec(folder)?.[1] as TopicId | undefined;
  return id !== undefined && storedTopic(image.topics, id) === undefined && !removalsIn(image).has(id);
}
