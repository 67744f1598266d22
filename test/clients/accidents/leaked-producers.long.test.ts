/** Leaked producers fill their budget under a real limit of memory. In CI, test/sim/budgets fills it. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { LimitedCluster, skipWithoutLimits } from '../../support/accidents/accident.ts';
import { leakedProducers } from '../../support/accidents/leaked-producers.ts';

const skip = await skipWithoutLimits();
const attempts = 600_000;

test('leaked producers are refused, and no broker dies after a failover', { skip }, async (context) => {
  const cluster = await LimitedCluster.start({ memoryMiB: 256 });
  context.after(() => cluster.remove());
  const { served } = await leakedProducers(cluster, attempts);
  context.diagnostic(`${served} producers, ${cluster.peakMiB} MiB`);
  assert.ok(served > 100_000 && served < attempts, `${served} producers`);
  const { peer } = cluster.brokers[0]!;
  await peer.stop();
  await peer.start();
  await cluster.assertUnharmed();
});
