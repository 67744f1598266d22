// Rules for transactions in compaction (KIP-98, KIP-534). Records of an aborted transaction are removed and do not replace older
// records. A marker stays while its transaction has records; then it gets a deletion time, like a tombstone. Only records below the
// last stable offset are cleaned, so every transaction has ended.

import type { AbortedTxn } from '../../../common/protocol/generated/record/aborted-txn.ts';
import { resetProducerId } from '../../core/partition/producer-id-ranges.ts';
import {
  batchBaseOffset,
  batchProducerId,
  batchRecordsCount,
  isControlBatch,
  isTransactionalBatch,
} from '../../../common/protocol/record-batch.ts';
import { markerIn } from '../../../common/protocol/transaction-marker.ts';
import type { BatchSlice } from '../batch/decompressed-payload.ts';
import type { PartitionLog } from '../partition-log.ts';
import { abortedBetween } from '../read/aborted-lookup.ts';
import { countEndedBelow } from '../segment/transaction-index.ts';
import { CleaningAborted } from './pacer.ts';

/** Memory has the aborts of so many offsets that their markers fill at most this many pages. */
const loadedPages = 16;

export class CleanedTransactions {
  readonly #log: PartitionLog;
  readonly #truncations: number;
  /** The aborted transactions that overlap [#from, #to), by producer. */
  #aborted: ReadonlyMap<number, readonly AbortedTxn[]> = new Map();
  #from = 0;
  #to = 0;
  /** Producers with records since their last marker. */
  readonly #present = new Set<number>();

  constructor(log: PartitionLog) {
    this.#log = log;
    this.#truncations = log.truncations;
  }

  /** True if `load` must precede the questions about this batch. */
  lacks({ bytes, start }: BatchSlice): boolean {
    if (!isTransactionalBatch(bytes, start) && !isControlBatch(bytes, start)) return false;
    const offset = batchBaseOffset(bytes, start);
    return offset < this.#from || offset >= this.#to;
  }

  /** Rejects with CleaningAborted, CorruptLogError and DiskError. */
  async load({ bytes, start }: BatchSlice): Promise<void> {
    const log = this.#log;
    const from = batchBaseOffset(bytes, start);
    const to = from + loadedPages * log.context.files.indexPages.limits.pageEntries;
    const aborted = await abortedBetween(log, from, to);
    // Without their markers, aborted records would replace committed ones.
    if (log.closed || log.truncations !== this.#truncations || from < log.segments[0]!.baseOffset)
      throw new CleaningAborted('the log has changed');
    this.#aborted = Map.groupBy(aborted, ({ producerId }) => producerId);
    this.#from = from;
    this.#to = to;
  }

  #nextAbort(producerId: number, offset: number): AbortedTxn | undefined {
    const own = this.#aborted.get(producerId);
    return own?.[countEndedBelow(own, offset)];
  }

  isAborted(producerId: number, offset: number): boolean {
    return (this.#nextAbort(producerId, offset)?.firstOffset ?? Infinity) <= offset;
  }

  /** Returns the transaction that the batch at `offset` aborts, if it is such a marker. */
  abortedAt(producerId: number, offset: number): AbortedTxn | undefined {
    const next = this.#nextAbort(producerId, offset);
    return next?.lastOffset === offset ? next : undefined;
  }

  /** Processes a data batch of a transaction, while the log is copied from its start. Returns true when the transaction was aborted. */
  onData(producerId: number, baseOffset: number): boolean {
    this.#present.add(producerId);
    return this.isAborted(producerId, baseOffset);
  }

  /** Processes a control batch of the copy. Returns true when no record needs it any more. Throws ProtocolError. */
  onControl({ bytes, start }: BatchSlice): boolean {
    if (batchRecordsCount(bytes, start) === 0) return true;
    if (markerIn(bytes, start) === undefined) return false;
    // A replica that copies the log needs the reset marker of a mirror to remove the producers before it.
    if (batchProducerId(bytes, start) === resetProducerId) return false;
    return !this.#present.delete(batchProducerId(bytes, start));
  }
}
