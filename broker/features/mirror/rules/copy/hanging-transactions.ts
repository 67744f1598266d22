// Finds the transactions whose marker the source partition has lost. A log of Caudal that continues after its newest object, in an unclean
// election or an older restore, can lack markers. It still tells the outcome to read_committed consumers, so the mirror asks like one.
// Any source can also delete a marker before it is copied, together with the records of its transaction.
//
// The copy has no free offset for a marker. So such a transaction stays open here, and ends in one of these ways:
// - The end of the copy writes its marker. The metadata has the outcome, so a failover does not need the source.
// - The next marker of its producer ends it too. The copy takes that producer's next batch only if both have the same outcome.
// - A recovery copies the partition again, once the source has deleted the records of the transaction.
//
// Until that next marker, the log has *joined* both transactions, and one marker ends them. A commit would show a part of the second one.
// So the metadata must first replace the commit by `isJoined`. A failover then aborts both, and needs a person's consent for that.
//
// Deleted records need no outcome, so any batch may follow them. But the log joins that batch to the open
// transaction. So the metadata must first forget the outcome, or a failover would apply it to the batch.
//
// Kafka calls them hanging transactions (KIP-664). The stored field is `unmarkedTransactions`.

import type { TopicMirrorRecordUnmarkedTransaction } from '../../../../../common/protocol/generated/record/topic-mirror-record.ts';
import { batchBytes, batchProducerId } from '../../../../../common/protocol/record-batch.ts';
import type { ProducerState } from '../../../../core/partition/producer-state.ts';
import type { CopyFailure } from './copy-problems.ts';

type HangingTransaction = TopicMirrorRecordUnmarkedTransaction;

export interface OpenCopiedTransaction {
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

export const outcomeName = (isCommitted: boolean): string => (isCommitted ? 'commit' : 'abort');

function openOf(producers: ProducerState, producerId: number): OpenCopiedTransaction {
  const { currentTxnFirstOffset: firstOffset, batches } = producers.get(producerId)!;
  return { producerId, firstOffset, lastOffset: batches.at(-1)?.lastOffset ?? firstOffset };
}

const isOpen = ({ producerId, firstOffset }: HangingTransaction, producers: ProducerState): boolean =>
  producers.get(producerId)?.currentTxnFirstOffset === firstOffset;

/** Returns those of the stored transactions that no marker has ended since. */
export const stillOpen = (
  stored: readonly HangingTransaction[],
  producers: ProducerState,
): OpenCopiedTransaction[] =>
  stored.filter((one) => isOpen(one, producers)).map(({ producerId }) => openOf(producers, producerId));

export class HangingTransactions {
  readonly #producers: () => ProducerState;
  readonly #stored: () => readonly HangingTransaction[];
  #found: readonly HangingTransaction[];
  /** By producer, the transactions that were open when the source's epoch changed. Only these can have lost their markers. */
  #inherited = new Map<number, OpenCopiedTransaction>();
  #inheritedAt = -1;

  /** `producers` returns the present state of the local log, and `stored` that of the metadata. */
  constructor(producers: () => ProducerState, stored: () => readonly HangingTransaction[]) {
    this.#producers = producers;
    this.#stored = stored;
    this.#found = stored();
  }

  /** The transactions without a marker that are still open in the copy. */
  get found(): HangingTransaction[] {
    const producers = this.#producers();
    return this.#found.filter((one) => isOpen(one, producers));
  }

  #open(): OpenCopiedTransaction[] {
    const producers = this.#producers();
    return Array.from(producers.transactions.openProducers(), (producerId) => openOf(producers, producerId));
  }

