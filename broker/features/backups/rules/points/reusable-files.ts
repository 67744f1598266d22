// Decides which point files of the last restore point the next one uses again.
//
// Within one leader epoch, an offset always has the same record. So a file is still right if the log has its last offset in the same
// epoch, and was not compacted since. For example, two files of epoch 3 have the offsets 0 to 99 and 100 to 199. If an unclean election
// has begun epoch 4 at 150, only the first one is used again.

import type {
  SavedPartition,
  SavedPartitionFile,
} from '../../../../../common/protocol/generated/record/saved-partition.ts';

export interface LogToSave {
  /** The first offset that the point files must have. */
  readonly from: number;
  readonly highWatermark: number;
  /** The end of the compacted part of the log. A change of it shows a compaction. */
  readonly cleanedOffset: number;
  readonly epochBefore: (offset: number) => number;
}

/** A last file below this size is rewritten together with the new records. Otherwise a slow log would get one small file for each point. */
const smallFileBytes = 1 << 20;

export function reusableFiles(previous: SavedPartition | undefined, log: LogToSave): SavedPartitionFile[] {
  if (previous === undefined || previous.cleanedOffset !== log.cleanedOffset) return [];
  const files = previous.files.filter(({ endOffset }) => endOffset > log.from);
  if ((files[0]?.baseOffset ?? Infinity) > log.from) return [];
  const lastAt = files.findLastIndex(
    ({ endOffset, leaderEpoch }) =>
      endOffset <= log.highWatermark && log.epochBefore(endOffset) === leaderEpoch,
  );
  const last = files[lastAt];
  if (last === undefined) return [];
  const isRewritten = last.endOffset < log.highWatermark && last.bytes < smallFileBytes;
  return files.slice(0, isRewritten ? lastAt : lastAt + 1);
}
