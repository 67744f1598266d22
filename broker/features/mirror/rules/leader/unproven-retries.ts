// Finds the retries of forwarded batches that a log can neither acknowledge nor store again, after the copy of its mirror has ended.
//
// The source cluster may compact a forwarded batch before it is copied. The copy then has only a part of the batch, its header, or a gap.
// After a failover, it may lack the later values of those keys too, so an acknowledgement could be false. A second write could replace a
// later value of the same producer. So the producer gets a final error, and its application learns that the outcome is unknown.
//
// See `docs/internals/mirror.md#forwarded-writes`.

import type {
  ProducerBatch,
  ProducerEntry,
  ProducerVerdict,
} from '../../../../core/partition/producer-state.ts';
import type { LogReset } from '../../../../core/partition/reset-marker.ts';
import { compactedBatchTimestamp } from '../../../../core/partition/batch-producers.ts';

const sequences = 2 ** 31;

export interface RetryFacts {
  readonly verdict: ProducerVerdict;
  readonly producer: ProducerEntry | undefined;
  readonly reset: LogReset | undefined;
  /** After a promotion, the log has all records that the source cluster had. */
  readonly isPromoted: boolean;
}

export function isUnprovenRetry(batch: ProducerBatch, facts: RetryFacts): boolean {
  const { verdict, producer, reset, isPromoted } = facts;
  if (reset === undefined || producer?.producerEpoch !== batch.producerEpoch) return false;
  // Only forwarded batches stay in the state across the reset marker.
  if (verdict.kind === 'duplicate') {
    const { timestamp, baseOffset } = verdict.batch;
    return timestamp === compactedBatchTimestamp && baseOffset < reset.offset && !isPromoted;
  }
  if (verdict.kind !== 'out-of-order' || (producer.batches[0]?.baseOffset ?? Infinity) >= reset.offset)
    return false;
  // A batch after the last one is no retry. Sequences wrap around.
  return (verdict.lastSequence - batch.baseSequence + sequences) % sequences < sequences / 2;
}
