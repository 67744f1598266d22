// The changes of a share partition that one state write stores.

import { deliveryState, type StateBatch } from '../state/share-state.ts';
import type { OffsetRanges, OffsetSpan } from './offset-ranges.ts';

/** Records that wait for their dead letters. */
export interface DeadRange extends OffsetSpan {
  readonly deliveryCount: number;
  /** False: they have used all their deliveries. */
  readonly isRejected: boolean;
}

export const isFinished = ({ deliveryState: state }: StateBatch): boolean =>
  state === deliveryState.acknowledged || state === deliveryState.archived;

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

/**
 * Replaces each finished batch by all finished offsets around it. `deliveryCount` is the highest one of the partition, so the new batch
 * wins every merge. The stored state then has one batch between two unfinished ranges, however many records pass a slow one.
 */
export function joinFinished(
  batches: readonly StateBatch[],
  unfinished: OffsetRanges,
  { endOffset, deliveryCount }: { readonly endOffset: number; readonly deliveryCount: number },
): StateBatch[] {
  const joined = batches.filter((batch) => !isFinished(batch));
  const indexes = batches.filter(isFinished).map(({ firstOffset }) => unfinished.indexAt(firstOffset));
  for (const index of new Set(indexes))
    joined.push({
      firstOffset: unfinished.all[index - 1]!.end,
      lastOffset: (unfinished.all[index]?.first ?? endOffset) - 1,
      deliveryState: deliveryState.archived,
      deliveryCount,
    });
  return joined;
}
