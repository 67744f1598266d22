// Tells a log that reads old batches which of their producers have expired. A follower gets it from its leader, and a truncation takes it
// from the state that it replaces. The batches cannot tell, because clients set their timestamps.
//
// Invariant: the ranges include each producer that may still retry a batch below `end`. They may include any other id too.

import { evictionNoteId, isForwardedProducerId, unforwardedProducerId } from './producer-id-ranges.ts';

export interface KnownProducers {
  readonly end: number;
  /** The first and the last id of each range, ascending. */
  readonly bounds: readonly number[];
}

/** Joins the closest ranges until at most `rangesMax` are left. Evicted producers have not expired, so the first range has them. */
export function boundsOf(sortedIds: Float64Array, evictedUpTo: number, rangesMax: number): number[] {
  const ids = sortedIds.filter((id) => evictedUpTo < 0 || id > evictedUpTo);
  const bounds = evictedUpTo < 0 ? [] : [evictionNoteId, evictedUpTo];
  const gaps = ids.map((id, index) => id - (ids[index - 1] ?? evictedUpTo)).filter((gap) => gap > 1);
  const joinedGapMax = gaps.length < rangesMax ? 1 : gaps.sort()[gaps.length - rangesMax]!;
  for (const id of ids)
    if (bounds.length > 0 && id - bounds.at(-1)! <= joinedGapMax) bounds[bounds.length - 1] = id;
    else bounds.push(id, id);
  return bounds;
}

function includes(bounds: readonly number[], id: number): boolean {
  let low = 0;
  let high = bounds.length;
  while (low < high) {
    const middle = (low + high) >>> 1;
    if (bounds[middle]! < id) low = middle + 1;
    else high = middle;
  }
  return low % 2 === 1 || bounds[low] === id;
}

/** True if the producer has expired after its batch at `offset`. */
export function hasExpired({ end, bounds }: KnownProducers, producerId: number, offset: number): boolean {
  if (offset >= end || includes(bounds, producerId)) return false;
  // A later reset marker gives a producer of the forwarded lane its real id.
  return !isForwardedProducerId(producerId) || !includes(bounds, unforwardedProducerId(producerId));
}
