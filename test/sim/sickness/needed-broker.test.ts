// Some partitions cannot do without the sick broker. It stays in sync for those, and leaves the others.

import assert from 'node:assert/strict';
import test from 'node:test';
import { ClusterClient } from '../../support/wire/cluster-client.ts';
import { SimWorld } from '../world/sim-world.ts';
import { flapping, lostRecords, slowWrites } from './checks.ts';
import { SickCluster } from './sick-cluster.ts';
import { sicknesses } from './sicknesses.ts';
import { TimedWriter } from './timed-writer.ts';

for (const [name, leaderOfPair] of [
  ['slow-disk', 1],
  ['stalled-disk', 2],
  ['unreachable-leader', 2],
] as const)
  test(`topics with one and two replicas do not keep a broker (${name}) in the other partitions`, async () => {
    const cluster = new SickCluster(new SimWorld(1), { brokers: 3, racks: 0, settings: [] });
    const { world, servers } = cluster;
    const sickness = sicknesses[name]!;
    const stateOf = (topic: string): unknown[] => {
      const { topics } = cluster.server(2).serving!.metadata.image();
      const { leader, isr } = topics.visibleByName.get(topic)!.partitions[0]!;
      return [leader, isr];
    };
    await world.run(async () => {
      await cluster.begin();
      const client = new ClusterClient(cluster.newClient().cluster);
      await client.createTopic('single', { replicas: [[1]] });
      await client.createTopic('pair', { replicas: [[1, 2]] });
      const writers = [0, 1].map((partition) => new TimedWriter(cluster, partition, 700));
      await world.sleep(2_000);
      const fromMs = cluster.nowMs + sickness.normalAfterMs! + 700;
      const cure = sickness.begin({ world, server: servers[0]!, peers: servers.slice(1), severity: 0 });
      await world.sleep(20_000);
      assert.deepEqual(slowWrites(writers, { fromMs, toMs: cluster.nowMs - 1_000 }, 15), []);
      assert.deepEqual(stateOf('single'), [1, [1]]);
      assert.deepEqual(stateOf('pair'), [leaderOfPair, [1, 2]]);
      for (const writer of writers) writer.isFinishing = true;
      cure();
      await world.sleep(10_000);
      assert.deepEqual(stateOf('orders'), [2, [2, 3]], 'it must stay healthy for some time');
      assert.ok(await cluster.within(60_000, () => cluster.isWhole));
      assert.deepEqual(
        [...flapping(cluster.lostRoles, () => 1), ...(await lostRecords(cluster, writers))],
        [],
      );
    }, 600_000);
  });
