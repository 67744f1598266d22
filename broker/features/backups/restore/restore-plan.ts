// Makes the plan of a restore. See `docs/internals/object-storage.md#a-restore`.
//
//   readOrigin   reads the point that the user has chosen
//   draftPlan    compares it with the objects and point files in the bucket; `../rules/restore/plan-draft.ts` decides the rest
//   writePlan    writes the result as the first point of a new owner of the bucket
//
// The plan tells the old cluster that it is superseded, so it is written only when all records were found. A restore that is
// repeated starts from the plan of the interrupted one.

import { processInParallel } from '../../../../common/flow/parallel-work.ts';
import type { ConfigCache } from '../../../core/config/config-cache.ts';
import type { MetadataImage } from '../../../core/metadata/image.ts';
import type { PointStore } from '../../bucket/points/point-store.ts';
import type { ListedInvalidation } from '../../bucket/rules/invalidation.ts';
import { imageOf, isOneCut, partitionKey, type RestorePoint } from '../../bucket/rules/point-format.ts';
import type { FoundPartition } from '../rules/restore/log-extension.ts';
import {
  type ChosenPoint,
  draftOf,
  emptied,
  hasRivalPlan,
  isOwn,
  type MissingRecords,
  nameIn,
  type PlanDraft,
  type RestorePlan,
} from '../rules/restore/plan-draft.ts';
import { hasObjects, startAtPoint } from '../rules/saved-log.ts';
import { withLostMarkers, withNewestObjects } from './newest-objects.ts';
import { writeRestoreInvalidations } from './restore-invalidations.ts';
import { RestoreError, type RestoreRun } from './restore-run.ts';
import type { SavedLog } from '../../bucket/rules/points/saved-log-format.ts';
import { checkPointFiles } from '../../bucket/points/file-check.ts';
import { pointFileKey } from '../../bucket/rules/point-key.ts';

const listingsInFlight = 32;
/** Two restores that have both given way pause for a random part of this time, so that they do not meet again. */
const rivalPauseMsMax = 10_000;

export const damagedPointFile = (key: string, partition: string): RestoreError =>
  new RestoreError(
    `${key} is missing or damaged, and has records of ${partition}; restore an older point, or run \`caudal restore run --empty-topic\``,
  );

async function readPoint(store: PointStore, { point, points }: ChosenPoint): Promise<RestorePoint> {
  const content = await store.read(point);
  if (content !== undefined) return content;
  const older = points[points.indexOf(point) - 1];
  const hint = older === undefined ? '' : `; ${store.clusterId}@${older.number} names the one before it`;
  throw new RestoreError(`the restore point ${point.key} is damaged${hint}`);
}

/**
 * Compares each partition with the objects, and checks that its point files exist. The result is keyed by `partitionKey`.
 */
async function findRecords(
  run: RestoreRun,
  store: PointStore,
  partitions: readonly SavedLog[],
  {
    image,
    invalidations,
    endsAtPoint,
    isCut,
  }: {
    readonly image: MetadataImage;
    readonly invalidations: readonly ListedInvalidation[];
    readonly endsAtPoint: boolean;
    readonly isCut: boolean;
  },
): Promise<Map<string, FoundPartition>> {
  run.meter.beginStep(() => 'checking the copies');
  const { lastLost } = await checkPointFiles(store, partitions);
  const invalidationsByPartition = Map.groupBy(invalidations, partitionKey);
  const found = new Map<string, FoundPartition>();
  run.meter.beginStep(() => `checking the objects: ${found.size} of ${partitions.length} partitions`);
  await processInParallel(
    partitions,
    () => listingsInFlight,
    async (saved) => {
      const one =
        saved.isTiered || hasObjects(saved)
          ? await withNewestObjects(run, store, saved, {
              knownInvalidations: invalidationsByPartition.get(partitionKey(saved)) ?? [],
              endsAtPoint,
              // Other partitions, and the offsets, would lack their parts. A mirror gets the rest from its source.
              addsNoTransaction: isCut && isOwn(saved, image),
            })
          : { saved, highestEpoch: -1, missing: [] };
      // A log that newer objects extend needs no point file.
      const lost = one.saved.files.length > 0 ? lastLost.get(partitionKey(saved)) : undefined;
      if (lost !== undefined)
        throw damagedPointFile(pointFileKey(store.clusterId, saved, lost), nameIn(image, saved));
      found.set(partitionKey(saved), await withLostMarkers(run, store, one));
    },
  );
  return found;
}

