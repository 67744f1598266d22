/** Leaked transactional ids and producers fill their budgets under a real limit of memory. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { LimitedCluster, skipWithoutLimits } from '../../support/accidents/accident.ts';
import { leakedIdsOfLength, leakedProducers } from '../../support/accidents/leaked-producers.ts';

const skip = await skipWithoutLimits();

test('leaked ids and producers are refused, and no broker dies after a failover', {
  skip,
}, async (context) => {
  const cluster = await LimitedCluster.start({
    memoryMiB: 256,
    settings: { 'transaction.state.log.num.partitions': '6' },
  });
  context.after(() => cluster.remove());
  // The ids take most of the shared memory, so that few producers fill the rest.
  const ids = await leakedIdsOfLength(8_000)(cluster, 12_000);
  assert.ok(ids.served > 2_000 && ids.served < 9_000, `${ids.served} ids`);
  const producers = await leakedProducers(cluster, 160_000);
  context.diagnostic(`${ids.served} ids, ${producers.served} producers, ${cluster.peakMiB} MiB`);
  assert.ok(producers.served > 20_000 && producers.served < 160_000, `${producers.served} producers`);
  const { peer } = cluster.brokers[0]!;
  await peer.stop();
  await peer.start();
  await cluster.assertUnharmed();
});
