// Start offset of each leader epoch of a partition (KIP-101, KIP-279), as a list of (epoch, start offset). Both columns are
// ascending. The list gives the end offset of an epoch, so that a reader can detect that its log has diverged.

import type { LeaderEpoch, Offset } from './brand.ts';

export interface EpochStart {
  readonly epoch: LeaderEpoch;
  readonly startOffset: Offset;
}

export type EpochPair = readonly [epoch: number, startOffset: number];

/** An immutable list without an object for each entry. An old broker has 650,000 entries, and its checkpoints share them. */
export class EpochPairs {
  /** Epochs and start offsets in turns. */
  readonly numbers: readonly number[];
  #json: string | undefined;

  constructor(numbers: readonly number[]) {
    this.numbers = numbers;
  }

  static of(pairs: EpochPairs | readonly EpochPair[]): EpochPairs {
    if (pairs instanceof EpochPairs) return pairs;
    const numbers: number[] = [];
    for (const pair of pairs) numbers.push(pair[0], pair[1]);
    // The copy has no spare capacity.
    return new EpochPairs(numbers.slice());
  }

  get length(): number {
    return this.numbers.length / 2;
  }

  epochAt(index: number): LeaderEpoch {
    return this.numbers[2 * index] as LeaderEpoch;
  }

  offsetAt(index: number): Offset {
    return this.numbers[2 * index + 1] as Offset;
  }

  /** The number of entries that start below `offset`. */
  countBelow(offset: number): number {
    let count = this.length;
    while (count > 0 && this.offsetAt(count - 1) >= offset) count--;
    return count;
  }

  /** The entries that start below `offset`. Returns this list if all do. */
  below(offset: number): EpochPairs {
    const count = this.countBelow(offset);
    return count === this.length ? this : new EpochPairs(this.numbers.slice(0, 2 * count));
  }

  /** The epochs with records in `[from, end)`: the last `countMax` of them. */
  covering(from: number, end: number, countMax: number): EpochPair[] {
    const count = this.countBelow(end);
    const pairs: EpochPair[] = [];
    for (let index = Math.max(0, this.countBelow(from + 1) - 1, count - countMax); index < count; index++)
      pairs.push([this.epochAt(index), this.offsetAt(index)]);
    return pairs;
  }

  /** It is kept, because checkpoints write the same list again and again. */
  get json(): string {
    return (this.#json ??= JSON.stringify(this.toJSON()));
  }

  toJSON(): EpochPair[] {
    const pairs: EpochPair[] = [];
    for (let index = 0; index < this.length; index++) pairs.push([this.epochAt(index), this.offsetAt(index)]);
    return pairs;
  }
}

export class LeaderEpochs {
  #pairs: EpochPairs;

  constructor(starts: EpochPairs | readonly EpochStart[] = []) {
    this.#pairs =
      starts instanceof EpochPairs
        ? starts
        : EpochPairs.of(starts.map(({ epoch, startOffset }) => [epoch, startOffset]));
  }

  /** The same object until the list changes. */
  get pairs(): EpochPairs {
    return this.#pairs;
  }

  /** A new copy for each call. */
  get starts(): readonly EpochStart[] {
    const starts: EpochStart[] = [];
    for (let index = 0; index < this.#pairs.length; index++) starts.push(this.#at(index));
    return starts;
  }

  #at(index: number): EpochStart {
    return { epoch: this.#pairs.epochAt(index), startOffset: this.#pairs.offsetAt(index) };
  }

  latest(): EpochStart | undefined {
    const { numbers } = this.#pairs;
    if (numbers.length === 0) return undefined;
    return { epoch: numbers.at(-2) as LeaderEpoch, startOffset: numbers.at(-1) as Offset };
  }

  /**
   * Records that `epoch` starts at `startOffset`, and removes later entries that conflict. Returns false if `epoch` is already the
   * latest one.
   */
  assign(epoch: LeaderEpoch, startOffset: Offset): boolean {
    const pairs = this.#pairs;
    if (pairs.numbers.at(-2) === epoch) return false;
    let count = pairs.countBelow(startOffset);
    while (count > 0 && pairs.epochAt(count - 1) >= epoch) count--;
    this.#pairs = new EpochPairs(pairs.numbers.toSpliced(2 * count, Infinity, epoch, startOffset));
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
    const pairs = this.#pairs;
    const last = pairs.numbers.at(-2);
    if (last === undefined || epoch > last || epoch < 0) return undefined;
    if (epoch === last) return { epoch, endOffset: logEndOffset };
    let next = 0;
    while (pairs.epochAt(next) <= epoch) next++;
    // If `epoch` is older than all entries, it ends where the oldest entry starts.
    return { epoch: next === 0 ? epoch : pairs.epochAt(next - 1), endOffset: pairs.offsetAt(next) };
  }

  /** Returns the epoch of the record at `offset`. */
  epochFor(offset: Offset): LeaderEpoch | undefined {
    const { numbers } = this.#pairs;
    for (let at = numbers.length - 2; at >= 0; at -= 2)
      if (numbers[at + 1]! <= offset) return numbers[at] as LeaderEpoch;
    return undefined;
  }

  /** Removes epochs that start at `endOffset` or later. Returns whether any were removed. */
  truncateFromEnd(endOffset: Offset): boolean {
    const before = this.#pairs;
    this.#pairs = before.below(endOffset);
    return this.#pairs !== before;
  }

  /**
   * Moves the start of the oldest remaining epoch to `startOffset` and removes epochs that end before it. Returns whether the list
   * changed.
   */
  truncateFromStart(startOffset: Offset): boolean {
    const pairs = this.#pairs;
    const index = pairs.countBelow(startOffset + 1) - 1;
    if (index < 0 || (index === 0 && pairs.offsetAt(0) === startOffset)) return false;
    this.#pairs = new EpochPairs(pairs.numbers.slice(2 * index).with(1, startOffset));
    return true;
  }
}
