// Decides once where each log of a restored cluster ends, and writes that as the first restore point of a new owner. All brokers download
// from this plan, so their replicas are equal. The plan also tells the old cluster that it is superseded, so it is written only when
// everything was found. A restore that is repeated starts from the plan of the interrupted one.
//
// - The *owner* names the cluster that may change the bucket. A restored cluster keeps its cluster id, so each restore
//   draws a new owner name, which begins the ids of its restore points.
// - An *invalidation* is a note in the bucket that an unclean election or a restore has removed records from a log.
//   Objects with those records are *invalid*, and are kept for a period, so that they can be exported.
// - The parameter `run` is the `RestoreRun`: the access to the bucket, with retries and the report of progress.
// - A `SavedPartition` is one partition in a restore point. Objects have its records from `startOffset` to
//   `filesOffset`, and point files have the rest, up to `endOffset`.
// The *generation* of a point is the number of restores before it.
// The old cluster may have used more leader epochs and producer ids after the point. So a restore skips a fixed number
// of each, called a *jump*, and the new cluster reuses none.

import type { SavedPartition } from '../../../../common/protocol/generated/record/saved-partition.ts';
import type { PossibleLoss } from '../../../../common/protocol/history/possible-losses.ts';
import type { ConfigCache } from '../../../core/config/config-cache.ts';
import type { MetadataImage } from '../../../core/metadata/image.ts';
import type { MetadataRecord } from '../../../core/metadata/metadata-record.ts';
import { leaderEpochJump, producerIdJump } from '../../../core/metadata/feature-records/restore-state.ts';
import { storedTopic } from '../../../core/metadata/topics.ts';
import { withMirrorsPaused } from '../rules/restored-mirrors.ts';
import type { ListedInvalidation } from '../../bucket/rules/invalidation.ts';
import { partitionKey, type RestorePoint, imageOf } from '../../bucket/rules/point-format.ts';
import { type ListedPoint, ownerName, ownerOfPoint, pointId } from '../../bucket/rules/point-key.ts';
import {
  type PointWriter,
  writerFrom,
  writerOf,
  writerRecord,
  writerText,
} from '../../bucket/rules/point-writer.ts';
import { isAboutCluster, withJumps } from '../rules/restored-metadata.ts';
import { processInParallel } from '../../../../common/flow/parallel-work.ts';
import { readPoints } from '../../bucket/invalid/invalid-objects.ts';
import type { PointStore } from '../../bucket/points/point-store.ts';
import { type FoundPartition, withLostMarkers, withNewestObjects } from './newest-objects.ts';
import type { ChosenPoint } from './point-choice.ts';
import { type RestoreInvalidationsOrder, writeRestoreInvalidations } from './restore-invalidations.ts';
import { RestoreError, type RestoreRun } from './restore-run.ts';

export interface PlanDraft
  extends Pick<RestoreInvalidationsOrder, 'firstEpoch' | 'knownInvalidations' | 'found'> {
  readonly chosen: ChosenPoint;
  /** The name of the cluster that wrote the chosen point. */
  readonly originWriter: string;
  /** The new owner, with the default retention of the former one. */
  readonly writer: PointWriter;
  readonly id: string;
  readonly point: RestorePoint;
  /** Offsets of the chosen point that no object has any more, usually because of retention. */
  readonly missing: readonly MissingRecords[];
}

export interface RestorePlan extends PlanDraft {
  readonly listed: ListedPoint;
  /** Metadata that the new cluster needs, but that no point saves. */
  readonly notes?: readonly MetadataRecord[];
}

export interface MissingRecords {
  readonly partition: string;
  readonly from: number;
  readonly end: number;
}

const listingsInFlight = 32;
/** Two restores that have both given way pause for a random part of this time, so that they do not meet again. */
const rivalPauseMsMax = 10_000;

export const nameIn = ({ topics }: MetadataImage, { topicId, index }: SavedPartition): string =>
  `${storedTopic(topics, topicId)!.name}-${index}`;

export const damagedPointFile = (key: string, partition: string): RestoreError =>
  new RestoreError(
    `${key} is missing or damaged, and has records of ${partition}; restore an older point, or run \`caudal restore run --empty-topic\``,
  );

/**
 * Removes the point files of a partition, for `--empty-topic`. Its records in objects stay, and the offsets of the removed
 * point files then count as missing.
 */
