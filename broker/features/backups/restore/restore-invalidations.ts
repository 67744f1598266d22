// Marks the records in the bucket that a restore does not bring back. Each mark is a small object, called an *invalidation*. Marked
// records are kept for a period, so that a person can export them, and they never count as a part of the new log.
//
//   find all partitions with records in the bucket -> write their invalidations -> delete older invalidations that no longer hold
//
// `../rules/restore/lost-records.ts` decides which records are lost, and has an example. This step runs after the restore has taken
// the bucket. Until then, the old cluster owns it, and all its records are valid.

import { processInParallel } from '../../../../common/flow/parallel-work.ts';
import { invalidKeepMsDefault } from '../../../core/config/tables/broker-bucket-configs.ts';
import type { MetadataRecord } from '../../../core/metadata/metadata-record.ts';
import type { InvalidatedPartition, Invalidation } from '../../bucket/rules/invalidation.ts';
import { partitionPrefix } from '../../bucket/rules/object-key.ts';
import { partitionKey, type RestorePoint } from '../../bucket/rules/point-format.ts';
import { LostRecords, type RecordsInBucket, topicNamesIn } from '../rules/restore/lost-records.ts';
import { disprovedBy, ofOtherHistories, wasLeft } from '../rules/restore/other-histories.ts';
import type { PlanDraft } from '../rules/restore/plan-draft.ts';
import { highestEpochOf, listObjects, partitionsWithObjects } from './object-listings.ts';
import type { RestoreRun } from './restore-run.ts';
import { edgesOf, joinedFileRanges } from '../../bucket/rules/points/file-ranges.ts';

export interface RestoreInvalidationsOrder extends PlanDraft {
  /** The intact points that the bucket had before this restore, oldest first. */
  readonly oldPoints: readonly RestorePoint[];
}

const requestsInFlight = 32;

/** Finds all partitions that may have objects or point files, also those that are not restored. */
async function findRecordsInBucket(
  run: RestoreRun,
  { chosen, point: plan, oldPoints }: RestoreInvalidationsOrder,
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
  return [...all.values()];
}

/** Resolves to the metadata records that the new cluster needs if it adds a lost partition again. Rejects with ObjectStoreError. */
export async function writeRestoreInvalidations(
  run: RestoreRun,
  order: RestoreInvalidationsOrder,
): Promise<MetadataRecord[]> {
  const { chosen, point: plan, oldPoints, knownInvalidations } = order;
  const store = run.invalidationsOf(chosen.clusterId);
  const lost = new LostRecords(order);
  const notes: MetadataRecord[] = [];
  const savedByPartition = Map.groupBy(
    oldPoints.flatMap(({ partitions }) => partitions),
    partitionKey,
  );
  const knownByPartition = Map.groupBy(knownInvalidations, partitionKey);
  const isReturn = wasLeft(chosen.point.timeMs, chosen.points);
  const undone = new Map(lost.undone(knownInvalidations).map((one) => [one.invalidation, one.logStart]));
  const invalidationsOf = async (records: RecordsInBucket): Promise<Invalidation[]> => {
    switch (lost.fateOf(records)) {
      case 'restored': {
        const key = partitionKey(records);
        const own = lost.ofRestored(records);
        const known = knownByPartition.get(key) ?? [];
        const needsObjects = records.mayHaveObjects && (isReturn || lost.undone(known).length > 0);
        const prefix = partitionPrefix(chosen.clusterId, records.topicId, records.index);
        const edges = edgesOf([...own, ...known]);
        const objects = needsObjects
          ? (await listObjects(run, prefix, { from: 0, edges, withDamaged: true })).objects
          : [];
        const inFiles = (savedByPartition.get(key) ?? []).flatMap((saved) => joinedFileRanges(saved, edges));
        const ranges = [...inFiles, ...objects];
        const log = lost.logOf(records);
        const disproved = disprovedBy(log, objects, known);
        for (const one of disproved) undone.set(one, log.startOffset);
        const noted = [...own, ...known.filter((one) => !disproved.includes(one))];
        return [...own, ...ofOtherHistories(log, { ranges, noted, isReturn })];
      }
      case 'purged':
        return [];
      case 'absent': {
        const objectEpoch = records.mayHaveObjects
          ? await highestEpochOf(run, chosen.clusterId, records)
          : -1;
        const loss = lost.ofAbsent(records, objectEpoch);
        notes.push(...loss.notes);
        return [loss.invalidation];
      }
    }
  };
  const names = topicNamesIn([...oldPoints, plan]);
  const sinceMs = run.ports.clock.wall();
  await processInParallel(
    await findRecordsInBucket(run, order),
    () => requestsInFlight,
    async (records) => {
      if (run.ports.timers.budget.isSpent()) await run.ports.timers.budget.nextSlice();
      const { topicId, index } = records;
      for (const invalidation of await invalidationsOf(records)) {
        const topic = names.get(topicId) ?? (await store.topicName(topicId, knownInvalidations));
        await store.write({ ...invalidation, topicId, index, topic, sinceMs }, invalidKeepMsDefault);
      }
    },
  );
  await processInParallel(
    undone,
    () => requestsInFlight,
    ([invalidation, logStart]) => store.undo(invalidation, logStart),
  );
  return notes;
}
