// A response keeps the chunks of its records until the client has taken them, also after the cache has dropped those. With wide Produce
// requests, 1 MiB of one partition can lie in all chunks of the tail cache. Such records are copied, so that a slow or frozen reader
// keeps little more than it is charged.

import { type Chunk, type ChunkPool, releaseChunks } from '../../../../common/base/chunk.ts';
import type { ReadResult } from '../../../log/read/read-result.ts';

type HeldRecords = Pick<ReadResult, 'parts' | 'bytes' | 'chunks'>;

/** The kernel takes a smaller response at once. */
const scatteredBytesMin = 64 << 10;
/** A reader that keeps up has few chunks, and should not pay for a copy. */
const keptBytesMax = (bytes: number): number => 8 * bytes + (1 << 20);

/** True if the records of a response are a small part of their chunks. */
export function isScattered(reads: readonly HeldRecords[]): boolean {
  let bytes = 0;
  for (const read of reads) bytes += read.bytes;
  if (bytes < scatteredBytesMin) return false;
  const chunks = new Set<Chunk>();
  for (const read of reads) for (const chunk of read.chunks) chunks.add(chunk);
  let chunkBytes = 0;
  for (const chunk of chunks) chunkBytes += chunk.bytes.length;
  return chunkBytes > keptBytesMax(bytes);
}

/**
 * Copies the records of all reads into one chunk, and releases their former chunks. Each result has one reference to it. A result is
 * undefined if its read has no records in chunks.
 */
export function gathered(
  reads: readonly HeldRecords[],
  pool: ChunkPool,
): (Pick<HeldRecords, 'parts' | 'chunks'> | undefined)[] {
  const chunk = pool.take(reads.reduce((sum, read) => sum + bytesInChunks(read), 0));
  const copies = reads.map((read) => {
    if (bytesInChunks(read) === 0) return undefined;
    const start = chunk.used;
    for (const part of read.parts) {
      chunk.bytes.set(part, chunk.used);
      chunk.used += part.length;
    }
    releaseChunks(read.chunks);
    chunk.retain();
    return { parts: [chunk.bytes.subarray(start, chunk.used)], chunks: [chunk] };
  });
  chunk.release();
  return copies;
}

const bytesInChunks = ({ bytes, chunks }: HeldRecords): number => (chunks.length === 0 ? 0 : bytes);
