// The changes of a share partition that go to the share coordinator in one WriteShareGroupState request.

import type { StateBatch } from '../state/share-state.ts';
import { isFinished } from '../state/state-batches.ts';
import type { OffsetSpan } from './offset-ranges.ts';

/**
 * Records that wait for their dead letters. A *dead letter* reports a rejected or undeliverable record in the group's
 * dead-letter topic.
 */
export interface DeadRange extends OffsetSpan {
  readonly deliveryCount: number;
  /** True if a member has rejected the records. False if they have reached the delivery count limit. */
  readonly isRejected: boolean;
}

export class StateChanges {
  /**
   * The new states, in the order of the changes. An offset may occur twice. The coordinator then keeps the higher delivery count
   * or state, which is the later change.
   */
  readonly batches: StateBatch[] = [];
  /** The ranges that were acknowledged or archived. With order per key, the commit unblocks the next records of their keys. */
  readonly finished: OffsetSpan[] = [];
  /** Number of offsets in `finished`. */
  finishedCount = 0;
  /** Records that have become `archiving`. Their dead letters are written after the commit. */
  readonly dead: DeadRange[] = [];

  add({ first, end }: OffsetSpan, state: number, deliveryCount: number): void {
    const last = this.batches.at(-1);
    const continues =
      last?.lastOffset === first - 1 && last.deliveryState === state && last.deliveryCount === deliveryCount;
    if (continues) this.batches.pop();
    const firstOffset = continues ? last.firstOffset : first;
    this.batches.push({ firstOffset, lastOffset: end - 1, deliveryState: state, deliveryCount });
  }

  /** Number of offsets that `batches` finish. Unlike `finishedCount`, it includes skipped offsets that were never tracked. */
  countFinalStates(): number {
    let count = 0;
    for (const batch of this.batches)
      if (isFinished(batch)) count += batch.lastOffset + 1 - batch.firstOffset;
    return count;
  }
}
