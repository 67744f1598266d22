/**
 * The leader of a replicated partition is killed while a client writes. The client goes on with another broker, and every acknowledged
 * record is there once, in order.
 */
import assert from 'node:assert/strict';
import { after, before, test } from 'node:test';

import { OrdersCluster } from './orders-cluster.ts';

const records = 400;

let cluster: OrdersCluster;
before(async () => {
  cluster = await OrdersCluster.start();
});
after(() => cluster?.remove());

test('after the death of the leader, a writer goes on, and no record is lost or written twice', async () => {
  const leader = await cluster.leader();
  await cluster.write({ end: records }, async (written) => {
    if (written === records / 4) await cluster.brokers.broker(leader).kill();
  });
  await cluster.assertNumbers(records);
});

test('the check reports a missing last record, and one too many, as a violation', async () => {
  await assert.rejects(cluster.assertNumbers(records + 1), { name: 'Violation' });
  await assert.rejects(cluster.assertNumbers(records - 1), { name: 'Violation' });
});
