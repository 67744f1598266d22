/** Waits with a limit, so that a broker that hangs delays nobody for long. */

/** Resolves with undefined if `work` needs longer. The work goes on. */
export async function within<T>(ms: number, work: Promise<T>): Promise<T | undefined> {
  let timer: NodeJS.Timeout | undefined;
  // After a busy time, timers run before sockets are read. The immediate lets responses that have arrived win.
  const late = new Promise<undefined>((resolve) => {
    timer = setTimeout(() => setImmediate(resolve, undefined), ms);
  });
  try {
    return await Promise.race([work, late]);
  } finally {
    clearTimeout(timer);
  }
}

/** Starts the next attempt when one fails or needs more than `patienceMs`. Returns the first success, or rejects with the first error. */
export async function firstAnswer<T>(
  attempts: readonly (() => Promise<T>)[],
  patienceMs: number,
): Promise<T> {
  const started: Promise<T>[] = [];
  const success = Promise.withResolvers<true>();
  for (const attempt of attempts) {
    const running = attempt();
    started.push(running);
    const ended = running.then(
      () => success.resolve(true),
      () => false,
    );
    if (
      (await within(patienceMs, Promise.race([success.promise, ended.then((one) => one !== false)]))) === true
    )
      break;
  }
  return Promise.any(started).catch((error: unknown) => {
    throw (error as AggregateError).errors[0];
  });
}
