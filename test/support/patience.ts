/**
 * Timeout for a state that a test waits for. Only a hang takes this long, even on a very busy machine. With a shorter timeout, the
 * result would depend on the machine.
 */
export const patienceMs = 120_000;

/** Maximum wait time in a request to the broker, for tests in which the response is due at once. */
export const longWaitMs = 60_000;

/** A response that took less time did not wait for `longWaitMs`. */
export const atOnceMs: number = longWaitMs / 2;
