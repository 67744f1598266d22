// The producer ids that mirrors use. All of them are in lane 0 of folds (`producer-lanes.ts`):
//
//   0 to 2^34 - 2       real producers
//   2^34 - 1            the reset marker
//   2^34 to 2^35 - 2    the forwarded lane: real producers whose writes a mirror has forwarded to its source cluster
//   2^35 to 2^36 - 1    the transactions of a restored topic

const forwardedLaneStart = 2 ** 34;

/** An abort marker with this producer id is the reset marker. */
export const resetProducerId: number = forwardedLaneStart - 1;

/** True if the forwarded lane has an id for this producer. It has none for a write that another mirror has forwarded already. */
export const isForwardableProducerId = (id: number): boolean => id >= 0 && id < resetProducerId;

/** The id under which the source cluster stores the forwarded writes of a producer. `id` must be forwardable. */
export const forwardedProducerId = (id: number): number => forwardedLaneStart + id;

/** The reverse of `forwardedProducerId`. */
export const unforwardedProducerId = (id: number): number => id - forwardedLaneStart;

export const isForwardedProducerId = (id: number): boolean =>
  isForwardableProducerId(unforwardedProducerId(id));
