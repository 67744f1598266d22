// Reads the records of a response within the memory that the broker grants for it.

import type { ChunkPool } from '../../../../common/base/chunk.ts';
import { readTail } from '../../../log/read/log-reader.ts';
import { type ReadResult, releaseRead } from '../../../log/read/read-result.ts';
import type { PartitionLog } from '../../../log/partition-log.ts';
import { gathered, isScattered } from './scattered-records.ts';

export interface ReadNeed {
  /** The most that the read can return. */
  readonly bytes: number;
  /** True if some records must be loaded first. */
  readonly isOld: boolean;
}

/** The memory of one response. It is released when the response is sent. */
export interface ResponseRoom {
  /** Returns the bytes that the caller may read, or 0 after a wait in vain. `need` is called only under pressure. */
  take(maxBytes: number, need: () => ReadNeed): number | Promise<number>;
  /** Replaces the amount that the response holds. */
  hold(bytes: number): void;
}

/** A partition that has records for the reader. */
export interface Unread {
  readonly log: PartitionLog;
  readonly offset: number;
  readonly limitOffset: number;
  readonly maxBytes: number;
}

export interface PlannedRead<Result> {
  readonly pool: ChunkPool;
  readonly maxBytes: number;
  unread(): readonly Unread[];
  /** With `minOneBatch`, the first batch may exceed `maxBytes`. */
  read(maxBytes: number, minOneBatch: boolean): Result[] | Promise<Result[]>;
}

/** The size of a batch is unknown before its read. Topics that allow larger batches seldom have them. */
const expectedBatchBytesMax = 4 << 20;

/** Records keep their whole chunks in memory. Much larger chunks belong to a cache, and many readers share them. */
export function memoryOf({ bytes, chunks }: Pick<ReadResult, 'bytes' | 'chunks'>): number {
  let chunkBytes = 0;
  for (const chunk of chunks) chunkBytes += chunk.bytes.length;
  return Math.max(bytes, Math.min(chunkBytes, 2 * bytes));
}

function expectedBytes(unread: readonly Unread[], grantedBytes: number): number {
  let sum = 0;
  let firstBatch = 0;
  for (const { log, offset, maxBytes } of unread) {
    const size = log.isRemote(offset) ? Infinity : log.size;
    sum += Math.max(0, Math.min(maxBytes, size));
    firstBatch ||= Math.min(log.config.maxMessageBytes, size, expectedBatchBytesMax);
  }
  return Math.max(firstBatch, Math.min(sum, grantedBytes));
}

function needOf(unread: readonly Unread[], maxBytes: number): ReadNeed {
  let bytes = 0;
  for (const one of unread) {
    const read = readTail(one.log, { ...one, minOneBatch: true });
    if (read === undefined) return { bytes: expectedBytes(unread, maxBytes), isOld: true };
    bytes += read.bytes;
    releaseRead(read);
    if (bytes >= maxBytes) break;
  }
  return { bytes, isOld: false };
}

export function readWithin<Result extends { readonly read: ReadResult }>(
  room: ResponseRoom,
  planned: PlannedRead<Result>,
): Result[] | Promise<Result[]> {
  const hold = (found: Result[]): Result[] => {
    const reads = found.map((one) => one.read);
    const results = isScattered(reads)
      ? gathered(reads, planned.pool).map((copy, at) => ({ ...found[at]!, read: { ...reads[at]!, ...copy } }))
      : found;
    let bytes = 0;
    for (const result of results) if (result.read.bytes > 0) bytes += memoryOf(result.read);
    room.hold(bytes);
    return results;
  };
  const read = (grantedBytes: number): Result[] | Promise<Result[]> => {
    const results = planned.read(Math.min(grantedBytes, planned.maxBytes), grantedBytes > 0);
    if (!(results instanceof Promise)) return hold(results);
    room.hold(expectedBytes(planned.unread(), grantedBytes));
    return results.then(hold);
  };
  const maxBytes = Math.max(1, planned.maxBytes);
  const granted = room.take(maxBytes, () => needOf(planned.unread(), maxBytes));
  return granted instanceof Promise ? granted.then(read) : read(granted);
}
