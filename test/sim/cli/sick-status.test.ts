/** Each broker, also the sick one, names the cause, and allows only the stop of the sick one. */
import assert from 'node:assert/strict';
import { test } from 'node:test';

import { clusterOverview } from '../../../broker/observe/overview.ts';
import { ClusterSafety } from '../../../broker/observe/safety.ts';
import { statusText } from '../../../cli/cluster/status-text.ts';
import { clusterStatus } from '../../../client/admin/cluster-status.ts';
import { SickCluster } from '../sickness/sick-cluster.ts';
import { sicknesses } from '../sickness/sicknesses.ts';
import { TimedWriter } from '../sickness/timed-writer.ts';
import { SimClient } from '../world/sim-client.ts';
import { SimWorld } from '../world/sim-world.ts';

for (const [name, sentence] of [
  ['stalled-disk', /^Broker 1 has a stalled disk, and is demoted\./m],
  ['unreachable-leader', /^Broker 1 has no working connections from brokers 2, 3, and is demoted\./m],
] as const)
  test(`the status and the check of a stop are true on each broker: ${name}`, async () => {
    const world = new SimWorld(1);
    const cluster = new SickCluster(world, { brokers: 3, racks: 0, settings: [] });
    const { ids, servers } = cluster;
    await world.run(async () => {
      await cluster.begin();
      const writers = [0, 1, 2].map((partition) => new TimedWriter(cluster, partition, 700));
      await world.sleep(2_000);
      sicknesses[name]!.begin({ world, server: servers[0]!, peers: servers.slice(1), severity: 0 });
      await world.sleep(12_000);
      for (const { machine, serving } of servers) {
        const status = await clusterStatus(new SimClient(cluster.newMachine(), [machine]).cluster);
        const safety = new ClusterSafety(serving!);
        assert.match(statusText(status), sentence);
        assert.notDeepEqual(status.weakPartitions, []);
        assert.match(clusterOverview(serving!).brokerProblems![0]!.message, sentence);
        const safe = ids.filter((id) => safety.lossesWithout(new Set([id])).length === 0);
        assert.deepEqual(safe, [1]);
      }
      for (const writer of writers) writer.isFinishing = true;
    });
  });

test('the status through a broker that is cut off from the controller shows that it is fenced', async () => {
  const world = new SimWorld(1);
  const cluster = new SickCluster(world, { brokers: 3, racks: 0, settings: [] });
  await world.run(async () => {
    await cluster.begin();
    const server = cluster.server(2);
    sicknesses['cut-pair']!.begin({
      world,
      server,
      peers: [cluster.server(cluster.controller!)],
      severity: 0,
    });
    await world.sleep(12_000);
    const { brokers } = await clusterStatus(new SimClient(cluster.newMachine(), [server.machine]).cluster);
    assert.deepEqual(
      brokers.map(({ isFenced }) => isFenced),
      [false, true, false],
    );
  });
});
