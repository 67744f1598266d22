// Turns the chosen restore point, the *origin*, into the first point of the new cluster, the *plan*.
//
// The old cluster may have used more leader epochs and producer ids after the point. So each restore skips a fixed number of both,
// called a *jump*. For example, a log ends at offset 500 in epoch 3. After the first restore, it continues at 500 in epoch 100,003.
// If the same point is restored a second time, it continues in epoch 200,003.

import type { ConfigCache } from '../../../../core/config/config-cache.ts';
import { leaderEpochJump, producerIdJump } from '../../../../core/metadata/feature-records/restore-state.ts';
import { isWritable } from '../../../../core/metadata/feature-records/topic-mirror.ts';
import type { MetadataImage } from '../../../../core/metadata/image.ts';
import type { MetadataRecord } from '../../../../core/metadata/metadata-record.ts';
import { storedTopic } from '../../../../core/metadata/topics.ts';
import type { ListedInvalidation } from '../../../bucket/rules/invalidation.ts';
import { partitionKey, type RestorePoint } from '../../../bucket/rules/point-format.ts';
import { type ListedPoint, ownerName, ownerOfPoint, pointId } from '../../../bucket/rules/point-key.ts';
import {
  type PointWriter,
  writerFrom,
  writerOf,
  writerRecord,
  writerText,
} from '../../../bucket/rules/point-writer.ts';
import type { ValidOffsets } from '../../../bucket/rules/valid-offsets.ts';
import { isAboutCluster, type RestoredEnd, withJumps } from '../restored-metadata.ts';
import { withMirrorsPaused } from '../restored-mirrors.ts';
import { firstWholeOffset } from '../saved-log.ts';
import type { FoundPartition } from './log-extension.ts';
import { isLongOutage, withRetentionPaused } from './paused-retention.ts';
import type { SavedLog } from '../../../bucket/rules/points/saved-log-format.ts';
import { PointFileList } from '../../../bucket/rules/points/file-list.ts';
import { getsGapAfterLoss } from '../../../../core/metadata/offset-gap-rule.ts';

export interface ChosenPoint {
  readonly clusterId: string;
  /** All points of that cluster, oldest first. */
  readonly points: readonly ListedPoint[];
  readonly point: ListedPoint;
  /** The time that has chosen the point. The user then wants no newer records, so objects extend no log. */
  readonly askedMs?: number;
}

/** The facts that a restore has read from the bucket. */
export interface RestoreFindings {
  readonly chosen: ChosenPoint;
  readonly knownInvalidations: readonly ListedInvalidation[];
  /** Each partition of the origin after its comparison with the objects, by `partitionKey`. */
  readonly found: ReadonlyMap<string, FoundPartition>;
}

export interface PlanDraft extends RestoreFindings {
  /** The name of the cluster that wrote the origin. */
  readonly originWriter: string;
  /** The new owner of the bucket, with the default retention of the former one. */
  readonly writer: PointWriter;
  readonly id: string;
  readonly point: RestorePoint;
  /** No partition of the new cluster has a lower leader epoch. Partitions that are added later begin with it. */
  readonly firstEpoch: number;
  /** Offsets of the origin that no object has any more, usually because of retention. */
  readonly missing: readonly MissingRecords[];
}

export interface RestorePlan extends PlanDraft {
  /** The key, number and time of the plan itself. */
  readonly listed: ListedPoint;
  /** They make a partition that the restore has lost begin above its old epochs, if it is added again. No point saves them. */
  readonly unusedEpochRecords?: readonly MetadataRecord[];
}

export interface MissingRecords {
  readonly partition: string;
  readonly from: number;
  readonly end: number;
}

interface DraftContext {
  /** The metadata of the origin. */
  readonly image: MetadataImage;
  readonly configs: ConfigCache;
  readonly nowMs: number;
  /** A random number for the name of the new owner. A restored cluster keeps its id, so only that name tells it from the old one. */
  readonly claim: number;
  /** No reader of the origin continues in a clone, so it gets no offset gaps. */
  readonly isClone?: boolean;
  /** The partitions of the newest point, if an older one is restored. */
  readonly laterLogs?: readonly SavedLog[] | undefined;
}

export const nameIn = ({ topics }: MetadataImage, { topicId, index }: SavedLog): string =>
  `${storedTopic(topics, topicId)!.name}-${index}`;

/**
 * Removes the point files of a partition, for `--empty-topic`. Its records in objects stay, and the offsets of the removed
 * point files then count as missing.
 */
export const emptied = (saved: SavedLog): SavedLog => ({
  ...saved,
  isLeftOut: true,
  startOffset: saved.startOffset < saved.filesOffset ? saved.startOffset : saved.endOffset,
  filesOffset: saved.endOffset,
  files: new PointFileList(),
});

