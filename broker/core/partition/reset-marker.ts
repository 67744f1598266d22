// The reset marker ends the records that a log has taken from another cluster. Clients write after it.
// It is an abort marker, so consumers skip it:
//
//   producer id         `resetProducerId`
//   producer epoch      the number of markers before it that have aborted the open transactions of the other cluster
//   coordinator epoch   the leader epoch of its writer, which tells it from a copied marker of the other cluster
//
// The producer state keeps the last reset marker as the entry of that producer id. So snapshots have it without a new format.

import type { Offset } from '../../../common/base/brand.ts';
import { resetProducerId } from './producer-id-ranges.ts';
import type { TransactionMarker } from '../../../common/protocol/transaction-marker.ts';

/** The coordinator epoch of the abort markers before a reset marker. No coordinator reaches it. */
export const abortingCoordinatorEpoch = 0x7fffffff;
/** A producer epoch has 16 bits. */
const abortsMax = 0x7fff;

export interface LogReset {
  /** The end of the copied records. The abort markers and the reset marker follow. */
  readonly offset: Offset;
  readonly markerOffset: Offset;
  /** The leader epoch in which the marker was written. A cluster that copies the marker does not change it. */
  readonly writerEpoch: number;
}

export const resetMarker = (aborts: number, writerEpoch: number): TransactionMarker => ({
  kind: 'abort',
  producerId: resetProducerId,
  producerEpoch: Math.min(aborts, abortsMax),
  coordinatorEpoch: writerEpoch,
});

export const isResetMarker = ({ kind, producerId }: TransactionMarker): boolean =>
  kind === 'abort' && producerId === resetProducerId;
