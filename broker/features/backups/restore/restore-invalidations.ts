// Writes the invalidations of the records that a restore does not bring back (`docs/internals/histories.md`).
//
// `../rules/restore/lost-records.ts` decides which records are lost, and has an example. This step runs after the restore has taken
// the bucket. Until then, the old cluster owns it, and all its records are valid.

import { processInParallel } from '../../../../common/flow/parallel-work.ts';
import { invalidKeepMsDefault } from '../../../core/config/tables/broker-bucket-configs.ts';
import type { MetadataRecord } from '../../../core/metadata/metadata-record.ts';
import type { InvalidatedPartition } from '../../bucket/rules/invalidation.ts';
import { partitionKey, type RestorePoint } from '../../bucket/rules/point-format.ts';
import { LostRecords, type RecordsInBucket, topicNamesIn } from '../rules/restore/lost-records.ts';
import type { PlanDraft } from '../rules/restore/plan-draft.ts';
import { partitionsWithObjects } from './object-listings.ts';
import type { RestoreRun } from './restore-run.ts';
import { joinedFileRanges } from '../../bucket/rules/points/file-ranges.ts';

export interface RestoreInvalidationsOrder extends PlanDraft {
  /** The intact points that the bucket had before this restore, oldest first. */
  readonly oldPoints: readonly RestorePoint[];
  /** Those of them whose owners came after that of the chosen point. */
  readonly ofLaterOwners: readonly RestorePoint[];
}

const requestsInFlight = 32;

/** Finds all partitions that may have objects or point files, also those that are not restored. */
async function findRecordsInBucket(
  run: RestoreRun,
  { chosen, point: plan, oldPoints, ofLaterOwners }: RestoreInvalidationsOrder,
): Promise<RecordsInBucket[]> {
  const { budget } = run.ports.timers;
  const all = new Map<string, RecordsInBucket>();
  const recordsOf = ({ topicId, index }: InvalidatedPartition): RecordsInBucket => {
    const key = partitionKey({ topicId, index });
    if (!all.has(key)) all.set(key, { topicId, index, inPointFiles: [], mayHaveObjects: false });
    return all.get(key)!;
  };
  // A tiered partition counts even without an object, because its first upload may still be in flight.
  for (const saved of plan.partitions) recordsOf(saved).mayHaveObjects = saved.isTiered;
  // Points before the restored one may have topics that a user has deleted since. It is not the restore that loses those.
  for (const point of oldPoints.filter(({ timeMs }) => timeMs >= plan.timeMs))
    for (const saved of point.partitions) {
      if (budget.isSpent()) await budget.nextSlice();
      for (const range of joinedFileRanges(saved)) recordsOf(saved).inPointFiles.push(range);
    }
  for (const partition of await partitionsWithObjects(run, chosen.clusterId))
    recordsOf(partition).mayHaveObjects = true;
  // A plan has the time of its origin, so a later owner may have a partition only in a point with an earlier time.
  const restored = new Set(plan.partitions.map(partitionKey));
  for (const point of ofLaterOwners.filter(({ timeMs }) => timeMs < plan.timeMs))
    for (const saved of point.partitions.filter((one) => !restored.has(partitionKey(one)))) {
      if (budget.isSpent()) await budget.nextSlice();
      for (const range of joinedFileRanges(saved)) recordsOf(saved).inPointFiles.push(range);
    }
  return [...all.values()];
}

/** Resolves to the metadata records that the new cluster needs if it adds a lost partition again. Rejects with ObjectStoreError. */
export async function writeRestoreInvalidations(
  run: RestoreRun,
  order: RestoreInvalidationsOrder,
): Promise<MetadataRecord[]> {
  const { chosen, point: plan, oldPoints, knownInvalidations } = order;
  const store = run.invalidationsOf(chosen.clusterId);
  const lost = new LostRecords(order, order.ofLaterOwners);
  const notes: MetadataRecord[] = [];
  const savedByPartition = Map.groupBy(
    oldPoints.flatMap(({ partitions }) => partitions),
    partitionKey,
  );
  const knownByPartition = Map.groupBy(knownInvalidations, partitionKey);
  const names = topicNamesIn([...oldPoints, plan]);
  // No other broker has checked this clock yet. But a restore is never older than a point.
  const sinceMs = Math.max(run.ports.clock.wall(), ...oldPoints.map(({ timeMs }) => timeMs));
  const invalidate = async (records: RecordsInBucket): Promise<void> => {
    if (run.ports.timers.budget.isSpent()) await run.ports.timers.budget.nextSlice();
    const fate = lost.fateOf(records);
    if (fate === 'purged') return;
    const { topicId, index } = records;
    const objects = records.mayHaveObjects ? await store.objectRanges(records) : [];
    const topic = names.get(topicId) ?? (await store.topicName(topicId, knownInvalidations));
    const place = { topicId, index, topic, sinceMs };
    if (fate === 'absent') {
      const loss = lost.ofAbsent(records, objects);
      notes.push(...loss.notes);
      await store.write({ ...loss.invalidation, ...place }, invalidKeepMsDefault);
      return;
    }
    const known = knownByPartition.get(partitionKey(records)) ?? [];
    const points = savedByPartition.get(partitionKey(records)) ?? [];
    const files = points.flatMap((saved) => joinedFileRanges(saved));
    const changes = lost.ofRestored(records, { objects, files, points, known });
    await store.apply(changes, place, lost.logOf(records).startOffset, invalidKeepMsDefault);
  };
  await processInParallel(await findRecordsInBucket(run, order), requestsInFlight, invalidate);
  return notes;
}
