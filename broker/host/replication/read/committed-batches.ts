// Reads data batches from a log of this broker, without markers and empty batches.

import { abortedIn } from '../../../log/read/aborted-lookup.ts';
import { nextOffsetOf } from '../../../log/read/log-reader.ts';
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

/** Reads about `readBytes` from the start of the range. Rejects with DiskError and CorruptLogError. */
export async function readBatches(
  readPath: ReadPath,
  log: PartitionLog,
  wanted: BatchRange,
): Promise<BatchRun> {
  const range = rangeOf(log, wanted);
  if (range === undefined) return emptyRun(wanted);
  const read = readPath.read(log, range);
  const run = await runOf(log, read instanceof Promise ? await read : read, range.offset, wanted);
  return run ?? readBatches(readPath, log, wanted);
}

/** Like `readBatches`, but does not wait for the bucket. The download goes on, and a later call gets the batches. */
export async function pollBatches(
  readPath: ReadPath,
  log: PartitionLog,
  wanted: BatchRange,
): Promise<BatchRun | 'downloading'> {
  const range = rangeOf(log, wanted);
  if (range === undefined) return emptyRun(wanted);
  const read = readPath.poll(log, range);
  if (read === 'downloading') return read;
  const run = await runOf(log, read instanceof Promise ? await read : read, range.offset, wanted);
  return run ?? pollBatches(readPath, log, wanted);
}

const emptyRun = ({ from, limit }: BatchRange): BatchRun => ({
  batches: [],
  nextOffset: Math.max(from, limit),
});

/** Returns undefined if the log has no offset of the range. */
function rangeOf(log: PartitionLog, { from, limit }: BatchRange): ReadRange | undefined {
  const offset = Math.max(from, log.logStartOffset);
  if (offset >= limit) return undefined;
  // Read up to the end of the log: an empty batch that compaction has left may begin below `limit` and end above it.
  return { offset, limitOffset: log.writtenOffset, maxBytes: readBytes, minOneBatch: true };
}

/** Copies the wanted batches, and releases the memory of the read. Returns undefined if it must be repeated. */
async function runOf(
  log: PartitionLog,
  read: ReadResult,
  offset: number,
  { limit, isCommitted }: BatchRange,
): Promise<BatchRun | undefined> {
  const { parts, chunks } = read;
  try {
    const aborted =
      isCommitted && read.bytes > 0 ? await abortedIn(log, read, offset, nextOffsetOf(parts)) : [];
    if (aborted === undefined || (isCommitted && offset < log.logStartOffset))
      return log.closed ? { batches: [], nextOffset: offset } : undefined;
    return dataOf(parts, offset, limit, aborted);
  } finally {
    releaseChunks(chunks);
  }
}

function dataOf(
  parts: readonly Uint8Array[],
  offset: number,
  limit: number,
  aborted: readonly AbortedTxn[],
): BatchRun {
  const batches: Uint8Array[] = [];
  let nextOffset = offset;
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
  return { batches, nextOffset };
}
