// Simulated time, as a heap of events that is sorted by (time, sequence). `run` takes the first event, sets the clock to its time,
// calls it, and lets all promise callbacks finish before the next event. Nothing else advances the clock, so a run depends only on
// its seed.
//
// The trace is a hash of all events with their times, and of noted facts. It is equal in all runs of a seed.

import type { TimerHandle, Timers } from '../../../common/port/timers.ts';
import type { TurnBudget } from '../../../common/port/turn-budget.ts';
import { simulatedBudget } from './sim-budget.ts';
import type { SimTime } from './sim-clock.ts';

interface SimEvent {
  readonly atMs: number;
  readonly sequence: number;
  callback: (() => void) | undefined;
}

export interface RunOptions {
  /** Stops before the first event later than this. */
  readonly untilMs?: number;
  /** Checked after every event. */
  readonly until?: () => boolean;
  /** Limit for simulations that never end because of a bug in the test. */
  readonly eventsMax?: number;
}

export class SimTimers implements Timers, SimTime {
  readonly budget: TurnBudget = simulatedBudget(this);
  nowMs = 0;
  readonly #heap: SimEvent[] = [];
  #sequence = 0;
  #trace = 0;

  after(delayMs: number, callback: () => void): TimerHandle {
    const event: SimEvent = { atMs: this.nowMs + Math.max(0, delayMs), sequence: this.#sequence++, callback };
    this.#push(event);
    return {
      cancel: () => {
        event.callback = undefined;
      },
    };
  }

  /** Runs after all events that are already scheduled for this time. */
  atEndOfTurn(callback: () => void): void {
    this.after(0, callback);
  }

  afterMicrotasks(callback: () => void): void {
    this.after(0, callback);
  }

  /** Two runs of one seed have the same trace. If not, something other than the seed has influenced them. */
  get trace(): string {
    return (this.#trace >>> 0).toString(16).padStart(8, '0');
  }

  /** Adds a fact to the trace. */
  note(fact: number): void {
    this.#trace = Math.imul((this.#trace << 5) ^ (this.#trace >>> 27) ^ fact, 0x9e37_79b1);
  }

  /** Runs events until none is left or an option stops it. Returns the number of events that ran. */
  async run(options: RunOptions = {}): Promise<number> {
    const { untilMs = Infinity, eventsMax = 10_000_000 } = options;
    let count = 0;
    await drain();
    while (options.until?.() !== true) {
      const event = this.#heap[0];
      if (event === undefined || event.atMs > untilMs) break;
      this.#pop();
      if (event.callback === undefined) continue;
      if (++count > eventsMax) throw new Error(`simulation has not ended after ${eventsMax} events`);
      this.nowMs = event.atMs;
      this.note(event.sequence);
      this.note(event.atMs * 1_000);
      event.callback();
      await drain();
    }
    if (untilMs !== Infinity && options.until?.() !== true && this.nowMs < untilMs) this.nowMs = untilMs;
    return count;
  }

  #push(event: SimEvent): void {
    const heap = this.#heap;
    let at = heap.push(event) - 1;
    while (at > 0) {
      const parent = (at - 1) >> 1;
      if (isBefore(heap[parent] as SimEvent, event)) break;
      heap[at] = heap[parent] as SimEvent;
      at = parent;
    }
    heap[at] = event;
  }

  #pop(): void {
    const heap = this.#heap;
    const last = heap.pop() as SimEvent;
    if (heap.length === 0) return;
    let at = 0;
    for (;;) {
      let child = 2 * at + 1;
      if (child >= heap.length) break;
      if (child + 1 < heap.length && isBefore(heap[child + 1] as SimEvent, heap[child] as SimEvent)) child++;
      if (isBefore(last, heap[child] as SimEvent)) break;
      heap[at] = heap[child] as SimEvent;
      at = child;
    }
    heap[at] = last;
  }
}

const isBefore = (a: SimEvent, b: SimEvent): boolean =>
  a.atMs < b.atMs || (a.atMs === b.atMs && a.sequence < b.sequence);

/** Number of `setImmediate` callbacks that are scheduled together. Scheduling each one alone costs a turn of Node's event loop. */
const turnsAtOnce = 64;
let turnsLeft = 0;
const waiting: (() => void)[] = [];

/** Resolves after all promise callbacks: they run between two `setImmediate` callbacks. */
function drain(): Promise<void> {
  if (turnsLeft === waiting.length) {
    turnsLeft += turnsAtOnce;
    for (let turn = 0; turn < turnsAtOnce; turn++) setImmediate(takeTurn);
  }
  return new Promise<void>((resolve) => {
    waiting.push(resolve);
  });
}

function takeTurn(): void {
  turnsLeft--;
  waiting.shift()?.();
}
