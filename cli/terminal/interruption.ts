/**
 * Handles Ctrl-C and SIGTERM for commands that must finish their work. The first signal aborts `signal`, and a later one ends the
 * process immediately. A second signal within 300 ms is ignored: the terminal signals the whole process group, and wrappers such as
 * npx forward the same signal again.
 */

import { sameSignalMs, signalExitCodes } from '../../common/os/shutdown.ts';

export interface Interruption {
  readonly signal: AbortSignal;
  /** Removes the signal handlers. */
  release(): void;
}

export function interruption(): Interruption {
  const controller = new AbortController();
  let firstMs: number | undefined;
  const onSignal = (signal: 'SIGINT' | 'SIGTERM'): void => {
    const now = performance.now();
    firstMs ??= now;
    if (!controller.signal.aborted) controller.abort();
    else if (now - firstMs > sameSignalMs) process.exit(signalExitCodes[signal]);
  };
  const release = (): void => {
    // Keep the handlers after the first signal. Otherwise, a forwarded copy would kill the process before it has flushed its
    // output.
    if (controller.signal.aborted) return;
    process.off('SIGINT', onSignal);
    process.off('SIGTERM', onSignal);
  };
  process.on('SIGINT', onSignal);
  process.on('SIGTERM', onSignal);
  return { signal: controller.signal, release };
}
