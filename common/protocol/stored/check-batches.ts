// Selects and verifies batches of a segment file without keeping their bytes. The caller does the reads, so the same code runs in a
// thread and in a simulation. It does not explain damage: a normal read does that.

import type { Crc32c } from '../../port/checksum.ts';
import type { BatchCheck, BatchCheckResult } from '../../port/file-ranges.ts';
import {
  batchBaseOffset,
  batchBytes,
  batchCrc,
  batchHeaderBytes,
  batchLastOffset,
  batchLeaderEpoch,
  batchMagic,
  batchProducerId,
  batchRecordsCount,
  crcStart,
  currentMagic,
  isControlBatch,
} from '../record-batch.ts';

/** Each step asks for bytes of the file. They must stay valid until the next step. */
export type CheckSteps = Generator<{ position: number; length: number }, BatchCheckResult, Uint8Array>;

/** With reads of this size, the checksum finds the bytes in the cache of the processor. */
const readBytes = 256 << 10;
export const headerReadBytes = 4096;

/** Checksums do not cover the first fields of a header. So offsets must ascend, and the batch must lie within the segment. */
function isSound(bytes: Uint8Array, at: number, room: number, offsets: readonly [number, number]): boolean {
  const length = batchBytes(bytes, at);
  if (batchMagic(bytes, at) !== currentMagic || length < batchHeaderBytes || length > room) return false;
  const baseOffset = batchBaseOffset(bytes, at);
  const lastOffset = batchLastOffset(bytes, at);
  return offsets[0] <= baseOffset && baseOffset <= lastOffset && lastOffset < offsets[1];
}

export function* checkBatches(check: BatchCheck, crc32c: Crc32c): CheckSteps {
  const { from, to, segment, isTrusted = false, skipTo = 0 } = check;
  const found = { position: -1, length: 0, baseOffset: 0, nextOffset: segment.baseOffset, records: 0 };
  let bytes: Uint8Array = new Uint8Array(0);
  let bytesFrom = from;
  let position = from;
  let leaderEpoch = -1;
  while (position + batchHeaderBytes <= to) {
    if (position + batchHeaderBytes > bytesFrom + bytes.length) {
      bytesFrom = position;
      bytes = yield { position, length: Math.min(headerReadBytes, to - position) };
      if (bytes.length < batchHeaderBytes) return 'failed';
    }
    const at = position - bytesFrom;
    if (!isSound(bytes, at, segment.size - position, [found.nextOffset, segment.nextOffset])) return 'failed';
    if (batchLeaderEpoch(bytes, at) < leaderEpoch) return 'failed';
    leaderEpoch = batchLeaderEpoch(bytes, at);
    const length = batchBytes(bytes, at);
    const lastOffset = batchLastOffset(bytes, at);
    if (position === skipTo && found.position >= 0) {
      found.nextOffset = batchBaseOffset(bytes, at);
      found.records = found.nextOffset - found.baseOffset;
      found.length = position - found.position;
    }
    if (lastOffset >= check.offset) {
      if (found.position < 0) {
        found.position = position;
        found.baseOffset = batchBaseOffset(bytes, at);
        // A gap is real only if the skipped batches are intact, and they are not verified here.
        if (found.baseOffset > check.offset && position > from) return 'none';
      }
      const end = position + length;
      if (lastOffset >= check.limitOffset || end - found.position > check.maxBytes || end > to) break;
      const count = batchRecordsCount(bytes, at);
      // A consumer may need other bytes for an empty batch, or for the rest of a compacted one.
      const isResumed = position === found.position && found.baseOffset < check.offset;
      if (count === 0 || (isResumed && count <= lastOffset - found.baseOffset)) return 'none';
      if (!isTrusted && at + length > bytes.length) {
        // The next batches probably have the same size, so few bytes are read twice.
        const wanted = Math.max(1, Math.floor(readBytes / length)) * length + batchHeaderBytes;
        bytesFrom = position;
        bytes = yield { position, length: Math.min(wanted, to - position) };
        if (bytes.length < length) return 'failed';
        continue;
      }
      if (!isTrusted && crc32c(bytes, at + crcStart, at + length) !== batchCrc(bytes, at)) return 'failed';
      if (!isControlBatch(bytes, at)) found.records += count;
      else if (batchProducerId(bytes, at) === check.resetProducerId) return 'none';
      found.length = end - found.position;
    }
    found.nextOffset = lastOffset + 1;
    position = Math.max(position + length, found.position < 0 ? 0 : skipTo);
  }
  return found.length === 0 ? 'none' : found;
}

/** Runs a check with synchronous reads. Returns undefined if it needs more than `readsMax` of them. */
export function runCheck(
  steps: CheckSteps,
  read: (position: number, length: number) => Uint8Array,
  readsMax: number,
): BatchCheckResult | undefined {
  let step = steps.next();
  for (let reads = 0; step.done !== true; reads++) {
    if (reads === readsMax) return undefined;
    step = steps.next(read(step.value.position, step.value.length));
  }
  return step.value;
}
