// After a leader change, librdkafka can send its next batch to the new leader before it retries the one that the former leader has
// refused. Its thread for the former leader only needs to lose the CPU at the wrong moment.
//
// With OUT_OF_ORDER_SEQUENCE_NUMBER, it would raise its epoch for all partitions, and its retries there would be stored twice. If the
// partition does not know the producer yet, it would store the batch, and librdkafka would report the earlier one as stored too.
// So a new leader refuses such a batch with a temporary error first.

import { producerBatchOf } from '../../../host/replication/append/append-path.ts';
import type { PartitionLeader } from '../../../host/replication/partition-leader.ts';
import { sequenceOf } from './refused-batches.ts';

/** By default, clients refresh their metadata every five minutes. After that, they no longer write to the former leader. */
export const newLeaderMs: number = 6 * 60_000;
/** A gap that lasts longer is real. */
export const gapPatienceMs = 2_000;
/** For the whole broker. Further gaps get their final answer at once. */
const gapsMax = 10_000;

export const earlierBatchMissing =
  'the leader has changed, and still lacks an earlier batch of this producer';

type ProducerBatch = ReturnType<typeof producerBatchOf>;

interface Refusal {
  readonly at: number;
  readonly sequence: number;
}

export class OvertakingBatches {
  /** The first refusal for each gap, oldest first. */
  readonly #refusals = new Map<string, Refusal>();

  /** Returns true if the producer must retry this batch. */
  refuse(leader: PartitionLeader, records: Uint8Array, now: number): boolean {
    if (now - leader.tookOverAt >= newLeaderMs || sequenceOf(records) <= 0) return false;
    const batch = producerBatchOf(records);
    const last = lastBeforeGap(leader, batch);
    if (last === undefined) return false;
    const { topicId, partition } = leader.stored.log;
    const gap = [topicId, partition, leader.leaderEpoch, batch.producerId, batch.producerEpoch, last].join();
    const first = this.#refusals.get(gap);
    if (first === undefined) return this.#note(gap, { at: now, sequence: batch.baseSequence });
    // The state of an unknown producer has usually expired, and its client may have few retries. So its first retry passes.
    if (last === 'unknown' && batch.baseSequence <= first.sequence) return false;
    return now - first.at < gapPatienceMs;
  }

  /** Returns false if there is no room. */
  #note(gap: string, refusal: Refusal): boolean {
    for (const [oldGap, { at }] of this.#refusals) {
      if (refusal.at - at < newLeaderMs) break;
      this.#refusals.delete(oldGap);
    }
    if (this.#refusals.size >= gapsMax) return false;
    this.#refusals.set(gap, refusal);
    return true;
  }
}

/** Returns the last stored sequence of the producer, or undefined if no batch can be missing before this one. */
function lastBeforeGap(leader: PartitionLeader, batch: ProducerBatch): number | 'unknown' | undefined {
  const known = leader.producer(batch.producerId);
  if (known === undefined) return 'unknown';
  const verdict = leader.checkProducer(batch);
  if (verdict.kind !== 'out-of-order') return undefined;
  const isAhead = batch.producerEpoch > known.producerEpoch || batch.baseSequence > verdict.lastSequence;
  return isAhead ? verdict.lastSequence : undefined;
}
