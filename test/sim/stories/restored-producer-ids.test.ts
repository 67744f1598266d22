// A cluster is restored from snapshots of its disks. A producer that got its id after the snapshots keeps running.

import assert from 'node:assert/strict';
import { test } from 'node:test';

import { takeRestorePoint } from '../../../client/admin/restore-points.ts';
import { ClusterOfThree } from '../world/cluster-of-three.ts';
import { startBroker } from '../world/sim-broker.ts';
import { SimClient } from '../world/sim-client.ts';
import type { SimMachine } from '../world/sim-machine.ts';
import { SimWorld } from '../world/sim-world.ts';

interface RestoredSite {
  readonly world: SimWorld;
  readonly machines: readonly SimMachine[];
  readonly client: SimClient;
  readonly start: () => Promise<unknown>;
}

/** What differs from a plain restore of a cluster that was only restarted. */
const variants = [
  'nothing else happens',
  'the original has rebooted',
  'it is rolled back in place',
  'it is rolled back to the time before its first producer',
  'it has a bucket, and the original has rebooted',
  'it gets its first bucket',
] as const;

async function assertRestoreLosesNoWrite(
  site: RestoredSite,
  variant: (typeof variants)[number],
): Promise<void> {
  const { world, machines, client, start } = site;
  const first = variant.includes('first producer') ? [] : ['first'];
  if (first.length > 0) await client.produce('orders', first);
  if (variant.includes('has a bucket')) await takeRestorePoint(client.cluster);
  await world.sleep(5_000);
  const snapshots = machines.map(({ disk }) => disk.survivor(world.prng, {}, 'everything'));
  for (const machine of machines)
    if (variant.endsWith('the original has rebooted')) {
      machine.cutPower();
      machine.powerOn('everything');
    } else machine.kill();
  await start();
  const old = await client.cluster.retry(() => client.producer('orders'));
  if (variant === 'it gets its first bucket') world.addBucket();
  for (const [at, machine] of machines.entries())
    if (variant.includes('rolled back')) machine.rollBack(snapshots[at]!);
    else {
      machine.cutPower();
      machine.powerOn('everything', snapshots[at]);
    }
  await start();
  // One of these producers asks the broker that gave the old id.
  for (const value of ['a', 'b', 'c']) await client.produce('orders', [value]);
  const timestamp = machines[0]!.clock.wall();
  await old.send(0, { key: null, value: Buffer.from('old'), headers: [], timestamp });
  await old.flush();
  assert.deepEqual(await client.read('orders'), [...first, 'a', 'b', 'c', 'old']);
}

for (const variant of variants) {
  test(`a restored broker does not give the producer ids of its original if ${variant}`, async () => {
    const world = new SimWorld(1);
    if (variant.includes('has a bucket')) world.addBucket();
    const machine = world.machine('10.0.0.1');
    const client = new SimClient(world.machine('10.0.0.9'), machine);
    const start = (): Promise<unknown> => startBroker(machine, {});
    await world.run(async () => {
      await start();
      await assertRestoreLosesNoWrite({ world, machines: [machine], client, start }, variant);
    });
  });

  test(`a restored cluster does not give the producer ids of its original if ${variant}`, async () => {
    const cluster = new ClusterOfThree(1);
    const { world, machines, client } = cluster;
    if (variant.includes('has a bucket')) world.addBucket();
    await world.run(async () => {
      await cluster.startAll();
      await cluster.create('orders', 1);
      await assertRestoreLosesNoWrite({ world, machines, client, start: () => cluster.startAll() }, variant);
    });
  });
}

test('a new broker counts its producer ids from 0, and a reboot without a new producer uses none', async () => {
  const world = new SimWorld(1);
  const machine = world.machine('10.0.0.1');
  await world.run(async () => {
    await startBroker(machine, {});
    await new SimClient(world.machine('10.0.0.9'), machine).produce('orders', ['first']);
    machine.cutPower();
    machine.powerOn('everything');
    assert.equal((await startBroker(machine, {})).metadata.image().nextProducerId, 1_000);
  });
});
