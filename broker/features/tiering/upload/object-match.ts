// Compares an object with the records on the disk. Release 0.1.0 began a partition at leader epoch 0 also after a restore. If the lost cluster
// had the same partition, its objects have the same epochs and offsets as the new log. Only their content tells them apart.
//
// The *lost cluster* is the one from whose bucket this cluster was restored.

import { type ChunkPool, releaseChunks } from '../../../../common/base/chunk.ts';
import type { Crc32c } from '../../../../common/port/checksum.ts';
import { batchHeaderBytes } from '../../../../common/protocol/record-batch.ts';
import type { RemoteObject } from '../../bucket/rules/object-key.ts';
import type { PartitionLog } from '../../../log/partition-log.ts';
import { readCold } from '../../../log/read/log-reader.ts';
import type { BucketCalls } from '../../bucket/bucket-calls.ts';
import type { ObjectUploads } from './object-uploads.ts';

export interface ObjectMatchContext {
  readonly ports: { readonly crc32c: Crc32c };
  readonly calls: BucketCalls;
  readonly uploads: ObjectUploads;
  readonly pool: ChunkPool;
}

/**
 * True if the object is intact, and begins with another batch than the log has at its base offset. The header of a batch has its checksum.
 * Rejects with ObjectStoreError, DiskError and CorruptLogError.
 */
export async function hasOtherRecords(
  { ports, calls, uploads, pool }: ObjectMatchContext,
  log: PartitionLog,
  object: RemoteObject,
): Promise<boolean> {
  const { key, baseOffset, dataBytes } = object;
  // The batch must still be on this disk, and unchanged. Compaction may have changed those below `cleanedOffset`.
  const isComparable = (): boolean =>
    !log.closed && baseOffset >= Math.max(log.localStartOffset, log.cleanedOffset);
  if (dataBytes < batchHeaderBytes || !isComparable()) return false;
  const stored = new Uint8Array(batchHeaderBytes);
  await calls.get(key, 0, stored);
  if (!isComparable()) return false;
  const range = { offset: baseOffset, limitOffset: log.writtenOffset, maxBytes: 1, minOneBatch: true };
  const { parts, chunks } = await readCold(log, range, { pool, crc32c: ports.crc32c });
  const differs = parts.length > 0 && stored.some((byte, at) => byte !== parts[0]![at]);
  releaseChunks(chunks);
  return differs && isComparable() && (await uploads.isIntact(object));
}
