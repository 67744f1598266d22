// Start offset of each leader epoch of a partition (KIP-101, KIP-279), as a list of (epoch, start offset). Both columns are
// ascending. The list gives the end offset of an epoch, so that a reader can detect that its log has diverged.

import type { LeaderEpoch, Offset } from './brand.ts';

export interface EpochStart {
  readonly epoch: LeaderEpoch;
  readonly startOffset: Offset;
}

export class LeaderEpochs {
  #starts: EpochStart[];

  constructor(starts: readonly EpochStart[] = []) {
    this.#starts = [...starts];
  }

  get starts(): readonly EpochStart[] {
    return this.#starts;
  }

  latest(): EpochStart | undefined {
    return this.#starts.at(-1);
  }

  /**
   * Records that `epoch` starts at `startOffset`, and removes later entries that conflict. Returns false if `epoch` is already the
   * latest one.
   */
  assign(epoch: LeaderEpoch, startOffset: Offset): boolean {
    const last = this.#starts.at(-1);
    if (last !== undefined && last.epoch === epoch) return false;
    if (last !== undefined && (epoch < last.epoch || startOffset <= last.startOffset))
      this.#starts = this.#starts.filter((start) => start.epoch < epoch && start.startOffset < startOffset);
    this.#starts.push({ epoch, startOffset });
    return true;
  }

  /**
   * Finds the largest epoch at or below `epoch` that has records. Its end offset is the start of the next epoch, or `logEndOffset`.
   * Returns undefined if `epoch` is negative or newer than all entries, or if the list is empty.
   */
  endOffsetFor(
    epoch: LeaderEpoch,
    logEndOffset: Offset,
  ): { readonly epoch: LeaderEpoch; readonly endOffset: Offset } | undefined {
    const last = this.#starts.at(-1);
    if (last === undefined || epoch > last.epoch || epoch < 0) return undefined;
    if (epoch === last.epoch) return { epoch, endOffset: logEndOffset };
    const next = this.#starts.findIndex((start) => start.epoch > epoch);
    const found = this.#starts[next - 1];
    const end = this.#starts[next]!.startOffset;
    // `epoch` is older than all entries: it ends where the oldest entry starts.
    return { epoch: found?.epoch ?? epoch, endOffset: end };
  }

  /** Returns the epoch of the record at `offset`. */
  epochFor(offset: Offset): LeaderEpoch | undefined {
    for (let index = this.#starts.length - 1; index >= 0; index--)
      if (this.#starts[index]!.startOffset <= offset) return this.#starts[index]!.epoch;
    return undefined;
  }

  /** Removes epochs that start at `endOffset` or later. Returns whether any were removed. */
  truncateFromEnd(endOffset: Offset): boolean {
    const kept = this.#starts.filter((start) => start.startOffset < endOffset);
    const changed = kept.length < this.#starts.length;
    this.#starts = kept;
    return changed;
  }

  /**
   * Moves the start of the oldest remaining epoch to `startOffset` and removes epochs that end before it. Returns whether the list
   * changed.
   */
  truncateFromStart(startOffset: Offset): boolean {
    const index = this.#starts.findLastIndex((start) => start.startOffset <= startOffset);
    if (index < 0 || this.#starts[index]!.startOffset === startOffset) {
      if (index <= 0) return false;
      this.#starts = this.#starts.slice(index);
      return true;
    }
    this.#starts = [{ epoch: this.#starts[index]!.epoch, startOffset }, ...this.#starts.slice(index + 1)];
    return true;
  }
}
