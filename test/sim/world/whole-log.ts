/** Reads the log of a replica from its files, up to an offset. */
import assert from 'node:assert/strict';
import type { Offset } from '../../../common/base/brand.ts';
import { ChunkPool } from '../../../common/base/chunk.ts';
import { crc32c } from '../../../common/base/hash/crc32c.ts';
import { nextOffsetOf, readCold } from '../../../broker/log/read/log-reader.ts';

type ReadableLog = Parameters<typeof readCold>[0];

export async function wholeLog(log: ReadableLog, end: Offset = log.logEndOffset): Promise<Buffer> {
  const dependencies = { pool: new ChunkPool({ chunkBytesMin: 4_096, freeBytesMax: 0 }), crc32c };
  const parts: Uint8Array[] = [];
  let offset: number = log.logStartOffset;
  while (offset < end) {
    const range = { offset, limitOffset: end, maxBytes: 1 << 20, minOneBatch: true };
    const read = await readCold(log, range, dependencies);
    assert.ok(read.bytes > 0, 'the log ends early');
    parts.push(...read.parts);
    offset = nextOffsetOf(read.parts);
  }
  return Buffer.concat(parts);
}
