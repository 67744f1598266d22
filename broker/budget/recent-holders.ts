// Names the clients behind state whose items store no owner. The state itself is charged without a client.
//
// It counts what each client has added. When the counts exceed the use of the budget, all shrink by the same factor.

import type { Budget } from './budget.ts';
import type { ClientKey } from './client-key.ts';

export class RecentHolders {
  readonly #budget: Budget;
  readonly #amounts = new Map<ClientKey, number>();
  #total = 0;

  constructor(budget: Budget) {
    this.#budget = budget;
  }

  add(amount: number, client: ClientKey): void {
    this.shrink();
    const charged = this.#budget.charge(amount, client);
    this.#budget.release(amount);
    this.#amounts.set(charged, (this.#amounts.get(charged) ?? 0) + amount);
    this.#total += amount;
  }

  /** Call it after the state has shrunk. */
  shrink(): void {
    const factor = this.#budget.used / this.#total;
    if (this.#total === 0 || factor > 0.95) return;
    for (const [client, amount] of this.#amounts) {
      const left = Math.floor(amount * factor);
      this.#budget.release(amount - left, client);
      this.#budget.charge(amount - left);
      this.#total -= amount - left;
      if (left > 0) this.#amounts.set(client, left);
      else this.#amounts.delete(client);
    }
  }
}
