// Finds the transactions whose marker the source partition has lost. A log of Caudal that continues after its newest object, in an unclean
// election or an older restore, can lack markers. It still tells the outcome to read_committed consumers, so the mirror asks like one.
//
// The copy has no free offset for a marker. So such a transaction stays open here, and ends in one of two ways:
// - The end of the copy writes its marker. The metadata has the outcome, so a failover does not need the source.
// - The next marker of its producer ends it too. The copy takes that producer's next batch only if both have the same outcome.

import type { TopicMirrorRecordUnmarkedTransaction } from '../../../../common/protocol/generated/record/topic-mirror-record.ts';
import { batchBaseOffset, batchBytes, batchProducerId } from '../../../../common/protocol/record-batch.ts';
import { markerIn } from '../../../../common/protocol/transaction-marker.ts';
import type { PartitionLeader } from '../../../host/replication/partition-leader.ts';
import { CopyFailedError } from '../rules/copy/copy-problems.ts';
import type { CopyContext } from './copy-context.ts';
import type { ReachedPartition } from './source-questions.ts';

type UnmarkedTransaction = TopicMirrorRecordUnmarkedTransaction;

interface OpenTransaction {
  readonly producerId: number;
  readonly firstOffset: number;
  /** Of its last batch. */
  readonly lastOffset: number;
}

/** The offsets of the source partition in one answer. */
export interface StableOffsets {
  readonly startOffset: number;
  readonly lastStableOffset: number;
}

/** The metadata has at most this many for a partition. The end of the copy aborts further ones, and lists them. */
const transactionsMax = 100;

const outcomeName = (isCommitted: boolean): string => (isCommitted ? 'commit' : 'abort');

async function isCommittedAt(
  { questions, place }: ReachedPartition,
  producerId: number,
  offset: number,
): Promise<boolean> {
  const aborted = await questions.abortedAt(place, offset);
  return !aborted.some((one) => one.producerId === producerId && one.firstOffset <= offset);
}

export class UnmarkedTransactions {
  readonly #context: CopyContext;
  readonly #leader: PartitionLeader;
  #found: readonly UnmarkedTransaction[];
  /** By producer, the transactions that were open when the source's epoch changed. Only these can have lost their markers. */
  #inherited = new Map<number, OpenTransaction>();
  #inheritedAt = -1;

  constructor(context: CopyContext, leader: PartitionLeader) {
    this.#context = context;
    this.#leader = leader;
    this.#found = leader.topicImage.mirror?.partitions[leader.partition]?.unmarkedTransactions ?? [];
  }

  /** Those that are still open in the copy. */
  get found(): UnmarkedTransaction[] {
    const { producers } = this.#leader.stored.log;
    return this.#found.filter(
      (one) => producers.get(one.producerId)?.currentTxnFirstOffset === one.firstOffset,
    );
  }

  #open(): OpenTransaction[] {
    const { producers } = this.#leader.stored.log;
    return Array.from(producers.transactions.openProducers(), (producerId) => {
      const { currentTxnFirstOffset: firstOffset, batches } = producers.get(producerId)!;
      return { producerId, firstOffset, lastOffset: batches.at(-1)?.lastOffset ?? firstOffset };
    });
  }

  /** Call it before the first batch of another epoch of the source, and when the log is loaded. */
  onNewEpoch(logEnd: number): void {
    // A batch that was admitted comes again in the next answer.
    if (logEnd === this.#inheritedAt) return;
    this.#inheritedAt = logEnd;
    this.#inherited = new Map(this.#open().map((open) => [open.producerId, open]));
  }

  /** Returns the size of the batches that can be appended without a question. */
  clearBytes(batches: Uint8Array, { startOffset, lastStableOffset }: StableOffsets): number {
    for (let at = 0; this.#inherited.size > 0 && at < batches.length; at += batchBytes(batches, at)) {
      const open = this.#inherited.get(Number(batchProducerId(batches, at)));
      if (open === undefined) continue;
      if (open.firstOffset < lastStableOffset && open.lastOffset >= startOffset) return at;
      // The transaction is open in the source too, or its records are deleted.
      this.#inherited.delete(open.producerId);
    }
    return batches.length;
  }

  /**
   * Decides on the batch at which `clearBytes` has stopped. It reads `batch` before it returns. Resolves with false if the transaction of
   * that batch has not ended yet. Rejects with CopyFailedError and KafkaClientError.
   */
  async admit(source: ReachedPartition, batch: Uint8Array, lastStableOffset: number): Promise<boolean> {
    const open = this.#inherited.get(Number(batchProducerId(batch, 0)))!;
    const { producerId, firstOffset, lastOffset } = open;
    const marker = markerIn(batch, 0);
    const offset = batchBaseOffset(batch, 0);
    if (marker === undefined && offset >= lastStableOffset) return false;
    const isCommitted = await isCommittedAt(source, producerId, lastOffset);
    const commitsNext =
      marker === undefined ? await isCommittedAt(source, producerId, offset) : marker.kind === 'commit';
    if (commitsNext === isCommitted) {
      this.#inherited.delete(producerId);
      return true;
    }
    this.#add(open, isCommitted);
    const message =
      `The source partition has lost the ${outcomeName(isCommitted)} marker of the transaction at offset ${firstOffset}. The next marker of its ` +
      `producer would ${outcomeName(commitsNext)} it here. Stop the topic, which keeps the outcome. Or recover it when the source has deleted ` +
      `the offsets up to ${lastOffset}.`;
    throw new CopyFailedError({ cause: 'invalid-records', message }, true);
  }

  /** Call it when the copy has all records of the answer. Returns the open transactions that have ended in the source, and are not found yet. */
  unknown({ startOffset, lastStableOffset }: StableOffsets): OpenTransaction[] {
    const { firstOpen } = this.#leader.stored.log.producers.transactions;
    if (firstOpen === undefined || firstOpen >= lastStableOffset) return [];
    const known = new Set(this.found.map(({ producerId }) => producerId));
    // The source's last stable offset is never below its start, so it says nothing about a transaction that begins there.
    const hasEnded = (open: OpenTransaction): boolean =>
      Math.max(open.firstOffset, startOffset) < lastStableOffset;
    return this.#open()
      .filter((open) => hasEnded(open) && !known.has(open.producerId))
      .slice(0, transactionsMax - known.size);
  }

  /** Rejects with a KafkaClientError. */
  async askOutcomes(
    source: ReachedPartition,
    ended: readonly OpenTransaction[],
    startOffset: number,
  ): Promise<void> {
    for (const open of ended) {
      const hasRecords = open.lastOffset >= startOffset;
      this.#add(open, hasRecords && (await isCommittedAt(source, open.producerId, open.lastOffset)));
    }
  }

  #add({ producerId, firstOffset }: OpenTransaction, isCommitted: boolean): void {
    const others = this.found.filter((one) => one.producerId !== producerId);
    this.#found = [{ producerId, firstOffset, isCommitted }, ...others].slice(0, transactionsMax);
    this.#context.ports.logger.warn(
      'the source cluster has lost the marker of a transaction, so read_committed consumers of the copy wait there',
      { partition: this.#leader.stored.log.name, producerId, firstOffset, outcome: outcomeName(isCommitted) },
    );
  }
}
