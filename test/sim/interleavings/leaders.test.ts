/** Orders of events in which a leader does not know the present ISR, or that it was replaced. */
import assert from 'node:assert/strict';
import { gapPatienceMs } from '../../../broker/server/api/produce/overtaking-batches.ts';
import { offsetsTopicName } from '../../../broker/host/coordinator/internal-topics.ts';
import { commitOffsets } from '../../../client/groups/group-offsets.ts';
import { readers } from '../scenario/scenario-client.ts';
import {
  type Actors,
  assertPending,
  assertWithin,
  scenario,
  scenarioWith,
  twoInSync,
} from '../scenario/scenario.ts';
import { orders } from '../scenario/scripted-cluster.ts';

const withShortLag = scenarioWith('replica.lag.time.max.ms=1000');

/** Broker 2 leads. Broker 3 cannot reach it, and has left the ISR for its lag. */
async function laggingFollower({ cluster, client }: Actors): Promise<void> {
  await cluster.create(orders, [2, 3]);
  cluster.cut(3, 2);
  assert.equal(await client.write(2, 'first'), 0);
  assert.deepEqual(cluster.partition().isr, [2]);
}

scenario(
  'interleaving 4: when the last member of the ISR dies, a member of the ELR has all that was readable',
  async ({ cluster, client }) => {
    await cluster.create(orders, [2, 3], twoInSync);
    await client.write(2, 'first');
    cluster.kill(3);
    await cluster.until(() => cluster.partition(orders, 2).isr.length === 1);
    assert.deepEqual(cluster.partition().eligibleLeaderReplicas, [3]);
    assert.equal(await client.write(2, 'refused'), 'NOT_ENOUGH_REPLICAS');
    assert.equal(await client.write(2, 'lost', { acks: 1 }), 1);
    assert.deepEqual(await client.read(2), ['first']);

    cluster.kill(2);
    await cluster.start([3]);
    await cluster.until(() => cluster.partition().leader === 3);
    await cluster.start([2]);
    await cluster.client.produce(orders, ['second']);
    assert.deepEqual(await client.read(3), ['first', 'second']);
  },
);

scenario(
  'interleaving 5: a leader that resumes after 30 seconds acknowledges nothing, also with acks=1',
  async ({ cluster, client }) => {
    await cluster.create(orders, [2, 3, 1]);
    await client.write(2, 'first');
    cluster.machine(2).pause();
    const responses = [client.write(2, 'stale'), client.write(2, 'stale', { acks: 1 })];
    await cluster.world.sleep(30_000);
    assert.equal(await client.write(3, 'second'), 1);

    cluster.cut(1, 2);
    cluster.machine(2).resume();
    await cluster.until(() => cluster.log(2).logEndOffset === 3);
    assert.deepEqual(await Promise.all(responses), ['NOT_LEADER_OR_FOLLOWER', 'NOT_LEADER_OR_FOLLOWER']);
  },
);

scenario(
  'interleaving 5: a controller that resumes does not renew the session of its own broker',
  async ({ cluster, client }) => {
    await cluster.create(orders, [1, 2, 3]);
    await client.keepConnection(1);
    await client.write(1, 'first');
    // The followers of the metadata quorum send their next fetch, which waits in a socket during the pause.
    const fetched = (): number => cluster.broker(2).metadata.image().lastContainedOffset;
    const before = fetched();
    void client.createTopic(3, 'other');
    await cluster.until(() => fetched() > before);
    cluster.machine(1).pause();
    await cluster.until(() => cluster.partition().leader !== 1);
    await cluster.world.sleep(1_000);

    cluster.machine(1).resume();
    await cluster.world.sleep(0);
    cluster.cut(2, 1);
    cluster.cut(3, 1);
    await cluster.world.sleep(600);
    assert.equal(await client.write(1, 'stale', { acks: 1 }), 'NOT_LEADER_OR_FOLLOWER');
  },
);

scenario(
  'interleaving 5: a controller that is cut off does not renew the session of its own broker',
  async ({ cluster, client }) => {
    await cluster.create(orders, [1, 2, 3]);
    await client.write(1, 'first');
    cluster.cut(1, 2, 3);
    for (const id of [2, 3]) cluster.cut(id, 1);
    await cluster.until(() => cluster.partition().leader !== 1);
    await cluster.world.sleep(1_000);
    assert.equal(await client.write(1, 'stale', { acks: 1 }), 'NOT_LEADER_OR_FOLLOWER');
  },
);

