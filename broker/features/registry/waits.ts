// Waits for conditions of the registry. Each wait has a deadline, and ends when the broker stops.

import type { Clock } from '../../../common/port/clock.ts';
import type { Timers } from '../../../common/port/timers.ts';

export class RegistryWaits {
  readonly #ports: { readonly clock: Clock; readonly timers: Timers };
  readonly #checks = new Set<() => void>();
  #isStopped = false;

  constructor(ports: { readonly clock: Clock; readonly timers: Timers }) {
    this.#ports = ports;
  }

  get isStopped(): boolean {
    return this.#isStopped;
  }

  deadlineIn(ms: number): number {
    return this.#ports.clock.monotonic() + ms;
  }

  isOver(deadline: number): boolean {
    return this.#isStopped || this.#ports.clock.monotonic() >= deadline;
  }

  /** Resolves when `isTrue` holds at a `wake`, or at the deadline. The condition may have changed again when the caller continues. */
  until(isTrue: () => boolean, deadline: number): Promise<void> {
    const { clock, timers } = this.#ports;
    if (this.isOver(deadline) || isTrue()) return Promise.resolve();
    return new Promise((resolve) => {
      const end = (): void => {
        this.#checks.delete(check);
        timer.cancel();
        resolve();
      };
      const check = (): void => {
        if (this.#isStopped || isTrue()) end();
      };
      const timer = timers.after(Math.ceil(deadline - clock.monotonic()), end);
      this.#checks.add(check);
    });
  }

  /** The metadata, the log or the view has changed. */
  wake(): void {
    for (const check of this.#checks) check();
  }

  stop(): void {
    this.#isStopped = true;
    this.wake();
  }
}
