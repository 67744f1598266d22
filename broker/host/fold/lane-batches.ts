// Puts a folded batch into its lane (`core/partition/producer-lanes.ts`). Only the log of the target knows lanes: the coordinator of a
// transaction is asked with the real producer id.

import { laneSize, laneStart } from '../../core/partition/producer-lanes.ts';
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
import { foldTargetTag, type PartitionVerifier } from '../coordinator/partition-verifier.ts';

type Verifier = Pick<PartitionVerifier, 'ask'>;

/** Returns -1 unless the batch is from an idempotent producer. */
export const producerIdOf = (batch: Uint8Array): number =>
  batch.length < batchHeaderBytes ? -1 : batchProducerId(batch, 0);

export const fitsIntoLane = (batch: Uint8Array): boolean => producerIdOf(batch) < laneSize;

/** Returns a copy of the batch in its lane. A damaged batch stays as it is, so that the append rejects it. */
export function inLane({ batch, foldId, source }: AppendFoldedRequest, crc32c: Crc32c): Uint8Array {
  const copy = new Uint8Array(batch);
  const producerId = producerIdOf(copy);
  if (producerId < 0 || batchCrc(copy, 0) !== crc32c(copy, crcStart, copy.length)) return copy;
  setBatchProducerId(copy, 0, laneStart(foldId, source) + producerId);
  setBatchCrc(copy, 0, crc32c(copy, crcStart, copy.length));
  return copy;
}

/** An old client has added the source to its transaction. Only then may the target be added. */
export const laneVerifier = (verifier: Verifier, { source, target }: AppendFoldedRequest): Verifier => ({
  async ask(question, knowsAbortable) {
    const transaction = { ...question, producerId: question.producerId % laneSize };
    if (!transaction.verifyOnly) return verifier.ask(transaction, knowsAbortable);
    const topics = transaction.topics.map(({ name }) => ({ name, partitions: [source] }));
    const asked = { ...transaction, topics, unknownTags: [numberTag(foldTargetTag, target)] };
    const codes = await verifier.ask(asked, knowsAbortable);
    return (topic) => codes(topic, source);
  },
});
