// Decides which restore points and point files are deleted after a new point. A point stays if any rule needs it. Points share
// their files, so a file stays as long as a kept point may use it.

import { assert } from '../../../../../common/base/assert.ts';
import type { BrokerConfig } from '../../../../core/config/config-tables.ts';
import {
  bucketDirectoryId,
  type RestoreState,
} from '../../../../core/metadata/feature-records/restore-state.ts';
import { isRunning, topicRestoresIn } from '../../../../core/metadata/feature-records/topic-restores.ts';
import type { MetadataImage } from '../../../../core/metadata/image.ts';
import { storedTopics } from '../../../../core/metadata/topics.ts';
import type { RestorePoint } from '../../../bucket/rules/point-format.ts';
import {
  type ListedPoint,
  ownerOfPoint,
  pointsToKeep,
  writerOfPointFile,
} from '../../../bucket/rules/point-key.ts';
import { inheritedAfter, type WrittenBy, writerOf } from '../../../bucket/rules/point-writer.ts';
import { lastPointsOfTopics, type PointTopics } from '../../../bucket/rules/saved-topics.ts';
import { NamedFiles } from '../../../bucket/rules/points/named-files.ts';
import type { FileUsers } from './file-users.ts';
import type { RecoveryWindow } from './recovery-window.ts';

/** The intact points that were read in an earlier pruning. */
export interface KnownPoints {
  readonly points: readonly WrittenBy[];
  /** Their files, by owner. */
  readonly users: ReadonlyMap<string, FileUsers>;
}

export interface PointListing {
  readonly clusterId: string;
  /** All points, oldest first. The last one was just written. */
  readonly points: readonly ListedPoint[];
  /** Those that were read in this pruning, in the same order. */
  readonly intact: readonly { readonly listed: ListedPoint; readonly point: RestorePoint }[];
  readonly older: KnownPoints;
}

export interface PointPruning {
  /** The points to delete. */
  readonly pointKeys: readonly string[];
  /** True for the key of a point file to delete. It is false for the files that later points write. */
  readonly isNeedless: (key: string) => boolean;
  /** The points that could not be read. The next pruning gets them as `unreadBefore`. */
  readonly unreadKeys: ReadonlySet<string>;
}

type PruningConfig = Pick<
  BrokerConfig,
  'caudalRemoteStopWaitMs' | 'caudalRemoteIntervalMs' | 'caudalKeptRecordsMs' | 'caudalRemoteRecoveryWindowMs'
>;

/**
 * `earlierPoints` keeps points up to this age, in intervals. It is a little below two, so that regular points are
 * still deleted after two intervals, although they are not exactly on time.
 */
const earlierPointIntervals = 1.9;

/** Without a recovery window, each pruning reads at most this many points of former owners. */
const inheritedReadMax = 8;

/** True while a broker of a restored cluster has not downloaded a replica. The point that the restore wrote, its plan, must then stay. */
export const needsPlan = ({ topics }: MetadataImage): boolean =>
  storedTopics(topics).some(({ partitions }) =>
    partitions.some(({ directories }) => directories.includes(bucketDirectoryId)),
  );

/**
 * In a rolling restart, each broker asks for a last point. These points must not replace the earlier ones, which a
 * user needs after a mistake. So the two oldest complete points of the last two intervals stay.
 */
export function earlierPoints(points: readonly ListedPoint[], config: PruningConfig): ListedPoint[] {
  if (config.caudalRemoteStopWaitMs === 0) return [];
  const oldestMs = points.at(-1)!.timeMs - earlierPointIntervals * config.caudalRemoteIntervalMs;
  return points
    .filter(({ timeMs, failedPartitions }) => timeMs > oldestMs && failedPartitions === 0)
    .slice(0, 2);
}

/**
 * The points that a pruning reads. The review of invalid records compares the newest point with those since the last two reviews, and
 * with the last inherited one. `points` end with the newest point, which is not among the result.
 */
export function recentPoints(
  points: readonly ListedPoint[],
  { reviewed, ownerSinceMs }: Pick<RestoreState, 'reviewed' | 'ownerSinceMs'>,
  config: PruningConfig,
  nowMs: number,
): ListedPoint[] {
  const firstOwn = points.findIndex((point) => ownerOfPoint(point) === ownerOfPoint(points.at(-1)!));
  const lastReviewed = points.findLastIndex(({ number }, at) => at >= firstOwn && number <= reviewed);
  const own = points.slice(Math.max(firstOwn, lastReviewed - 1), -1);
  const inherited = points.slice(0, firstOwn);
  if (config.caudalRemoteRecoveryWindowMs === 0) return [...inherited.slice(-inheritedReadMax), ...own];
  // After the period, an inherited point stays only for the window. Its removed records must not get a new period again and again.
  return nowMs < ownerSinceMs + config.caudalKeptRecordsMs ? [...inherited.slice(-1), ...own] : own;
}

