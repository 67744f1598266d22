// Applies a batch of a log to the state of its producers: records of idempotent producers, and the markers that end transactions.

import type { Offset } from '../../../common/base/brand.ts';
import type { AbortedTxn } from '../../../common/protocol/generated/record/aborted-txn.ts';
import { isForwardedProducerId, resetProducerId } from './producer-id-ranges.ts';
import {
  batchBaseOffset,
  batchBaseSequence,
  batchLastOffset,
  batchLastOffsetDelta,
  batchLeaderEpoch,
  batchNewestTime,
  batchProducerEpoch,
  batchProducerId,
  batchRecordsCount,
  isControlBatch,
  isTransactionalBatch,
} from '../../../common/protocol/record-batch.ts';
import { markerIn } from '../../../common/protocol/transaction-marker.ts';
import type { ProducerState } from './producer-state.ts';

/** The state of a producer has this timestamp for a forwarded batch that compaction has shortened. So snapshots need no new format. */
export const compactedBatchTimestamp = -2;

/** The whole batch at `bytes[start]` has its final offset. Returns the transaction that it aborts, if any. */
export function applyToProducers(
  producers: ProducerState,
  bytes: Uint8Array,
  start: number,
): AbortedTxn | undefined {
  const producerId = batchProducerId(bytes, start);
  if (producerId < 0) return undefined;
  const producerEpoch = batchProducerEpoch(bytes, start);
  const baseOffset = batchBaseOffset(bytes, start);
  const lastOffset = batchLastOffset(bytes, start);
  const timestamp = batchNewestTime(bytes, start);
  if (isControlBatch(bytes, start)) {
    const marker = markerIn(bytes, start);
    return marker && producers.applyMarker({ ...marker, producerId, producerEpoch }, lastOffset, timestamp);
  }
  // No client of this cluster can use the id of the reset marker, but a batch from another cluster can have it.
  if (producerId === resetProducerId) return undefined;
  const batch = {
    producerId,
    producerEpoch,
    baseSequence: batchBaseSequence(bytes, start),
    // Not the number of records: compaction may have removed some, but the sequence numbers stay.
    recordsCount: batchLastOffsetDelta(bytes, start) + 1,
    // A batch that compaction has emptied opens no transaction: the next leader may have removed its marker.
    transactional: isTransactionalBatch(bytes, start) && batchRecordsCount(bytes, start) > 0,
  };
  producers.enterLeaderEpoch(batchLeaderEpoch(bytes, start), baseOffset);
  const isCompacted =
    isForwardedProducerId(producerId) && batchRecordsCount(bytes, start) < batch.recordsCount;
  producers.apply(
    batch,
    baseOffset as Offset,
    lastOffset as Offset,
    isCompacted ? compactedBatchTimestamp : timestamp,
  );
  return undefined;
}
