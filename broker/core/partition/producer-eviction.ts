// Selects the producers that a log gives up: for lack of memory, or because a truncation has brought back expired ones.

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
export function unlessSpared(): (entry: ProducerEntry) => boolean {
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

/** Tells a rebuilt state which producers the former one had. */
export interface KnownProducers {
  readonly sortedIds: Float64Array;
  readonly evictedUpTo: number;
}

export function hasSorted(sorted: Float64Array, value: number): boolean {
  let low = 0;
  let high = sorted.length;
  while (low < high) {
    const middle = (low + high) >>> 1;
    if (sorted[middle]! < value) low = middle + 1;
    else high = middle;
  }
  return sorted[low] === value;
}
