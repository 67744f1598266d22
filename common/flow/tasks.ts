// The owner of background work: timers, sleeps, loops and work that nobody awaits. One call ends all of it.
//
// Nothing here catches an error. Work handles the errors that it expects, and any other ends the process.
// Work that runs is never interrupted: it checks `isStopped` after an `await`.

import type { Clock } from '../port/clock.ts';
import type { TimerHandle, Timers } from '../port/timers.ts';

export interface TaskPorts {
  readonly clock: Pick<Clock, 'monotonic'>;
  readonly timers: Pick<Timers, 'after'>;
}

/** One pass of a loop. It returns the milliseconds until the next pass, or Infinity to wait for `wake`. */
export type Pass = () => number | Promise<number>;

export interface Loop {
  /** The next pass begins within this time. During a pass, the time counts from the end of that pass. */
  wake(withinMs?: number): void;
}

export const timedOut: unique symbol = Symbol('timed out');

const noTimer: TimerHandle = { cancel: () => undefined };

export class Tasks {
  readonly #ports: TaskPorts;
  readonly #name: string;
  readonly #parent: Tasks | undefined;
  readonly #children = new Set<Tasks>();
  /** Each function ends one timer or wait. */
  readonly #endings = new Set<() => void>();
  #runningCount = 0;
  #isStopped: boolean;
  #ended: PromiseWithResolvers<void> | undefined;

  constructor(ports: TaskPorts, name: string, parent?: Tasks) {
    this.#ports = ports;
    this.#name = name;
    this.#parent = parent;
    this.#isStopped = parent?.isStopped ?? false;
  }

  get isStopped(): boolean {
    return this.#isStopped;
  }

  /** For work that may end earlier, such as that of a leadership. The parent holds it until it has stopped. */
  child(name: string): Tasks {
    const child = new Tasks(this.#ports, name, this);
    if (!this.#isStopped) this.#children.add(child);
    return child;
  }

  /** Begins work that the caller does not await. After the stop, it does nothing. */
  run(work: () => Promise<unknown>): void {
    if (!this.#isStopped) void this.#counted(work);
  }

  async #counted(work: () => Promise<unknown>): Promise<void> {
    this.#runningCount++;
    try {
      await work();
    } finally {
      this.#runningCount--;
      this.#leaveIfEnded();
    }
  }

  /** A timer that the stop cancels. */
  after(ms: number, callback: () => void): TimerHandle {
    return this.#timer(ms, callback, undefined);
  }

  /** Resolves with true after `ms`, or with false at the stop. A loop must then end, as it would wait no more. */
  sleep(ms: number): Promise<boolean> {
    const { promise, resolve } = Promise.withResolvers<boolean>();
    this.#timer(
      ms,
      () => resolve(true),
      () => resolve(false),
    );
    return promise;
  }

  /** Gives up after `ms`, or at the stop. The work itself goes on, and its later result or error is dropped. */
  withTimeout<Result>(work: Promise<Result>, ms: number): Promise<Result | typeof timedOut> {
    const { promise, resolve } = Promise.withResolvers<typeof timedOut>();
    const giveUp = (): void => resolve(timedOut);
    const timer = this.#timer(ms, giveUp, giveUp);
    return Promise.race([work, promise]).finally(() => timer.cancel());
  }

  /** Runs passes until the stop, the first one after `firstMs`. Passes never overlap. */
  repeat(firstMs: number, pass: Pass): Loop {
    const { clock } = this.#ports;
    let timer = noTimer;
    let dueAt = Infinity;
    /** The shortest wait that `wake` has asked for during this pass. Undefined between passes. */
    let askedMs: number | undefined;
    const schedule = (ms: number): void => {
      const at = clock.monotonic() + ms;
      if (at >= dueAt) return;
      timer.cancel();
      dueAt = at;
      timer = this.after(ms, () => this.run(runPass));
    };
    const runPass = async (): Promise<void> => {
      dueAt = Infinity;
      askedMs = Infinity;
      const waitMs = Math.min(await pass(), askedMs);
      askedMs = undefined;
      schedule(waitMs);
    };
    schedule(firstMs);
    return {
      wake: (withinMs = 0) => {
        if (askedMs === undefined) schedule(withinMs);
        else askedMs = Math.min(askedMs, withinMs);
      },
    };
  }

  /** The first half of `stop`: it ends all timers and waits, also those of the children. A pass may call it. */
  cancel(): void {
    if (this.#isStopped) return;
    this.#isStopped = true;
    for (const end of this.#endings) end();
    for (const child of this.#children) child.cancel();
    this.#leaveIfEnded();
  }

  /** Resolves when the work that still runs has ended. That work must not await it. */
  async stop(): Promise<void> {
    this.cancel();
    if (!this.#hasEnded) await (this.#ended ??= Promise.withResolvers()).promise;
  }

  /** The names of the owners that have a timer or running work, such as `broker/mirror/sync`. */
  busyNames(): string[] {
    const below = [...this.#children].flatMap((child) => child.busyNames());
    const own = this.#runningCount + this.#endings.size > 0 ? [this.#name] : [];
    return [...own, ...below.map((name) => `${this.#name}/${name}`)];
  }

  #timer(ms: number, onTime: () => void, onStop: (() => void) | undefined): TimerHandle {
    if (this.#isStopped) {
      onStop?.();
      return noTimer;
    }
    const cancel = (): void => {
      this.#endings.delete(end);
      timer.cancel();
    };
    const end = (): void => {
      cancel();
      onStop?.();
    };
    const fire = (): void => {
      this.#endings.delete(end);
      onTime();
    };
    const timer = ms === Infinity ? noTimer : this.#ports.timers.after(ms, fire);
    this.#endings.add(end);
    return { cancel };
  }

  get #hasEnded(): boolean {
    return this.#isStopped && this.#runningCount === 0 && this.#children.size === 0;
  }

  #leaveIfEnded(): void {
    if (!this.#hasEnded) return;
    this.#ended?.resolve();
    const parent = this.#parent;
    if (parent !== undefined && parent.#children.delete(this)) parent.#leaveIfEnded();
  }
}