scenario(
  'interleaving 5: a replaced leader does not take the batches of its successor for a gap',
  async ({ cluster, client }) => {
    await cluster.create(orders, [2, 3, 1]);
    await client.write(2, 'first', { sequence: 0 });
    cluster.cut(2, 1, 3);
    await cluster.until(() => cluster.partition(orders, 3).leader === 3);
    assert.equal(await client.write(3, 'second', { sequence: 1 }), 1);
    assert.equal(await client.write(2, 'third', { sequence: 2 }), 'NOT_LEADER_OR_FOLLOWER');
    assert.equal(await client.write(3, 'fourth', { sequence: 3 }), 'NOT_ENOUGH_REPLICAS');
    await cluster.world.sleep(gapPatienceMs);
    assert.equal(await client.write(3, 'fourth', { sequence: 3 }), 'OUT_OF_ORDER_SEQUENCE_NUMBER');
  },
);

scenario(
  'interleaving 6: the follower leaves a leader that cannot reach the controller',
  async ({ cluster, client }) => {
    await cluster.create(orders, [2, 3]);
    cluster.cut(2, 1);
    cluster.cut(1, 2);
    assert.equal(await client.write(2, 'first'), 0);
    await assertWithin(
      cluster,
      5_000,
      cluster.until(() => cluster.replica(3).leader !== undefined),
    );
    assert.ok(cluster.isFenced(2));
    assert.equal(cluster.partition(orders, 2).leader, 2);
    for (const acks of [1, -1] as const)
      assert.equal(await client.write(2, 'stale', { acks }), 'NOT_LEADER_OR_FOLLOWER');
    assert.equal(await client.write(3, 'second'), 1);
  },
);

withShortLag(
  'interleaving 7: a leader waits for a new member of the ISR although the response of the controller is lost',
  async (actors) => {
    const { cluster, client } = actors;
    await laggingFollower(actors);
    const { isr } = cluster.replica(2).leader!;
    cluster.heal();
    await cluster.until(() => isr.proposed !== undefined);
    cluster.cut(1, 2);
    cluster.cut(2, 3);
    await cluster.until(() => cluster.partition().isr.length === 2);

    const response = client.write(2, 'second');
    await assertPending(cluster, response);
    assert.deepEqual(isr.committed, [2]);
    cluster.heal();
    assert.equal(await response, 1);
  },
);

withShortLag(
  'interleaving 8: metadata that is older than the response of the controller does not change the ISR',
  async (actors) => {
    const { cluster, client } = actors;
    await cluster.create(orders, [2, 3]);
    // From now on, broker 2 applies metadata only when this scenario lets it read its log.
    const { log } = cluster.broker(2).quorum!;
    const read = log.read.bind(log);
    const reads: (() => void)[] = [];
    log.read = (...range) => new Promise((resolve) => void reads.push(() => resolve(read(...range))));

    const { isr } = cluster.replica(2).leader!;
    cluster.cut(3, 2);
    await client.write(2, 'first');
    assert.deepEqual(isr.committed, [2]);
    await cluster.until(() => reads.length === 1);
    cluster.heal();
    await cluster.until(() => isr.committed.length === 2);
    cluster.cut(2, 3);
    reads.shift()!();
    await cluster.until(() => cluster.partition(orders, 2).isr.length === 1);
    assert.deepEqual(isr.committed, [2, 3]);
    await assertPending(cluster, client.write(2, 'second'));
    log.read = read;
    reads.shift()!();
  },
);

scenario(
  'interleaving 19: a commit that waits while its coordinator moves is visible only once it is replicated',
  async ({ cluster, client, admin }) => {
    await cluster.create(orders, 1);
    await commitOffsets(admin.client, readers, [{ topic: orders, partition: 0, offset: 10 }]);
    await admin.move([2, 3], offsetsTopicName);
    await cluster.world.sleep(1_000);
    const commit = client.commit(2, 20);
    const { logEndOffset } = cluster.log(3, offsetsTopicName);
    await cluster.until(() => cluster.log(3, offsetsTopicName).logEndOffset > logEndOffset);
    cluster.cut(3, 2);
    await admin.move([3, 2], offsetsTopicName);
    assert.equal(await commit, 'NOT_COORDINATOR');

    await cluster.until(() => cluster.broker(3).groups.machineOf(readers) !== undefined);
    const committed = client.committed(3);
    await assertPending(cluster, committed);
    cluster.heal();
    assert.equal(await committed, 20);
  },
);