/** Reads the chosen point. `emptyTopics` come back without their point files. Rejects with RestoreError and ObjectStoreError. */
export async function readOrigin(
  run: RestoreRun,
  chosen: ChosenPoint,
  emptyTopics: readonly string[],
): Promise<RestorePoint> {
  const origin = await readPoint(run.pointsOf(chosen.clusterId), chosen);
  const { topics } = imageOf(origin.metadata);
  const emptyIds = emptyTopics.map((name) => {
    const topic = topics.visibleByName.get(name);
    if (topic === undefined) throw new RestoreError(`the restore point has no topic ${name}`);
    return topic.id;
  });
  const partitions = origin.partitions.map((saved) =>
    emptyIds.includes(saved.topicId) ? emptied(saved) : saved,
  );
  return { ...origin, partitions };
}

/**
 * The chosen point may be the plan of an earlier restore, whose logs begin after the offsets that were missing then. The point that was
 * restored has the same time, and still names those offsets.
 */
async function missingSinceEarlierRestore(
  store: PointStore,
  { point, points }: ChosenPoint,
  { partitions }: RestorePoint,
  image: MetadataImage,
): Promise<MissingRecords[]> {
  const first = points.find(({ timeMs }) => timeMs === point.timeMs)!;
  const restored = first.key === point.key ? undefined : await store.readPartly(first);
  const starts = new Map(restored?.partitions.map((saved) => [partitionKey(saved), startAtPoint(saved)]));
  return partitions.flatMap((saved) => {
    const from = starts.get(partitionKey(saved)) ?? Infinity;
    const end = saved.startOffset;
    return from < end && !saved.isLeftOut ? { partition: nameIn(image, saved), from, end } : [];
  });
}

/** Only reads the bucket. `origin` is the content of the chosen point. Rejects with RestoreError and ObjectStoreError. */
export async function draftPlan(
  run: RestoreRun,
  chosen: ChosenPoint,
  origin: RestorePoint,
  order: { readonly configs: ConfigCache; readonly isClone?: boolean },
): Promise<PlanDraft> {
  const store = run.pointsOf(chosen.clusterId);
  const image = imageOf(origin.metadata);
  const knownInvalidations = await run.invalidationsOf(chosen.clusterId).list();
  const missing = await missingSinceEarlierRestore(store, chosen, origin, image);
  const found = await findRecords(run, store, origin.partitions, {
    image,
    invalidations: knownInvalidations,
    endsAtPoint: chosen.askedMs !== undefined,
    isCut: isOneCut(origin),
  });
  const { clock, random } = run.ports;
  // The newest point tells how far the logs have got after an older one. That makes their offset gaps both safer and smaller.
  const last = chosen.points.at(-1)!;
  const hasGaps = order.isClone !== true && order.configs.brokerConfig(image).caudalLogOffsetGap !== 0;
  const newest = hasGaps && last.key !== chosen.point.key ? await store.readPartly(last) : undefined;
  const context = {
    ...order,
    image,
    laterLogs: newest?.partitions,
    nowMs: clock.wall(),
    claim: random.uint32(),
  };
  const draft = draftOf(origin, { chosen, knownInvalidations, found }, context);
  return { ...draft, missing: [...missing, ...draft.missing] };
}

/**
 * Takes the bucket. Resolves to undefined if another restore has done so at the same time. Each of them lists the points after its
 * write, so at least one sees the other, and removes its own plan. Rejects with ObjectStoreError.
 */
export async function writePlan(run: RestoreRun, draft: PlanDraft): Promise<RestorePlan | undefined> {
  const { chosen, writer, point } = draft;
  const { clusterId } = chosen;
  const store = run.pointsOf(clusterId);
  run.meter.beginStep(() => 'writing the plan');
  const listed = await store.writePlan(draft.id, point);
  if (hasRivalPlan(listed, await store.list())) {
    await store.delete(listed.key);
    await run.calls.pause(run.ports.random.uint32() % rivalPauseMsMax);
    return undefined;
  }
  run.begin();
  run.meter.beginStep(() => 'noting the records that the restore leaves out');
  const unusedEpochRecords = await run.whileAlive(clusterId, writer.heartbeatMs, () =>
    writeRestoreInvalidations(run, draft),
  );
  return { ...draft, listed, unusedEpochRecords };
}
