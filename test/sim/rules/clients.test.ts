/** Rules 17 and 46 to 52 of docs/internals/cluster-rules.md: producers, consumers, groups and transactions over a failover. */
import assert from 'node:assert/strict';
import { gapPatienceMs } from '../../../broker/server/api/produce/overtaking-batches.ts';
import { offsetsTopicName } from '../../../broker/host/coordinator/internal-topics.ts';
import { committedOffsets } from '../../../client/groups/group-offsets.ts';
import { GroupSession } from '../cluster/group-session.ts';
import { readers } from '../scenario/scenario-client.ts';
import { type Actors, assertPending, assertWithin, scenario, twoInSync } from '../scenario/scenario.ts';
import { orders } from '../scenario/scripted-cluster.ts';
import { RawProducer } from '../../support/wire/raw-producer.ts';
import type { WireIdentity } from '../../support/wire/transaction-requests.ts';
import { simProducer } from '../transactions/sim-producer.ts';

const transactionalId = 'payments';
const transactionTimeoutMs = 10_000;

/** Returns a member that owns partition 0 and has committed offset 7. Broker 1 is its coordinator. */
async function stableMember({ admin }: Actors): Promise<GroupSession> {
  await committedOffsets(admin.client, readers);
  await admin.move([1, 2, 3], offsetsTopicName);
  const member = new GroupSession({
    cluster: admin.client,
    groupId: readers,
    memberId: 'one',
    topic: orders,
  });
  assert.deepEqual(await admin.client.retry(() => member.heartbeat([])), [0]);
  await member.commit(new Map([[0, 7]]));
  return member;
}

/** Writes one record in a transaction to broker 2. Broker 1 is its coordinator. */
async function openTransaction({ cluster, client, admin }: Actors): Promise<WireIdentity> {
  const identity = await simProducer(admin.client, transactionalId).init({ timeoutMs: transactionTimeoutMs });
  await admin.move([1, 2, 3], '__transaction_state');
  await cluster.world.sleep(500);
  const producer = new RawProducer(client.at(2), transactionalId);
  assert.equal(await producer.produce(identity, { topic: orders, value: 'open' }), 'NONE');
  return identity;
}

scenario(
  'rule 17: a rebalance, a transaction and a move go on after the death of their coordinator and controller',
  async (actors) => {
    const { cluster, client, admin } = actors;
    await cluster.start([4]);
    await cluster.create(orders, [2, 3]);
    const leaving = await stableMember(actors);
    const waiting = new GroupSession({
      cluster: admin.client,
      groupId: readers,
      memberId: 'two',
      topic: orders,
    });
    assert.deepEqual(await waiting.heartbeat([]), []);
    await leaving.leave();
    const identity = await openTransaction(actors);
    cluster.cut(2, 4);
    await admin.beginMove([2, 4]);
    cluster.kill(1);
    await cluster.world.sleep(2_000);
    assert.deepEqual(cluster.partition().addingReplicas, [4]);

    cluster.heal();
    assert.deepEqual(await waiting.heartbeat([]), [0]);
    assert.equal((await new RawProducer(client.at(2), transactionalId).end(identity, true)).code, 'NONE');
    await cluster.until(
      () => cluster.partition().replicas.join() === '2,4' && cluster.replica(2).lastStableOffset === 2,
    );
    assert.deepEqual((await client.at(2).readCommitted(orders)).values, ['open']);
  },
);

scenario(
  'rule 46: a new leader recognises the last five batches of a producer, and only a real gap',
  async ({ cluster, client }) => {
    await cluster.create(orders, [2, 3, 1]);
    for (let sequence = 0; sequence < 7; sequence++) await client.write(2, 'record', { sequence });
    cluster.kill(2);
    await cluster.until(() => cluster.replica(3).leader !== undefined);
    for (let sequence = 2; sequence < 8; sequence++)
      assert.equal(await client.write(3, 'record', { sequence }), sequence);
    assert.equal(await client.write(3, 'record', { sequence: 9 }), 'NOT_ENOUGH_REPLICAS');
    await cluster.world.sleep(gapPatienceMs);
    assert.equal(await client.write(3, 'record', { sequence: 9 }), 'OUT_OF_ORDER_SEQUENCE_NUMBER');
    assert.equal(await client.latestOffset(3), 8);
  },
);

scenario(
  'rule 46: a producer may retry a batch of the old leader after many batches to the new one, also after restarts',
  async ({ cluster, client }) => {
    await cluster.create(orders, [2, 3]);
    for (let sequence = 0; sequence < 7; sequence++) await client.write(2, 'record', { sequence });
    cluster.kill(2);
    await cluster.until(() => cluster.replica(3).leader !== undefined);
    for (let sequence = 7; sequence < 30; sequence++) await client.write(3, 'record', { sequence });
    const retryOldBatches = async (): Promise<void> => {
      for (let sequence = 2; sequence < 7; sequence++)
        assert.equal(await client.write(3, 'record', { sequence }), sequence);
    };
    await retryOldBatches();
    await cluster.stop(3);
    await cluster.start([3]);
    await cluster.until(() => cluster.replica(3).leader !== undefined);
    await retryOldBatches();
    assert.equal(await client.latestOffset(3), 30);
  },
);

