// A reboot looks like a volume snapshot, so it skips leader epochs. That must not harm a healthy cluster.

import assert from 'node:assert/strict';
import { restoreStateOf } from '../../../broker/core/metadata/feature-records/restore-state.ts';
import { keptOn } from '../removal/kept-values.ts';
import { orders } from '../scenario/scripted-cluster.ts';
import { takePoint } from './restore-fixture.ts';
import { scenario } from './tiered-fixture.ts';

scenario(
  'a log that has moved after a reboot of all nodes leaves the broker that was down',
  async (fixture) => {
    const { cluster, admin } = fixture;
    await cluster.create(orders, [1, 3], { 'min.insync.replicas': '1' });
    await cluster.client.produce(orders, ['a']);
    await takePoint(fixture);
    await cluster.stop(3);
    cluster.cutPower(1, 2, 3);
    await cluster.start([1, 2]);
    await fixture.untilLeads(1);
    await admin.client.retry(() => admin.move([1, 2]));
    await cluster.start([3]);
    await fixture.sleep(120_000);
    assert.deepEqual(
      cluster.folders(3).filter((name) => name.startsWith(orders)),
      [],
    );
    // The other nodes might run on older snapshots, which do not know that this broker had more.
    assert.deepEqual(await keptOn(cluster, 3), ['unchecked-replica: a']);
  },
);

scenario('each rebooted controller skips only once while the bucket is down', async (fixture) => {
  const { cluster, bucket } = fixture;
  await cluster.create(orders, [1, 2, 3]);
  await takePoint(fixture);
  bucket.refusal = 'unavailable';
  cluster.cutPower(1, 2, 3);
  await cluster.startAll();
  const controllers = new Set([cluster.controller]);
  for (let failovers = 0; failovers < 4; failovers++) {
    const id = cluster.controller;
    await cluster.stop(id);
    await cluster.start([id]);
    await cluster.untilWhole();
    controllers.add(cluster.controller);
  }
  assert.ok(restoreStateOf(cluster.image).skips <= controllers.size, 'a controller has skipped again');
  bucket.heal();
});
