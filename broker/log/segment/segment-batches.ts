// Reads the batches of a segment in order, with their checksums verified.

import { batchLastOffset } from '../../../common/protocol/record-batch.ts';
import { areIntact, scanBatches, type ScannedBatch } from './batch-scan.ts';
import { CorruptLogError } from '../corrupt-log.ts';
import type { PartitionLog } from '../partition-log.ts';
import type { Segment } from './segment.ts';

/**
 * No earlier batch confirms the first one of a scan. If that batch ends below its index entry, this returns the position of the entry
 * before. It is no proof of damage, because an entry that Kafka wrote can cover several batches.
 */
function doubtfulFrom(
  { offsetIndex, baseOffset }: Segment,
  { bytes, start, position }: ScannedBatch,
): number | undefined {
  if (offsetIndex === undefined) return undefined;
  const isBelow = offsetIndex.lookup(batchLastOffset(bytes, start) - baseOffset) < position;
  return isBelow ? offsetIndex.positionBelow(position - 1) : undefined;
}

/** Yields the batches of `segment` from `position` on. Throws CorruptLogError at the first damaged batch, and DiskError. */
export async function* batchesOf(
  { context: { files, crc32c } }: PartitionLog,
  segment: Segment,
  position: number,
): AsyncGenerator<ScannedBatch, void, undefined> {
  const { truncations } = segment;
  const lease = files.lease(segment.logPath);
  try {
    const scan = scanBatches({
      file: lease.file,
      from: position,
      to: segment.size,
      crc32c,
      minOffset: segment.baseOffset,
      boundaries: [segment.nextOffset],
      bufferBytes: 65_536,
    });
    let step = await scan.next();
    if (step.done !== true) {
      const from = doubtfulFrom(segment, step.value);
      const to = position + step.value.length;
      if (from !== undefined && !(await areIntact({ file: lease.file, from, to })))
        step = { done: true, value: { kind: 'invalid', position, reason: 'a base offset is wrong' } };
    }
    for (; step.done !== true; step = await scan.next()) yield step.value;
    // After a truncation, the file ends earlier than the scan expects, or has other batches there.
    if (step.value.kind === 'invalid' && segment.truncations === truncations)
      throw new CorruptLogError(segment.logPath, step.value.position, step.value.reason);
  } finally {
    lease.release();
  }
}
