// An object can end between the records of a transaction and its marker. Each such transaction has ended, because an object ends at or
// below the last stable offset. So the trailer names these transactions, and a log that continues after the object gets their markers again.

import type { LeaderEpoch } from '../../../../common/base/brand.ts';
import type { SavedPartitionLostMarker } from '../../../../common/protocol/generated/record/saved-partition.ts';
import {
  batchBytes,
  batchProducerEpoch,
  batchProducerId,
  isControlBatch,
  isTransactionalBatch,
  placeBatch,
} from '../../../../common/protocol/record-batch.ts';
import { encodeMarker } from '../../../../common/protocol/transaction-marker.ts';
import type { ObjectTrailer, OpenTransaction } from './object-format.ts';

export type LostMarker = SavedPartitionLostMarker;

/** Returns the transactions that are open after `blocks`, which are sequences of whole batches. */
export function openAfter(
  openBefore: readonly OpenTransaction[],
  blocks: readonly Uint8Array[],
): OpenTransaction[] {
  const epochs = new Map(openBefore.map(({ producerId, producerEpoch }) => [producerId, producerEpoch]));
  for (const bytes of blocks) {
    for (let at = 0; at < bytes.length; at += batchBytes(bytes, at)) {
      if (!isTransactionalBatch(bytes, at)) continue;
      if (isControlBatch(bytes, at)) epochs.delete(batchProducerId(bytes, at));
      else epochs.set(batchProducerId(bytes, at), batchProducerEpoch(bytes, at));
    }
  }
  return Array.from(epochs, ([producerId, producerEpoch]) => ({ producerId, producerEpoch }));
}

export function hasTransactionalBatch(bytes: Uint8Array): boolean {
  for (let at = 0; at < bytes.length; at += batchBytes(bytes, at))
    if (isTransactionalBatch(bytes, at)) return true;
  return false;
}

/** The markers that follow the object which ends at `endOffset`. */
export const markersAfter = ({ open, aborted }: ObjectTrailer, endOffset: number): LostMarker[] =>
  open.map((one) => ({
    ...one,
    isCommit: !aborted.some(
      ({ producerId, lastOffset }) => producerId === one.producerId && lastOffset >= endOffset,
    ),
  }));

export interface MarkerPlace {
  readonly offset: number;
  readonly leaderEpoch: number;
  readonly timeMs: number;
}

/** Returns one batch for each marker, from `place.offset` on. */
export function markerBatches(
  markers: readonly LostMarker[],
  { offset, leaderEpoch, timeMs }: MarkerPlace,
  crc32c: (bytes: Uint8Array, start: number, end: number) => number,
): Uint8Array[] {
  return markers.map(({ producerId, producerEpoch, isCommit }, at) => {
    // The lowest coordinator epoch fences no coordinator.
    const marker = { producerId, producerEpoch, coordinatorEpoch: 0 };
    const batch = encodeMarker({ ...marker, kind: isCommit ? 'commit' : 'abort' }, timeMs, crc32c);
    placeBatch(batch, 0, offset + at, leaderEpoch as LeaderEpoch);
    return batch;
  });
}
