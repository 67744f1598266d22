// The ranges of producer ids in a stored log. A *lane* is a range under which redirected batches are stored, so that their sequence numbers
// stay apart from those that the same producer sends directly.
//
//   0 to 2^34 - 2       real producers
//   2^34 - 1            the reset marker
//   2^34 to 2^35 - 2    the forwarded lane: producers whose writes one cluster has forwarded to another
//   2^35 to 2^36 - 1    the transactions of a restored topic
//   from 2^36 on        lanes of 2^36 ids: batches that were sent to another partition of the topic

import { laneSize } from '../../../common/protocol/fold.ts';

/** True if `id` stands for this producer in the lane of any other partition. */
export const isLaneOf = (id: number, producerId: number): boolean =>
  id >= laneSize && id % laneSize === producerId;

const forwardedLaneStart = 2 ** 34;

/** An abort marker with this producer id is the reset marker. */
export const resetProducerId: number = forwardedLaneStart - 1;

/** True if the forwarded lane has an id for this producer. It has none for a write that another cluster has forwarded already. */
export const isForwardableProducerId = (id: number): boolean => id >= 0 && id < resetProducerId;

/** The id under which the other cluster stores the forwarded writes of a producer. `id` must be forwardable. */
export const forwardedProducerId = (id: number): number => forwardedLaneStart + id;

/** The reverse of `forwardedProducerId`. */
export const unforwardedProducerId = (id: number): number => id - forwardedLaneStart;

export const isForwardedProducerId = (id: number): boolean =>
  isForwardableProducerId(unforwardedProducerId(id));

/** No batch has this id. Its entry stores `ProducerState.evictedUpTo` as its timestamp, so snapshots need no new format. */
export const evictionNoteId = -2;
