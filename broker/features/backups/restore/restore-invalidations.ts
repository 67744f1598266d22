// Writes the invalidations of a restore. All records of the lost cluster that the plan does not have are invalid from now on: those after the end of
// a log, and all of a partition that the point does not have. Some of these records may exist only in the point files of
// restore points that are newer than the chosen one. So the search covers those point files as well as the objects.
//
// The invalidations are written after the plan. Until the plan exists, the old cluster still owns the bucket, and its
// records are valid.
//
// - An *invalidation* is a note in the bucket that an unclean election or a restore has removed records from a log.
//   Objects with those records are *invalid*, and are kept for a period, so that they can be exported.
// - The *plan* is the restore point that a restore writes first. It fixes the end of each log, and all brokers download
//   from it (`restore-plan.ts`).
// - A `SavedPartition` is one partition in a restore point. Objects have its records from `startOffset` to
//   `filesOffset`, and point files have the rest, up to `endOffset`.
// A topic is *purged* when its deletion becomes final. A *fold* reduces the number of partitions of a topic.

import type { TopicId } from '../../../../common/base/brand.ts';
import type { SavedPartition } from '../../../../common/protocol/generated/record/saved-partition.ts';
import { invalidKeepMsDefault } from '../../../core/config/tables/broker-bucket-configs.ts';
import { startOffsetOf } from '../../../core/metadata/feature-records/fold.ts';
import type { MetadataRecord } from '../../../core/metadata/metadata-record.ts';
import { purged, removalsIn } from '../../../core/metadata/feature-records/removals.ts';
import { leaderEpochJump, unusedEpochRecord } from '../../../core/metadata/feature-records/restore-state.ts';
import { storedTopic, storedTopics } from '../../../core/metadata/topics.ts';
import {
  affects,
  type InvalidatedPartition,
  invalidationsOfNewEpoch,
  type EpochRange,
  isUndone,
  type Invalidation,
  type ListedInvalidation,
} from '../../bucket/rules/invalidation.ts';
import { clusterPrefix, partitionPrefix } from '../../bucket/rules/object-key.ts';
import { partitionKey, type RestorePoint, imageOf } from '../../bucket/rules/point-format.ts';
import { processInParallel } from '../../../../common/flow/parallel-work.ts';
import type { FoundPartition } from './newest-objects.ts';
import type { RestoreRun } from './restore-run.ts';
import { pointFileRanges, type PointWithContent } from '../../bucket/rules/invalid-parts.ts';

export interface RestoreInvalidationsOrder {
  readonly clusterId: string;
  readonly plan: RestorePoint;
  /** No partition of the restored cluster has a lower leader epoch. */
  readonly firstEpoch: number;
  /** The points from before the plan, oldest first. */
  readonly points: readonly PointWithContent[];
  readonly knownInvalidations: readonly ListedInvalidation[];
  /** The result of the comparison with the objects, by `partitionKey`. */
  readonly found: ReadonlyMap<string, FoundPartition>;
}

/** The records that the bucket has of one partition. */
interface StoredRecords extends InvalidatedPartition {
  readonly files: EpochRange[];
  mayHaveObjects: boolean;
}

const requestsInFlight = 32;

/** The names of the folders below a prefix. */
function foldersIn(run: Pick<RestoreRun, 'calls' | 'retry'>, prefix: string): Promise<string[]> {
  return run.retry(async () => {
    const names: string[] = [];
    for await (const { folders } of run.calls.pages({ prefix, groupsFolders: true }))
      names.push(...folders.map((folder) => folder.slice(prefix.length, -1)));
    return names;
  });
}

export async function partitionsWithObjects(
  run: Pick<RestoreRun, 'calls' | 'retry'>,
  clusterId: string,
): Promise<InvalidatedPartition[]> {
  const prefix = clusterPrefix(clusterId);
  // The folder of a topic is named by its id, which has 22 characters. Other folders, such as `points`, are skipped.
  const topicIds = (await foldersIn(run, prefix)).filter((name) => /^[\w-]{22}$/.test(name)) as TopicId[];
  const found: InvalidatedPartition[] = [];
  await processInParallel(
    topicIds,
    () => requestsInFlight,
    async (topicId) => {
      for (const name of await foldersIn(run, `${prefix}${topicId}/`))
        if (/^\d{1,9}$/.test(name)) found.push({ topicId, index: Number(name) });
    },
  );
  return found;
}

/** Resolves to -1 for a partition without objects. */
export const highestEpochOf = (
  run: Pick<RestoreRun, 'calls' | 'retry'>,
  clusterId: string,
  { topicId, index }: InvalidatedPartition,
): Promise<number> =>
  run.retry(async () => {
    let highest = -1;
    for await (const page of run.calls.objects(partitionPrefix(clusterId, topicId, index), 0, 1_000))
      for (const { leaderEpoch } of page) highest = Math.max(highest, leaderEpoch);
    return highest;
  });

/** Returns a leader epoch above all that a partition has used which the plan lacks. A mirror may have exceeded the jump of the restore. */
async function endEpochOf(
  run: RestoreRun,
  order: RestoreInvalidationsOrder,
  stored: StoredRecords,
): Promise<number> {
  const ofObjects = stored.mayHaveObjects ? await highestEpochOf(run, order.clusterId, stored) : -1;
  const highest = stored.files.reduce((epoch, { leaderEpoch }) => Math.max(epoch, leaderEpoch), ofObjects);
  return highest + leaderEpochJump / 2 <= order.firstEpoch ? order.firstEpoch : highest + leaderEpochJump;
}

