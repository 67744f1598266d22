// Gives jobs their memory in the order of their arrival, so small ones cannot starve a large one. A job that exceeds the limit runs alone.

import type { Budget } from './budget.ts';

export class BudgetQueue {
  readonly #budget: Budget;
  readonly #waiting = new Set<{ readonly bytes: number; readonly start: () => void }>();
  #running = 0;

  constructor(budget: Budget) {
    this.#budget = budget;
  }

  /** Reserves the bytes if the job need not wait. */
  tryReserve(bytes: number): boolean {
    return this.#waiting.size === 0 && this.#take(bytes);
  }

  /** Calls `start` when the bytes are reserved, which may be at once. */
  reserve(bytes: number, start: () => void): void {
    if (this.tryReserve(bytes)) start();
    else this.#waiting.add({ bytes, start });
  }

  release(bytes: number): void {
    this.#running--;
    this.#budget.release(bytes);
    for (const job of this.#waiting) {
      if (!this.#take(job.bytes)) return;
      this.#waiting.delete(job);
      job.start();
    }
  }

  #take(bytes: number): boolean {
    if (this.#running > 0 && bytes > this.#budget.room) return false;
    this.#running++;
    this.#budget.charge(bytes);
    return true;
  }
}
