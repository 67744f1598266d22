// Derives the state of producers at an earlier offset from the present one, for a log that begins there. The batches from that offset on
// then restore the present state. A producer is left out if all its kept batches are among those.

import { forwardedProducerId, isForwardableProducerId, resetProducerId } from './producer-id-ranges.ts';
import { type ProducerEntry, type ProducerList, resetIn } from './producer-state.ts';
import { ProducerTable } from './producer-table.ts';

export function producersBefore(entries: Iterable<ProducerEntry>, offset: number): ProducerList {
  const earlier = new ProducerTable();
  let markerOffset = -Infinity;
  for (const entry of entries) {
    if (entry.producerId === resetProducerId) markerOffset = resetIn(entry)?.markerOffset ?? -Infinity;
    const batches = entry.batches.filter(({ lastOffset }) => lastOffset < offset);
    const open = entry.currentTxnFirstOffset < offset ? entry.currentTxnFirstOffset : -1;
    // An entry without batches has the epoch of a marker, which fences the former producer.
    if (batches.length > 0 || entry.batches.length === 0 || open >= 0)
      earlier.set({ ...entry, batches, currentTxnFirstOffset: open });
  }
  if (markerOffset < offset) return earlier;
  // The log will apply the reset marker again. Only the producers of the forwarded lane have batches before it, so they return to the lane.
  const lane = new ProducerTable();
  for (const entry of earlier)
    if (entry.batches.length > 0 && isForwardableProducerId(entry.producerId))
      lane.set({ ...entry, producerId: forwardedProducerId(entry.producerId) });
  return lane;
}
