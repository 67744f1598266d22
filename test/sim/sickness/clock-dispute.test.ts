// Two clocks that differ have no majority. The status must still name only the wrong one.

import assert from 'node:assert/strict';
import test from 'node:test';
import { clusterStatus } from '../../../client/admin/cluster-status.ts';
import { SimWorld } from '../world/sim-world.ts';
import { SickCluster } from './sick-cluster.ts';

test('the successor of a dead controller blames no clock that shows the time of the last majority', async () => {
  const cluster = new SickCluster(new SimWorld(1), { brokers: 3, racks: 0, settings: [] });
  const { world, ids } = cluster;
  await world.run(async () => {
    await cluster.begin();
    await world.sleep(2_000);
    const controller = cluster.controller!;
    const others = ids.filter((id) => id !== controller);
    cluster.server(others[0]!).machine.clock.errorMs = 86_400_000;
    await world.sleep(2_000);
    cluster.server(controller).kill(60_000);
    await world.sleep(10_000);
    const { brokerProblems = [] } = await clusterStatus(cluster.newImpatientClient(others));
    assert.deepEqual(
      brokerProblems.map(({ broker, cause }) => [broker, cause]),
      [[others[0], 'wrong-clock']],
    );
  });
});
