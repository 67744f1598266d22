/**
 * Batches lookups by name: all lookups within a few milliseconds go into one request. Two lookups of the same name share the
 * result. A failed request rejects all lookups in it.
 */
import type { Timers } from '../../common/port/timers.ts';

/** Time that the first lookup waits for others. */
const batchDelayMs = 5;

export interface LookupBatcherOptions<Answer> {
  readonly timers: Timers;
  /** Maximum number of names in one request. */
  readonly namesMax: number;
  /** Sends one request. A lookup resolves with undefined if the result does not contain its name. */
  ask(names: readonly string[]): Promise<ReadonlyMap<string, Answer>>;
}

export class LookupBatcher<Answer> {
  readonly #options: LookupBatcherOptions<Answer>;
  #pending = new Map<string, PromiseWithResolvers<Answer | undefined>>();

  constructor(options: LookupBatcherOptions<Answer>) {
    this.#options = options;
  }

  of(name: string): Promise<Answer | undefined> {
    const known = this.#pending.get(name);
    if (known !== undefined) return known.promise;
    const asked = Promise.withResolvers<Answer | undefined>();
    this.#pending.set(name, asked);
    if (this.#pending.size >= this.#options.namesMax) this.#send();
    else if (this.#pending.size === 1) this.#options.timers.after(batchDelayMs, () => this.#send());
    return asked.promise;
  }

  #send(): void {
    const pending = this.#pending;
    if (pending.size === 0) return;
    this.#pending = new Map();
    void this.#ask(pending);
  }

  async #ask(pending: ReadonlyMap<string, PromiseWithResolvers<Answer | undefined>>): Promise<void> {
    try {
      const answers = await this.#options.ask([...pending.keys()]);
      for (const [name, { resolve }] of pending) resolve(answers.get(name));
    } catch (error) {
      for (const { reject } of pending.values()) reject(error);
    }
  }
}
