/** Compares the records of a topic with the log of examples/kubernetes/app/producer.ts. */
import assert from 'node:assert/strict';

import { caudalFor, succeeds } from '../../support/package/caudal-command.ts';
import { mustHold } from '../../support/violation.ts';

/** Returns the number of orders that the producer has last reported as written. */
export const writtenIn = (log: string): number =>
  Number(log.match(/\d+(?= orders are written)/g)?.at(-1) ?? 0);

/** Asserts that each of the first `written` orders is in the topic exactly once. */
export async function assertOrders(bootstrap: string, topic: string, written: number): Promise<void> {
  assert.ok(written > 0, 'the producer has written orders');
  const text = await succeeds(caudalFor(bootstrap), ['consume', topic, '--from', 'start', '--exit']);
  const counts = Map.groupBy(text.match(/(?<="order":)\d+/g) ?? [], Number);
  const orders = Array.from({ length: written }, (_, order) => order);
  await mustHold('the orders of the example producer', () =>
    assert.deepEqual(
      {
        lost: orders.filter((order) => !counts.has(order)),
        doubled: orders.filter((order) => (counts.get(order)?.length ?? 0) > 1),
      },
      { lost: [], doubled: [] },
    ),
  );
}
