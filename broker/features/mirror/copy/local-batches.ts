// Reads batches of the local log, to compare them with those of the source cluster.

import { releaseChunks } from '../../../../common/base/chunk.ts';
import {
  batchBaseOffset,
  batchCrc,
  batchLastOffset,
  batchNewestTime,
  batchRecordsCount,
} from '../../../../common/protocol/record-batch.ts';
import { eachBatch } from '../rules/copy/source-batches.ts';
import type { PartitionLog } from '../../../log/partition-log.ts';
import type { CopyContext } from './copy-context.ts';

export type ComparisonContext = Pick<CopyContext, 'ports' | 'reads'>;

/** Identifies a batch, so that the same batch of the source cluster is recognized without a read. */
export interface BatchSummary {
  readonly baseOffset: number;
  readonly lastOffset: number;
  readonly crc: number;
  /** Its newest timestamp, or -1. */
  readonly time: number;
}

/** The search for a batch with records ends after this many empty ones. */
const emptyBatchesMax = 64;

export const summaryOf = (bytes: Uint8Array, at: number): BatchSummary => ({
  baseOffset: batchBaseOffset(bytes, at),
  lastOffset: batchLastOffset(bytes, at),
  crc: batchCrc(bytes, at),
  time: batchNewestTime(bytes, at),
});

export const isSameBatch = (one: BatchSummary, other: BatchSummary): boolean =>
  one.baseOffset === other.baseOffset && one.lastOffset === other.lastOffset && one.crc === other.crc;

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
