// Charges the producers of all logs to their budget, and keeps them within it.
//
// Leaders refuse new producers before the budget is full. But a follower or a start cannot refuse a batch, and may read the producers of
// a whole day in a minute. Above the limit, they evict the oldest ones. `ProducerState.evictedUpTo` keeps that safe.

import type { Budget } from '../../budget/budget.ts';
import { fewProducers, type ProducerState, unpackedMax } from './producer-state.ts';

/** An eviction frees this share of the limit. */
const freedShare = 1 / 32;

export class ProducerMemory {
  readonly #budget: Budget;
  readonly #states = new Set<ProducerState>();
  /** The use after an attempt that has not reached the limit, plus a margin. It prevents an attempt for each batch. */
  #retryAbove = 0;
  #isEvicting = false;
  /** The number of producers that were evicted without a known idle time. */
  evicted = 0;
  /** Called when a log grows while the budget is tight. */
  onTight: (() => void) | undefined;

  constructor(budget: Budget) {
    this.#budget = budget;
  }

  add(state: ProducerState): ProducerState {
    if (this.#states.has(state)) return state;
    this.#states.add(state);
    this.#budget.charge(state.bytes);
    state.onResized = (addedBytes) => this.#onResized(state, addedBytes);
    return state;
  }

  remove(state: ProducerState): void {
    if (this.#states.delete(state)) this.#budget.release(state.bytes);
    state.onResized = undefined;
  }

  #onResized(state: ProducerState, addedBytes: number): void {
    const budget = this.#budget;
    if (addedBytes < 0) return budget.release(-addedBytes);
    budget.charge(addedBytes);
    if (this.#isEvicting) return;
    // Nobody should be refused for memory that packing frees.
    if (budget.isTight && state.size > unpackedMax) state.pack();
    if (budget.isTight) this.onTight?.();
    if (budget.used <= budget.limit) this.#retryAbove = 0;
    else if (budget.used > this.#retryAbove) this.#makeRoom(state);
  }

  #makeRoom(growing: ProducerState): void {
    const budget = this.#budget;
    const { limit } = budget;
    this.#isEvicting = true;
    for (const state of this.#states) state.pack();
    if (budget.used > limit) {
      // The growing log is probably a follower that catches up. An eviction there affects no client.
      const weightOf = (state: ProducerState): number => state.bytes * (state === growing ? 4 : 1);
      const large = [...this.#states].filter(({ size }) => size > fewProducers);
      for (const state of large.sort((a, b) => weightOf(b) - weightOf(a)))
        if (budget.used > limit * (1 - freedShare)) this.evicted += state.evictOldest();
    }
    this.#isEvicting = false;
    this.#retryAbove = budget.used > limit ? budget.used + limit * freedShare : 0;
  }
}
