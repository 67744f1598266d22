/** Delays and time limits that an AbortSignal can end. They use the timer port, so a simulation can run them. */
import type { Timers } from '../../common/port/timers.ts';

/** Resolves after `ms`, or as soon as `signal` is aborted. The caller must check the signal afterwards. */
export function sleep(timers: Timers, ms: number, signal: AbortSignal): Promise<void> {
  return new Promise((resolve) => {
    if (signal.aborted) {
      resolve();
      return;
    }
    const end = (): void => {
      timer.cancel();
      signal.removeEventListener('abort', end);
      resolve();
    };
    const timer = timers.after(ms, end);
    signal.addEventListener('abort', end);
  });
}

/** Resolves once `signal` is aborted. */
export function aborted(signal: AbortSignal): Promise<void> {
  return new Promise((resolve) => {
    if (signal.aborted) resolve();
    else signal.addEventListener('abort', () => resolve(), { once: true });
  });
}

/**
 * Resolves with the result of `work`. If `signal` is aborted first, it rejects with the reason of the abort; `work` continues, but
 * its result is ignored.
 */
export async function beforeAbort<T>(work: Promise<T>, signal: AbortSignal): Promise<T> {
  const ended = Promise.withResolvers<never>();
  const end = (): void => ended.reject(signal.reason as Error);
  if (signal.aborted) end();
  else signal.addEventListener('abort', end);
  try {
    return await Promise.race([ended.promise, work]);
  } finally {
    signal.removeEventListener('abort', end);
  }
}

/**
 * A signal that is aborted together with any of its parents, or by `abort`. Call `release` when the work is done: it removes the
 * listeners from the parents, which may live as long as the process.
 */
export interface ChildSignal {
  readonly signal: AbortSignal;
  abort(reason: Error): void;
  release(): void;
}

export function childSignal(...parents: readonly (AbortSignal | undefined)[]): ChildSignal {
  const controller = new AbortController();
  const releases: (() => void)[] = [];
  for (const parent of parents) {
    if (parent === undefined) continue;
    const follow = (): void => controller.abort(parent.reason);
    if (parent.aborted) follow();
    else parent.addEventListener('abort', follow);
    releases.push(() => parent.removeEventListener('abort', follow));
  }
  return {
    signal: controller.signal,
    abort: (reason) => controller.abort(reason),
    release: () => {
      for (const release of releases) release();
    },
  };
}
