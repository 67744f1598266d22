// Derives the state of producers at an earlier offset from the present one, for a log that begins there. The batches from that offset on
// then restore the present state. A producer is left out if all its kept batches are among those.

import { forwardedProducerId, isForwardableProducerId, resetProducerId } from './producer-id-ranges.ts';
import { type ProducerEntry, resetIn } from './producer-state.ts';

function withoutLaterBatches(entries: readonly ProducerEntry[], offset: number): ProducerEntry[] {
  const earlier: ProducerEntry[] = [];
  for (const entry of entries) {
    const batches = entry.batches.filter(({ lastOffset }) => lastOffset < offset);
    const open = entry.currentTxnFirstOffset < offset ? entry.currentTxnFirstOffset : -1;
    // An entry without batches has the epoch of a marker, which fences the former producer.
    if (batches.length > 0 || entry.batches.length === 0 || open >= 0)
      earlier.push({ ...entry, batches, currentTxnFirstOffset: open });
  }
  return earlier;
}

export function producersBefore(entries: Iterable<ProducerEntry>, offset: number): ProducerEntry[] {
  const present = [...entries];
  const earlier = withoutLaterBatches(present, offset);
  const reset = resetIn(present.find(({ producerId }) => producerId === resetProducerId));
  if (reset === undefined || reset.markerOffset < offset) return earlier;
  // The log will apply the reset marker again. Only the producers of the forwarded lane have batches before it, so they return to the lane.
  return earlier
    .filter(({ producerId, batches }) => batches.length > 0 && isForwardableProducerId(producerId))
    .map((entry) => ({ ...entry, producerId: forwardedProducerId(entry.producerId) }));
}
