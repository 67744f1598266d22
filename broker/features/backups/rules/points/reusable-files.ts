// Decides which point files of the last restore point the next one uses again.
//
// Within one leader epoch, an offset always has the same record. So a file is still right if the log has its last offset in the same
// epoch, and was not compacted since. For example, two files of epoch 3 have the offsets 0 to 99 and 100 to 199. If an unclean election
// has begun epoch 4 at 150, only the first one is used again.
//
// A compacted log may also keep files that are outdated (`outdated-files.ts`). No tombstone or marker after them may be missing,
// or a restore would bring back a deleted key, or give a transaction the outcome of the next one.
//
// Otherwise the leader reads the log again after a compaction, and ends its files where the earlier ones ended. A file that
// comes out unchanged needs no upload.

import type {
  SavedPartition,
  SavedPartitionFile,
} from '../../../../../common/protocol/generated/record/saved-partition.ts';
import { batchBaseOffset, batchBytes, batchLastOffset } from '../../../../../common/protocol/record-batch.ts';
import { firstEndingAfter } from '../../../bucket/rules/points/file-list.ts';
import { withoutUnmergedEnd } from './outdated-files.ts';
import { isPlaceholder, shownFilesMin } from './file-outline.ts';

export interface LogToSave {
  /** The first offset that the point files must have. */
  readonly from: number;
  readonly highWatermark: number;
  /** The end of the compacted part of the log. A change of it shows a compaction. */
  readonly cleanedOffset: number;
  /** The log has all its tombstones and markers from here on, unless later records have replaced them. */
  readonly expiredEnd: number;
  readonly keepsOutdated: boolean;
  /** The point that is being written. */
  readonly pointId: string;
  readonly epochBefore: (offset: number) => number;
}

/** A new file ends with the read that reaches this size. */
export const fileBytes: number = 8 << 20;
/** Files below this size are merged. */
export const smallFileBytes: number = fileBytes / 2;
/** Last files below this size are rewritten with each new record. Only a compacted log has several. */
const tinyFileBytes = 1 << 20;

/**
 * Leaves out the last files that are written again together with the new records. Otherwise a slow log would get one
 * file for each point. Small files wait until they fill a whole one, so a record is merged about once.
 */
function withoutSmallEnd(files: SavedPartitionFile[]): SavedPartitionFile[] {
  // A controller of release 0.3.0 shows all files, and one point must not upload the whole log.
  const small = files
    .slice(files.findLastIndex(({ bytes }) => bytes >= smallFileBytes) + 1)
    .slice(-shownFilesMin);
  if (small.reduce((sum, { bytes }) => sum + bytes, 0) >= fileBytes) return files.slice(0, -small.length);
  return files.slice(0, files.findLastIndex(({ bytes }) => bytes >= tinyFileBytes) + 1);
}

export function reusableFiles(previous: SavedPartition | undefined, log: LogToSave): SavedPartitionFile[] {
  if (previous === undefined) return [];
  const isOutdated = previous.cleanedOffset !== log.cleanedOffset;
  if (isOutdated && !log.keepsOutdated) return [];
  const files = previous.files.filter(({ endOffset }) => endOffset > log.from);
  if ((files[0]?.baseOffset ?? Infinity) > log.from) return [];
  const lastAt = files.findLastIndex(
    ({ endOffset, leaderEpoch }) =>
      endOffset <= log.highWatermark && log.epochBefore(endOffset) === leaderEpoch,
  );
  const last = files[lastAt];
  if (last === undefined) return [];
  // The files may lack records because of later ones, which this log has lost.
  if (isOutdated && last !== files.at(-1)) return [];
  const right = files.slice(0, lastAt + 1);
  if (last.endOffset >= log.highWatermark) return right;
  if (last.endOffset < log.expiredEnd) return [];
  const kept = log.keepsOutdated
    ? withoutUnmergedEnd(right, log.pointId, smallFileBytes)
    : withoutSmallEnd(right);
  return (kept.at(-1)?.endOffset ?? Infinity) < log.expiredEnd ? right : kept;
}

/**
 * Returns the first file if it has deleted records. The next point writes it again, so that they leave the bucket.
 * A placeholder waits for the point after that one, whose outline shows the first file.
 */
export const fileWithDeletedRecords = (
  [first]: readonly SavedPartitionFile[],
  logStartOffset: number,
): SavedPartitionFile | undefined =>
  first !== undefined && first.baseOffset < logStartOffset && !isPlaceholder(first) ? first : undefined;

/** The files that a compaction may have changed. */
export const filesBeforeCompaction = (
  previous: SavedPartition | undefined,
  cleanedOffset: number,
): SavedPartitionFile[] =>
  previous === undefined || previous.cleanedOffset === cleanedOffset
    ? []
    : previous.files.filter((file) => !isPlaceholder(file));

/**
 * Returns the position in `batches` at which a new file ends because one of `earlier` ended there, or undefined. The new
 * file has the size and the end offset of `written` before these batches. It does not end below `bytesMin`,
 * and is never empty.
 */
export function earlierEndIn(
  batches: Uint8Array,
  written: Pick<SavedPartitionFile, 'bytes' | 'endOffset'>,
  earlier: readonly SavedPartitionFile[],
  bytesMin: number,
): number | undefined {
  let { endOffset } = written;
  for (let at = 0; at < batches.length; at += batchBytes(batches, at)) {
    const earlierEnd = earlier[firstEndingAfter(earlier, endOffset - 1)]?.endOffset;
    if (earlierEnd === undefined) return undefined;
    if (written.bytes + at >= Math.max(1, bytesMin) && earlierEnd <= batchBaseOffset(batches, at)) return at;
    endOffset = batchLastOffset(batches, at) + 1;
  }
  return undefined;
}
