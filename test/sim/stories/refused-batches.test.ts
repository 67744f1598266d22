/** A batch that may be behind a refused one gets a temporary error. A real gap gets its final answer soon. */
import assert from 'node:assert/strict';
import { gapPatienceMs, newLeaderMs } from '../../../broker/server/api/produce/overtaking-batches.ts';
import { type Actors, scenario, twoInSync } from '../scenario/scenario.ts';
import { orders } from '../scenario/scripted-cluster.ts';

/** Makes broker 2 refuse writes. Resolves to the function that ends this. */
type Trouble = (actors: Actors) => Promise<() => Promise<unknown>>;

const troubles: Readonly<Record<string, Trouble>> = {
  async NOT_LEADER_OR_FOLLOWER({ cluster, admin }) {
    await admin.move([3, 2]);
    await cluster.until(() => cluster.replica(2).leader === undefined);
    return () => admin.move([2, 3]);
  },
  async NOT_ENOUGH_REPLICAS({ cluster }) {
    cluster.kill(3);
    await cluster.until(() => cluster.partition(orders, 2).isr.length === 1);
    return () => cluster.start([3]).then(() => cluster.untilWhole());
  },
  async KAFKA_STORAGE_ERROR({ cluster, admin }) {
    await admin.set('topic', 'min.insync.replicas', 1);
    await admin.move([2]);
    await cluster.world.sleep(1_000);
    const { disk } = cluster.machine(2);
    disk.capacityBytes = disk.usedBytes;
    return () => {
      disk.capacityBytes = Infinity;
      return cluster.broker(2).storage.store.endHolds();
    };
  },
};

async function assertRepeats(
  { client, cluster }: Actors,
  code: string,
  first: number,
  end: () => Promise<unknown>,
): Promise<void> {
  const write = (sequence: number): Promise<unknown> => client.write(2, 'record', { sequence });
  await client.keepConnection(2);
  assert.equal(await write(first), code);
  await end();
  for (const sequence of [first + 1, first + 2]) assert.equal(await write(sequence), code);
  for (const sequence of [first, first + 1]) assert.equal(await write(sequence), sequence);
  await cluster.world.sleep(newLeaderMs);
  assert.equal(await write(9), 'OUT_OF_ORDER_SEQUENCE_NUMBER');
}

for (const [code, begin] of Object.entries(troubles))
  scenario(`batches behind one with ${code} do not count as out of order`, async (actors) => {
    await actors.cluster.create(orders, [2, 3], twoInSync);
    await actors.client.write(2, 'record', { sequence: 0 });
    await assertRepeats(actors, code, 1, await begin(actors));
  });

scenario('the second batch for a new topic does not overtake the first one', (actors) =>
  assertRepeats(actors, 'UNKNOWN_TOPIC_OR_PARTITION', 0, () => actors.cluster.create(orders, [2, 3])),
);

scenario(
  'a producer that never repeats the refused batch learns about its gap',
  async ({ cluster, client, admin }) => {
    await cluster.create(orders, [3, 2]);
    await client.write(3, 'record', { sequence: 0 });
    await client.keepConnection(2);
    await client.write(2, 'record', { sequence: 1 });
    await admin.move([2, 3]);
    await cluster.world.sleep(newLeaderMs);
    for (let tries = 0; tries < 5; tries++) await client.write(2, 'record', { sequence: 2 });
    assert.equal(await client.write(2, 'record', { sequence: 2 }), 'OUT_OF_ORDER_SEQUENCE_NUMBER');
  },
);

scenario(
  'a new leader gives a real gap its final answer, also on a new connection',
  async ({ cluster, client, admin }) => {
    await cluster.create(orders, [3, 2]);
    await admin.move([2, 3]);
    const write = (sequence: number): Promise<unknown> => client.write(2, 'record', { sequence });
    assert.deepEqual(
      [await write(7), await write(7)],
      ['NOT_ENOUGH_REPLICAS', 0],
      'the producer may have expired',
    );
    assert.equal(await write(9), 'NOT_ENOUGH_REPLICAS');
    await cluster.world.sleep(gapPatienceMs);
    assert.equal(await write(9), 'OUT_OF_ORDER_SEQUENCE_NUMBER');
  },
);

scenario('a leader that stays in a new epoch answers a gap at once', async ({ cluster, client, admin }) => {
  await cluster.create(orders, [2, 3]);
  await admin.move([2, 1]);
  await cluster.until(() => (cluster.replica(2).leader?.leaderEpoch ?? 0) > 0);
  assert.equal(await client.write(2, 'record', { sequence: 7 }), 0);
  assert.equal(await client.write(2, 'record', { sequence: 9 }), 'OUT_OF_ORDER_SEQUENCE_NUMBER');
});
