// Finds the first or the last record in a short range of a log. Transaction markers have offsets too, but no consumer ever gets them.
// Nothing here waits for the bucket.

import { releaseChunks } from '../../../common/base/chunk.ts';
import {
  batchBaseOffset,
  batchBytes,
  batchLastOffset,
  batchProducerId,
  batchRecordsCount,
  isControlBatch,
} from '../../../common/protocol/record-batch.ts';
import { abortedIn } from './aborted-lookup.ts';
import type { AbortedTxn } from '../../../common/protocol/generated/record/aborted-txn.ts';
import { nextOffsetOf } from './log-reader.ts';
import { overlapping, type ReadRange, type ReadResult } from './read-result.ts';
import type { PartitionLog } from '../partition-log.ts';

/** Maximum number of offsets that callers scan for markers. A longer range counts as data. */
export const markersMax = 64;
const readBytes = 65_536;
/** A longer run of aborted records counts as data. */
const skippedBytesMax = 4 * 1_048_576;

export interface ColdReader {
  read(log: PartitionLog, range: ReadRange): ReadResult | Promise<ReadResult>;
}

/**
 * Returns the end offset of the data in [from, limit), or `from` if there is none. A range that cannot be read counts as data. The consumer
 * that reads it gets the error.
 */
export async function readDataEnd(
  reader: ColdReader,
  log: PartitionLog,
  from: number,
  limit: number,
): Promise<number> {
  const local = log.isRemote(from) ? Math.min(limit, log.localStartOffset) : from;
  let end = local === from ? from : (log.remote?.estimates?.dataEnd(from, local) ?? local);
  const isRead = await visitBatches(reader, log, { from: local, limit }, (bytes, at) => {
    if (!isControlBatch(bytes, at) && batchBaseOffset(bytes, at) < limit)
      end = batchLastOffset(bytes, at) + 1;
    return true;
  });
  return isRead ? Math.min(end, limit) : limit;
}

/** Like `readDataEnd`, without a read. Undefined if the last record is beyond `limit`, or was written before the log was opened. */
export const rememberedDataEnd = ({ tail }: PartitionLog, from: number, limit: number): number | undefined =>
  tail.dataEnd >= 0 && tail.dataEnd <= limit ? Math.max(from, tail.dataEnd) : undefined;

/** True while `readDataEnd` would count offsets in the bucket as data only because their objects are not listed yet. It begins the listing. */
export function awaitsListing(log: PartitionLog, from: number): boolean {
  const estimates = log.isRemote(from) ? log.remote?.estimates : undefined;
  return estimates !== undefined && estimates.dataEnd(from, log.localStartOffset) === undefined;
}

/** Returns the first offset from `from` on that is not a marker, aborted, or in an empty batch. Offsets from `limit` on count as data. */
export async function readDataStart(
  reader: ColdReader,
  log: PartitionLog,
  from: number,
  limit: number,
): Promise<number> {
  const first = log.isRemote(from) ? (log.remote?.estimates?.dataStart(from) ?? from) : from;
  return log.isRemote(first) ? first : (await findDataStart(reader, log, first, limit)).start;
}

/** Like `readDataStart`, but it only asks `reader`. */
export async function findDataStart(
  reader: ColdReader,
  log: PartitionLog,
  from: number,
  limit: number,
): Promise<{ readonly start: number; readonly isRead: boolean }> {
  let start = from;
  let skippedBytes = 0;
  const isRead = await visitBatches(
    reader,
    log,
    { from, limit, needsAborted: true },
    (bytes, at, aborted) => {
      const first = batchBaseOffset(bytes, at);
      const next = batchLastOffset(bytes, at) + 1;
      const producerId = batchProducerId(bytes, at);
      const isSkipped =
        isControlBatch(bytes, at) ||
        batchRecordsCount(bytes, at) === 0 ||
        overlapping(aborted, first, next).some((one) => one.producerId === producerId);
      start = Math.max(start, isSkipped ? next : first);
      skippedBytes += batchBytes(bytes, at);
      return isSkipped && skippedBytes < skippedBytesMax;
    },
  );
  return { start, isRead };
}

/** Calls `visit` for each batch while it returns true. Resolves to false if the range cannot be read. */
export async function visitBatches(
  reader: ColdReader,
  log: PartitionLog,
  {
    from,
    limit,
    needsAborted,
  }: { readonly from: number; readonly limit: number; readonly needsAborted?: true },
  visit: (bytes: Uint8Array, at: number, aborted: readonly AbortedTxn[]) => boolean,
): Promise<boolean> {
  try {
    for (let next = from, goesOn = true; goesOn && next < limit;) {
      const range = { offset: next, limitOffset: limit, maxBytes: readBytes, minOneBatch: true };
      const read = await reader.read(log, range);
      const { parts, chunks } = read;
      const before = next;
      try {
        const aborted =
          needsAborted && parts.length > 0 ? await abortedIn(log, read, next, nextOffsetOf(parts)) : [];
        if (aborted === undefined) return false;
        for (const bytes of parts)
          for (let at = 0; goesOn && at < bytes.length; at += batchBytes(bytes, at)) {
            next = batchLastOffset(bytes, at) + 1;
            goesOn = visit(bytes, at, aborted);
          }
      } finally {
        releaseChunks(chunks);
      }
      // The rest of the range was removed by compaction.
      if (next === before) break;
    }
    return true;
  } catch {
    return false;
  }
}
