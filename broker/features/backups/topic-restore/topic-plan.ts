// Plans the restore of one topic: chooses the point, and finds out which offsets of each partition the bucket still has. It changes nothing.

import type { TopicId } from '../../../../common/base/brand.ts';
import { processInParallel } from '../../../../common/flow/parallel-work.ts';
import { configResourceType, configValuesOf } from '../../../core/metadata/configs.ts';
import { listedCount, writableCount } from '../../../core/metadata/feature-records/fold.ts';
import type { RestoredOffsets, TopicRestore } from '../../../core/metadata/feature-records/topic-restores.ts';
import type { MetadataImage } from '../../../core/metadata/image.ts';
import { targetReplicas } from '../../../core/metadata/partition-image.ts';
import { storedTopic } from '../../../core/metadata/topics.ts';
import type { PointCatalog } from '../../bucket/points/point-catalog.ts';
import { imageOf, partitionKey } from '../../bucket/rules/point-format.ts';
import { addsTransactions, withNewestObjects } from '../restore/newest-objects.ts';
import { RestoreError } from '../restore/restore-run.ts';
import { firstWholeOffset, startAtPoint } from '../rules/saved-log.ts';
import type { PlannedRestore } from '../rules/topic-restore-steps.ts';
import { chooseOrigin, newestPoint, restoredConfigs } from '../rules/topic-restore/topic-origin.ts';
import { type BrokerBucket, validObjects } from './saved-records.ts';
import type { SavedLog } from '../../bucket/rules/points/saved-log-format.ts';
import { checkPointFiles } from '../../bucket/points/file-check.ts';

export interface PlanningContext {
  readonly bucket: BrokerBucket;
  readonly catalog: PointCatalog;
}

const listingsInFlight = 16;

/** `image` is the metadata of the running cluster. Rejects with RestoreError and ObjectStoreError. */
export async function planTopicRestore(
  { bucket, catalog }: PlanningContext,
  { name, order }: TopicRestore,
  image: MetadataImage,
): Promise<PlannedRestore> {
  const choice = chooseOrigin(await catalog.named(order.source), order);
  if (choice.kind === 'refused') throw new RestoreError(choice.problem);
  const { listed, topicId: originId } = choice.origin;
  const point = await bucket.store.readPartly(listed, originId);
  if (point === undefined) throw new RestoreError(`the restore point ${listed.key} is missing or damaged`);
  const savedImage = imageOf(point.metadata);
  const origin = storedTopic(savedImage.topics, originId)!;
  // Partitions that a fold has hidden from clients are empty, so they are not restored.
  const saved = point.partitions.filter(
    ({ topicId, index }) => topicId === originId && index < listedCount(origin),
  );
  if (saved.some(({ isLeftOut }) => isLeftOut) && !order.allowsMissing)
    throw new RestoreError(
      `restore point ${listed.number} has no records of ${order.source}, because of remote.log.copy.disable`,
    );
  // The user of a deleted topic wants all that is left, so newer objects extend the point. A live topic is restored
  // only up to the point, because it may have got bad records since.
  const continues = order.point === newestPoint && !image.topics.visibleById.has(originId);
  const configs = restoredConfigs(
    configValuesOf(savedImage.configs, configResourceType.topic, origin.name),
    name,
    order,
  );
  const plan = {
    topicId: bucket.ports.random.uuid() as TopicId,
    sourceTopicId: originId,
    point: listed.number,
    pointKey: listed.key,
    timeMs: point.timeMs,
    replicationFactor: Math.max(...origin.partitions.map((one) => targetReplicas(one).length)),
    wasFolding: writableCount(origin) < listedCount(origin),
  };
  const { partitions, mayBeTorn } = await findOffsets(bucket, saved, continues);
  return { plan: { ...plan, isCut: listed.isCut === true && !mayBeTorn }, configs, partitions };
}

/**
 * By partition, the highest end that the points know of any topic with this name. The offset gap must pass it, because a reader of
 * that name may be there. Rejects with ObjectStoreError.
 */
export async function knownEndsOf(
  { bucket, catalog }: PlanningContext,
  { name }: TopicRestore,
): Promise<number[]> {
  const ends: number[] = [];
  for (const [topicId, [newest]] of Map.groupBy(await catalog.named(name), (one) => one.topicId)) {
    const point = await bucket.store.readPartly(newest!.listed);
    for (const saved of point?.partitions ?? [])
      if (saved.topicId === topicId) ends[saved.index] = Math.max(ends[saved.index] ?? 0, saved.endOffset);
  }
  return ends;
}

/** Extends a tiered partition by the objects that were uploaded after its point. The start moves past lost and invalid objects. */
export async function continued(bucket: BrokerBucket, inPoint: SavedLog): Promise<SavedLog> {
  if (!inPoint.isTiered) return inPoint;
  const { saved } = await withNewestObjects(bucket, bucket.store, inPoint);
  return { ...saved, startOffset: Math.max(saved.startOffset, inPoint.startOffset) };
}

/**
 * Finds the offsets to restore for each partition. `startOffset` is the offset from which the bucket still has all
 * records, so the offsets from `savedStartOffset` up to it are missing. With `continues`, newer objects extend the
 * partitions, and `mayBeTorn` tells if they add transactions.
 */
async function findOffsets(
  bucket: BrokerBucket,
  partitions: readonly SavedLog[],
  continues: boolean,
): Promise<{ partitions: RestoredOffsets[]; mayBeTorn: boolean }> {
  const { store } = bucket;
  const { lastLost } = await checkPointFiles(store, partitions, partitions[0]?.topicId);
  const found: RestoredOffsets[] = [];
  let mayBeTorn = false;
  const find = async (inPoint: SavedLog): Promise<void> => {
    const saved = continues ? await continued(bucket, inPoint) : inPoint;
    if (!mayBeTorn && (await addsTransactions(bucket, store, inPoint, saved))) mayBeTorn = true;
    const startOffset = firstWholeOffset(
      saved,
      await validObjects(bucket, saved),
      saved.files.length > 0 ? lastLost.get(partitionKey(saved)) : undefined,
    );
    const { endOffset, timeMs } = saved;
    found[saved.index] = { savedStartOffset: startAtPoint(inPoint), startOffset, endOffset, timeMs };
  };
  await processInParallel(partitions, () => listingsInFlight, find);
  return { partitions: found, mayBeTorn };
}
