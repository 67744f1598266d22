// Reads batches of the local log, to compare them with those of the source cluster.

import { releaseChunks } from '../../../../common/base/chunk.ts';
import { batchBaseOffset, batchRecordsCount } from '../../../../common/protocol/record-batch.ts';
import { type BatchSummary, eachBatch, summaryOf } from '../rules/copy/source-batches.ts';
import type { PartitionLog } from '../../../log/partition-log.ts';
import type { CopyContext } from './copy-context.ts';

export type ComparisonContext = Pick<CopyContext, 'ports' | 'reads'>;

/** The search for a batch with records ends after this many empty ones. */
const emptyBatchesMax = 64;

/** Returns copies of the local batches from `offset` on. */
export async function readLocal(
  { reads }: ComparisonContext,
  log: PartitionLog,
  offset: number,
  maxBytes: number,
): Promise<Uint8Array[]> {
  const range = { offset, limitOffset: log.writtenOffset, maxBytes, minOneBatch: true };
  const { parts, chunks } = await reads.read(log, range);
  const batches = parts.flatMap((part) => [...eachBatch(new Uint8Array(part))]);
  releaseChunks(chunks);
  return batches;
}

/** Returns the last batch with records from `start` to before `end`. Undefined if none was found. Rejects with DiskError and CorruptLogError. */
export async function lastBatchBefore(
  context: ComparisonContext,
  log: PartitionLog,
  end: number,
  start: number = log.logStartOffset,
): Promise<BatchSummary | undefined> {
  let offset = end - 1;
  for (let step = 0; step < emptyBatchesMax && offset >= start; step++) {
    const [batch] = await readLocal(context, log, offset, 1);
    if (batch === undefined) return undefined;
    const baseOffset = batchBaseOffset(batch, 0);
    if (baseOffset <= offset && batchRecordsCount(batch, 0) > 0) return summaryOf(batch, 0);
    if (offset === start) return undefined;
    // A read in a gap of compaction returns the next batch, so the steps through a gap double.
    const earlier = baseOffset <= offset ? baseOffset - 1 : offset - (baseOffset - offset);
    offset = Math.max(earlier, start);
  }
  return undefined;
}
