// Marks a batch that a mirror forwards to its source cluster. The mark returns with the copy, so each leader can tell forwarded writes from
// the writes of the source cluster's own clients.
//
// - A batch of an idempotent producer gets the id of its producer in the forwarded lane (`partition/producer-id-ranges.ts`).
// - Any other batch gets a fixed producer epoch. Brokers store that field, and nobody reads it in a batch without a producer id.
//
// The message formats 0 and 1 have neither field. In such a topic, all writes count as those of the source cluster's own clients.

import { forwardedEpoch } from '../../../../core/partition/forwarded-mark.ts';
import { forwardedProducerId } from '../../../../core/partition/producer-id-ranges.ts';
import type { Crc32c } from '../../../../../common/port/checksum.ts';
import {
  batchProducerId,
  crcStart,
  setBatchCrc,
  setBatchProducerEpoch,
  setBatchProducerId,
} from '../../../../../common/protocol/record-batch.ts';

/** Returns a marked copy of a valid batch. Its producer id must be forwardable, or absent. */
export function forwardedBatchOf(batch: Uint8Array, crc32c: Crc32c): Uint8Array {
  const copy = new Uint8Array(batch);
  const producerId = batchProducerId(copy, 0);
  setBatchProducerId(copy, 0, producerId < 0 ? -1 : forwardedProducerId(producerId));
  if (producerId < 0) setBatchProducerEpoch(copy, 0, forwardedEpoch);
  setBatchCrc(copy, 0, crc32c(copy, crcStart, copy.length));
  return copy;
}
