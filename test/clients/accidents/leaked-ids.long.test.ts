/** Leaked transactional ids fill their budget under a real limit of memory. In CI, test/sim/budgets fills it. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { LimitedCluster, skipWithoutLimits } from '../../support/accidents/accident.ts';
import { leakedIdsOfLength } from '../../support/accidents/leaked-producers.ts';

const skip = await skipWithoutLimits();

test('leaked transactional ids are refused, and no broker dies after a failover', {
  skip,
}, async (context) => {
  const cluster = await LimitedCluster.start({
    memoryMiB: 256,
    settings: { 'transaction.state.log.num.partitions': '6' },
  });
  context.after(() => cluster.remove());
  const { served } = await leakedIdsOfLength(16_000)(cluster, 6_000);
  context.diagnostic(`${served} ids, ${cluster.peakMiB} MiB`);
  assert.ok(served > 0 && served < 5_000, `${served} ids`);
  const { peer } = cluster.brokers[0]!;
  await peer.stop();
  await peer.start();
  await cluster.assertUnharmed();
});
