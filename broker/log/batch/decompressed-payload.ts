// Returns the records of a batch as bytes, decompressed if necessary, with a size limit.

import { storageLimits } from '../../limits.ts';
import { decompressedBytesDefault } from '../../../common/protocol/decompression-limit.ts';
import type { Compression } from '../../../common/port/compression.ts';
import { batchCodec } from '../../../common/protocol/record-batch.ts';
import { batchPayload } from '../../../common/protocol/record.ts';
import type { LogConfig } from '../log-config.ts';

/** A batch of `length` bytes at `start`. The memory is valid only until the next await, since it may be reused then. */
export interface BatchSlice {
  readonly bytes: Uint8Array;
  readonly start: number;
  readonly length: number;
}

type SizeLimits = Pick<LogConfig, 'maxDecompressedMessageBytes' | 'maxMessageBytes'>;

/**
 * The limit for requests of clients, several of which may be decompressed at once. A value below the default is a strict limit. From
 * the default upwards, a batch that is allowed uncompressed is also allowed compressed. Only the value counts, not who has set it.
 */
export function requestBytesMax({ maxDecompressedMessageBytes, maxMessageBytes }: SizeLimits): number {
  if (maxDecompressedMessageBytes < decompressedBytesDefault) return maxDecompressedMessageBytes;
  return Math.max(
    maxDecompressedMessageBytes,
    Math.min(maxMessageBytes, storageLimits.storedPayloadBytesMax),
  );
}

/**
 * The limit for compaction and for the key merge of a fold, which need every record. It is higher, because most batches are stored
 * without a look at their size, and settings change.
 */
export const storedBytesMax = ({ maxDecompressedMessageBytes }: SizeLimits): number =>
  Math.max(maxDecompressedMessageBytes, storageLimits.storedPayloadBytesMax);

/**
 * Returns a view of the payload if the batch is uncompressed. Otherwise returns a promise of at most `maxBytes` decompressed bytes.
 * The compressed bytes are copied before the codec runs. Rejects with DecompressionError.
 */
export function decompressedPayload(
  { bytes, start, length }: BatchSlice,
  compression: Compression,
  maxBytes: number,
): Uint8Array | Promise<Uint8Array> {
  const payload = batchPayload(bytes, start, length);
  const codec = batchCodec(bytes, start);
  return codec === 0 ? payload : compression.decompress(codec, payload.slice(), maxBytes);
}
