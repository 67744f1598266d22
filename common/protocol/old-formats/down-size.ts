// Predicts the result of `convertDown` from the headers of the batches. The event loop uses this to divide the size limit of a response
// among its partitions, before they are converted.

import { compressionCodec } from '../../port/compression.ts';
import { batchBytes, batchCodec, batchRecordsCount, isControlBatch } from '../record-batch.ts';
import { emptyEntryBytes } from './message-cursor.ts';

/** False for a transaction marker, and for a batch whose records compaction has removed. */
export const hasMessages = (batches: Uint8Array, at: number): boolean =>
  !isControlBatch(batches, at) && batchRecordsCount(batches, at) > 0;

/**
 * The size that `batches` need in the old format; 0 if they have no message. For uncompressed batches it is an upper bound. For
 * compressed ones it is a generous estimate, since the producer may have used a better level of the codec.
 */
export function convertedBytesOf(batches: Uint8Array, magic: 0 | 1): number {
  let bytes = 0;
  for (let at = 0; at < batches.length; at += batchBytes(batches, at)) {
    if (!hasMessages(batches, at)) continue;
    const factor = batchCodec(batches, at) === compressionCodec.none ? 1 : 2;
    bytes += factor * batchBytes(batches, at) + batchRecordsCount(batches, at) * emptyEntryBytes[magic];
  }
  return bytes;
}
