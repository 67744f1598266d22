// Merges the batches of a write into the stored ones. For each offset, the higher delivery count wins, and then the higher state. So the
// order of writes does not matter, and a late or repeated write is harmless.

import { deliveryState, type StateBatch } from './share-state.ts';

/** Above this number of batches, finished neighbours become one batch. One unfinished record could otherwise keep millions. */
export const exactBatchesMax = 1_000;

const rankOf = (batch: StateBatch): number => batch.deliveryCount * 256 + batch.deliveryState;

export const isFinished = ({ deliveryState: state }: StateBatch): boolean =>
  state === deliveryState.acknowledged || state === deliveryState.archived;

const partOf = (batch: StateBatch, firstOffset: number, lastOffset: number): StateBatch => ({
  firstOffset,
  lastOffset,
  deliveryState: batch.deliveryState,
  deliveryCount: batch.deliveryCount,
});

/** Both lists and the result are sorted and have no overlaps. Offsets below `startOffset` are dropped. */
function overlay(
  left: readonly StateBatch[],
  right: readonly StateBatch[],
  startOffset: number,
): StateBatch[] {
  const merged: StateBatch[] = [];
  let [inLeft, inRight, next] = [0, 0, startOffset];
  for (;;) {
    while (inLeft < left.length && left[inLeft]!.lastOffset < next) inLeft++;
    while (inRight < right.length && right[inRight]!.lastOffset < next) inRight++;
    const one = left[inLeft];
    const other = right[inRight];
    if (one === undefined && other === undefined) return merged;
    const oneFirst = Math.max(next, one?.firstOffset ?? Infinity);
    const otherFirst = Math.max(next, other?.firstOffset ?? Infinity);
    const isOne = oneFirst === otherFirst ? rankOf(one!) >= rankOf(other!) : oneFirst < otherFirst;
    const winner = isOne ? one! : other!;
    const [first, laterFirst] = isOne ? [oneFirst, otherFirst] : [otherFirst, oneFirst];
    // The winner holds until the other batch begins. If both begin here, it holds until its own end or that of the other one.
    const last =
      first === laterFirst
        ? Math.min(one!.lastOffset, other!.lastOffset)
        : Math.min(winner.lastOffset, laterFirst - 1);
    const before = merged.at(-1);
    if (before?.lastOffset === first - 1 && rankOf(before) === rankOf(winner))
      merged[merged.length - 1] = partOf(winner, before.firstOffset, last);
    else if (winner.firstOffset === first && winner.lastOffset === last) merged.push(winner);
    else merged.push(partOf(winner, first, last));
    next = last + 1;
  }
}

/** Takes batches in any order, also overlapping ones. The result has no reference to them. */
function sorted(batches: readonly StateBatch[], startOffset: number): StateBatch[] {
  if (batches.length <= 1) return batches.map((one) => partOf(one, one.firstOffset, one.lastOffset));
  const half = batches.length >> 1;
  return overlay(
    sorted(batches.slice(0, half), startOffset),
    sorted(batches.slice(half), startOffset),
    startOffset,
  );
}

/** No count and no state falls, and finished records stay finished. */
function joinFinished(batches: readonly StateBatch[]): StateBatch[] {
  const joined: StateBatch[] = [];
  for (const batch of batches) {
    const before = joined.at(-1);
    if (before?.lastOffset === batch.firstOffset - 1 && isFinished(before) && isFinished(batch))
      joined[joined.length - 1] = {
        firstOffset: before.firstOffset,
        lastOffset: batch.lastOffset,
        deliveryState: Math.max(before.deliveryState, batch.deliveryState),
        deliveryCount: Math.max(before.deliveryCount, batch.deliveryCount),
      };
    else joined.push(batch);
  }
  return joined;
}

/** `stored` is an earlier result. The result is sorted, has no overlaps, and has no offset below `startOffset`. */
export function mergeBatches(
  stored: readonly StateBatch[],
  written: readonly StateBatch[],
  startOffset: number,
): StateBatch[] {
  const merged = overlay(stored, sorted(written, startOffset), startOffset);
  return merged.length > exactBatchesMax ? joinFinished(merged) : merged;
}

/**
 * Drops the offsets that are finished in `stored`. Both lists are results of a merge. After a reload, a leader counts deliveries again
 * from the stored number. So a write from before the reload can have a higher count than the acknowledgement that it would replace.
 */
export function withoutFinished(written: readonly StateBatch[], stored: readonly StateBatch[]): StateBatch[] {
  const finished = stored.filter(isFinished);
  const kept: StateBatch[] = [];
  let at = 0;
  for (const batch of written)
    for (let next = batch.firstOffset; next <= batch.lastOffset; ) {
      while (at < finished.length && finished[at]!.lastOffset < next) at++;
      const { firstOffset = Infinity, lastOffset = Infinity } = finished[at] ?? {};
      if (next < firstOffset) kept.push(partOf(batch, next, Math.min(batch.lastOffset, firstOffset - 1)));
      next = lastOffset + 1;
    }
  return kept;
}
