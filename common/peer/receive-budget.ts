// The memory budget for incomplete frames of all connections. A holder that needs room for future bytes waits when the budget is
// used up. The oldest holder never waits, so that at least one frame is always completed and then releases its memory. Bytes that
// have already arrived may use up to twice the budget; above that, the connection must be closed.

import { assert } from '../base/assert.ts';

export interface BudgetHolder {
  /** True if its first frame is complete, and waits for its turn. */
  readonly isBlocked?: boolean;
  /** Memory was released: call `tryTake` again. */
  onRoom(): void;
}

/** A larger budget, of which the frames take a part. */
export interface OuterBudget {
  /** For all frames. A third of it is kept for bytes that have already arrived. */
  bytesMax(): number;
  onChange(addedBytes: number): void;
  onShortage(): void;
  /** True if other requests wait for the frame that begins with these bytes. */
  isUrgent(frame: Uint8Array): boolean;
}

export class ReceiveBudget {
  /** So much memory of frames whose senders have stalled does not count for the limit. */
  stalledBytes = 0;
  readonly #ownBytesMax: number;
  readonly #outer: OuterBudget | undefined;
  readonly #grantedBytes: number;
  /** In the order in which the holders took their first bytes. */
  readonly #holders = new Map<BudgetHolder, number>();
  readonly #waiting = new Set<BudgetHolder>();
  #usedBytes = 0;
  #waking = false;

  /** Arrived bytes up to `grantedBytes` always get memory, so large frames of others cannot close a connection with small ones. */
  constructor(bytesMax: number, grantedBytes = 0, outer?: OuterBudget) {
    this.#grantedBytes = grantedBytes;
    this.#ownBytesMax = bytesMax;
    this.#outer = outer;
  }

  get #bytesMax(): number {
    const outerBytesMax = this.#outer?.bytesMax() ?? Infinity;
    return Math.min(this.#ownBytesMax, (outerBytesMax * 2) / 3) + this.stalledBytes;
  }

  get isShort(): boolean {
    return this.#waiting.size > 0 || this.#usedBytes > this.#bytesMax;
  }

  get usedBytes(): number {
    return this.#usedBytes;
  }

  bytesOf(holder: BudgetHolder): number {
    return this.#holders.get(holder) ?? 0;
  }

  /** If it was the oldest holder, the next one may now exceed the budget too. */
  makeYoungest(holder: BudgetHolder): void {
    const bytes = this.bytesOf(holder);
    if (this.#holders.delete(holder)) this.#holders.set(holder, bytes);
  }

  /** Reserves memory for future bytes. False: the holder must wait until `onRoom` is called. */
  tryTake(holder: BudgetHolder, bytes: number, frame: Uint8Array): boolean {
    if (this.#usedBytes + bytes > this.#bytesMax && (this.#oldest() ?? holder) !== holder) {
      if (this.#outer?.isUrgent(frame) === true && this.takeArrived(holder, bytes)) return true;
      this.#waiting.add(holder);
      this.#outer?.onShortage();
      return false;
    }
    this.#add(holder, bytes);
    return true;
  }

  /** Like `tryTake`, but for optional memory: if it returns false, the holder does not wait. */
  takeIfFree(holder: BudgetHolder, bytes: number): boolean {
    if (this.#usedBytes + bytes > this.#bytesMax) return false;
    this.#add(holder, bytes);
    return true;
  }

  /** Reserves memory for bytes that have already arrived. False: even twice the budget is used up. */
  takeArrived(holder: BudgetHolder, bytes: number): boolean {
    this.#outer?.onShortage();
    if (bytes > this.#grantedBytes && this.#usedBytes + bytes > 2 * this.#ownBytesMax) return false;
    this.#add(holder, bytes);
    return true;
  }

  give(holder: BudgetHolder, bytes: number): void {
    const left = this.bytesOf(holder) - bytes;
    assert(left >= 0, 'a holder must not release more memory than it took');
    if (left === 0) this.#holders.delete(holder);
    else this.#holders.set(holder, left);
    this.#usedBytes -= bytes;
    this.#outer?.onChange(-bytes);
    this.wake();
  }

  /** Removes a holder that no longer waits for memory. */
  forget(holder: BudgetHolder): void {
    this.#waiting.delete(holder);
    this.wake();
  }

  #add(holder: BudgetHolder, bytes: number): void {
    this.#usedBytes += bytes;
    this.#outer?.onChange(bytes);
    this.#holders.set(holder, this.bytesOf(holder) + bytes);
  }

  /** It skips small queued requests. They may wait for minutes, and then release next to nothing. */
  #oldest(): BudgetHolder | undefined {
    for (const [holder, bytes] of this.#holders)
      if (holder.isBlocked !== true || bytes > this.#grantedBytes) return holder;
    return undefined;
  }

  /**
   * Wakes the oldest holder first, even without free memory. Then, while memory is free, the others in the order in which they
   * started to wait.
   */
  wake(): void {
    if (this.#waking || this.#waiting.size === 0) return;
    this.#waking = true;
    const oldest = this.#oldest();
    if (oldest !== undefined && this.#waiting.delete(oldest)) oldest.onRoom();
    while (this.#usedBytes < this.#bytesMax) {
      const [next] = this.#waiting;
      if (next === undefined) break;
      this.#waiting.delete(next);
      next.onRoom();
      if (this.#waiting.has(next)) break;
    }
    this.#waking = false;
  }
}
