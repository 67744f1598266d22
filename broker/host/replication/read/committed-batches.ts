// Reads data batches from a log of this broker, without markers and empty batches.

import { abortedBetween } from '../../../log/read/log-reader.ts';
import type { ReadRange, ReadResult } from '../../../log/read/read-result.ts';
import { releaseChunks } from '../../../../common/base/chunk.ts';
import type { AbortedTxn } from '../../../../common/protocol/generated/record/aborted-txn.ts';
import type { PartitionLog } from '../../../log/partition-log.ts';
import {
  batchBaseOffset,
  batchBytes,
  batchLastOffset,
  batchProducerId,
  batchRecordsCount,
  isControlBatch,
} from '../../../../common/protocol/record-batch.ts';
import type { ReadPath } from './read-path.ts';

export interface BatchRange {
  readonly from: number;
  readonly limit: number;
  /** True: aborted transactions are left out. `limit` must not be above the last stable offset then. */
  readonly isCommitted: boolean;
}

export interface BatchRun {
  /** The batches have their own memory, so the caller may keep them. */
  readonly batches: readonly Uint8Array[];
  readonly nextOffset: number;
}

const readBytes = 262_144;

/** One read, prepared before it begins. */
interface PlannedRead {
  readonly range: ReadRange;
  /** The aborted transactions that the segments know. A download brings its own. */
  readonly abortedOnDisk: readonly AbortedTxn[];
}

/** Reads about `readBytes` from the start of the range. Rejects with DiskError and CorruptLogError. */
export async function readBatches(
  readPath: ReadPath,
  log: PartitionLog,
  wanted: BatchRange,
): Promise<BatchRun> {
  const plan = planRead(log, wanted);
  if (plan === undefined) return emptyRun(wanted);
  return runOf(await readPath.read(log, plan.range), plan, wanted);
}

/** Like `readBatches`, but does not wait for the bucket. The download goes on, and a later call gets the batches. */
export async function pollBatches(
  readPath: ReadPath,
  log: PartitionLog,
  wanted: BatchRange,
): Promise<BatchRun | 'downloading'> {
  const plan = planRead(log, wanted);
  if (plan === undefined) return emptyRun(wanted);
  const read = await readPath.poll(log, plan.range);
  return read === 'downloading' ? read : runOf(read, plan, wanted);
}

const emptyRun = ({ from, limit }: BatchRange): BatchRun => ({
  batches: [],
  nextOffset: Math.max(from, limit),
});

/** Returns undefined if the log has no offset of the range. */
function planRead(log: PartitionLog, { from, limit, isCommitted }: BatchRange): PlannedRead | undefined {
  const offset = Math.max(from, log.logStartOffset);
  if (offset >= limit) return undefined;
  return {
    // Read up to the end of the log: an empty batch that compaction has left may begin below `limit` and end above it.
    range: { offset, limitOffset: log.writtenOffset, maxBytes: readBytes, minOneBatch: true },
    // Get the aborted transactions first: during the read, compaction may replace a segment together with its transaction index.
    abortedOnDisk: isCommitted ? abortedBetween(log, offset, limit) : [],
  };
}

/** Copies the wanted batches, and releases the memory of the read. */
function runOf(read: ReadResult, plan: PlannedRead, { limit, isCommitted }: BatchRange): BatchRun {
  const { parts, chunks } = read;
  const aborted = isCommitted ? (read.aborted ?? plan.abortedOnDisk) : [];
  const batches: Uint8Array[] = [];
  let nextOffset = plan.range.offset;
  for (const bytes of parts)
    for (let at = 0; at < bytes.length; at += batchBytes(bytes, at)) {
      nextOffset = Math.min(batchLastOffset(bytes, at) + 1, limit);
      const id = batchProducerId(bytes, at);
      const base = batchBaseOffset(bytes, at);
      if (base >= limit || isControlBatch(bytes, at) || batchRecordsCount(bytes, at) === 0) continue;
      if (aborted.some((one) => one.producerId === id && one.firstOffset <= base && base <= one.lastOffset))
        continue;
      batches.push(new Uint8Array(bytes.subarray(at, at + batchBytes(bytes, at))));
    }
  releaseChunks(chunks);
  return { batches, nextOffset };
}
