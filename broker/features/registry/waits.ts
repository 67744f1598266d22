// Waits for conditions of the registry. Each wait has a deadline, and ends when the broker stops.

import type { Tasks } from '../../../common/flow/tasks.ts';
import type { Clock } from '../../../common/port/clock.ts';

export class RegistryWaits {
  readonly #clock: Clock;
  readonly #tasks: Tasks;
  readonly #checks = new Set<() => void>();

  constructor(clock: Clock, tasks: Tasks) {
    this.#clock = clock;
    this.#tasks = tasks;
  }

  get isStopped(): boolean {
    return this.#tasks.isStopped;
  }

  deadlineIn(ms: number): number {
    return this.#clock.monotonic() + ms;
  }

  isOver(deadline: number): boolean {
    return this.#tasks.isStopped || this.#clock.monotonic() >= deadline;
  }

  /** Resolves when `isTrue` holds at a `wake`, or at the deadline. The condition may have changed again when the caller continues. */
  async until(isTrue: () => boolean, deadline: number): Promise<void> {
    if (this.isOver(deadline) || isTrue()) return;
    const { promise, resolve } = Promise.withResolvers<void>();
    const check = (): void => {
      if (isTrue()) resolve();
    };
    this.#checks.add(check);
    await this.#tasks.withTimeout(promise, Math.ceil(deadline - this.#clock.monotonic()));
    this.#checks.delete(check);
  }

  /** The metadata, the log or the view has changed. */
  wake(): void {
    for (const check of this.#checks) check();
  }
}
