/** Measures the restart of a broker that was stopped or killed: from the start of its process until it works again. */
import { setTimeout as sleep } from 'node:timers/promises';
import type { Broker } from './broker.ts';

const pollMs = 2;
const startLimitMs = 180_000;

/** Returns the milliseconds from the start of the process until `done` returns true. An error of `done` counts as false. */
export async function timeStart(broker: Broker, done: (broker: Broker) => Promise<boolean>): Promise<number> {
  const started = performance.now();
  let failed = false;
  const serving = broker.peer.start().catch((error: unknown) => {
    failed = true;
    throw error;
  });
  serving.catch(() => undefined);
  // `done` opens a new connection each time, because the broker does not listen at first.
  while (!failed && !(await done(broker).catch(() => false))) {
    if (performance.now() - started > startLimitMs) {
      throw new Error('the broker did not answer in time');
    }
    await sleep(pollMs);
  }
  const took = performance.now() - started;
  await serving;
  return took;
}
