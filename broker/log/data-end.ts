// Finds the last record in a short range of a log. Transaction markers after it have offsets too, but no consumer ever gets them.

import { batchBaseOffset, batchBytes, batchLastOffset, isControlBatch } from '../protocol/record-batch.ts';
import type { ReadRange, ReadResult } from './log-reader.ts';
import type { PartitionLog } from './partition-log.ts';

/** More markers in a row are not expected. */
export const markersMax = 64;
const readBytes = 65_536;

export interface ColdReader {
  read(log: PartitionLog, range: ReadRange): ReadResult | Promise<ReadResult>;
}

/**
 * Returns the end offset of the data in [from, limit), or `from` if there is none. A range that cannot be read counts as data. The consumer
 * that reads it gets the error.
 */
export const readDataEnd = (
  reader: ColdReader,
  log: PartitionLog,
  from: number,
  limit: number,
): Promise<number> => scan(reader, log, from, limit).catch(() => limit);

async function scan(reader: ColdReader, log: PartitionLog, from: number, limit: number): Promise<number> {
  let end = from;
  for (let next = from; next < limit; ) {
    const range = { offset: next, limitOffset: limit, maxBytes: readBytes, minOneBatch: true };
    const { parts, chunks } = await reader.read(log, range);
    const before = next;
    for (const bytes of parts) {
      for (let at = 0; at < bytes.length; at += batchBytes(bytes, at)) {
        next = batchLastOffset(bytes, at) + 1;
        if (!isControlBatch(bytes, at) && batchBaseOffset(bytes, at) < limit) end = next;
      }
    }
    for (const chunk of chunks) chunk.release();
    // The rest of the range was removed by compaction.
    if (next === before) break;
  }
  return Math.min(end, limit);
}
