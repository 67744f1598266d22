// Describes the records in the point files of a partition as ranges of one leader epoch, for the rules about
// invalidations. Records below the log start offset were deleted, and are left out.

import type { SavedPartitionFile } from '../../../../../common/protocol/generated/record/saved-partition.ts';
import type { EpochRange, Invalidation } from '../invalidation.ts';
import type { SavedLog } from './saved-log-format.ts';

/** The records of one leader epoch in a point file. */
export interface PointFileRange extends EpochRange {
  readonly pointFile: SavedPartitionFile;
}

function splitByEpoch({ epochs, startOffset }: SavedLog, from: number, end: number): EpochRange[] {
  const first = Math.max(from, startOffset);
  const starts = epochs.map((start) => start.startOffset).filter((at) => first < at && at < end);
  return [first, ...starts].map((baseOffset, at) => ({
    baseOffset,
    endOffset: starts[at] ?? end,
    leaderEpoch: epochs.findLast((start) => start.startOffset <= baseOffset)?.epoch ?? 0,
  }));
}

export const rangesOfFile = (saved: SavedLog, pointFile: SavedPartitionFile): PointFileRange[] =>
  splitByEpoch(saved, pointFile.baseOffset, pointFile.endOffset).map((range) => ({ ...range, pointFile }));

/** The offsets at which these notes begin or cease to apply. */
export const edgesOf = (notes: readonly Invalidation[]): number[] =>
  notes.flatMap(({ offset, removed }) => (removed === undefined ? offset : [offset, removed.end]));

/**
 * The ranges of all files, joined so that their number does not follow that of the files. A file with one of the offsets
 * in `edges` is not joined. So a comparison with such an offset has the same result for all files of a range.
 */
export function joinedFileRanges(saved: SavedLog, edges: readonly number[] = []): EpochRange[] {
  const { files } = saved;
  if (files.length === 0) return [];
  const find = files.finder();
  const cuts = new Set([find(-1)!.file.baseOffset, files.pages.at(-1)!.endOffset]);
  for (const { file } of edges.flatMap((offset) => find(offset) ?? []))
    cuts.add(file.baseOffset).add(file.endOffset);
  const sorted = [...cuts].sort((left, right) => left - right);
  return sorted.slice(1).flatMap((end, at) => splitByEpoch(saved, sorted[at]!, end));
}
