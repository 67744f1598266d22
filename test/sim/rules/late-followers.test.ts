/** A follower that holds up writes leaves the ISR within seconds, and returns when it keeps up. */
import assert from 'node:assert/strict';
import { type Actors, assertWithin, scenario, scenarioWith, twoInSync } from '../scenario/scenario.ts';
import { orders, type ScriptedCluster } from '../scenario/scripted-cluster.ts';
import { SteadyWriter } from '../scenario/steady-writer.ts';

const isrOf = (cluster: ScriptedCluster): string => cluster.partition().isr.toSorted().join();

/** Broker 2 leads, so a fault between it and broker 3 spares the controller. Returns the history of the ISR. */
async function ledByTwo({ cluster }: Actors): Promise<readonly string[]> {
  await cluster.create(orders, [2, 3, 1], twoInSync);
  return cluster.history(1, () => isrOf(cluster));
}

scenario(
  'a cut link to a follower costs one wait, and other partitions do not wait again',
  async (actors) => {
    const { cluster, client } = actors;
    const history = await ledByTwo(actors);
    await cluster.create('rare', [2, 3, 1]);
    const writer = new SteadyWriter(cluster, client);
    await cluster.world.sleep(1_000);
    cluster.cut(3, 2);
    await cluster.world.sleep(11_000);
    await assertWithin(cluster, 400, cluster.client.produce('rare', ['one']));
    assert.deepEqual(cluster.partition('rare').isr, [2, 1]);
    cluster.heal();
    await assertWithin(cluster, 3_000, cluster.untilWhole());
    await writer.assertComplete(2_600);
    assert.deepEqual(history, ['1,2,3', '1,2', '1,2,3']);
    assert.ok(cluster.warnings.includes('2: a follower holds up writes, and leaves the in-sync replicas'));
    assert.ok(cluster.warnings.includes('3: a leader does not answer fetches'));
  },
);

scenario('a link that fails every few seconds keeps its follower out of the ISR', async (actors) => {
  const { cluster, client } = actors;
  const history = await ledByTwo(actors);
  const writer = new SteadyWriter(cluster, client, 200);
  for (let round = 0; round < 6; round++) {
    cluster.cut(2, 3);
    await cluster.world.sleep(3_000);
    cluster.heal();
    await cluster.world.sleep(2_500);
  }
  assert.deepEqual(history, ['1,2,3', '1,2', '1,2,3', '1,2']);
  await writer.assertComplete(2_600);
});

scenarioWith('caudal.health.enable=false')(
  'with caudal.health.enable=false, a write waits for a cut follower',
  async (actors) => {
    const history = await ledByTwo(actors);
    actors.cluster.cut(3, 2);
    assert.equal(await actors.client.write(2, 'one', { timeoutMs: 4_000 }), 'no response');
    assert.deepEqual(history, ['1,2,3']);
  },
);

scenario('a proposal that waits for a vanished controller goes to the next one', async (actors) => {
  const { cluster } = actors;
  await ledByTwo(actors);
  await cluster.create('other', [2, 3]);
  cluster.machine(1).pause();
  cluster.replica(2, 'other').leader!.removeFollowers(() => true);
  await cluster.until(() => [2, 3].some((id) => cluster.broker(id).quorum!.isHere));
  await assertWithin(
    cluster,
    500,
    cluster.until(() => cluster.partition('other').isr.length === 1),
  );
  cluster.machine(1).resume();
});

scenario(
  'a follower connects again if a stale name has led it to another broker',
  async ({ cluster, client }) => {
    const { network } = cluster.machine(3).ports;
    const connect = network.connect.bind(network);
    const host = cluster.machine(1).address;
    network.connect = (target, open) => connect({ ...target, host }, open);
    await cluster.create(orders, [2, 3]);
    await cluster.world.sleep(1_000);
    network.connect = connect;
    await assertWithin(cluster, 7_000, client.write(2, 'one'));
    assert.deepEqual(await cluster.values(3), ['one']);
  },
);

scenario('while all disks are slow, a follower may be a few syncs behind the others', async (actors) => {
  const { cluster, client } = actors;
  const history = await ledByTwo(actors);
  const writer = new SteadyWriter(cluster, client);
  for (const id of [1, 2, 3]) cluster.machine(id).device.flushMs = 300;
  await cluster.world.sleep(3_000);
  cluster.cut(3, 2);
  await cluster.world.sleep(4_000);
  cluster.heal();
  await cluster.world.sleep(3_000);
  assert.deepEqual(history, ['1,2,3']);
  for (const id of [1, 2, 3]) cluster.machine(id).device.cure();
  await writer.assertComplete(8_000);
});
