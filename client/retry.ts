/** Retries with exponential back-off until a deadline. Errors that are not retriable are thrown at once. */
import { sleep } from '../common/port/timers.ts';
import { KafkaClientError } from './errors.ts';
import type { ClientPorts } from './ports.ts';

const pauseMsMin = 50;
const pauseMsMax = 1_000;

/** Returns the back-off before retry number `attempt`, from 1. */
export const retryPauseMs = (attempt: number): number =>
  Math.min(pauseMsMin * 2 ** (attempt - 1), pauseMsMax);

/** Runs `operation` until it succeeds. Rejects with an error that is not retriable, or with the last error after `timeoutMs`. */
export async function withRetries<T>(
  { clock, timers }: ClientPorts,
  timeoutMs: number,
  operation: () => Promise<T>,
): Promise<T> {
  const deadline = clock.monotonic() + timeoutMs;
  for (let attempt = 1; ; attempt++) {
    try {
      return await operation();
    } catch (error) {
      const again = error instanceof KafkaClientError && error.retriable;
      const pauseMs = retryPauseMs(attempt);
      if (!again || clock.monotonic() + pauseMs > deadline) throw error;
      await sleep(timers, pauseMs);
    }
  }
}