scenario(
  'rule 47: an old leader names the new one and its address at once, also to a write that waits',
  async ({ cluster, client, admin }) => {
    await cluster.create(orders, [2, 3]);
    cluster.cut(2, 3);
    const waiting = client.produce(2, 'first');
    await assertPending(cluster, waiting);
    await admin.move([3, 2]);
    await assertWithin(cluster, 200, waiting);
    for (const { responses, nodeEndpoints } of [await waiting, await client.produce(2, 'second')]) {
      const { leaderId, leaderEpoch } = responses[0]!.partitionResponses[0]!.currentLeader;
      assert.deepEqual([leaderId, leaderEpoch, nodeEndpoints[0]?.host], [3, 1, '10.0.0.3']);
    }
  },
);

for (const [load, diskSlowness, response] of [
  ['a short load', 80, 8],
  ['half a second of a long load', 20_000, 'COORDINATOR_LOAD_IN_PROGRESS'],
] as const)
  scenario(`rule 48: a request waits for ${load} of its coordinator`, async ({ cluster, client, admin }) => {
    await cluster.create(orders, 1);
    await committedOffsets(admin.client, readers);
    await admin.move([2, 3], offsetsTopicName);
    await cluster.world.sleep(500);
    assert.equal(await client.commit(2, 7), 7);
    const isLoading = (): boolean =>
      [...cluster.broker(3).groups.shards()].some(({ state }) => state === 'loading');
    // After a restart, the records are not in memory.
    await cluster.stop(3);
    await cluster.start([3]);
    await cluster.untilWhole();
    cluster.kill(2);
    // Only the read of the groups is slow.
    const { groups } = cluster.broker(3);
    const onMetadata = groups.onMetadata.bind(groups);
    groups.onMetadata = (delta) => {
      cluster.machine(3).diskSlowness = diskSlowness;
      onMetadata(delta);
    };
    await cluster.until(isLoading);
    cluster.machine(3).diskSlowness = 1;
    groups.onMetadata = onMetadata;
    assert.equal(await client.commit(3, 8), response);
  });

scenario(
  'rule 49: a member keeps its partition, its epoch and its offset when its coordinator dies',
  async (actors) => {
    const { cluster, admin } = actors;
    await cluster.create(orders, 1);
    const member = await stableMember(actors);
    cluster.kill(1);
    const committed = admin.client.retry(() => member.committed([0]));
    await assertWithin(cluster, 2_000, committed);
    assert.deepEqual(await committed, new Map([[0, 7]]));
    assert.deepEqual(await member.heartbeat([0]), [0]);
    await member.commit(new Map([[0, 8]]));
  },
);

scenario(
  'rule 50: the follower in the rack of a consumer is offered only while it follows in the present epoch',
  async ({ cluster, client, admin }) => {
    await cluster.create(orders, [2, 1, 3]);
    await client.write(2, 'first');
    const offered = async (id: number, rackId = 'zone-3'): Promise<number> =>
      (await client.fetch(id, { rackId })).preferredReadReplica;
    assert.deepEqual([await offered(2), await offered(3), await offered(2, 'zone-2')], [3, -1, -1]);
    assert.deepEqual(await client.read(2, { rackId: 'zone-3' }), []);
    assert.equal(await client.read(3, { fetchOffset: 5 }), 'OFFSET_OUT_OF_RANGE');

    cluster.cut(1, 3);
    await admin.move([1, 2, 3]);
    assert.equal(await offered(1), -1);
    cluster.heal();
    while ((await offered(1)) !== 3);
    assert.deepEqual(await client.read(3, { currentLeaderEpoch: 1 }), ['first']);
    cluster.kill(3);
    await cluster.until(() => cluster.isFenced(3));
    assert.deepEqual(await client.read(1, { rackId: 'zone-3' }), ['first']);
  },
);

scenario('rule 51: the next coordinator aborts an open transaction at its timeout', async (actors) => {
  const { cluster, client } = actors;
  await cluster.create(orders, [2, 3]);
  await openTransaction(actors);
  await client.write(2, 'later');
  assert.equal(cluster.replica(2).lastStableOffset, 0);
  cluster.kill(1);
  await assertWithin(
    cluster,
    transactionTimeoutMs + 1_000,
    cluster.until(() => cluster.replica(2).lastStableOffset > 0),
  );
  assert.deepEqual((await client.at(2).readCommitted(orders)).values, ['later']);
});

scenario(
  'rule 52: after a restart of all brokers, a client finds them at the addresses that it knows',
  async ({ cluster, client }) => {
    await cluster.create(orders, 1, twoInSync);
    const told = async (): Promise<unknown> => {
      const response = await client.metadata(2);
      assert.ok(response !== 'no response');
      return [response.clusterId, response.brokers];
    };
    const before = await told();
    cluster.kill(1, 2, 3);
    await cluster.start([1, 2, 3]);
    await cluster.untilWhole();
    assert.deepEqual(await told(), before);
  },
);
