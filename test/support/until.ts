/** Waits for a state by polling, in real time. Simulated tests cannot use this file, because they have a clock of their own. */
import assert from 'node:assert/strict';
import { setTimeout as sleep } from 'node:timers/promises';
import { patienceMs } from './patience.ts';

export interface PollOptions {
  /** The wait fails after this time. The default is `patienceMs`. */
  readonly limitMs?: number;
  /** The pause between two checks. The default is 20 ms. Choose a longer pause for a check that sends requests or starts a process. */
  readonly pauseMs?: number;
  /** With false, the process may exit during a pause, as with `unref()` of a timer. */
  readonly ref?: boolean;
}

/**
 * Repeats `holds` until it returns true. After the time limit, it fails with `what`. If `what` is a function, it is called only then,
 * so that the message can show the last state. An error of `holds` ends the wait at once.
 */
export async function until(
  what: string | (() => string),
  holds: () => boolean | Promise<boolean>,
  { limitMs = patienceMs, pauseMs = 20, ref = true }: PollOptions = {},
): Promise<void> {
  const deadline = performance.now() + limitMs;
  while (!(await holds())) {
    if (performance.now() > deadline)
      assert.fail(`timeout after ${limitMs} ms: ${typeof what === 'string' ? what : what()}`);
    await sleep(pauseMs, undefined, { ref });
  }
}

export interface RetryOptions extends Omit<PollOptions, 'ref'> {
  /** Selects the errors after which the check is repeated. By default, these are failed assertions. */
  readonly isRetried?: (error: unknown) => boolean;
}

const isFailedAssertion = (error: unknown): boolean => error instanceof assert.AssertionError;

/**
 * Repeats `check` until its assertions pass. After the time limit, it throws the last error. Use it to wait for a state, and never for a
 * step that changes something.
 */
export async function untilPasses(
  check: () => unknown,
  { limitMs = patienceMs, pauseMs = 20, isRetried = isFailedAssertion }: RetryOptions = {},
): Promise<void> {
  const deadline = performance.now() + limitMs;
  for (;;) {
    try {
      await check();
      return;
    } catch (error) {
      if (!isRetried(error) || performance.now() > deadline) throw error;
    }
    await sleep(pauseMs);
  }
}
