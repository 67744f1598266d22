// Limits the uploads of a compacted log. A compaction changes most of its files, so the points keep the outdated ones,
// and only add the new records. A restore then has some replaced records too, and compacts them again.
//
// The log is copied again once in each `caudal.remote.compaction.lag.ms`, and when its files have twice its size. Apart from the
// former, a written byte causes at most four uploaded ones: one when it is added, two for a merge, and one for the next copy.

import { crc32c } from '../../../../../common/base/hash/crc32c.ts';
import type { SavedPartitionFile } from '../../../../../common/protocol/generated/record/saved-partition.ts';
import { partitionKey } from '../../../bucket/rules/point-format.ts';
import type { SavedLog } from '../../../bucket/rules/points/saved-log-format.ts';

/** The `cleanedOffset` of a partition with outdated files. No log has it, so a leader of release 0.5.0 reuses none of them. */
export const outdatedByCompaction = -1;

/** The controller's decision. Each partition has its own time of the day, so that no point copies all logs. */
export function mayKeepOutdated(previous: SavedLog, timeMs: number, lagMs: number): boolean {
  const name = Uint8Array.from(partitionKey(previous), (one) => one.charCodeAt(0));
  const shiftMs = crc32c(name, 0, name.length);
  const periodOf = (ms: number): number => Math.floor((ms + shiftMs) / lagMs);
  return lagMs > 0 && periodOf(previous.timeMs) === periodOf(timeMs);
}

/** The leader's decision. A copy then uploads no more than it frees, and a restore needs at most twice the space. */
export const areOutdatedAffordable = (outdatedBytes: number, logBytes: number): boolean =>
  outdatedBytes > 0 && outdatedBytes < 2 * logBytes;

/** The id of a point ends with its number. */
const isTenth = (pointId: string): boolean => pointId.endsWith('0');

/**
 * Leaves out the last files that are written again with the new records. Each tenth point merges the small files of the points since
 * the last tenth one. So no record is merged twice, and a day adds about 20 files.
 */
export function withoutUnmergedEnd(
  files: SavedPartitionFile[],
  pointId: string,
  smallBytes: number,
): SavedPartitionFile[] {
  if (!isTenth(pointId)) return files;
  const first = files.findLastIndex((file) => file.bytes >= smallBytes || isTenth(file.pointId)) + 1;
  const laterBytes = files.slice(first + 1).reduce((sum, { bytes }) => sum + bytes, 0);
  // The first one may be the end of a full copy, which is not worth its upload for a few records.
  return files.slice(0, (files[first]?.bytes ?? 0) > laterBytes ? first + 1 : first);
}
