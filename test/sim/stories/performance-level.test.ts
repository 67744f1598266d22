/** What `caudal.performance` delays, and what it never does. */
import assert from 'node:assert/strict';
import { type Actors, scenario } from '../scenario/scenario.ts';
import { orders } from '../scenario/scripted-cluster.ts';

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

scenario('at level 100, writes with the pace of the Java client share their syncs', async (actors) => {
  const { cluster, client, admin } = actors;
  await cluster.create(orders, [1]);
  const { wal } = cluster.broker(1).storage.store;
  const syncs = async (): Promise<number> => {
    const before = wal.durableGroup;
    await Promise.all(
      Array.from({ length: 100 }, (_, at) => cluster.world.sleep(6 * at).then(() => client.write(1, 'a'))),
    );
    return wal.durableGroup - before;
  };
  const plain = await syncs();
  await admin.set('topic', 'caudal.performance', 100);
  const shared = await syncs();
  assert.ok(plain > 2.5 * shared, `${plain} and ${shared} syncs`);
});

for (const senders of [1, 8])
  scenario(
    `${senders} senders that wait for acknowledgements are not delayed again and again`,
    async (actors) => {
      const { cluster, client, admin } = actors;
      await cluster.create(orders, [1]);
      const write = async (): Promise<void> => {
        for (let count = 0; count < 100; count++) await client.write(1, 'a');
      };
      const writeAll = (): Promise<unknown> => Promise.all(Array.from({ length: senders }, write));
      const plainMs = await msOf(actors, writeAll);
      await admin.set('topic', 'caudal.performance', 100);
      const delayedMs = await msOf(actors, writeAll);
      assert.ok(delayedMs < plainMs + 150, `${plainMs} and ${delayedMs} ms`);
    },
  );

scenario('a level above 100 and an unknown name are rejected', async ({ cluster, admin }) => {
  await cluster.create(orders, 1);
  await assert.rejects(admin.set('topic', 'caudal.performance', 101), /no more than 100/);
  await assert.rejects(
    admin.set('topic', 'caudal.performance', 'constructor'),
    /one of: latency, balanced, throughput/,
  );
});

scenario('only a follower with consumers fetches once more for the high watermark', async (actors) => {
  const { cluster, client } = actors;
  await cluster.create(orders, [1, 2, 3]);
  await client.read(3);
  const known = (): number[] => [2, 3].map((id) => cluster.replica(id).highWatermark);
  // Right after an assignment, the fetches of followers return early.
  await cluster.world.sleep(1_000);
  await client.write(1, 'a');
  await cluster.world.sleep(50);
  assert.deepEqual(known(), [0, 1]);
  await cluster.world.sleep(500);
  assert.deepEqual(known(), [1, 1]);
});

scenario(
  'the first consumer that is sent to a follower finds all committed records there',
  async (actors) => {
    const { cluster, client } = actors;
    await cluster.create(orders, [1, 2, 3]);
    await cluster.world.sleep(1_000);
    for (const value of ['a', 'b']) await client.write(1, value);
    assert.equal((await client.fetch(1, { rackId: 'zone-3' })).preferredReadReplica, 3);
    await cluster.world.sleep(20);
    assert.deepEqual(await client.read(3), ['a', 'b']);
  },
);
