// Reads data batches from a log of this broker, without markers and empty batches. The key copy of a fold uses it (`key-copy.ts`).

import { abortedBetween } from '../../log/read/log-reader.ts';
import type { PartitionLog } from '../../log/partition-log.ts';
import {
  batchBaseOffset,
  batchBytes,
  batchLastOffset,
  batchProducerId,
  batchRecordsCount,
  isControlBatch,
} from '../../../common/protocol/record-batch.ts';
import type { ReadPath } from '../replication/read/read-path.ts';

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

/** True while `readBatches` would wait for the bucket. It starts the download. Throws RemoteReadError. */
export function awaitsDownload(log: PartitionLog, { from, limit }: BatchRange): boolean {
  const offset = Math.max(from, log.logStartOffset);
  if (offset >= limit || !log.isRemote(offset) || log.remote === undefined) return false;
  const read = log.remote.poll({ offset, limitOffset: log.writtenOffset, maxBytes: 1, minOneBatch: true });
  for (const chunk of read?.chunks ?? []) chunk.release();
  return read === undefined;
}

/** Reads about `readBytes` from the start of the range. Rejects with DiskError and CorruptLogError. */
export async function readBatches(
  readPath: ReadPath,
  log: PartitionLog,
  { from, limit, isCommitted }: BatchRange,
): Promise<BatchRun> {
  const offset = Math.max(from, log.logStartOffset);
  if (offset >= limit) return { batches: [], nextOffset: Math.max(from, limit) };
  // Get the aborted transactions first: during the read, compaction may replace a segment together with its transaction index.
  const onDisk = isCommitted ? abortedBetween(log, offset, limit) : [];
  // Read up to the end of the log: an empty batch that compaction has left may begin below `limit` and end above it.
  const range = { offset, limitOffset: log.writtenOffset, maxBytes: readBytes, minOneBatch: true };
  const { parts, chunks, aborted: remote } = await readPath.read(log, range);
  const aborted = isCommitted ? (remote ?? onDisk) : [];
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
  for (const chunk of chunks) chunk.release();
  return { batches, nextOffset };
}