/** The points that stay for a restore of the whole cluster. An erasure does not change them. */
export const neededForCluster = (
  { points, intact, older }: PointListing,
  planKey: string,
  config: PruningConfig,
  wallMs: number,
): ListedPoint[] => [
  // The newest point, and the two newest ones without failed partitions.
  ...pointsToKeep(points),
  ...points.filter(({ key }) => key === planKey),
  // A takeover may be a mistake. So the points of other owners stay for the period of kept records.
  ...inheritedAfter(
    wallMs - config.caudalKeptRecordsMs,
    [
      ...older.points,
      ...intact.map(({ listed, point }) => ({ listed, writer: writerOf(listed, point) })),
    ].sort((left, right) => points.indexOf(left.listed) - points.indexOf(right.listed)),
  ),
];

/** The points that topic restores are reading. A restore without a plan may choose any point. */
export function pointsInUse(points: readonly ListedPoint[], image: MetadataImage): ListedPoint[] {
  const running = topicRestoresIn(image).filter(isRunning);
  return points.filter(({ key }) => running.some(({ plan }) => plan === undefined || plan.pointKey === key));
}

/** The last point of each topic that is gone, if that point is newer than `oldestMs`, and the points that topic restores are reading. */
export function neededForTopics(
  points: readonly ListedPoint[],
  topics: readonly PointTopics[],
  image: MetadataImage,
  oldestMs: number,
): ListedPoint[] {
  return [
    ...lastPointsOfTopics(topics).filter(({ timeMs }) => timeMs > oldestMs),
    ...pointsInUse(points, image),
  ];
}

export const windowOf = (config: PruningConfig, nowMs: number): RecoveryWindow => ({
  windowMs: config.caudalRemoteRecoveryWindowMs,
  intervalMs: config.caudalRemoteIntervalMs,
  nowMs,
});

/**
 * The time back to which restores reach. Single older points, such as the last one of a deleted topic, do not count. The plan of
 * this owner counts from its restore, because an earlier time may not choose it (`newestRecordMs`).
 */
export function oldestTimeOf(
  points: readonly ListedPoint[],
  ofWindow: readonly ListedPoint[],
  ownerSinceMs: number,
): number {
  const owner = ownerOfPoint(points.at(-1)!);
  const timeOf = (point: ListedPoint): number =>
    Math.max(point.timeMs, ownerOfPoint(point) === owner ? ownerSinceMs : 0);
  return Math.min(...[...pointsToKeep(points), ...ofWindow].map(timeOf));
}

export function pruningOf(
  { clusterId, points, intact, older }: PointListing,
  needed: readonly ListedPoint[],
  unreadBefore: ReadonlySet<string>,
): PointPruning {
  const newest = intact.at(-1)!;
  assert(newest.listed === points.at(-1), 'points are deleted only after a new one is written');
  // A point may be damaged only for a moment, and nobody knows what it has. So it stays until the next pruning.
  const known = new Set([...intact, ...older.points].map(({ listed }) => listed));
  const unread = points.filter((point) => !known.has(point));
  // A finding of an earlier pruning names its point by another object.
  const keptKeys = new Set(
    [...needed, ...unread.filter(({ key }) => !unreadBefore.has(key))].map(({ key }) => key),
  );
  const kept = new Set(points.filter(({ key }) => keptKeys.has(key)));
  // `writer` is the id of the point that wrote a file, and ids sort by age. An unread point may use any file up to its own id.
  const lastUnreadId = unread.findLast((listed) => kept.has(listed))?.id ?? '';
  const mayGo = (writer: string | undefined): boolean =>
    writer !== undefined && lastUnreadId < writer && writer < newest.listed.id;
  assert(kept.has(newest.listed), 'the newest restore point is never deleted');
  // The newest point comes first, because it names most files.
  const users = intact
    .filter(({ listed }) => kept.has(listed))
    .map(({ point }) => new NamedFiles(clusterId, point.partitions))
    .reverse();
  const keptOlder = older.points.map(({ listed }) => listed).filter((listed) => kept.has(listed));
  const olderUsers = Array.from(Map.groupBy(keptOlder, ownerOfPoint), ([owner, own]) => {
    const numbers = own.map(({ number }) => number);
    return (key: string) => older.users.get(owner)!.isUsed(key, numbers);
  });
  return {
    pointKeys: points.filter((point) => !kept.has(point)).map(({ key }) => key),
    isNeedless: (key) =>
      users.every((named) => named.find(key) === undefined) &&
      !olderUsers.some((uses) => uses(key)) &&
      mayGo(writerOfPointFile(key)),
    unreadKeys: new Set(unread.map(({ key }) => key)),
  };
}
