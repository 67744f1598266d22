// Tells whether a cut may leave a transaction open for ever. The source may have no marker for one that began
// below its start. The copy aborts such transactions itself, but each marker needs a free offset between the
// cut and that start.
//
// The scan begins at the last producer snapshot before the cut, and ends when no such transaction is left. So
// it usually reads nothing, or a part of one segment. Old and compacted segments may have no snapshots.
//
// See `docs/internals/mirror-log.md#the-cut`.

import {
  batchBaseOffset,
  batchLastOffset,
  batchProducerId,
  batchRecordsCount,
  isControlBatch,
  isTransactionalBatch,
} from '../../../../common/protocol/record-batch.ts';
import { CorruptLogError } from '../../../log/corrupt-log.ts';
import { fileNames, newestSnapshot } from '../../../log/files/snapshot-files.ts';
import type { PartitionLog } from '../../../log/partition-log.ts';
import type { ScannedBatch } from '../../../log/segment/batch-scan.ts';
import { batchesFrom } from '../../../log/segment/segment-batches.ts';

interface CutAndStart {
  readonly cut: number;
  readonly sourceStart: number;
}

/** Twice the largest segment. */
const scannedBytesMax = 2 ** 32;

async function* batchesBetween(log: PartitionLog, first: number, end: number): AsyncGenerator<ScannedBatch> {
  // Compaction may replace segments meanwhile, so each one is looked up by its offset.
  for (let from = first; from < end && !log.closed; ) {
    const index = log.segmentIndexFor(from);
    const segment = log.segments[index]!;
    const next = log.segments[index + 1]?.baseOffset ?? end;
    if (segment.size > 0 && !segment.removed)
      for await (const batch of batchesFrom(log, segment, from)) {
        const offset = batchBaseOffset(batch.bytes, batch.start);
        if (offset >= end || log.closed) return;
        if (offset >= from) yield batch;
        // The cut removes the next batch, so it may be damaged.
        if (batchLastOffset(batch.bytes, batch.start) + 1 >= end) return;
      }
    from = next;
  }
}

/** Returns the producers whose transactions begin below the source's start, and are open at the cut. */
async function scanOpen(
  log: PartitionLog,
  { cut, sourceStart }: CutAndStart,
  bytesMax: number,
): Promise<Set<number> | 'unknown'> {
  const first = log.segments[0]!.baseOffset;
  const snapshot = log.hasFolder
    ? newestSnapshot(log.context, fileNames(log.context), { first, limit: cut })
    : undefined;
  const open = new Set<number>();
  for (const { producerId, currentTxnFirstOffset } of snapshot?.entries ?? [])
    if (currentTxnFirstOffset >= 0 && currentTxnFirstOffset < sourceStart) open.add(producerId);
  const isDecidedAt = (offset: number): boolean => offset >= sourceStart && open.size === 0;
  const from = snapshot?.offset ?? first;
  if (isDecidedAt(from)) return open;
  let scannedBytes = 0;
  try {
    for await (const { bytes, start, length } of batchesBetween(log, from, cut)) {
      const offset = batchBaseOffset(bytes, start);
      if (isDecidedAt(offset)) break;
      scannedBytes += length;
      if (scannedBytes > bytesMax) return 'unknown';
      if (!isTransactionalBatch(bytes, start)) continue;
      const producerId = batchProducerId(bytes, start);
      if (isControlBatch(bytes, start)) open.delete(producerId);
      else if (offset < sourceStart && batchRecordsCount(bytes, start) > 0) open.add(producerId);
    }
  } catch (error) {
    if (!(error instanceof CorruptLogError)) throw error;
    return 'unknown';
  }
  return open;
}

/** Also true if damage or `bytesMax` ends the scan. Rejects with DiskError. */
export async function mayLeaveTransactionOpen(
  log: PartitionLog,
  offsets: CutAndStart,
  bytesMax: number = scannedBytesMax,
): Promise<boolean> {
  const { cut, sourceStart } = offsets;
  const { producers } = log;
  if (sourceStart === 0 || !producers.isInUse) return false;
  const open = cut < log.logEndOffset ? await scanOpen(log, offsets, bytesMax) : new Set<number>();
  if (open === 'unknown') return true;
  // A transaction that is still open may have begun before the first segment.
  for (const producerId of producers.transactions.openProducers())
    if (producers.get(producerId)!.currentTxnFirstOffset < Math.min(cut, sourceStart)) open.add(producerId);
  return open.size > Math.max(0, sourceStart - cut);
}
