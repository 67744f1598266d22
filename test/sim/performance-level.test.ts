/** What `caudal.performance` delays, and what it never does. */
import assert from 'node:assert/strict';
import { type Actors, scenario } from './scenario/scenario.ts';
import { orders } from './scenario/scripted-cluster.ts';

const throughput = { 'caudal.performance': 'throughput' };

async function msOf({ cluster }: Actors, work: () => Promise<unknown>): Promise<number> {
  const began = cluster.nowMs;
  await work();
  return cluster.nowMs - began;
}

scenario('a fetch waits for more records at level 100, and no longer once the level is 0', async (actors) => {
  const { cluster, client, admin } = actors;
  await cluster.create(orders, [1, 2, 3], throughput);
  const read = client.read(1);
  await cluster.world.sleep(200);
  for (const value of ['a', 'b']) await client.write(1, value);
  assert.ok((await msOf(actors, () => read)) < 70);
  assert.deepEqual(await read, ['a', 'b']);
  assert.ok((await msOf(actors, () => client.read(1))) >= 50);
  await admin.set('topic', 'caudal.performance', 0);
  assert.ok((await msOf(actors, () => client.read(1))) < 25);
});

scenario('a fetch with a full response or an error does not wait', async (actors) => {
  const { cluster, client } = actors;
  await cluster.create(orders, [1], throughput);
  for (const value of ['a', 'b']) await client.write(1, value);
  for (const position of [{ partitionMaxBytes: 100 }, { fetchOffset: 9 }])
    assert.ok((await msOf(actors, () => client.read(1, position))) < 25);
});

scenario('concurrent small writes share their syncs at level 100', async ({ cluster, client, admin }) => {
  await cluster.create(orders, [1]);
  const { wal } = cluster.broker(1).storage.store;
  const syncs = async (): Promise<number> => {
    const before = wal.durableGroup;
    await Promise.all(
      Array.from({ length: 200 }, (_, ms) => cluster.world.sleep(ms).then(() => client.write(1, 'a'))),
    );
    return wal.durableGroup - before;
  };
  const plain = await syncs();
  await admin.set('topic', 'caudal.performance', 100);
  const shared = await syncs();
  assert.ok(shared <= 55 && plain > 1.5 * shared, `${plain} and ${shared} syncs`);
});

scenario('a producer that waits for each acknowledgement is not delayed again and again', async (actors) => {
  const { cluster, client, admin } = actors;
  await cluster.create(orders, [1]);
  const writeAll = async (): Promise<void> => {
    for (let count = 0; count < 100; count++) await client.write(1, 'a');
  };
  const plainMs = await msOf(actors, writeAll);
  await admin.set('topic', 'caudal.performance', 100);
  assert.ok((await msOf(actors, writeAll)) < plainMs + 150);
});

scenario('a level above 100 and an unknown name are rejected', async ({ cluster, admin }) => {
  await cluster.create(orders, 1);
  await assert.rejects(admin.set('topic', 'caudal.performance', 101), /no more than 100/);
  await assert.rejects(
    admin.set('topic', 'caudal.performance', 'constructor'),
    /one of: latency, balanced, throughput/,
  );
});