export const isOwn = ({ topicId, index }: SavedLog, { topics }: MetadataImage): boolean =>
  isWritable(storedTopic(topics, topicId)!, index);

/**
 * The point files of a tiered log begin at a transaction that was open at the cut, and that the restore aborts. The old cluster may have
 * uploaded its records as committed. So the files get the new leader epoch, for which those objects are not valid.
 */
const newEpochStart = (saved: SavedLog, image: MetadataImage): number =>
  saved.isCut && saved.isTiered && saved.files.length > 0 && isOwn(saved, image)
    ? saved.filesOffset
    : saved.endOffset;

export function draftOf(
  origin: RestorePoint,
  findings: RestoreFindings,
  { image, configs, nowMs, claim, isClone = false, laterLogs = [] }: DraftContext,
): PlanDraft {
  const { chosen, found } = findings;
  // The generation counts the restores of the cluster.
  const generation = chosen.points.at(-1)!.generation + 1;
  // Each restore since the chosen point has used one jump of leader epochs and producer ids. This one jumps over all of
  // them.
  const jumps = generation - chosen.point.generation;
  const firstEpoch = generation * leaderEpochJump;
  const ends = new Map<string, RestoredEnd>();
  const later = new Map(laterLogs.map((one) => [partitionKey(one), one]));
  const partitions = origin.partitions.map((one) => {
    const { saved, highestEpoch } = found.get(partitionKey(one))!;
    const topic = storedTopic(image.topics, one.topicId)!;
    const { leaderEpoch } = topic.partitions[one.index]!;
    const getsGap = !isClone && getsGapAfterLoss(topic, one.index, configs.topicConfig(image, topic.name));
    const epoch = Math.max(leaderEpoch + jumps * leaderEpochJump, highestEpoch + leaderEpochJump, firstEpoch);
    const epochStart = newEpochStart(saved, image);
    const { timeMs: sinceMs, endOffset: knownEnd } = later.get(partitionKey(one)) ?? one;
    ends.set(partitionKey(one), {
      leaderEpoch: epoch,
      offset: epochStart,
      atMs: nowMs,
      gap: getsGap ? { sinceMs, knownEnd, losses: jumps } : undefined,
    });
    const older = saved.epochs.filter(({ startOffset }) => startOffset < epochStart);
    return { ...saved, epochs: [...older, { epoch, startOffset: epochStart }] };
  });
  // `withJumps` writes the new leader epochs and the next producer id into the metadata of the point.
  const metadata = withJumps(
    withMirrorsPaused(origin.metadata.filter(isAboutCluster), image),
    image.nextProducerId + jumps * producerIdJump,
    ({ topicId, partitionId }) => ends.get(partitionKey({ topicId, index: partitionId }))!,
  );
  const owner = ownerName(generation, claim);
  const former = writerOf(chosen.point, origin);
  const own = writerFrom(configs, image, { owner, sinceMs: Math.ceil(nowMs) });
  const { retentionMs, retentionBytes } = former ?? own;
  const writer = { ...own, retentionMs, retentionBytes };
  const goesBack = chosen.askedMs !== undefined || chosen.point.key !== chosen.points.at(-1)!.key;
  const pauses = goesBack || isLongOutage(origin.timeMs, nowMs);
  const records = [...(pauses ? withRetentionPaused(metadata) : metadata), writerRecord(writer)];
  const point = { timeMs: origin.timeMs, metadata: records, partitions };
  const number = Math.max(...chosen.points.map((one) => one.number)) + 1;
  const missing = [...found.values()].flatMap((one) =>
    one.missing.map((range) => ({ partition: nameIn(image, one.saved), ...range })),
  );
  const originWriter = writerText(chosen.point, former);
  const id = pointId(owner, number);
  return { ...findings, originWriter, writer, id, point, missing, firstEpoch };
}

/** True if another restore has taken the bucket at the same time as the one that wrote `plan`, or after it. */
export const hasRivalPlan = (plan: ListedPoint, points: readonly ListedPoint[]): boolean =>
  points.some((one) => one.generation >= plan.generation && ownerOfPoint(one) !== ownerOfPoint(plan));

/** The origin of a clone may delete objects during their transfer. Each log then starts after the last object that has not arrived. */
export function withArrivedObjects(
  draft: PlanDraft,
  image: MetadataImage,
  arrivedOf: (saved: SavedLog) => readonly ValidOffsets[],
): PlanDraft {
  const missing = [...draft.missing];
  const partitions = draft.point.partitions.map((saved) => {
    const startOffset = firstWholeOffset(saved, arrivedOf(saved));
    if (startOffset > saved.startOffset)
      missing.push({ partition: nameIn(image, saved), from: saved.startOffset, end: startOffset });
    return { ...saved, startOffset };
  });
  return { ...draft, missing, point: { ...draft.point, partitions } };
}
