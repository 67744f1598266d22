// Iterates over the batches of a segment file, in large asynchronous reads. Used where the log is not in memory: to
// recover the tail, to find a timestamp.
//
// No checksum covers a base offset, and a raised one looks like a gap. So a batch after a gap is yielded only if neither the next header
// nor a known boundary contradicts it.

import type { Crc32c } from '../../../common/port/checksum.ts';
import {
  batchBaseOffset,
  batchBytes,
  batchCrc,
  batchHeaderBytes,
  batchLastOffset,
  batchLastOffsetDelta,
  batchMagic,
  crcStart,
  currentMagic,
} from '../../../common/protocol/record-batch.ts';

/** A batch in a buffer that the next step of the scan may overwrite. */
export interface ScannedBatch {
  readonly bytes: Uint8Array;
  readonly start: number;
  readonly length: number;
  /** Position of the batch in the file. */
  readonly position: number;
}

/** Bytes of a segment file. */
export interface HeldBytes {
  readonly bytes: Uint8Array;
  readonly position: number;
}

export type ScanEnd =
  | { readonly kind: 'end'; readonly position: number }
  /** There is no whole, valid batch at `position`, though the file continues. */
  | { readonly kind: 'invalid'; readonly position: number; readonly reason: string };

export interface ScanOptions {
  readonly file: { read(into: Uint8Array, position: number): number | Promise<number> };
  readonly from: number;
  /** First position that is not read. */
  readonly to: number;
  /** Checks each batch's CRC when given. */
  readonly crc32c?: Crc32c;
  /** Offsets below this are out of order and end the scan as invalid. */
  readonly minOffset?: number;
  /** Offsets at which a batch is known to end, such as the end of the segment. */
  readonly boundaries?: readonly number[];
  /** A batch that ends at this position and offset is right, whatever follows it. The next header may be torn. */
  readonly confirmed?: { readonly position: number; readonly offset: number } | undefined;
  /** Gets the bytes of each read. Returns the position of the first batch with a wrong base offset, or their end. */
  readonly provenEnd?: ((bytes: Uint8Array, position: number) => Promise<number>) | undefined;
  /** Judges each gap that the scan sees (`gap-checks.ts`). Not for a file whose end may be torn. */
  readonly gaps?: { isRealBefore(position: number, held: HeldBytes): Promise<boolean> } | undefined;
  /** The last batch ends at `to`, because no write is torn. So a damaged length can be found before its memory is allocated. */
  readonly isWhole?: boolean;
  readonly bufferBytes?: number;
  /** Memory to read into, instead of a new buffer. A batch that does not fit gets a larger buffer. */
  readonly buffer?: Uint8Array;
}

/** Returns why no batch can begin at `start`. */
export function headerFault(
  bytes: Uint8Array,
  start: number,
  available: number,
  minOffset: number,
): string | undefined {
  if (available < batchHeaderBytes) return `${available} bytes are left, no batch`;
  if (batchMagic(bytes, start) !== currentMagic) return `record format ${batchMagic(bytes, start)}`;
  if (batchBytes(bytes, start) < batchHeaderBytes) return `a batch claims ${batchBytes(bytes, start)} bytes`;
  if (batchBaseOffset(bytes, start) < minOffset)
    return `offset ${batchBaseOffset(bytes, start)} follows ${minOffset - 1}`;
  if (batchLastOffsetDelta(bytes, start) < 0) return 'a negative offset delta';
  return undefined;
}

/** One flipped bit can make a batch claim the rest of its segment. A longer one is read only if `isFollowedByHeader`. */
export const trustedLengthMax: number = 8 << 20;

/** True if a batch can end at `position`: the batches end there, or a plausible header follows. Rejects with DiskError. */
export async function isFollowedByHeader(
  file: ScanOptions['file'],
  position: number,
  to: number,
): Promise<boolean> {
  if (position >= to) return position === to;
  const header = new Uint8Array(batchHeaderBytes);
  const have = await file.read(header, position);
  return headerFault(header, 0, have, 0) === undefined && position + batchBytes(header, 0) <= to;
}