/** Finds all partitions that may have objects or point files, also those that the plan does not have. */
async function findStored(run: RestoreRun, order: RestoreInvalidationsOrder): Promise<StoredRecords[]> {
  const stored = new Map<string, StoredRecords>();
  const recordsOf = ({ topicId, index }: InvalidatedPartition): StoredRecords => {
    const key = partitionKey({ topicId, index });
    if (!stored.has(key)) stored.set(key, { topicId, index, files: [], mayHaveObjects: false });
    return stored.get(key)!;
  };
  // A tiered partition counts even without an object, because its first upload may still be in flight.
  for (const saved of order.plan.partitions) recordsOf(saved).mayHaveObjects = saved.isTiered;
  // Older points may have topics that were deleted before the point of the plan. The restore has not made those invalid.
  for (const { point } of order.points.filter((one) => one.point.timeMs >= order.plan.timeMs))
    for (const saved of point.partitions)
      for (const range of pointFileRanges(saved)) recordsOf(saved).files.push(range);
  for (const partition of await partitionsWithObjects(run, order.clusterId))
    recordsOf(partition).mayHaveObjects = true;
  return [...stored.values()];
}

/**
 * Returns the invalidations for a partition that the plan has. `highestEpoch` is the highest leader epoch of its
 * objects. It is known only if the partition was tiered at the time of the point.
 */
function invalidationsOfPlanned(
  stored: StoredRecords,
  saved: SavedPartition,
  { saved: inPoint, highestEpoch }: FoundPartition,
): Invalidation[] {
  // The last epoch of a planned partition is the new one of the restored cluster. `tail` invalidates the older records
  // after the end of the log. `missedEpochs` invalidates all records of the epochs between that of the last record and
  // the new one. After an unclean election, a leader of such an epoch may have written below the end of this log too.
  const { tail, missedEpochs } = invalidationsOfNewEpoch(
    saved,
    saved.epochs.at(-1)!.epoch,
    inPoint.epochs.at(-1)?.epoch,
  );
  // A log that comes back empty has also lost the point files below its end.
  // `isLeftOut` is set by `remote.log.copy.disable` and by `--empty-topic`.
  if (saved.isLeftOut && saved.startOffset === saved.endOffset && stored.files.length > 0) {
    const offset = stored.files.reduce((lowest, { baseOffset }) => Math.min(lowest, baseOffset), tail.offset);
    return [{ ...tail, offset }];
  }
  const affectsCopy = (invalidation: Invalidation): boolean =>
    stored.files.some((range) => affects(invalidation, range));
  const invalidations = stored.mayHaveObjects || affectsCopy(tail) ? [tail] : [];
  const mayHaveLaterObjects = saved.isTiered
    ? highestEpoch >= (missedEpochs?.firstEpoch ?? 0)
    : stored.mayHaveObjects;
  if (missedEpochs !== undefined && (mayHaveLaterObjects || affectsCopy(missedEpochs)))
    invalidations.push(missedEpochs);
  return invalidations;
}

/** Resolves to the notes that the new metadata needs for partitions that are added later. Rejects with ObjectStoreError. */
export async function writeRestoreInvalidations(
  run: RestoreRun,
  order: RestoreInvalidationsOrder,
): Promise<MetadataRecord[]> {
  const { plan, points, found, firstEpoch } = order;
  const store = run.invalidationsOf(order.clusterId);
  const planned = new Map(plan.partitions.map((saved) => [partitionKey(saved), saved]));
  const image = imageOf(plan.metadata);
  const notes: MetadataRecord[] = [];
  const invalidationsFor = async (stored: StoredRecords): Promise<Invalidation[]> => {
    const saved = planned.get(partitionKey(stored));
    if (saved !== undefined) return invalidationsOfPlanned(stored, saved, found.get(partitionKey(stored))!);
    // A purge or a fold may have removed records before the point. Their objects are deleted as usual.
    if (removalsIn(image).get(stored.topicId) === purged) return [];
    const topic = storedTopic(image.topics, stored.topicId);
    // If a fold has removed this partition, `startOffsetOf` is its old end. Only records from there on were written after
    // the point, when the topic grew again. For any other partition, it is 0.
    const offset = topic === undefined ? 0 : startOffsetOf(topic, stored.index);
    const endEpoch = await endEpochOf(run, order, stored);
    if (topic !== undefined && endEpoch > firstEpoch)
      notes.push(unusedEpochRecord(topic.id, stored.index, endEpoch));
    return [{ firstEpoch: 0, endEpoch, offset }];
  };
  const names = new Map<TopicId, string>();
  for (const { metadata } of [...points.map(({ point }) => point), plan])
    for (const { id, name } of storedTopics(imageOf(metadata).topics)) names.set(id, name);
  const sinceMs = run.ports.clock.wall();
  await processInParallel(
    await findStored(run, order),
    () => requestsInFlight,
    async (stored) => {
      const { topicId, index } = stored;
      for (const invalidation of await invalidationsFor(stored)) {
        const topic = names.get(topicId) ?? (await store.topicName(topicId, order.knownInvalidations));
        await store.write({ ...invalidation, topicId, index, topic, sinceMs }, invalidKeepMsDefault);
      }
    },
  );
  // The restore of a newer point can bring back records that an earlier restore has made invalid. Their invalidations
  // are deleted.
  const undone = order.knownInvalidations.filter((invalidation) => {
    const saved = planned.get(partitionKey(invalidation));
    return saved !== undefined && isUndone(invalidation, saved);
  });
  await processInParallel(
    undone,
    () => requestsInFlight,
    (invalidation) => store.undo(invalidation, planned.get(partitionKey(invalidation))!.startOffset),
  );
  return notes;
}
