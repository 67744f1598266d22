/** Lets a test expect an error that would end the process of a broker. */

/** Returns the rejections that nobody has handled while `work` ran. The test runner does not see them. */
export async function crashesDuring(work: () => Promise<void>): Promise<unknown[]> {
  const crashes: unknown[] = [];
  const others = process.listeners('unhandledRejection');
  process.removeAllListeners('unhandledRejection').on('unhandledRejection', (error) => crashes.push(error));
  try {
    await work();
    await new Promise(setImmediate);
    return crashes;
  } finally {
    process.removeAllListeners('unhandledRejection');
    for (const other of others) process.on('unhandledRejection', other);
  }
}