/** `bytes` are a batch that begins above `minOffset`, and the next header if there is one. */
function isRaised(
  bytes: Uint8Array,
  position: number,
  minOffset: number,
  { boundaries = [], confirmed }: ScanOptions,
): boolean {
  const lastOffset = batchLastOffset(bytes, 0);
  if (boundaries.some((boundary) => minOffset < boundary && boundary <= lastOffset)) return true;
  const next = batchBytes(bytes, 0);
  if (position + next === confirmed?.position && lastOffset + 1 === confirmed.offset) return false;
  // A header that leaves no room for this batch is wrong itself, for example because it is torn.
  const lowestEnd = minOffset + batchLastOffsetDelta(bytes, 0) + 1;
  if (headerFault(bytes, next, bytes.length - next, lowestEnd) !== undefined) return false;
  return batchBaseOffset(bytes, next) <= lastOffset;
}

/** Yields the batches of `[from, to)` in order. Returns where and why the scan ended. Rejects with DiskError. */
export async function* scanBatches(options: ScanOptions): AsyncGenerator<ScannedBatch, ScanEnd> {
  const { file, from, to, crc32c, gaps } = options;
  let buffer =
    options.buffer ?? new Uint8Array(Math.max(4096, Math.min(options.bufferBytes ?? 1 << 20, to - from)));
  let position = from;
  let minOffset = options.minOffset ?? 0;
  while (position < to) {
    const want = Math.min(buffer.length, to - position);
    const have = await file.read(buffer.subarray(0, want), position);
    const hasMore = position + have < to && have === want;
    const proven = options.provenEnd ? await options.provenEnd(buffer.subarray(0, have), position) : to;
    let at = 0;
    while (at < have) {
      const left = have - at;
      if (left < batchHeaderBytes && hasMore) break;
      const reason = headerFault(buffer, at, left, minOffset);
      if (reason !== undefined) return { kind: 'invalid', position: position + at, reason };
      const length = batchBytes(buffer, at);
      if (position + at + length > to)
        return { kind: 'invalid', position: position + at, reason: `a batch of ${length} bytes is cut off` };
      const followsGap = batchBaseOffset(buffer, at) > minOffset;
      const needed = followsGap ? length + batchHeaderBytes : length;
      if (length > left || (needed > left && hasMore)) break;
      if (crc32c !== undefined && crc32c(buffer, at + crcStart, at + length) !== batchCrc(buffer, at))
        return { kind: 'invalid', position: position + at, reason: 'the checksum does not match' };
      let isMoved = followsGap && isRaised(buffer.subarray(at, have), position + at, minOffset, options);
      // `minOffset` is only a lower limit for the first batch, unless that one begins the file.
      const seesGap = followsGap && (position + at > from || from === 0);
      if (gaps !== undefined && (isMoved || seesGap))
        isMoved = !(await gaps.isRealBefore(position + at, { bytes: buffer.subarray(0, have), position }));
      if (isMoved || position + at >= proven)
        return { kind: 'invalid', position: position + at, reason: 'a base offset is wrong' };
      minOffset = batchLastOffset(buffer, at) + 1;
      yield { bytes: buffer, start: at, length, position: position + at };
      at += length;
    }
    if (have < want && at >= have) return { kind: 'end', position: position + at };
    if (at === 0) {
      if (have < want) return { kind: 'invalid', position, reason: 'the file ends inside a batch' };
      const length = have >= batchHeaderBytes ? batchBytes(buffer, 0) : batchHeaderBytes;
      const isDoubtful = options.isWhole === true && length > trustedLengthMax;
      if (isDoubtful && !(await isFollowedByHeader(file, position + length, to)))
        return { kind: 'invalid', position, reason: `a batch claims ${length} bytes` };
      buffer = new Uint8Array(Math.max(length + batchHeaderBytes, buffer.length * 2));
    }
    position += at;
  }
  return { kind: 'end', position };
}

/** True if the checksums of these batches match, and their offsets ascend. */
export async function areIntact(batches: ScanOptions): Promise<boolean> {
  const scan = scanBatches(batches);
  let step = await scan.next();
  while (step.done !== true) step = await scan.next();
  return step.value.kind === 'end';
}
