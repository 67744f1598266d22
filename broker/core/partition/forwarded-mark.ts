// Recognizes a batch that another cluster has forwarded for one of its clients. Any broker may get such batches, and the mark is stored in
// the log: a producer id in the forwarded lane (`producer-id-ranges.ts`), or a fixed producer epoch in a batch without a producer id.

import {
  batchMagic,
  batchProducerEpoch,
  batchProducerId,
  currentMagic,
} from '../../../common/protocol/record-batch.ts';
import { isForwardedProducerId } from './producer-id-ranges.ts';

/** "FW" in ASCII. Clients without a producer id send -1 or 0. */
export const forwardedEpoch = 0x4657;

export function isForwardedBatch(bytes: Uint8Array, start: number): boolean {
  if (batchMagic(bytes, start) !== currentMagic) return false;
  const producerId = batchProducerId(bytes, start);
  return producerId < 0
    ? batchProducerEpoch(bytes, start) === forwardedEpoch
    : isForwardedProducerId(producerId);
}
