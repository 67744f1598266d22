// Plans the restore of one topic: chooses the point, and finds out which offsets of each partition the bucket still has. It changes nothing.
//
// - The *plan* of a topic restore names the restore point, the id of the new topic, and the offsets to restore. It is
//   stored in the metadata.
// - The `order` is the request of the user. Its `source` is the name of the topic in the point, and its `point` is the
//   number of the point. -1 means the newest point that has the topic.
// A *fold* reduces the number of partitions of a topic. `writableCount` counts the partitions that take new records,
// and `listedCount` those that clients still see.

import type { TopicId } from '../../../../common/base/brand.ts';
import { barrierConfig, outcomeConfig } from '../../../../common/base/order-barrier.ts';
import type { SavedPartition } from '../../../../common/protocol/generated/record/saved-partition.ts';
import { ownerConfig } from '../../../core/controller/state-configs.ts';
import type { PlannedRestore } from '../rules/topic-restore-steps.ts';
import { configResourceType, configValuesOf } from '../../../core/metadata/configs.ts';
import { listedCount, writableCount } from '../../../core/metadata/feature-records/fold.ts';
import type { MetadataImage } from '../../../core/metadata/image.ts';
import { targetReplicas } from '../../../core/metadata/partition-image.ts';
import type {
  RestoredOffsets,
  TopicRestore,
  TopicRestoreOrder,
} from '../../../core/metadata/feature-records/topic-restores.ts';
import { storedTopic } from '../../../core/metadata/topics.ts';
import { pointFileKey, type ListedPoint } from '../../bucket/rules/point-key.ts';
import { processInParallel } from '../../../../common/flow/parallel-work.ts';
import type { PointCatalog } from '../../bucket/points/point-catalog.ts';
import { withNewestObjects } from '../restore/newest-objects.ts';
import { RestoreError } from '../restore/restore-run.ts';
import { firstWholeOffset, type BrokerBucket, validObjects } from './saved-records.ts';
import { imageOf } from '../../bucket/rules/point-format.ts';

export interface PlanningContext {
  readonly bucket: BrokerBucket;
  readonly catalog: PointCatalog;
}

const listingsInFlight = 16;

async function chooseOrigin(
  catalog: PointCatalog,
  { source, sourceTopicId, point }: TopicRestoreOrder,
): Promise<{ readonly listed: ListedPoint; readonly topicId: TopicId }> {
  const named = await catalog.named(source);
  const found = named.filter(({ topicId }) => sourceTopicId === null || topicId === sourceTopicId);
  const what = `topic ${source}${sourceTopicId === null ? '' : ` with the id ${sourceTopicId}`}`;
  if (found.length === 0) throw new RestoreError(`no restore point has a ${what}`);
  const chosen = found.find(({ listed }) => point === -1 || listed.number === point);
  if (chosen !== undefined) return chosen;
  const numbers = [...new Set(found.map(({ listed }) => listed.number))].toReversed();
  throw new RestoreError(
    `restore point ${point} does not exist or has no ${what}; these have it: ${numbers.join(', ')}`,
  );
}

/** `image` is the metadata of the running cluster. Rejects with RestoreError and ObjectStoreError. */
export async function planTopicRestore(
  { bucket, catalog }: PlanningContext,
  { name, order }: TopicRestore,
  image: MetadataImage,
): Promise<PlannedRestore> {
  const { listed, topicId: sourceTopicId } = await chooseOrigin(catalog, order);
  const point = await bucket.store.read(listed);
  if (point === undefined) throw new RestoreError(`the restore point ${listed.key} is missing or damaged`);
  const savedImage = imageOf(point.metadata);
  const source = storedTopic(savedImage.topics, sourceTopicId)!;
  // Partitions that a fold has hidden from clients are empty, so they are not restored.
  const saved = point.partitions.filter(
    ({ topicId, index }) => topicId === sourceTopicId && index < listedCount(source),
  );
  if (saved.some(({ isLeftOut }) => isLeftOut) && !order.allowsMissing)
    throw new RestoreError(
      `restore point ${listed.number} has no records of ${order.source}, because of remote.log.copy.disable`,
    );
  // The user of a deleted topic wants all that is left, so newer objects extend the point. A live topic is restored
  // only up to the point, because it may have got bad records since.
  const continues = order.point === -1 && !image.topics.visibleById.has(sourceTopicId);
  const configs = new Map(configValuesOf(savedImage.configs, configResourceType.topic, source.name));
  // An order barrier waits for the offsets of groups, which the new topic does not have.
  // The controller sets that barrier when a topic with `caudal.ordering=strict` changes its number of partitions.
  configs.delete(barrierConfig);
  configs.delete(outcomeConfig);
  // A Topic resource of the operator owns a topic by its name. So a topic with another name must not claim that owner.
  if (name !== order.source) configs.delete(ownerConfig);
  const plan = {
    topicId: bucket.ports.random.uuid() as TopicId,
    sourceTopicId,
    point: listed.number,
    pointKey: listed.key,
    timeMs: point.timeMs,
    replicationFactor: Math.max(...source.partitions.map((one) => targetReplicas(one).length)),
    wasFolding: writableCount(source) < listedCount(source),
  };
  return { plan, configs, partitions: await findOffsets(bucket, saved, continues) };
}

/** Extends a tiered partition by the objects that were uploaded after its point. */
export async function continued(bucket: BrokerBucket, inPoint: SavedPartition): Promise<SavedPartition> {
  if (!inPoint.isTiered) return inPoint;
  const { saved } = await withNewestObjects(bucket, bucket.store, inPoint);
  return { ...saved, startOffset: inPoint.startOffset };
}

/**
 * Finds the offsets to restore for each partition. `startOffset` is the offset from which the bucket still has all
 * records, so the offsets from `savedStartOffset` up to it are missing. With `continues`, newer objects extend the
 * partitions.
 */
async function findOffsets(
  bucket: BrokerBucket,
  partitions: readonly SavedPartition[],
  continues: boolean,
): Promise<RestoredOffsets[]> {
  const { store } = bucket;
  const files = await store.listPointFiles();
  const found: RestoredOffsets[] = [];
  const find = async (inPoint: SavedPartition): Promise<void> => {
    const saved = continues ? await continued(bucket, inPoint) : inPoint;
    const startOffset = firstWholeOffset(
      saved,
      await validObjects(bucket, saved),
      (file) => files.get(pointFileKey(store.clusterId, saved, file)) === file.bytes,
    );
    const { endOffset, timeMs } = saved;
    found[saved.index] = { savedStartOffset: saved.startOffset, startOffset, endOffset, timeMs };
  };
  await processInParallel(partitions, () => listingsInFlight, find);
  return found;
}
