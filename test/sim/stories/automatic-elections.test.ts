/** With `unclean.leader.election.enable`, the controller compares the logs of the running replicas, as `caudal topic elect-leader` does. */
import assert from 'node:assert/strict';
import { mock } from 'node:test';
import { FollowerFetchers } from '../../../broker/host/replication/follower/follower-fetchers.ts';
import { storedTopic } from '../../../broker/core/metadata/topics.ts';
import { undeleteTopic } from '../../../client/admin/deleted-topics.ts';
import { type Actors, assertWithin, scenario, scenarioWith } from '../scenario/scenario.ts';
import { orders } from '../scenario/scripted-cluster.ts';

const unclean = 'unclean.leader.election.enable';

/** Broker 3 is dead. Broker 1 comes next in the assignment, and has one record. Broker 2 has all three, but has left the ISR. */
async function loseLeader({ cluster, client }: Actors): Promise<void> {
  await cluster.create(orders, [3, 1, 2], { 'min.insync.replicas': '1' });
  await client.write(3, 'a');
  await cluster.stop(1);
  await client.write(3, 'b');
  await client.write(3, 'c');
  await cluster.stop(2);
  assert.deepEqual(cluster.partition().isr, [3]);
  cluster.kill(3);
  await cluster.start([1, 2]);
  await cluster.until(
    () => cluster.partition().leader === -1 && !cluster.isFenced(1) && !cluster.isFenced(2),
  );
}

scenario('the longest running log wins an automatic unclean election', async (actors) => {
  const { cluster, admin } = actors;
  await loseLeader(actors);
  await admin.set('topic', unclean, 'true');
  await cluster.until(() => cluster.partition().isr.length === 2);
  assert.deepEqual(await cluster.values(1), ['a', 'b', 'c']);
});

scenarioWith('caudal.topic.undelete.ms=3600000')(
  'the longest running log also wins in a deleted topic, which an undelete brings back',
  async (actors) => {
    const { cluster, admin } = actors;
    await loseLeader(actors);
    const { id } = cluster.image.topics.visibleByName.get(orders)!;
    await admin.deleteTopic();
    await admin.set('broker', unclean, 'true');
    await cluster.until(() => storedTopic(cluster.image.topics, id)!.partitions[0]!.isr.length === 2);
    await undeleteTopic(admin.client, id, orders);
    await cluster.world.sleep(1_000);
    assert.deepEqual(await cluster.values(1), ['a', 'b', 'c']);
  },
);

/** Only broker 1 runs, with one record. The brokers 2 and 3 have both records, and have died in this order. */
async function loseMajority({ cluster, client }: Actors): Promise<void> {
  await cluster.create(orders, [3, 1, 2], { 'min.insync.replicas': '1', [unclean]: 'true' });
  await client.write(3, 'a');
  await cluster.stop(1);
  await client.write(3, 'b');
  // Broker 1 takes part in the quorum, but copies no records.
  const fetchers = mock.method(FollowerFetchers.prototype, 'start', () => undefined);
  await cluster.start([1]);
  cluster.kill(2);
  await cluster.until(() => cluster.partition().isr.length === 1 && cluster.isFenced(2));
  cluster.kill(3);
  await cluster.world.sleep(20_000);
  fetchers.mock.restore();
  assert.deepEqual(await cluster.values(1), ['a']);
}

scenario('an unclean election waits for the replica whose node has restored the quorum', async (actors) => {
  const { cluster } = actors;
  await loseMajority(actors);
  await cluster.start([2]);
  await cluster.until(() => cluster.partition().isr.length === 2);
  assert.deepEqual(await cluster.values(1), ['a', 'b']);
});

scenario('an unclean election stops waiting for a node whose broker does not register', async (actors) => {
  const { cluster } = actors;
  await loseMajority(actors);
  await cluster.startWith(2, ['process.roles=controller', 'listeners=CONTROLLER://10.0.0.2:9093']);
  await assertWithin(
    cluster,
    20_000,
    cluster.until(() => cluster.partition(orders, 1).leader === 1),
  );
  cluster.kill(2);
});
