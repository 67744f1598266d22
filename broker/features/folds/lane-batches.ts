// Rewrites the producer id of a forwarded batch to its id in the lane (`broker/features/folds/rules/producer-lanes.ts`). Only the log of
// the target has such ids: requests to the transaction coordinator use the real producer id.
//
// See `docs/internals/folds.md#writes`.

import { assert } from '../../../common/base/assert.ts';
import { laneStart } from './rules/producer-lanes.ts';
import { laneSize } from '../../../common/protocol/fold.ts';
import type { Crc32c } from '../../../common/port/checksum.ts';
import type { AppendFoldedRequest } from '../../../common/protocol/generated/append-folded.ts';
import { numberTag } from '../../../common/protocol/number-tag.ts';
import {
  batchCrc,
  batchHeaderBytes,
  batchProducerId,
  crcStart,
  setBatchCrc,
  setBatchProducerId,
} from '../../../common/protocol/record-batch.ts';
import { foldTargetTag } from '../../host/coordinator/partition-verifier.ts';
import type { TransactionVerifier } from '../../host/replication/append/transactional-batches.ts';

/** Returns -1 unless the batch is from an idempotent producer. */
export const producerIdOf = (batch: Uint8Array): number =>
  batch.length < batchHeaderBytes ? -1 : batchProducerId(batch, 0);

export const fitsIntoLane = (batch: Uint8Array): boolean => producerIdOf(batch) < laneSize;

/** Gives the batch the producer id of its lane and a new checksum. A damaged batch stays as it is, so the append rejects it. */
export function moveIntoLane({ batch, foldId, source: closed }: AppendFoldedRequest, crc32c: Crc32c): void {
  const producerId = producerIdOf(batch);
  if (producerId < 0 || batchCrc(batch, 0) !== crc32c(batch, crcStart, batch.length)) return;
  assert(producerId < laneSize, 'a producer id stays inside its lane');
  setBatchProducerId(batch, 0, laneStart(foldId, closed) + producerId);
  setBatchCrc(batch, 0, crc32c(batch, crcStart, batch.length));
}

/**
 * Asks the transaction coordinator about a forwarded batch. A client from before KIP-890 adds partitions to its transaction itself, and has
 * added only the closed partition. So the coordinator is asked to verify the closed partition and, if that succeeds, to add the target.
 */
export const laneVerifier = (
  verifier: TransactionVerifier,
  { source: closed, target }: AppendFoldedRequest,
): TransactionVerifier => ({
  async ask(question, knowsAbortable) {
    const transaction = { ...question, producerId: question.producerId % laneSize };
    if (!transaction.verifyOnly) return verifier.ask(transaction, knowsAbortable);
    const topics = transaction.topics.map(({ name }) => ({ name, partitions: [closed] }));
    const asked = { ...transaction, topics, unknownTags: [numberTag(foldTargetTag, target)] };
    const codes = await verifier.ask(asked, knowsAbortable);
    return (topic) => codes(topic, closed);
  },
});
