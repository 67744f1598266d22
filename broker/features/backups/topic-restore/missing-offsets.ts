// Finds the restore points that no longer have a topic as a whole. A point does not protect the objects of a tiered topic, so retention,
// DeleteRecords and folds take records from it. The result is a forecast: a restore compares its point with the bucket again.

import type { TopicId } from '../../../../common/base/brand.ts';
import { processInParallel } from '../../../../common/flow/parallel-work.ts';
import { partitionPrefix } from '../../bucket/rules/object-key.ts';
import { partitionKey } from '../../bucket/rules/point-format.ts';
import type { ListedPoint } from '../../bucket/rules/point-key.ts';
import type { SavedLog } from '../../bucket/rules/points/saved-log-format.ts';
import { listObjects } from '../restore/object-listings.ts';
import type { JoinedObject } from '../rules/restore/joined-objects.ts';
import { firstWholeOffset, startAtPoint, validPartsOf } from '../rules/saved-log.ts';
import type { BrokerBucket } from './saved-records.ts';

export interface TopicOfPoint {
  readonly listed: ListedPoint;
  readonly topicId: TopicId;
  readonly hasObjects: boolean;
}

const listingsInFlight = 16;
/** A client waits 30 s for the response. */
const searchMsMax = 15_000;

/**
 * Resolves to the number of offsets that a restore of each topic would lack, or to -1 if that is unknown. The objects of each
 * partition are listed once. Rejects with ObjectStoreError.
 */
export async function missingOffsets(
  bucket: BrokerBucket,
  topics: readonly TopicOfPoint[],
): Promise<number[]> {
  const { store, ports } = bucket;
  const endsAt = ports.clock.monotonic() + searchMsMax;
  const isLate = (): boolean => ports.clock.monotonic() > endsAt;
  const listings = new Map<string, JoinedObject[]>();
  const missingIn = async (saved: SavedLog): Promise<number> => {
    const key = partitionKey(saved);
    if (!listings.has(key)) {
      if (isLate()) return NaN;
      const prefix = partitionPrefix(store.clusterId, saved.topicId, saved.index);
      listings.set(key, (await listObjects(bucket, prefix, { from: 0, edges: [] })).objects);
    }
    if (ports.timers.budget.isSpent()) await ports.timers.budget.nextSlice();
    return (
      firstWholeOffset(saved, validPartsOf(saved, listings.get(key)!, saved.startOffset)) -
      startAtPoint(saved)
    );
  };
  const missingOf = async ({ listed, topicId }: TopicOfPoint): Promise<number> => {
    const point = isLate() ? undefined : await store.readPartly(listed);
    if (point === undefined) return -1;
    let sum = 0;
    const partitions = point.partitions.filter(
      (saved) => saved.topicId === topicId && startAtPoint(saved) < saved.filesOffset,
    );
    await processInParallel(partitions, listingsInFlight, async (saved) => {
      const missing = await missingIn(saved);
      sum += missing;
    });
    return Number.isNaN(sum) ? -1 : sum;
  };
  const found: number[] = [];
  for (const topic of topics) found.push(topic.hasObjects ? await missingOf(topic) : 0);
  return found;
}
