// The state of one producer on one partition.

import type { Offset } from '../../../common/base/brand.ts';

export interface KeptBatch {
  readonly baseSequence: number;
  readonly lastSequence: number;
  readonly baseOffset: Offset;
  readonly lastOffset: Offset;
  readonly timestamp: number;
}

/** Immutable, so that a rollback can restore the former value. */
export interface ProducerEntry {
  readonly producerId: number;
  readonly producerEpoch: number;
  readonly coordinatorEpoch: number;
  /** Oldest first, at most `producerBatchesMax`. */
  readonly batches: readonly KeptBatch[];
  /** First offset of the open transaction, or -1. */
  readonly currentTxnFirstOffset: number;
  /** Timestamp of the last batch or marker, set by the producer. */
  readonly lastTimestamp: number;
}

export interface IdleProducer
  extends Pick<ProducerEntry, 'producerId' | 'coordinatorEpoch' | 'currentTxnFirstOffset'> {
  readonly idleSince: number;
}

/** It may create its entries during each iteration. Do not collect them: a million objects do not fit in the heap. */
export interface ProducerList extends Iterable<ProducerEntry> {
  readonly length: number;
}
