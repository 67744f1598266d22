// Reads the batches of a log back from the device, one slice at a time, and quarantines damage. The caller keeps only an offset
// between two slices. So truncation, compaction, retention and a restart need no special case.

import { DiskError } from '../../../common/port/disk.ts';
import { batchHeaderBytes, batchLastOffset } from '../../../common/protocol/record-batch.ts';
import { CorruptLogError } from '../corrupt-log.ts';
import type { PartitionLog } from '../partition-log.ts';
import { isDamagedRange } from '../repair/damage-scan.ts';
import { scanSegment, SegmentChanged } from '../repair/segment-scan.ts';
import type { ReadPace } from './read-pace.ts';

export interface SliceOrder {
  readonly startOffset: number;
  readonly endOffset: number;
  readonly pace: ReadPace;
  /** Asked after each batch. */
  readonly isOver: () => boolean;
}

export interface VerifiedSlice {
  /** The batches from the start up to here are intact. It does not advance while the log is truncated, or cannot be opened. */
  nextOffset: number;
  /** The ordered end, or that of the log if it is lower. The work is done when `nextOffset` has reached it. */
  endOffset: number;
  /** The offsets from `nextOffset` up to here are damaged. -1 without damage. */
  damageEndOffset: number;
  intactBytes: number;
}

/** A scan reads the batch at the end of its buffer again. This function takes those bytes from that buffer. */
function readingOnce(pace: ReadPace): ReadPace['read'] {
  let last: { readonly bytes: Uint8Array; readonly position: number } | undefined;
  return async (file, into, position) => {
    const skipped = position - (last?.position ?? Infinity);
    const known = skipped >= 0 ? last!.bytes.subarray(skipped, skipped + into.length) : new Uint8Array(0);
    into.set(known);
    // A look at one header leaves the buffer of the scan as it is.
    const kept = into.length <= batchHeaderBytes && into.buffer !== last?.bytes.buffer ? last : undefined;
    last = undefined;
    const count =
      known.length + (await pace.read(file, into.subarray(known.length), position + known.length));
    last = kept ?? { bytes: into.subarray(0, count), position };
    return count;
  };
}

/** A slice ends with its segment, or at the first damage. Never rejects. */
export async function verifySlice(log: PartitionLog, order: SliceOrder): Promise<VerifiedSlice> {
  const slice: VerifiedSlice = {
    nextOffset: Math.max(order.startOffset, log.localStartOffset),
    endOffset: Math.min(order.endOffset, log.writtenOffset),
    damageEndOffset: -1,
    intactBytes: 0,
  };
  try {
    if (slice.nextOffset < slice.endOffset) await scanSlice(log, order, slice);
  } catch (error) {
    // The scan reports bytes that the device cannot read as damage. Other errors say nothing about the batches.
    if (!(error instanceof SegmentChanged) && !(error instanceof DiskError)) throw error;
  }
  return slice;
}

async function scanSlice(log: PartitionLog, order: SliceOrder, slice: VerifiedSlice): Promise<void> {
  const index = log.segmentIndexFor(slice.nextOffset);
  const segment = log.segments[index]!;
  const segmentEnd = log.segments[index + 1]?.baseOffset ?? slice.endOffset;
  const steps = scanSegment(log, segment, {
    ...(slice.nextOffset > segment.baseOffset && { before: ['offset', slice.nextOffset] }),
    read: readingOnce(order.pace),
  });
  for await (const step of steps) {
    const stepEnd = isDamagedRange(step) ? step.end.offset : batchLastOffset(step.bytes, step.start) + 1;
    // An earlier slice has had these offsets, or they are deleted.
    if (stepEnd <= Math.max(slice.nextOffset, log.localStartOffset)) continue;
    if (isDamagedRange(step)) {
      log.quarantine(new CorruptLogError(segment.logPath, step.start.position, step.reason));
      slice.damageEndOffset = stepEnd;
      return;
    }
    slice.nextOffset = stepEnd;
    slice.intactBytes += step.length;
    if (stepEnd >= slice.endOffset || order.isOver()) return;
  }
  slice.nextOffset = Math.max(slice.nextOffset, segmentEnd);
}
