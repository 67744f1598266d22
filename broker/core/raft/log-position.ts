// Offsets and epochs of the metadata log, as elections and replication need them. The host reports each change of the log here.

import { assert } from '../../../common/base/assert.ts';
import type { LeaderEpoch, Offset } from '../../../common/base/brand.ts';
import type { LeaderEpochs } from '../../../common/base/leader-epochs.ts';

export interface LogPositionState {
  /** Records below it are only in a snapshot. */
  readonly startOffset: Offset;
  /** Epoch of the record before `startOffset`; 0 without a snapshot. */
  readonly startEpoch: LeaderEpoch;
  readonly endOffset: Offset;
  readonly epochs: LeaderEpochs;
}

export class LogPosition {
  #startOffset: Offset;
  #startEpoch: LeaderEpoch;
  #endOffset: Offset;
  #flushedOffset: Offset;
  #epochs: LeaderEpochs;

  /** All records of `state` are on the disk. */
  constructor(state: LogPositionState) {
    this.#startOffset = state.startOffset;
    this.#startEpoch = state.startEpoch;
    this.#endOffset = state.endOffset;
    this.#flushedOffset = state.endOffset;
    this.#epochs = state.epochs;
  }

  get startOffset(): Offset {
    return this.#startOffset;
  }

  /** Epoch of the record before `startOffset`. */
  get startEpoch(): LeaderEpoch {
    return this.#startEpoch;
  }

  get endOffset(): Offset {
    return this.#endOffset;
  }

  /** Records below it survive a power cut. */
  get flushedOffset(): Offset {
    return this.#flushedOffset;
  }

  /** Epoch of the last record; 0 in an empty log. */
  get lastEpoch(): LeaderEpoch {
    return this.#epochs.latest()?.epoch ?? this.#startEpoch;
  }

  /** Epoch of the record before `offset`, which is in the log or at its start. */
  epochBefore(offset: Offset): LeaderEpoch {
    if (offset === this.#startOffset) return this.#startEpoch;
    return this.#epochs.epochFor((offset - 1) as Offset) ?? this.#startEpoch;
  }

  /** A batch was written at the end of the log. */
  appended(epoch: LeaderEpoch, endOffset: Offset): void {
    assert(endOffset >= this.#endOffset, 'an append does not shorten the metadata log');
    this.#epochs.assign(epoch, this.#endOffset);
    this.#endOffset = endOffset;
  }

  flushed(offset: Offset): void {
    assert(offset <= this.#endOffset, 'only written metadata is flushed');
    if (offset > this.#flushedOffset) this.#flushedOffset = offset;
  }

  truncated(endOffset: Offset): void {
    assert(endOffset <= this.#endOffset, 'a truncation does not extend the metadata log');
    this.#epochs.truncateFromEnd(endOffset);
    this.#endOffset = endOffset;
    if (this.#flushedOffset > endOffset) this.#flushedOffset = endOffset;
  }

  /** A snapshot replaced the records below `startOffset`. */
  trimmed(startOffset: Offset): void {
    assert(startOffset <= this.#endOffset, 'the metadata log starts at or before its end');
    this.#startEpoch = this.epochBefore(startOffset);
    this.#epochs.truncateFromStart(startOffset);
    this.#startOffset = startOffset;
  }

  /** A snapshot of the leader replaced the whole log. */
  replaced(state: LogPositionState): void {
    this.#startOffset = state.startOffset;
    this.#startEpoch = state.startEpoch;
    this.#endOffset = state.endOffset;
    this.#flushedOffset = state.endOffset;
    this.#epochs = state.epochs;
  }

  /** True if a log that ends like this has all committed records that this one may have. */
  isCoveredBy(lastEpoch: LeaderEpoch, endOffset: Offset): boolean {
    return lastEpoch > this.lastEpoch || (lastEpoch === this.lastEpoch && endOffset >= this.#endOffset);
  }

  /** True if the snapshot at the start of this log must replace the log of a replica that ends at `offset` in `lastEpoch`. */
  isTrimmedFor(offset: Offset, lastEpoch: LeaderEpoch): boolean {
    if (offset < this.#startOffset || lastEpoch < this.#startEpoch) return true;
    return offset === this.#startOffset && lastEpoch !== this.#startEpoch;
  }

  /**
   * The end of the last epoch that this log shares with a replica whose log ends at `offset` in `lastEpoch`. Undefined if the replica
   * can continue at `offset`. Call `isTrimmedFor` first.
   */
  divergenceFrom(
    offset: Offset,
    lastEpoch: LeaderEpoch,
  ): { readonly epoch: LeaderEpoch; readonly endOffset: Offset } | undefined {
    if (offset === this.#startOffset) return undefined;
    const shared = this.#epochs.endOffsetFor(lastEpoch, this.#endOffset) ?? {
      epoch: this.lastEpoch,
      endOffset: this.#endOffset,
    };
    return shared.epoch === lastEpoch && shared.endOffset >= offset ? undefined : shared;
  }

  /** The offset from which on this log must be replaced, after the leader has reported `lastEpoch` and `endOffset`. */
  truncationPoint(lastEpoch: LeaderEpoch, endOffset: Offset): Offset {
    const own = this.#epochs.endOffsetFor(lastEpoch, this.#endOffset)?.endOffset ?? this.#endOffset;
    return own < endOffset ? own : endOffset;
  }
}
