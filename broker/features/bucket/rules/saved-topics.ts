// The topics of restore points: which ones a point has, and which points stay because they are the last ones with a topic.
//
// See `docs/internals/object-storage.md#the-restore-of-one-topic`.

import { offset, type TopicId } from '../../../../common/base/brand.ts';
import { removeTopicRecord } from '../../../../common/protocol/generated/record/remove-topic-record.ts';
import { deletionOf, isDeleted, oldestFirst } from '../../../core/metadata/deleted-topics.ts';
import { MetadataDelta } from '../../../core/metadata/delta.ts';
import type { MetadataImage } from '../../../core/metadata/image.ts';
import {
  forgottenRestoreRecords,
  isRestoring,
  topicRestoresIn,
} from '../../../core/metadata/feature-records/topic-restores.ts';
import { type RestorePoint, imageOf } from './point-format.ts';
import type { ListedPoint } from './point-key.ts';
import { newestRecordMs, type PointWriter } from './point-writer.ts';

export interface SavedTopic {
  readonly topicId: TopicId;
  /** For a deleted topic, its name before the deletion. */
  readonly name: string;
  readonly isDeleted: boolean;
  readonly partitions: number;
  /** The end offset minus the start offset, summed over all partitions. */
  readonly offsets: number;
  /** True if tiered objects have some of these offsets, or had earlier ones at the cut. */
  readonly hasObjects: boolean;
  /** See `newestRecordMs`. */
  readonly newestMs: number;
}

export interface PointTopics {
  /** The key of the point, and the fields that a listing of the bucket tells. */
  readonly listed: ListedPoint;
  readonly topics: readonly SavedTopic[];
}

/** Live topics come first, then the deleted ones, newest deletion first. */
export function savedTopicsOf(point: RestorePoint, writer: PointWriter | undefined): SavedTopic[] {
  const { topics } = imageOf(point.metadata);
  const saved = Map.groupBy(point.partitions, ({ topicId }) => topicId);
  return [...topics.visibleByName.values(), ...oldestFirst(topics.deleted.values()).toReversed()].map(
    (topic) => ({
      topicId: topic.id,
      name: isDeleted(topic) ? deletionOf(topic).name : topic.name,
      isDeleted: isDeleted(topic),
      partitions: topic.partitions.length,
      offsets: (saved.get(topic.id) ?? []).reduce((sum, one) => sum + one.endOffset - one.startOffset, 0),
      hasObjects: (saved.get(topic.id) ?? []).some(
        (one) => one.startOffset < one.filesOffset || one.startAtCut >= 0,
      ),
      newestMs: newestRecordMs(point.timeMs, writer, saved.get(topic.id) ?? []),
    }),
  );
}

/**
 * Returns each point that is the last one to have some topic, except the newest point. `points` must be sorted, oldest
 * first.
 */
export function lastPointsOfTopics(points: readonly PointTopics[]): ListedPoint[] {
  const later = new Set(points.at(-1)?.topics.map(({ topicId }) => topicId));
  const last: ListedPoint[] = [];
  for (const { listed, topics } of points.toReversed()) {
    if (topics.some(({ topicId }) => !later.has(topicId))) last.push(listed);
    for (const { topicId } of topics) later.add(topicId);
  }
  return last;
}

/**
 * Removes the topic restores and their half-filled topics from the metadata, because a restore point must not have
 * them.
 */
export function withoutTopicRestores(image: MetadataImage): MetadataImage {
  const restores = topicRestoresIn(image);
  if (restores.length === 0) return image;
  const delta = new MetadataDelta(image);
  const at = offset(image.lastContainedOffset + 1);
  for (const { name } of restores)
    for (const record of forgottenRestoreRecords(image, name)) delta.apply(record, at);
  for (const { id: topicId } of [...image.topics.deleted.values()].filter(isRestoring))
    delta.apply({ type: 'RemoveTopicRecord', value: removeTopicRecord({ topicId }) }, at);
  return delta.toImage();
}
