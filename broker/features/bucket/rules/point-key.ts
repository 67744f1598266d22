// The keys of restore points, and of the point files that they name:
//
//   CLUSTER/points/owner-N-CLAIM-NUMBER-time-failedPartitions
//   CLUSTER/copies/TOPIC-ID/PARTITION/[SUBFOLDER/]owner-N-CLAIM-NUMBER-base-end-crc
//
// N counts the restores of the cluster, and CLAIM is a random number that each restore draws. NUMBER counts the points.
// `owner-N-CLAIM-NUMBER` is the id of a point. Ids sort by age, so the last key of a listing is the newest point. The
// cluster that wrote it owns all objects.
//
// See `docs/internals/object-storage.md#restore-points`.

import type {
  SavedPartition,
  SavedPartitionFile,
} from '../../../../common/protocol/generated/record/saved-partition.ts';
import { clusterPrefix } from './object-key.ts';

export interface PointFacts {
  readonly id: string;
  readonly timeMs: number;
  /** The number of partitions that could not be saved. They have the content of an earlier point, or none. */
  readonly failedPartitions: number;
  /** See `isOneCut`. The key then ends with `00`, which older releases read as no failed partition. */
  readonly isCut?: boolean;
}

export interface ListedPoint extends PointFacts {
  readonly key: string;
  readonly bytes: number;
  /** The N of the id: the number of restores before this point. */
  readonly generation: number;
  readonly number: number;
}

const idForm = String.raw`owner-(\d{6})-[0-9a-f]{8}-(\d{10})`;
const pointForm = new RegExp(String.raw`^(${idForm})-(\d{1,15})-(\d{1,9})$`);
const pointFileForm = new RegExp(String.raw`/\d+/(${idForm})-\d+-\d+-[0-9a-f]{8}$`);

const hex = (value: number): string => value.toString(16).padStart(8, '0');

export const ownerName = (generation: number, claim: number): string =>
  `owner-${String(generation).padStart(6, '0')}-${hex(claim)}`;

/** `owner` is empty for a cluster that was never restored. */
export const pointId = (owner: string, number: number): string =>
  `${owner || ownerName(0, 0)}-${String(number).padStart(10, '0')}`;

/** Without its number, the id of a point is the name of its owner. */
export const ownerOfPoint = ({ id }: Pick<PointFacts, 'id'>): string => id.slice(0, -11);

export const isPointId = (text: string): boolean => new RegExp(`^${idForm}$`).test(text);

export const pointsPrefix = (clusterId: string): string => `${clusterPrefix(clusterId)}points/`;

/** An erasure gives a point another key. `padding` is the number of zeros before the time, so that all releases read that key. */
export const pointKey = (
  clusterId: string,
  { id, timeMs, failedPartitions, isCut }: PointFacts,
  padding = 0,
): string =>
  `${pointsPrefix(clusterId)}${id}-${'0'.repeat(padding)}${timeMs}-${isCut === true ? '00' : failedPartitions}`;

/** A time has 13 digits, and a key has room for 15. So there are three paddings, which are used in turn. */
export function nextPaddingsOf({ key, timeMs }: ListedPoint): number[] {
  const padding = key.split('-').at(-2)!.length - String(timeMs).length;
  return [(padding + 1) % 3, (padding + 2) % 3];
}

/** Returns undefined if the key does not have the form of a restore point. */
export function parsePointKey(clusterId: string, key: string, bytes: number): ListedPoint | undefined {
  const fields = pointForm.exec(key.slice(pointsPrefix(clusterId).length));
  if (fields === null) return undefined;
  const at = (index: number): number => Number(fields[index]);
  return {
    key,
    bytes,
    id: fields[1]!,
    generation: at(2),
    number: at(3),
    timeMs: at(4),
    failedPartitions: at(5),
    isCut: fields[5] === '00',
  };
}

export const pointFilesPrefix = (clusterId: string): string => `${clusterPrefix(clusterId)}copies/`;

export const pointFileKey = (
  clusterId: string,
  { topicId, index }: Pick<SavedPartition, 'topicId' | 'index'>,
  { pointId: id, baseOffset, endOffset, crc }: SavedPartitionFile,
): string => `${pointFilesPrefix(clusterId)}${topicId}/${index}/${id}-${baseOffset}-${endOffset}-${hex(crc)}`;

/** Gives a point file another key. The subfolder is a part of `pointId`, so that all releases read and delete the point file. */
export const inSubfolder = (pointFile: SavedPartitionFile, folder: number): SavedPartitionFile => ({
  ...pointFile,
  pointId: `${folder}/${pointFile.pointId}`,
});

/** Returns the id of the point that wrote a point file, or undefined if the key does not have the form of a point file. */
export const writerOfPointFile = (key: string): string | undefined => pointFileForm.exec(key)?.[1];

/** The newest point, and the two newest ones without failed partitions. `points` are sorted, oldest first. */
export function pointsToKeep(points: readonly ListedPoint[]): ListedPoint[] {
  const complete = points.filter(({ failedPartitions }) => failedPartitions === 0).slice(-2);
  return points.filter((point) => complete.includes(point) || point === points.at(-1));
}

/**
 * True for the plan of a restore: the first point of a new owner, with the time of the restored point.
 * `before` is the previous point of the listing.
 */
export const isRestorePlan = (point: ListedPoint, before: ListedPoint | undefined): boolean =>
  before !== undefined && point.generation > before.generation && point.timeMs <= before.timeMs;
