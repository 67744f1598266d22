// Real brokers with few descriptors, beside a storm of logins and a leak of connections.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { bystanderLoad, LimitedCluster, skipWithoutLimits } from '../../support/accidents/accident.ts';
import { leakedConnections, loginStorm } from '../../support/accidents/connections.ts';
import { useOf } from '../../support/aged/process-use.ts';
import { ownClient } from '../../support/own-client.ts';

const openFiles = 400;

test('all logins of a storm get in, and during a leak so do a new client and a restarted broker', {
  skip: await skipWithoutLimits(),
}, async (context) => {
  const cluster = await LimitedCluster.start({ memoryMiB: 512, openFiles });
  context.after(() => cluster.remove());
  const storm = await loginStorm(cluster, 60);
  await storm.end();
  assert.deepEqual([storm.served, storm.failures], [60, []]);

  const leak = await leakedConnections(cluster, 3 * openFiles);
  context.after(() => leak.end());
  for (const { peer } of cluster.brokers) {
    assert.ok(useOf(peer.pid!).descriptors < openFiles - 50);
    const client = ownClient(peer.bootstrap, { clientId: 'newcomer' });
    await client.routeWhenReady(bystanderLoad.topic).finally(() => client.close());
  }
  const { peer } = cluster.brokers[2]!;
  await peer.stop();
  await peer.start();
  await cluster.bystander.untilAllProgress();
  await cluster.assertUnharmed();
});
