/**
 * Nodes with the same list of peers form one cluster, whatever happens to them meanwhile. TEST_SCALE multiplies the number of seeds.
 * CAUDAL_SEED sets the first one.
 */
import assert from 'node:assert/strict';
import { test } from 'node:test';

import { type LogFields, silentLogger } from '../../../common/port/logger.ts';
import { inCi, seedCount } from '../../support/length.ts';
import { seedOfRun } from '../../support/seed.ts';
import { SimWorld } from '../world/sim-world.ts';
import { addressOfNode, FormationServer } from './formation-server.ts';
import { FormingCluster, run } from './formation-under-faults.ts';

const seeds = seedCount(inCi(10, 30));
const firstSeed = seedOfRun(1);

test(`one list of peers makes one cluster, under faults (${seeds} seeds)`, async () => {
  for (let seed = firstSeed; seed < firstSeed + seeds; seed++) await run(seed);
});

test('nodes that start minutes apart wait for the last one; the one with the lowest id founds the cluster', async () => {
  const cluster = new FormingCluster(firstSeed, 3);
  const { world, servers } = cluster;
  await world.run(async () => {
    for (const at of [2, 0, 1]) {
      assert.equal(cluster.clusters.size, 0);
      await world.sleep(180_000);
      servers[at]!.start();
    }
    await cluster.untilFormed();
  });
  assert.deepEqual(
    servers.map(({ identity }) => identity!.isFounder),
    [true, false, false],
  );
  assert.equal(cluster.clusters.size, 1);
});

test('an erased node rejoins its cluster, even if it was the founder', async () => {
  const cluster = new FormingCluster(firstSeed, 3);
  const { world, servers } = cluster;
  await world.run(async () => {
    for (const server of servers) server.start();
    await cluster.untilFormed();
    const before = servers[0]!.identity!;
    servers[0]!.kill();
    await servers[0]!.erase();
    servers[0]!.start();
    await cluster.untilFormed();
    const after = servers[0]!.identity!;
    assert.equal(after.clusterId, before.clusterId);
    assert.notEqual(after.directoryId, before.directoryId);
    assert.equal(after.isFounder, false);
  });
});

test('the log tells every 30 seconds why there is no cluster', async () => {
  const world = new SimWorld(firstSeed);
  const lines: string[] = [];
  const logger = {
    ...silentLogger,
    warn: (_: string, fields?: LogFields) => lines.push(String(fields?.['reason'])),
  };
  const peers = [1, 2, 3].map(addressOfNode);
  new FormationServer(world, { id: 1, peers: peers.slice(0, 2), logger }).start();
  new FormationServer(world, { id: 2, peers }).start();
  new FormationServer(world, { id: 3, peers }).start();
  await world.run(() => world.sleep(70_000));
  const line =
    'node 2 at 10.0.0.2:9093 has another list of peers: it has met the nodes 1, 2, 3, this node has met 1, 2';
  assert.deepEqual(lines, [line, line, line]);
});
