// Encodes the state of idempotent producers, which the leaders of a closed partition and of its target hand over to each other.
//
// See `docs/internals/folds.md#writes`.

import type { Offset } from '../../../../common/base/brand.ts';
import type { ProducerEntry } from '../../../core/partition/producer-state.ts';
import {
  readProducerHandover,
  writeProducerHandover,
} from '../../../../common/protocol/generated/record/producer-handover.ts';
import { Reader } from '../../../../common/protocol/reader.ts';
import { Writer } from '../../../../common/protocol/writer.ts';

export function encodeHandover(entries: readonly ProducerEntry[]): Uint8Array {
  const writer = new Writer(256);
  const producers = entries.map((entry) => ({ ...entry, batches: [...entry.batches] }));
  writeProducerHandover(writer, { producers }, 0);
  return writer.toBytes();
}

/**
 * Throws ProtocolError. `lastOffset` is -1 because these batches are committed in the other log: the response to a retry of such a batch
 * need not wait for any offset of this log.
 */
export const decodeHandover = (bytes: Uint8Array): ProducerEntry[] =>
  readProducerHandover(new Reader(bytes), 0).producers.map(({ producerId, producerEpoch, batches }) => ({
    producerId,
    producerEpoch,
    coordinatorEpoch: -1,
    currentTxnFirstOffset: -1,
    lastTimestamp: -1,
    batches: batches.map(({ baseSequence, lastSequence, baseOffset }) => ({
      baseSequence,
      lastSequence,
      baseOffset: baseOffset as Offset,
      lastOffset: -1 as Offset,
      timestamp: -1,
    })),
  }));