const emptied = (saved: SavedPartition): SavedPartition => ({
  ...saved,
  isLeftOut: true,
  startOffset: saved.startOffset < saved.filesOffset ? saved.startOffset : saved.endOffset,
  filesOffset: saved.endOffset,
  files: [],
});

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
  partitions: readonly SavedPartition[],
  {
    image,
    invalidations,
  }: { readonly image: MetadataImage; readonly invalidations: readonly ListedInvalidation[] },
): Promise<Map<string, FoundPartition>> {
  const files = await store.listPointFiles();
  const invalidationsByPartition = Map.groupBy(invalidations, partitionKey);
  const found = new Map<string, FoundPartition>();
  run.step = () => `checking the objects: ${found.size} of ${partitions.length} partitions`;
  await processInParallel(
    partitions,
    () => listingsInFlight,
    async (saved) => {
      const hasObjects = saved.isTiered || saved.startOffset < saved.filesOffset;
      const one = hasObjects
        ? await withNewestObjects(run, store, saved, invalidationsByPartition.get(partitionKey(saved)) ?? [])
        : { saved, highestEpoch: -1, missing: [] };
      const [key] = store.missingPointFiles(one.saved, files);
      if (key !== undefined) throw damagedPointFile(key, nameIn(image, saved));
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

/** Only reads the bucket. `origin` is the content of the chosen point. Rejects with RestoreError and ObjectStoreError. */
export async function draftPlan(
  run: RestoreRun,
  chosen: ChosenPoint,
  origin: RestorePoint,
  configs: ConfigCache,
): Promise<PlanDraft> {
  const store = run.pointsOf(chosen.clusterId);
  const image = imageOf(origin.metadata);
  const wanted = origin.partitions;
  const knownInvalidations = await run.invalidationsOf(chosen.clusterId).list();
  const found = await findRecords(run, store, wanted, { image, invalidations: knownInvalidations });
  const generation = chosen.points.at(-1)!.generation + 1;
  // Each restore since the chosen point has used one jump of leader epochs and producer ids. This one jumps over all of
  // them.
  const jumps = generation - chosen.point.generation;
  // The lowest leader epoch of the restored cluster. Partitions that are added later begin with it too.
  const firstEpoch = generation * leaderEpochJump;
  const ends = new Map<string, PossibleLoss>();
  const partitions = wanted.map((one) => {
    const { saved, highestEpoch } = found.get(partitionKey(one))!;
    const { leaderEpoch } = storedTopic(image.topics, one.topicId)!.partitions[one.index]!;
    const epoch = Math.max(leaderEpoch + jumps * leaderEpochJump, highestEpoch + leaderEpochJump, firstEpoch);
    ends.set(partitionKey(one), {
      leaderEpoch: epoch,
      offset: saved.endOffset,
      atMs: run.ports.clock.wall(),
    });
    const older = saved.epochs.filter(({ startOffset }) => startOffset < saved.endOffset);
    return { ...saved, epochs: [...older, { epoch, startOffset: saved.endOffset }] };
  });
  // `withJumps` writes the new leader epochs and the next producer id into the metadata of the point.
  const metadata = withJumps(
    withMirrorsPaused(origin.metadata.filter(isAboutCluster), image),
    image.nextProducerId + jumps * producerIdJump,
    ({ topicId, partitionId }) => ends.get(partitionKey({ topicId, index: partitionId }))!,
  );
  const owner = ownerName(generation, run.ports.random.uint32());
  const former = writerOf(chosen.point, origin);
  const own = writerFrom(configs, image, { owner, sinceMs: Math.ceil(run.ports.clock.wall()) });
  const { retentionMs, retentionBytes } = former ?? own;
  const writer = { ...own, retentionMs, retentionBytes };
  const point = { timeMs: origin.timeMs, metadata: [...metadata, writerRecord(writer)], partitions };
  const number = Math.max(...chosen.points.map((one) => one.number)) + 1;
  const missing = [...found.values()].flatMap((one) =>
    one.missing.map((range) => ({ partition: nameIn(image, one.saved), ...range })),
  );
  const originWriter = writerText(chosen.point, former);
  const id = pointId(owner, number);
  return { chosen, originWriter, writer, id, point, missing, firstEpoch, knownInvalidations, found };
}

/**
 * Takes the bucket. Resolves to undefined if another restore has done so at the same time. Each of them lists the points after its
 * write, so at least one sees the other, and removes its own plan. Rejects with ObjectStoreError.
 */
export async function writePlan(run: RestoreRun, draft: PlanDraft): Promise<RestorePlan | undefined> {
  const { chosen, writer, point } = draft;
  const { clusterId } = chosen;
  const store = run.pointsOf(clusterId);
  run.step = () => 'writing the plan';
  const listed = await store.write(draft.id, point);
  const isRival = (one: ListedPoint): boolean =>
    one.generation >= listed.generation && ownerOfPoint(one) !== writer.owner;
  if ((await store.list()).some(isRival)) {
    await store.delete(listed.key);
    await run.calls.pause(run.ports.random.uint32() % rivalPauseMsMax);
    return undefined;
  }
  run.step = () => 'noting the records that the restore leaves out';
  let notes: MetadataRecord[] = [];
  await run.whileAlive(clusterId, writer.heartbeatMs, async () => {
    const points = await readPoints(store, chosen.points);
    notes = await writeRestoreInvalidations(run, { ...draft, clusterId, plan: point, points });
  });
  return { ...draft, listed, notes };
}
