/**
 * A simulated process. While it is stopped (by SIGSTOP, or on a machine that swaps), its timers and network events are delayed.
 * Once it is dead, they are never delivered.
 */
import type { TimerHandle, Timers } from '../../../common/port/timers.ts';
import type { TurnBudget } from '../../../common/port/turn-budget.ts';
import { simulatedBudget } from './sim-budget.ts';

export class SimProcess implements Timers {
  readonly budget: TurnBudget = simulatedBudget(this);
  readonly name: string;
  readonly #timers: Timers;
  #delayed: (() => void)[] | undefined;
  dead = false;
  /** True while a system call blocks the process. `goOn` does not end that. */
  isFrozen = false;
  /** Timers that have neither fired nor been cancelled. In Node, each one keeps the process alive. */
  pendingTimers = 0;
  /** Number of callbacks that have run. */
  turns = 0;

  constructor(name: string, timers: Timers) {
    this.name = name;
    this.#timers = timers;
  }

  after(delayMs: number, callback: () => void): TimerHandle {
    let isPending = true;
    this.pendingTimers++;
    const end = (): void => {
      if (isPending) this.pendingTimers--;
      isPending = false;
    };
    const timer = this.#timers.after(delayMs, () =>
      this.deliver(() => {
        if (!isPending) return;
        end();
        callback();
      }),
    );
    return {
      cancel: () => {
        end();
        timer.cancel();
      },
    };
  }

  atEndOfTurn(callback: () => void): void {
    this.after(0, callback);
  }

  afterMicrotasks(callback: () => void): void {
    this.after(0, callback);
  }

  /** Runs the callback now, after the process resumes, or never if it is dead. */
  deliver(callback: () => void): void {
    if (this.dead) return;
    if (this.#delayed === undefined) this.#run(callback);
    else this.#delayed.push(callback);
  }

  #run(callback: () => void): void {
    this.turns++;
    callback();
  }

  stop(): void {
    this.#delayed ??= [];
  }

  /** The present turn cannot be interrupted, but nothing that it sends from now on leaves before `thaw`. */
  freeze(): void {
    this.isFrozen = true;
    this.stop();
  }

  thaw(): void {
    this.isFrozen = false;
    this.#timers.after(0, () => this.goOn());
  }

  /** Delivers the delayed callbacks in order, each in its own turn of the event loop. */
  goOn(): void {
    if (this.isFrozen) return;
    const next = this.#delayed?.shift();
    if (next === undefined) {
      this.#delayed = undefined;
      return;
    }
    if (!this.dead) this.#run(next);
    this.#timers.after(0, () => this.goOn());
  }
}
