// Reads the batches of a segment in order, with their checksums verified.

import { batchLastOffset } from '../../../common/protocol/record-batch.ts';
import { areIntact, scanBatches, type ScannedBatch } from './batch-scan.ts';
import { CorruptLogError } from '../corrupt-log.ts';
import { GapChecks } from './gap-checks.ts';
import { proofOfScan } from './proof-checks.ts';
import type { Segment } from './segment.ts';

/**
 * Yields the batches of `segment`, beginning with the one that has `offset` or a little before it. Throws
 * CorruptLogError at the first damaged batch, which it quarantines, and DiskError.
 */
export async function* batchesFrom(
  { context: { files, crc32c } }: Pick<Segment, 'context'>,
  segment: Segment,
  offset: number,
): AsyncGenerator<ScannedBatch, void, undefined> {
  const { truncations, indexes } = segment;
  using lease = files.lease(segment.logPath);
  const entry = await indexes.entryAt(offset);
  const position = entry?.value ?? 0;
  const scan = scanBatches({
    file: lease.file,
    from: position,
    to: segment.size,
    crc32c,
    minOffset: segment.baseOffset,
    boundaries: [segment.nextOffset],
    provenEnd: proofOfScan(segment),
    gaps: new GapChecks(segment, lease.file),
    bufferBytes: 65_536,
    isWhole: true,
  });
  let step = await scan.next();
  // No earlier batch confirms the first one. If it ends below its entry, the batches before it must decide,
  // because an entry that Kafka wrote can cover several batches.
  if (step.done !== true && entry && batchLastOffset(step.value.bytes, step.value.start) < entry.offset) {
    const from = (await indexes.entryAt(entry.offset - 1))?.value ?? 0;
    if (!(await areIntact({ file: lease.file, from, to: position + step.value.length })))
      step = { done: true, value: { kind: 'invalid', position, reason: 'a base offset is wrong' } };
  }
  for (; step.done !== true; step = await scan.next()) yield step.value;
  // After a truncation, the file ends earlier than the scan expects, or has other batches there.
  if (step.value.kind !== 'invalid' || segment.truncations !== truncations) return;
  const error = new CorruptLogError(segment.logPath, step.value.position, step.value.reason);
  segment.context.log?.quarantine(error);
  throw error;
}
