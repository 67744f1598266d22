// The transactions that hold back the last stable offset of a partition: those that are open, and those whose marker is not committed
// yet. Without the second kind, a consumer could read records of a transaction, and the next leader would report a lower last stable
// offset.

export interface MarkedTransaction {
  readonly producerId: number;
  readonly firstOffset: number;
  /** Offset of the marker. */
  readonly lastOffset: number;
}

export class UnstableTransactions {
  /** First offsets of the open transactions, by producer. The oldest transaction is the first one. */
  #open = new Map<number, number>();
  /** Ended transactions whose marker may not be committed yet, in the order of the markers. */
  #ended: MarkedTransaction[] = [];

  /** First offset of the oldest open transaction. Undefined if there is none. */
  get firstOpen(): number | undefined {
    const [first] = this.#open.values();
    return first;
  }

  /** The producers with an open transaction. */
  openProducers(): Iterable<number> {
    return this.#open.keys();
  }

  begin(producerId: number, firstOffset: number): void {
    this.#open.set(producerId, firstOffset);
  }

  end(ended: MarkedTransaction): void {
    this.#open.delete(ended.producerId);
    this.#ended.push(ended);
  }

  /** First offset whose transaction is not stable while records below `highWatermark` are committed; Infinity if there is none. */
  firstOffset(highWatermark: number): number {
    if (this.#open.size + this.#ended.length === 0) return Infinity;
    let first = this.firstOpen ?? Infinity;
    for (const { firstOffset, lastOffset } of this.#ended)
      if (lastOffset >= highWatermark) first = Math.min(first, firstOffset);
    return first;
  }

  /** All markers below `highWatermark` are committed, and remain so. */
  onCommitted(highWatermark: number): void {
    while (this.#ended.length > 0 && this.#ended[0]!.lastOffset < highWatermark) this.#ended.shift();
  }

  /** Reverts what batches from offset `end` on have changed. Transactions that were stable before are not known any more. */
  truncate(end: number): void {
    const reopened = this.#ended.filter(({ lastOffset }) => lastOffset >= end);
    this.#ended = this.#ended.filter(({ lastOffset }) => lastOffset < end);
    const open = [
      ...this.#open,
      ...reopened.map(({ producerId, firstOffset }) => [producerId, firstOffset] as const),
    ];
    this.restore(open.filter(([, firstOffset]) => firstOffset < end));
  }

  /** Replaces the open transactions, in any order. */
  restore(open: readonly (readonly [producerId: number, firstOffset: number])[]): void {
    this.#open = new Map(open.toSorted(([, one], [, other]) => one - other));
  }

  clear(): void {
    this.#open.clear();
    this.#ended = [];
  }
}
