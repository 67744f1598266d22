// Selects the producers that a log gives up for lack of memory.

import type { ProducerEntry, ProducerList } from './producer-entry.ts';
import { evictionNoteId, isForwardableProducerId } from './producer-id-ranges.ts';

const samplesMax = 1024;

const offsetOf = ({ batches }: ProducerEntry): number => batches.at(-1)?.lastOffset ?? -1;

/** The note of an eviction cannot protect the ids of lanes. */
const mayBeEvicted = ({ producerId, currentTxnFirstOffset }: ProducerEntry): boolean =>
  isForwardableProducerId(producerId) && currentTxnFirstOffset < 0;

const sparedMax = 64;

/**
 * Returns a filter for one pass over a log. It rejects the first producers of transactions, so that a leak of other producers does not
 * cost them their state. An upload also learns from them that the log has transactions.
 */
export function unlessSpared(): (entry: Pick<ProducerEntry, 'coordinatorEpoch'>) => boolean {
  let count = 0;
  return ({ coordinatorEpoch }) => coordinatorEpoch < 0 || ++count > sparedMax;
}

/** About a quarter of the producers that may be evicted: those with the oldest batches. */
export function oldestProducers(entries: ProducerList): Iterable<ProducerEntry> {
  const candidates = (): IteratorObject<ProducerEntry> =>
    Iterator.from(entries).filter(mayBeEvicted).filter(unlessSpared());
  const stride = Math.ceil(entries.length / samplesMax);
  const sample = candidates().filter((_, index) => index % stride === 0);
  const offsets = Float64Array.from(sample, offsetOf).sort();
  return candidates().filter((entry) => offsetOf(entry) <= offsets[offsets.length >> 2]!);
}

/** Each eviction gives the note another epoch, so that the stored idle time of the former note does not apply. */
export const evictionNote = (
  former: ProducerEntry | undefined,
  highestId: number,
  storedEpoch: number,
): ProducerEntry => ({
  producerId: evictionNoteId,
  producerEpoch: (storedEpoch + (former === undefined ? 0 : former.producerEpoch + 1)) & 0x7fff,
  coordinatorEpoch: -1,
  batches: [],
  currentTxnFirstOffset: -1,
  lastTimestamp: highestId,
});
