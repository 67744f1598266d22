/**
 * Filters the batches of aborted transactions out of a Fetch response, for consumers with isolation level read_committed (KIP-98).
 * These are the batches of a producer from the first offset of the aborted transaction to its abort marker. `accepts` must be
 * called for all batches in offset order.
 */
import { attribute } from '../common/protocol/record-batch.ts';
import { markerIn } from '../common/protocol/transaction-marker.ts';
import type { FetchedBatch } from './batch-decoder.ts';

export interface AbortedTransaction {
  readonly producerId: number;
  readonly firstOffset: number;
}

export class AbortedFilter {
  /** Sorted by offset, descending. */
  readonly #pending: AbortedTransaction[];
  readonly #aborting = new Set<number>();

  constructor(aborted: readonly AbortedTransaction[]) {
    this.#pending = [...aborted].sort((left, right) => right.firstOffset - left.firstOffset);
  }

  /** Returns true if the consumer gets the records of `batch`. */
  accepts(batch: FetchedBatch): boolean {
    for (;;) {
      const next = this.#pending.at(-1);
      if (next === undefined || next.firstOffset > batch.lastOffset) break;
      this.#aborting.add(next.producerId);
      this.#pending.pop();
    }
    const { producerId } = batch.header;
    if (batch.isControl) {
      if (markerIn(batch.bytes, 0)?.kind === 'abort') this.#aborting.delete(Number(producerId));
      return false;
    }
    const isTransactional = (batch.header.attributes & attribute.transactional) !== 0;
    return !(isTransactional && this.#aborting.has(Number(producerId)));
  }
}
