// Shutdown of a process by SIGINT, SIGTERM or a fatal error. The first of them starts an orderly shutdown. A signal during the
// shutdown ends the process at once: acknowledged data is durable, and the next start recovers the rest.

export interface EndReason {
  readonly text: string;
  /** True for an error: the exit code of the process is then not 0. */
  readonly failed: boolean;
}

export interface ShutdownRequest {
  /** Resolves once, with the first reason. */
  readonly requested: Promise<EndReason>;
  /** Starts the shutdown, as the first signal does. */
  request(reason: EndReason): void;
}

/** Exit codes of a process that a signal ends, as in a shell: 128 and the number of the signal. */
export const signalExitCodes = { SIGINT: 130, SIGTERM: 143 } as const;

/** A terminal signals the whole process group, and wrappers such as npx forward the same signal again. This copy arrives within this time. */
export const sameSignalMs = 300;

export function watchSignals(): ShutdownRequest {
  const { promise: requested, resolve } = Promise.withResolvers<EndReason>();
  let isEnding = false;
  const request = (reason: EndReason): void => {
    isEnding = true;
    resolve(reason);
  };
  for (const signal of ['SIGINT', 'SIGTERM'] as const) {
    let firstMs = -Infinity;
    process.on(signal, () => {
      if (performance.now() - firstMs <= sameSignalMs) return;
      if (isEnding) process.exit(signalExitCodes[signal]);
      firstMs = performance.now();
      request({ text: signal, failed: false });
    });
  }
  return { requested, request };
}
