// Finds the transactions that are open at an offset of a log. No index has the committed ones, so it reads the batches after the newest
// producer snapshot, or else the whole log.

import {
  batchBaseOffset,
  batchProducerId,
  batchRecordsCount,
  isControlBatch,
  isTransactionalBatch,
} from '../../../common/protocol/record-batch.ts';
import { CorruptLogError } from '../corrupt-log.ts';
import { fileNames, newestSnapshot } from '../files/snapshot-files.ts';
import type { PartitionLog } from '../partition-log.ts';
import { batchesFrom } from '../segment/segment-batches.ts';
import type { Segment } from '../segment/segment.ts';

export interface OpenAtOffset {
  /** By producer id. */
  readonly firstOffsets: ReadonlyMap<number, number>;
  /** False if further transactions may have begun in the bucket. */
  readonly isComplete: boolean;
}

async function readSegment(
  log: PartitionLog,
  segment: Segment,
  { from, end }: { readonly from: number; readonly end: number },
  open: Map<number, number>,
): Promise<void> {
  try {
    for await (const { bytes, start } of batchesFrom(log, segment, from)) {
      const offset = batchBaseOffset(bytes, start);
      if (offset >= end || log.closed) return;
      if (offset < from || !isTransactionalBatch(bytes, start)) continue;
      const producerId = batchProducerId(bytes, start);
      if (isControlBatch(bytes, start)) open.delete(producerId);
      else if (batchRecordsCount(bytes, start) > 0 && !open.has(producerId)) open.set(producerId, offset);
    }
  } catch (error) {
    // The later segments may be intact. A marker in the damaged part only makes a transaction look longer.
    if (!(error instanceof CorruptLogError)) throw error;
  }
}

/** Returns the transactions that have records below `offset`, but no marker there. Rejects with DiskError. */
export async function openTransactionsAt(log: PartitionLog, offset: number): Promise<OpenAtOffset> {
  const { context, segments, hasRemoteRecords } = log;
  const first = segments[0]!.baseOffset;
  const snapshot = log.hasFolder
    ? newestSnapshot(context, fileNames(context), { first, limit: offset })
    : undefined;
  const firstOffsets = new Map<number, number>();
  for (const { producerId, currentTxnFirstOffset } of snapshot?.entries ?? [])
    if (currentTxnFirstOffset >= 0) firstOffsets.set(producerId, currentTxnFirstOffset);
  // Compaction may replace segments meanwhile, so each one is looked up by its offset.
  for (let from = snapshot?.offset ?? first; from < offset && !log.closed; ) {
    const index = log.segmentIndexFor(from);
    const segment = log.segments[index]!;
    const end = Math.min(offset, log.segments[index + 1]?.baseOffset ?? offset);
    if (segment.size > 0 && !segment.removed) await readSegment(log, segment, { from, end }, firstOffsets);
    from = end;
  }
  return { firstOffsets, isComplete: snapshot !== undefined || !hasRemoteRecords };
}
