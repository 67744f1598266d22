// Runs the writes of one subject one after the other. Otherwise each new version would outdate the checks of all other writers.

import { RegistryRefusal } from '../rules/refusal.ts';
import { registryLimits } from '../rules/registry-limits.ts';

export class WriteQueues {
  /** By subject: resolves when its last write has ended. */
  readonly #ends = new Map<string, Promise<void>>();
  #count = 0;

  async run<Result>(subject: string, write: () => Promise<Result>): Promise<Result> {
    if (this.#count >= registryLimits.waitingWrites)
      throw new RegistryRefusal('timeout', `${this.#count} writes are waiting already. Try again later.`);
    const before = this.#ends.get(subject);
    const { promise: end, resolve } = Promise.withResolvers<void>();
    this.#ends.set(subject, end);
    this.#count++;
    try {
      if (before !== undefined) await before;
      return await write();
    } finally {
      this.#count--;
      if (this.#ends.get(subject) === end) this.#ends.delete(subject);
      resolve();
    }
  }
}
