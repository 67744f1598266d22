// Reads the batches of a segment in order, with their checksums verified.

import { scanBatches, type ScannedBatch } from './batch-scan.ts';
import { CorruptLogError } from '../corrupt-log.ts';
import type { PartitionLog } from '../partition-log.ts';
import type { Segment } from './segment.ts';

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
      bufferBytes: 65_536,
    });
    let step = await scan.next();
    for (; step.done !== true; step = await scan.next()) yield step.value;
    // After a truncation, the file ends earlier than the scan expects, or has other batches there.
    if (step.value.kind === 'invalid' && segment.truncations === truncations)
      throw new CorruptLogError(segment.logPath, step.value.position, step.value.reason);
  } finally {
    lease.release();
  }
}
