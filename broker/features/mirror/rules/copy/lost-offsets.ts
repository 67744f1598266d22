// Counts the offsets that the source partition has deleted before they were copied. For example, the copy ends at 100, and the source's
// retention has moved its start to 150. The loss then goes through three states:
//
//   reported    The leader reports 50 lost offsets below 150 to the controller. The copy waits.
//   stored      The metadata has that count, so a crash cannot hide the loss.
//   settled     The copy may skip to 150. This is also the state without a loss.

import { assert } from '../../../../../common/base/assert.ts';

type LossState = 'reported' | 'stored' | 'settled';

type LossStep =
  /** The offsets were deleted before the copy began, so they do not count. */
  | { readonly kind: 'no-loss' }
  | { readonly kind: 'await-metadata' }
  | { readonly kind: 'skip'; readonly from: number }
  /** The loss is settled, but the log lacks its empty batches, for example after a rejected write or an election. */
  | { readonly kind: 'skip-again' };

export class LostOffsets {
  #hasBegun = false;
  #count: number;
  #endOffset: number;
  #settledCount: number;
  #settledEnd: number;

  /** Both numbers are from the metadata. */
  constructor(count: number, endOffset: number) {
    this.#count = count;
    this.#settledCount = count;
    this.#endOffset = endOffset;
    this.#settledEnd = endOffset;
  }

  /** All lost offsets of the partition, including those that the metadata does not have yet. */
  get count(): number {
    return this.#count;
  }

  /** `count` covers the offsets below this one. */
  get endOffset(): number {
    return this.#endOffset;
  }

  get hasBegun(): boolean {
    return this.#hasBegun;
  }

  /** The copy has reached the source's start, so offsets that it misses from now on are lost. */
  begin(): void {
    this.#hasBegun = true;
  }

  /** `storedCount` is the count in the metadata. */
  state(storedCount: number): LossState {
    if (this.#count === this.#settledCount) return 'settled';
    return storedCount < this.#count ? 'reported' : 'stored';
  }

  /** The source partition has deleted the offsets from `logEnd` up to `end`. */
  onDeleted(logEnd: number, end: number, storedCount: number): LossStep {
    if (!this.#hasBegun) return { kind: 'no-loss' };
    const from = Math.max(logEnd, this.#settledEnd);
    if (from >= end) return { kind: 'skip-again' };
    // The source's start may have moved on while the metadata got the count. The rest is then reported without a wait.
    const state = this.state(storedCount);
    this.#count = this.#settledCount + (end - from);
    this.#endOffset = end;
    if (state !== 'stored') return { kind: 'await-metadata' };
    assert(storedCount > this.#settledCount, 'the metadata has a loss before the copy skips it');
    this.#settledCount = this.#count;
    this.#settledEnd = end;
    return { kind: 'skip', from };
  }
}
