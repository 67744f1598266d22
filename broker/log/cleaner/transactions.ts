// Rules for transactions in compaction (KIP-98, KIP-534). Records of an aborted transaction are removed and do not replace older
// records. A marker stays while its transaction has records; then it gets a deletion time, like a tombstone. Only records below the
// last stable offset are cleaned, so every transaction has ended.

import type { AbortedTxn } from '../../../common/protocol/generated/record/aborted-txn.ts';
import { resetProducerId } from '../../core/partition/producer-id-ranges.ts';
import { batchProducerId, batchRecordsCount } from '../../../common/protocol/record-batch.ts';
import { markerIn } from '../../../common/protocol/transaction-marker.ts';
import type { BatchSlice } from '../batch/decompressed-payload.ts';
import { countEndedBelow } from '../segment/transaction-index.ts';

export class CleanedTransactions {
  /** By producer. */
  readonly #aborted: ReadonlyMap<number, readonly AbortedTxn[]>;
  /** Producers with records since their last marker. */
  readonly #present = new Set<number>();

  constructor(aborted: readonly AbortedTxn[]) {
    this.#aborted = Map.groupBy(aborted, ({ producerId }) => producerId);
  }

  isAborted(producerId: number, offset: number): boolean {
    const own = this.#aborted.get(producerId);
    const next = own?.[countEndedBelow(own, offset)];
    return next !== undefined && next.firstOffset <= offset;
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
