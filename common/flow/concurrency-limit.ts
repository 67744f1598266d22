// Limits the concurrency of expensive work. Further tasks are queued in order of arrival. The queue has no limit, so the callers
// must bound it.

export class ConcurrencyLimit {
  readonly #max: number;
  #running = 0;
  /** By owner, in the order of their turns. No queue is empty. */
  readonly #waiting = new Map<string | undefined, (() => void)[]>();

  constructor(max: number) {
    this.#max = max;
  }

  /** Runs `work` when a slot is free, and settles with its result. Owners take turns, so a long queue of one does not delay the others. */
  async run<T>(work: () => Promise<T>, owner?: string): Promise<T> {
    if (this.#running >= this.#max) await this.#untilTurn(owner);
    else this.#running++;
    try {
      return await work();
    } finally {
      this.#passSlot();
    }
  }

  #untilTurn(owner: string | undefined): Promise<void> {
    const queue = this.#waiting.get(owner) ?? [];
    this.#waiting.set(owner, queue);
    return new Promise((resolve) => queue.push(resolve));
  }

  #passSlot(): void {
    const [first] = this.#waiting;
    if (first === undefined) {
      this.#running--;
      return;
    }
    const [owner, queue] = first;
    this.#waiting.delete(owner);
    if (queue.length > 1) this.#waiting.set(owner, queue);
    queue.shift()!();
  }
}
