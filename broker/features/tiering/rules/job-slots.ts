// Limits the number of partitions that do a kind of work at once. A partition without a slot does not block: it
// goes on with its uploads, and is woken when a slot is free.

export class JobSlots {
  #free: number;
  readonly #waiting = new Set<() => void>();

  constructor(count: number) {
    this.#free = count;
  }

  /** Without a free slot, it returns false, and calls `wake` later. The caller may then ask again. */
  take(wake: () => void): boolean {
    if (this.#free === 0) {
      this.#waiting.add(wake);
      return false;
    }
    this.#free--;
    return true;
  }

  release(): void {
    this.#free++;
    for (const wake of this.#waiting) {
      if (this.#free === 0) break;
      this.#waiting.delete(wake);
      wake();
    }
  }
}