  /** Call it before the first batch of another epoch of the source, and when the log is loaded. */
  onNewEpoch(logEnd: number): void {
    // A batch that was admitted comes again in the next answer.
    if (logEnd === this.#inheritedAt) return;
    this.#inheritedAt = logEnd;
    this.#inherited = new Map(this.#open().map((open) => [open.producerId, open]));
  }

  /** True if a batch could give its outcome to records that the source has deleted, and this log still serves. */
  awaitsStart(batches: Uint8Array, { startOffset }: StableOffsets, logStartOffset: number): boolean {
    for (let at = 0; this.#inherited.size > 0 && at < batches.length; at += batchBytes(batches, at)) {
      const open = this.#inherited.get(batchProducerId(batches, at));
      if (open !== undefined && logStartOffset <= open.lastOffset && open.lastOffset < startOffset)
        return true;
    }
    return false;
  }

  /** Returns the size of the batches before the first one that would get a stored commit, or the outcome of deleted records. */
  bytesBeforeOldOutcome(batches: Uint8Array, { startOffset }: StableOffsets): number {
    const stored = this.#stored();
    if (stored.length === 0 && this.#found.length === 0) return batches.length;
    const producers = this.#producers();
    const producerIds = new Set(
      [...stored, ...this.#found]
        .filter((one) => isOpen(one, producers))
        .filter((one) => one.isCommitted || openOf(producers, one.producerId).lastOffset < startOffset)
        .map(({ producerId }) => producerId),
    );
    for (let at = 0; at < batches.length; at += batchBytes(batches, at))
      if (producerIds.has(batchProducerId(batches, at))) return at;
    return batches.length;
  }

  /** Call it each time that `bytesBeforeOldOutcome` stops at this batch. The next report tells the controller. */
  forgetOutcome(batch: Uint8Array, { startOffset }: StableOffsets): void {
    const producerId = batchProducerId(batch, 0);
    const producers = this.#producers();
    const stored = this.#stored().find((one) => one.producerId === producerId && isOpen(one, producers));
    // A report with the outcome may be on its way. The metadata would then get it after the append.
    if (stored === undefined) return;
    if (openOf(producers, producerId).lastOffset < startOffset)
      this.#found = this.#found.filter((one) => one.producerId !== producerId);
    else if (stored.isCommitted)
      this.#found = this.#found.map((one) =>
        one.producerId === producerId ? { ...one, isCommitted: false, isJoined: true } : one,
      );
  }

  /**
   * Returns the size of the first batches that can be appended at once. It stops at a batch whose producer may have lost a marker. The
   * caller then asks the source for the outcomes, and calls `onOutcomes`.
   */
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

  /** Returns the transaction for which `clearBytes` has stopped at this batch. */
  inheritedBy(batch: Uint8Array): OpenCopiedTransaction {
    return this.#inherited.get(Number(batchProducerId(batch, 0)))!;
  }

  /** Takes the outcomes of that transaction and of the batch at the source. Returns undefined if the batch may be appended. */
  onOutcomes(
    { producerId, firstOffset, lastOffset }: OpenCopiedTransaction,
    isCommitted: boolean,
    commitsNext: boolean,
  ): CopyFailure | undefined {
    if (commitsNext === isCommitted) {
      this.#inherited.delete(producerId);
      return undefined;
    }
    const message =
      `The source partition has lost the ${outcomeName(isCommitted)} marker of the transaction at offset ${firstOffset}. The next marker of its ` +
      `producer would ${outcomeName(commitsNext)} it here. Stop the topic, which keeps the outcome. Or recover it when the source has deleted ` +
      `the offsets up to ${lastOffset}.`;
    return { cause: 'invalid-records', message };
  }

  /** Call it when the copy has all records of the answer. Returns the open transactions that have ended in the source, and are not found yet. */
  unknown({ startOffset, lastStableOffset }: StableOffsets): OpenCopiedTransaction[] {
    const { firstOpen } = this.#producers().transactions;
    if (firstOpen === undefined || firstOpen >= lastStableOffset) return [];
    // The second of two joined transactions may have lost its marker too.
    const known = new Set(this.found.filter(({ isJoined }) => !isJoined).map(({ producerId }) => producerId));
    // The source's last stable offset is never below its start, so it says nothing about a transaction that begins there.
    // The last batch counts, because it may belong to the producer's next transaction, which is still open.
    const hasEnded = (open: OpenCopiedTransaction): boolean =>
      Math.max(open.lastOffset, startOffset) < lastStableOffset;
    return this.#open()
      .filter((open) => hasEnded(open) && !known.has(open.producerId))
      .slice(0, transactionsMax - known.size);
  }

  onFound({ producerId, firstOffset }: OpenCopiedTransaction, isCommitted: boolean): void {
    const others = this.found.filter((one) => one.producerId !== producerId);
    const found = { producerId, firstOffset, isCommitted, isJoined: false };
    this.#found = [found, ...others].slice(0, transactionsMax);
  }
}
