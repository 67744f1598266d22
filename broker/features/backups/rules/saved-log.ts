// Tells where the bucket has the records of a `SavedLog`, which is one partition in a restore point:
//
//   startOffset                    filesOffset              endOffset
//        |  objects of tiered storage   |    point files        |
//
// `broker/features/bucket/rules/valid-offsets.ts` decides which offsets of an object are valid.

import type { EpochStart } from '../../../../common/base/leader-epochs.ts';
import type { ObjectBlock } from '../../bucket/rules/object-format.ts';
import { type ValidOffsets, validOffsets } from '../../bucket/rules/valid-offsets.ts';
import type { SavedLog } from '../../bucket/rules/points/saved-log-format.ts';
import type { SavedPartitionFile } from '../../../../common/protocol/generated/record/saved-partition.ts';
import type { JoinedObject } from './restore/joined-objects.ts';

export interface ValidObject extends ValidOffsets {
  readonly object: JoinedObject;
}

/** Consecutive blocks of an object, with their position and length in bytes. */
export interface BlockRange {
  readonly position: number;
  readonly length: number;
  readonly blocks: readonly ObjectBlock[];
}

/** A range ends with the block that reaches this size. */
const rangeBytes = 8 << 20;

export const hasObjects = ({ startOffset, filesOffset }: SavedLog): boolean => startOffset < filesOffset;

/** The log start at the time of the point. A restore names the offsets from here up to its own start as missing. */
export const startAtPoint = ({ startAtCut, startOffset }: SavedLog): number =>
  startAtCut < 0 ? startOffset : startAtCut;

/** The valid offsets of each object between `from` and `filesOffset`, sorted by the first one. */
export function validPartsOf(
  { epochs, filesOffset }: SavedLog,
  objects: readonly JoinedObject[],
  from: number,
): ValidObject[] {
  const parts = objects.flatMap((object) => {
    const valid = validOffsets(object, epochs as EpochStart[], from);
    return valid === undefined || valid.from >= filesOffset
      ? []
      : [{ object, from: valid.from, end: Math.min(valid.end, filesOffset) }];
  });
  return parts.sort((left, right) => left.from - right.from);
}

/**
 * Returns the offset from which the bucket has all records up to the end. Intact records before a gap are given up too.
 * The gap may have held the abort marker of their transaction, and the next commit marker would then make them visible.
 */
export function firstWholeOffset(
  saved: SavedLog,
  objects: readonly ValidOffsets[],
  lastLost?: SavedPartitionFile,
): number {
  if (lastLost !== undefined) return lastLost.endOffset;
  let first = saved.startOffset;
  let covered = saved.startOffset;
  for (const { from, end } of objects) {
    if (from > covered) first = from;
    covered = Math.max(covered, end);
  }
  return covered < saved.filesOffset ? saved.filesOffset : first;
}

/** Divides the blocks of an object that have the offsets from `from` to `end` into downloads. */
export function* blockRanges(
  all: readonly ObjectBlock[],
  { from, end }: ValidOffsets,
): Generator<BlockRange> {
  let position = 0;
  let length = 0;
  let blocks: ObjectBlock[] = [];
  for (const block of all) {
    if (block.endOffset <= from) {
      position += block.bytes;
      continue;
    }
    blocks.push(block);
    length += block.bytes;
    const isLast = block.endOffset >= end || block === all.at(-1);
    if (!isLast && length < rangeBytes) continue;
    yield { position, length, blocks };
    if (isLast) return;
    position += length;
    length = 0;
    blocks = [];
  }
}
