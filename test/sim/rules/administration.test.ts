/** A change of an administrator is known to all brokers when its response arrives. */
import assert from 'node:assert/strict';
import { createTopicsApi } from '../../../common/protocol/generated/create-topics.ts';
import { type Actors, assertWithin, scenario } from '../scenario/scenario.ts';
import { createTopicsOf } from '../../support/wire/requests.ts';

async function create({ admin }: Actors, name: string): Promise<void> {
  const connection = await admin.client.node(1);
  const response = await connection.request(createTopicsApi, createTopicsOf([name], { timeoutMs: 5_000 }));
  assert.equal(response.topics[0]?.errorCode, 0);
}

scenario('a broker that is slower than the majority has a new topic before the response', async (actors) => {
  const { cluster } = actors;
  cluster.machine(3).pause();
  cluster.world.timers.after(200, () => cluster.machine(3).resume());
  await create(actors, 'new');
  assert.ok(cluster.broker(3).metadata.image().topics.visibleByName.has('new'));
});

scenario('a broker that does not answer delays a new topic by half a second at most', async (actors) => {
  const { cluster } = actors;
  cluster.machine(3).pause();
  await assertWithin(cluster, 600, create(actors, 'first'));
  await cluster.world.sleep(1_000);
  await assertWithin(cluster, 100, create(actors, 'second'));
  cluster.machine(3).resume();
});
