// Scans a segment of an open log past its damage (`damage-scan.ts`). The log tells what no checksum covers: the leader epoch of each
// batch, the offsets around each gap, and the end of the segment.

import type { DiskFile } from '../../../common/port/disk.ts';
import { batchHeaderBytes, batchLastOffset } from '../../../common/protocol/record-batch.ts';
import type { PartitionLog } from '../partition-log.ts';
import { scanBatches, type ScannedBatch } from '../segment/batch-scan.ts';
import { hasEpochOf, wrongEpoch } from '../segment/epoch-checks.ts';
import { GapChecks } from '../segment/gap-checks.ts';
import type { IndexEntry } from '../segment/index-file.ts';
import { mayEndInGap, proofOfScan } from '../segment/proof-checks.ts';
import type { Segment } from '../segment/segment.ts';
import {
  type DamagedRange,
  type DamageScanOptions,
  type FileMark,
  intactAt,
  isDamagedRange,
  readBytes,
  scanPastDamage,
  withoutReadErrors,
} from './damage-scan.ts';

/** The segment was removed or truncated, or its log was closed. */
export class SegmentChanged extends Error {
  override readonly name = 'SegmentChanged';
}

export interface SegmentScanOptions {
  /** The scan begins at an indexed batch before this offset, or before this position (`value`). Default: at the first byte. */
  readonly before?: readonly [column: keyof IndexEntry, target: number];
  /** Reads from the device, and not from the page cache. */
  readonly isUncached?: boolean;
  /** Replaces both kinds of read. */
  readonly read?: (file: DiskFile, into: Uint8Array, position: number) => Promise<number>;
}

/** Returns a function that throws SegmentChanged if positions in the segment are no longer valid. Call it after each `await`. */
export function watchSegment(log: PartitionLog, segment: Segment): () => void {
  const { truncations } = log;
  return () => {
    if (segment.removed || !log.isAt(truncations)) throw new SegmentChanged();
  };
}

/** An entry has the last offset of its batch. One that Kafka wrote can cover several batches, and has that of the last one. */
async function hasRightOffsets(entry: IndexEntry, { file, end }: DamageScanOptions): Promise<boolean> {
  const header = new Uint8Array(batchHeaderBytes);
  await file.read(header, entry.value);
  if (batchLastOffset(header, 0) === entry.offset) return true;
  const batches = scanBatches({
    file,
    from: entry.value,
    to: end.position,
    bufferBytes: readBytes,
    isWhole: true,
  });
  for await (const { bytes, start } of batches)
    if (batchLastOffset(bytes, start) >= entry.offset) return batchLastOffset(bytes, start) === entry.offset;
  return false;
}

/** An index entry is used only if an intact batch confirms it. */
async function startOf(
  segment: Segment,
  [column, target]: NonNullable<SegmentScanOptions['before']>,
  options: DamageScanOptions,
): Promise<FileMark> {
  let entry = await segment.indexes.uncheckedEntryBelow(column, target);
  for (let back = 1; entry !== undefined; back *= 2) {
    const { value: position } = entry;
    const offset = await intactAt({ position, offset: segment.baseOffset }, options);
    const isBefore = column === 'offset' || position < target;
    const fits = offset !== undefined && offset <= entry.offset && isBefore;
    if (fits && (await hasRightOffsets(entry, options))) return { position, offset };
    entry = await segment.indexes.uncheckedEntryBelow('offset', entry.offset + 1 - back);
  }
  return options.start;
}

/** Leaves out the gaps beside and within a range. Another replica may have damaged batches there, which this one does not need. */
async function withoutGaps(segment: Segment, range: DamagedRange): Promise<DamagedRange[]> {
  const { start, end, reason } = range;
  // The proof has the low 32 bits of each offset.
  const widened = (low: number): number => start.offset + ((low - start.offset) >>> 0);
  const parts: DamagedRange[] = [];
  let rest = start;
  for (const gap of (await segment.proof.read(start.position, end.position)) ?? []) {
    const before = { position: gap.position, offset: widened(gap.endBefore) };
    const after = { position: gap.position, offset: widened(gap.baseOffset) };
    if (!canEnclose(rest, before) || !canEnclose(after, end)) continue;
    if (rest.position < before.position) parts.push({ start: rest, end: before, reason });
    rest = after;
  }
  if (rest.position < end.position) parts.push({ start: rest, end, reason });
  return parts.length > 0 ? parts : [range];
}

/** Bytes between two marks have offsets, and only they do. */
const canEnclose = (start: FileMark, end: FileMark): boolean =>
  start.position === end.position ? start.offset === end.offset : start.offset < end.offset;

/**
 * Yields the batches and the damaged ranges of the bytes that the segment has now. The next step may overwrite the bytes of a batch.
 * Rejects with SegmentChanged and DiskError.
 */
export async function* scanSegment(
  log: PartitionLog,
  segment: Segment,
  { before, isUncached = false, read }: SegmentScanOptions = {},
): AsyncGenerator<ScannedBatch | DamagedRange, void, undefined> {
  const requireSame = watchSegment(log, segment);
  requireSame();
  const end = { position: segment.size, offset: segment.nextOffset };
  using lease = segment.size > 0 ? log.context.files.lease(segment.logPath) : undefined;
  const reads = withoutReadErrors(async (into, position) => {
    const { file } = lease!;
    const count = await (read?.(file, into, position) ??
      file[isUncached ? 'readUncached' : 'read'](into, position));
    requireSame();
    return count;
  });
  const options: DamageScanOptions = {
    file: reads,
    crc32c: log.context.crc32c,
    provenEnd: proofOfScan(segment),
    gaps: new GapChecks(segment, reads),
    faultOf: (bytes, start) => (hasEpochOf(log, bytes, start) ? undefined : wrongEpoch),
    start: { position: 0, offset: segment.baseOffset },
    end,
  };
  const start = before === undefined ? options.start : await startOf(segment, before, options);
  let nextOffset = start.offset;
  for await (const step of scanPastDamage({ ...options, start })) {
    nextOffset = isDamagedRange(step) ? step.end.offset : batchLastOffset(step.bytes, step.start) + 1;
    for (const found of isDamagedRange(step) ? await withoutGaps(segment, step) : [step]) {
      requireSame();
      yield found;
    }
  }
  const endsEarly = Math.max(nextOffset, log.localStartOffset) < end.offset;
  const lacksRecords = endsEarly && !(await mayEndInGap(log, segment));
  requireSame();
  if (lacksRecords) yield { start: { ...end, offset: nextOffset }, end, reason: 'records are missing' };
}
