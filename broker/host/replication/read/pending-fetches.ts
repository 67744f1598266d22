/**
 * The fetches that wait for a change of one partition. Also counts its committed bytes, so that a fetch returns only when enough of
 * them have arrived.
 */
import type { Offset } from '../../../../common/base/brand.ts';

/** Notified when more records are readable, when the log start offset moves, and when the leader changes. */
export interface FetchWaiter {
  onPartitionChange(): void;
  /** Responds now, also without records. */
  respondNow?(): void;
}

/** Bytes placed since the broker started, up to an offset. */
interface ByteMark {
  readonly offset: Offset;
  readonly bytes: number;
}

/** Above this number of marks, a new mark replaces the newest one. */
const marksMax = 1024;

export class PendingFetches {
  /** Bytes committed since the broker started. Only differences have a meaning. */
  committedBytes = 0;
  /** An order barrier withholds the records from this offset on. Only followers and readers that pass the barrier get them. */
  withheldFrom: number = Infinity;
  #placedBytes = 0;
  #marks: ByteMark[] = [];
  readonly #waiters = new Set<FetchWaiter>();
  /** Those of `#waiters` that also wait for records which are not committed. Most partitions never have any. */
  #followers: Set<FetchWaiter> | undefined;

  get size(): number {
    return this.#waiters.size;
  }

  add(waiter: FetchWaiter, isFollower: boolean): void {
    this.#waiters.add(waiter);
    if (isFollower) (this.#followers ??= new Set()).add(waiter);
  }

  remove(waiter: FetchWaiter): void {
    this.#waiters.delete(waiter);
    this.#followers?.delete(waiter);
  }

  wake(): void {
    for (const waiter of this.#waiters) waiter.onPartitionChange();
  }

  /** Followers can read more records, or the ISR has changed. */
  wakeFollowers(): void {
    if (this.#followers === undefined) return;
    for (const waiter of this.#followers) waiter.onPartitionChange();
  }

  /** A follower gets its first consumer, and may not have asked for the high watermark. */
  answerFollowers(): void {
    for (const waiter of this.#followers ?? []) waiter.respondNow?.();
  }

  /** `bytes` were placed in the log, up to `nextOffset`. */
  onPlaced(nextOffset: Offset, bytes: number): void {
    this.#placedBytes += bytes;
    if (this.#marks.length > marksMax) this.#marks.pop();
    this.#marks.push({ offset: nextOffset, bytes: this.#placedBytes });
  }

  /** All records below `offset` are committed. */
  onCommitted(offset: Offset): void {
    let count = 0;
    while (count < this.#marks.length && this.#marks[count]!.offset <= offset) count++;
    if (count === 0) return;
    this.committedBytes = this.#marks[count - 1]!.bytes;
    this.#marks = count === this.#marks.length ? [] : this.#marks.slice(count);
  }

  /** Batches from offset `from` on were rolled back. */
  onRefused(from: Offset): void {
    this.#marks = this.#marks.filter((mark) => mark.offset <= from);
    this.#placedBytes = this.#marks.at(-1)?.bytes ?? this.committedBytes;
  }

  withhold(from: number): void {
    if (this.withheldFrom === from) return;
    this.withheldFrom = from;
    this.wake();
  }
}
