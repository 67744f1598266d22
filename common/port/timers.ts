// Timers. A turn is one iteration of the event loop: at its end, all input that was ready has been delivered.

import type { TurnBudget } from './turn-budget.ts';

export interface TimerHandle {
  cancel(): void;
}

export interface Timers {
  /** Calls back once, at least `delayMs` from now. */
  after(delayMs: number, callback: () => void): TimerHandle;
  /** Calls back once, when every read that is ready in this turn has been delivered. */
  atEndOfTurn(callback: () => void): void;
  /** Call it from a microtask. Calls back once no microtask is left, usually before the next event. */
  afterMicrotasks(callback: () => void): void;
  /** The time that long work may take of each turn. */
  readonly budget: TurnBudget;
}

/** Resolves after the input that is ready now has been delivered. The end of this turn would be too early for that. */
export const afterNextTurn = (timers: Pick<Timers, 'atEndOfTurn'>): Promise<void> =>
  new Promise((resolve) => timers.atEndOfTurn(() => timers.atEndOfTurn(resolve)));

export const sleep = (timers: Pick<Timers, 'after'>, ms: number): Promise<void> =>
  new Promise((resolve) => void timers.after(ms, resolve));
