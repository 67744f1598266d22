// Decides which partitions a restored broker downloads, and in which order.

import type { BrokerId } from '../../../../../common/base/brand.ts';
import { awaitsDownload, restoreStateOf } from '../../../../core/metadata/feature-records/restore-state.ts';
import type { MetadataImage } from '../../../../core/metadata/image.ts';
import { storedTopic } from '../../../../core/metadata/topics.ts';
import { clusterPrefix } from '../../../bucket/rules/object-key.ts';
import type { RestorePoint } from '../../../bucket/rules/point-format.ts';
import { hasObjects } from '../saved-log.ts';
import type { SavedLog } from '../../../bucket/rules/points/saved-log-format.ts';

/** True for a clone without a bucket: its plan is a restore point of its origin. */
export function readsFromOrigin(image: MetadataImage): boolean {
  const { cloneOf, plan } = restoreStateOf(image);
  return cloneOf !== '' && plan.startsWith(clusterPrefix(cloneOf));
}

/** A clone without a bucket has stored no plan. So its broker adds the new leader epochs of its metadata to the point of the origin. */
export function planFromOrigin(point: RestorePoint, image: MetadataImage): RestorePoint {
  const partitions = point.partitions.map((saved) => {
    const epoch = storedTopic(image.topics, saved.topicId)?.partitions[saved.index]?.leaderEpoch ?? 0;
    return { ...saved, epochs: [...saved.epochs, { epoch, startOffset: saved.endOffset }] };
  });
  // The origin deletes point files sooner than objects, so partitions that have only point files come first.
  return {
    ...point,
    partitions: partitions.toSorted((left, right) => Number(hasObjects(left)) - Number(hasObjects(right))),
  };
}

/** The partitions whose replica on this broker is still in the bucket. */
export const awaitedPartitions = (plan: RestorePoint, image: MetadataImage, nodeId: BrokerId): SavedLog[] =>
  plan.partitions.filter(({ topicId, index }) => {
    const partition = storedTopic(image.topics, topicId)?.partitions[index];
    return partition !== undefined && awaitsDownload(partition, nodeId);
  });
