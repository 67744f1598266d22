// Checks the batches that a leader sends to a follower, before they are written. A damaged batch, or one from the wrong place in the
// log, must never get into the copy: the leader may be the one with the damage, and the copy may be needed to repair it.

import type { LeaderEpoch, Offset } from '../../../../common/base/brand.ts';
import type { Crc32c } from '../../../../common/port/checksum.ts';
import {
  batchBaseOffset,
  batchBytes,
  batchCrc,
  batchHeaderBytes,
  batchLastOffset,
  batchLastOffsetDelta,
  batchLeaderEpoch,
  batchMagic,
  crcStart,
  currentMagic,
} from '../../../../common/protocol/record-batch.ts';

/** The place in the follower's log where the batches will be added. */
export interface CopyPosition {
  readonly logEndOffset: Offset;
  /** Epoch of the last record; -1 without records. */
  readonly lastEpoch: number;
  /** Epoch of the leader that sent the batches. */
  readonly leaderEpoch: LeaderEpoch;
  /** High watermark of the leader. Below it, compaction may have removed whole batches. */
  readonly highWatermark: number;
}

const magicEnd = 17;

export class InvalidCopyError extends Error {
  override readonly name = 'InvalidCopyError';
}

/** True if the entry at `at` has format 0 or 1. A leader of Apache Kafka sends its old segments unchanged. */
export const hasOldFormat = (bytes: Uint8Array, at: number): boolean =>
  at + magicEnd <= bytes.length && batchMagic(bytes, at) < currentMagic;

/**
 * Returns the batches to add: those that the follower already has are left out, and so is an incomplete batch at the end. Old messages
 * after them are left for the next fetch. Throws InvalidCopyError.
 */
export function batchesToAdd(bytes: Uint8Array, position: CopyPosition, crc32c: Crc32c): Uint8Array {
  let start = 0;
  let end = 0;
  let next = { offset: position.logEndOffset as number, epoch: position.lastEpoch };
  while (end + batchHeaderBytes <= bytes.length) {
    if (end > 0 && hasOldFormat(bytes, end)) break;
    const length = batchBytes(bytes, end);
    if (length < batchHeaderBytes || batchMagic(bytes, end) !== currentMagic) refuse('no batch', next.offset);
    if (end + length > bytes.length) break;
    if (batchCrc(bytes, end) !== crc32c(bytes, end + crcStart, end + length))
      refuse('a wrong checksum', next.offset);
    if (start === end && batchLastOffset(bytes, end) < position.logEndOffset) start += length;
    else next = placeAfter(bytes, end, next, position);
    end += length;
  }
  return end - start === bytes.length ? bytes : bytes.subarray(start, end);
}

interface Place {
  readonly offset: number;
  readonly epoch: number;
}

/** Returns the place after the batch at `at`, which must fit to `place`. */
function placeAfter(bytes: Uint8Array, at: number, place: Place, position: CopyPosition): Place {
  const baseOffset = batchBaseOffset(bytes, at);
  const epoch = batchLeaderEpoch(bytes, at);
  const isAdjacent =
    baseOffset === place.offset || (baseOffset > place.offset && baseOffset <= position.highWatermark);
  if (!isAdjacent || batchLastOffsetDelta(bytes, at) < 0) refuse(`offset ${baseOffset}`, place.offset);
  if (epoch < place.epoch || epoch > position.leaderEpoch) refuse(`leader epoch ${epoch}`, place.offset);
  return { offset: batchLastOffset(bytes, at) + 1, epoch };
}

function refuse(fault: string, at: number): never {
  throw new InvalidCopyError(`the leader sent ${fault} for offset ${at}`);
}

/**
 * Returns the start of the first batch if the log ends within it, or undefined. Compaction may have replaced several batches by one
 * that covers all their offsets.
 */
export function startOfOverlap(bytes: Uint8Array, { logEndOffset }: CopyPosition): Offset | undefined {
  if (bytes.length < batchHeaderBytes) return undefined;
  const baseOffset = batchBaseOffset(bytes, 0);
  return baseOffset < logEndOffset && batchLastOffset(bytes, 0) >= logEndOffset
    ? (baseOffset as Offset)
    : undefined;
}
