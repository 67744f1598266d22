// The changes of a share partition that one state write stores.

import type { StateBatch } from '../state/share-state.ts';
import type { OffsetSpan } from './offset-ranges.ts';

/** Records that wait for their dead letters. */
export interface DeadRange extends OffsetSpan {
  readonly deliveryCount: number;
  /** False: they have used all their deliveries. */
  readonly isRejected: boolean;
}

export class StateChanges {
  /** In the order of the changes. Of two batches with the same offset, the later one wins the merge of the coordinator. */
  readonly batches: StateBatch[] = [];
  /** The ranges that have finished, and the number of their offsets. */
  readonly finished: OffsetSpan[] = [];
  finishedCount = 0;
  readonly dead: DeadRange[] = [];

  add({ first, end }: OffsetSpan, state: number, deliveryCount: number): void {
    const last = this.batches.at(-1);
    const continues =
      last?.lastOffset === first - 1 && last.deliveryState === state && last.deliveryCount === deliveryCount;
    if (continues) this.batches.pop();
    const firstOffset = continues ? last.firstOffset : first;
    this.batches.push({ firstOffset, lastOffset: end - 1, deliveryState: state, deliveryCount });
  }
}
