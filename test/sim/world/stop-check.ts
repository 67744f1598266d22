/** The timers of one simulated broker. Its stop rejects if it leaves a task or a timer behind. */
import assert from 'node:assert/strict';
import type { Broker } from '../../../broker/broker.ts';
import type { BrokerPorts } from '../../../broker/ports.ts';
import type { TimerHandle, Timers } from '../../../common/port/timers.ts';

/**
 * A shorter timer outside of `Tasks` may run out after the stop, such as that of a Raft fetch whose connection has closed.
 * test/rules/timers.test.ts lists the files that can set one.
 */
const shortTimerMs = 1_000;

export class StopCheck implements Timers {
  readonly #timers: Timers;
  readonly #pending = new Set<{ readonly delayMs: number; readonly callback: () => void }>();

  constructor({ timers }: Pick<BrokerPorts, 'timers'>) {
    this.#timers = timers;
  }

  get budget(): Timers['budget'] {
    return this.#timers.budget;
  }

  after(delayMs: number, callback: () => void): TimerHandle {
    if (delayMs <= shortTimerMs) return this.#timers.after(delayMs, callback);
    const entry = { delayMs, callback };
    this.#pending.add(entry);
    const timer = this.#timers.after(delayMs, () => {
      this.#pending.delete(entry);
      callback();
    });
    return {
      cancel: () => {
        this.#pending.delete(entry);
        timer.cancel();
      },
    };
  }

  atEndOfTurn(callback: () => void): void {
    this.#timers.atEndOfTurn(callback);
  }

  afterMicrotasks(callback: () => void): void {
    this.#timers.afterMicrotasks(callback);
  }

  watch(broker: Pick<Broker, 'stop' | 'busyNames'>): void {
    const stop = broker.stop.bind(broker);
    broker.stop = async () => {
      await stop();
      const timers = Array.from(this.#pending, ({ delayMs, callback }) => `after ${delayMs} ms: ${callback}`);
      const left = [...broker.busyNames(), ...timers];
      assert.ok(left.length === 0, `a stopped broker has tasks or timers: ${left.join('; ')}`);
    };
  }
}
