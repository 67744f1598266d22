/** Orders of events in which the logs of two replicas could differ. */
import assert from 'node:assert/strict';
import { type Actors, assertPending, scenario, twoInSync } from '../scenario/scenario.ts';
import { orders } from '../scenario/scripted-cluster.ts';

const slowFlushMs = 3_000;

/** Broker 2 leads, broker 3 follows, and both have one record. The controller has no replica. */
async function twoReplicas({ cluster, client }: Actors): Promise<void> {
  await cluster.create(orders, [2, 3], twoInSync);
  assert.equal(await client.write(2, 'first', { sequence: 0 }), 0);
  await cluster.world.sleep(1_000);
}

/** Broker 2 appends a second record, whose durable write stays in flight. Later writes are not slow. */
async function appendWithoutSync({
  cluster,
  client,
}: Actors): Promise<{ readonly response: Promise<unknown> }> {
  const { device } = cluster.machine(2);
  device.flushMs = slowFlushMs;
  const response = client.write(2, 'unsynced');
  await cluster.until(() => cluster.log(2).writtenOffset === 2 && device.isBusy);
  device.flushMs = 0;
  return { response };
}

scenario(
  'interleaving 1: no follower gets a batch that the full disk of the leader rejects',
  async ({ cluster, client }) => {
    await cluster.create(orders, [2, 3, 1], twoInSync);
    await client.write(2, 'first');
    const { disk } = cluster.machine(2);
    disk.capacityBytes = disk.usedBytes;
    const response = client.write(2, 'rejected'.repeat(2_000));
    await cluster.until(() => cluster.log(2).logEndOffset === 2);
    assert.equal(await response, 'KAFKA_STORAGE_ERROR');

    await cluster.until(() => cluster.replica(3).leader !== undefined);
    assert.equal(await client.write(3, 'second'), 1);
    await cluster.until(() => cluster.replica(2).leader === undefined);
    assert.deepEqual(cluster.partition().isr, [3, 1]);
    disk.capacityBytes = Infinity;
    await cluster.until(() => cluster.replica(2).leader !== undefined);
    assert.equal(await client.write(2, 'third'), 2);
    assert.deepEqual(await client.read(2), ['first', 'second', 'third']);
  },
);

scenario(
  'interleaving 2: a leader that has lost a record which its follower has synced leads in a new epoch',
  async (actors) => {
    const { cluster, client } = actors;
    await twoReplicas(actors);
    const { response } = await appendWithoutSync(actors);
    await cluster.until(() => cluster.replica(3).stored.durableOffset === 2);
    await assertPending(cluster, response);
    cluster.cutPower(2, 3);

    await cluster.start([2]);
    await cluster.until(() => cluster.replica(2).leader !== undefined);
    assert.ok(cluster.partition().leaderEpoch > 0);
    assert.equal(await client.write(2, 'second', { acks: 1 }), 1);
    await cluster.start([3]);
    await cluster.until(() => cluster.replica(3).highWatermark === 2);
    assert.deepEqual(await cluster.values(3), ['first', 'second']);
  },
);

scenario(
  'interleaving 3: after a power cut of all brokers, a follower leads without an unclean election',
  async ({ cluster, client }) => {
    await cluster.create(orders, [2, 3, 1], twoInSync);
    assert.equal(await client.write(2, 'first'), 0);
    cluster.cutPower(1, 2, 3);
    await cluster.start([1, 3]);
    for (const id of [1, 3]) assert.equal(cluster.broker(id).storage.replayedBatches, 1);
    await cluster.client.produce(orders, ['second']);
    assert.deepEqual(await cluster.client.read(orders), ['first', 'second']);
  },
);

scenario(
  'interleaving 9: after three elections without a record, a replica finds where its log diverges',
  async (actors) => {
    const { cluster, client, admin } = actors;
    await cluster.start([4]);
    await cluster.create(orders, [2, 3, 4]);
    await client.write(2, 'first');
    cluster.cut(2, 3, 4);
    assert.equal(await client.write(2, 'lost', { acks: 1 }), 1);
    for (const replicas of [
      [3, 4, 2],
      [4, 3, 2],
      [3, 4, 2],
    ])
      await admin.move(replicas);
    assert.deepEqual(
      [cluster.partition().leaderEpoch, cluster.log(3).logEndOffset, cluster.log(2).logEndOffset],
      [3, 1, 2],
    );

    const response = client.write(3, 'second');
    await assertPending(cluster, response);
    cluster.heal();
    assert.equal(await response, 1);
    assert.deepEqual(await cluster.values(2), ['first', 'second']);
  },
);

scenario(
  'interleaving 10: records that return after a power cut during a truncation are truncated again',
  async (actors) => {
    const { cluster, client, admin } = actors;
    await twoReplicas(actors);
    cluster.cut(2, 3);
    await client.write(2, 'lost', { acks: 1 });
    await admin.move([3, 2]);
    await client.write(3, 'second', { acks: 1 });
    cluster.heal();
    await cluster.until(() => cluster.replica(2).isRewriting);
    await new Promise<void>((resolve) => cluster.machine(2).duringWrite(resolve));
    assert.ok(cluster.replica(2).isRewriting);
    cluster.cutPower(2);

    cluster.cut(2, 3);
    await cluster.start([2]);
    assert.deepEqual(await cluster.values(2), ['first', 'lost']);
    assert.equal(cluster.replica(3).highWatermark, 1);
    cluster.heal();
    await cluster.until(() => cluster.replica(3).highWatermark === 2);
    assert.deepEqual(await cluster.values(2), ['first', 'second']);
  },
);

scenario(
  'interleaving 11: a record whose durable write is in flight when the leader changes is truncated for good',
  async (actors) => {
    const { cluster, client, admin } = actors;
    await twoReplicas(actors);
    cluster.cut(2, 3);
    const { response } = await appendWithoutSync(actors);
    await admin.move([3, 2]);
    assert.equal(await response, 'NOT_LEADER_OR_FOLLOWER');
    await client.write(3, 'second', { acks: 1 });
    cluster.heal();
    // A follower fetches only when its log is durable. So the truncation begins after the write.
    await cluster.world.sleep(500);
    assert.deepEqual([cluster.replica(2).stored.durableOffset, cluster.log(2).logEndOffset], [1, 2]);
    await cluster.until(() => cluster.log(2).logEndOffset === 1);
    await cluster.until(() => !cluster.replica(2).isRewriting);
    assert.equal(cluster.replica(2).stored.durableOffset, 1);

    await cluster.until(() => cluster.replica(3).highWatermark === 2);
    cluster.cutPower(2);
    cluster.cut(2, 3);
    await cluster.start([2]);
    assert.deepEqual(await cluster.values(2), ['first', 'second']);
  },
);

scenario(
  'interleaving 12: a replica that has moved away and back has only its new copy after a power cut',
  async (actors) => {
    const { cluster, client, admin } = actors;
    await twoReplicas(actors);
    cluster.cut(2, 3);
    await client.write(2, 'lost', { acks: 1 });
    await admin.move([3]);
    // The old copy stays until broker 3 has told that it has read the last replica back.
    await cluster.world.sleep(5_000);
    assert.deepEqual(cluster.folders(2), ['orders-0']);
    cluster.heal();
    await cluster.until(() => cluster.folders(2).join() === 'orders-0 delete');
    cluster.cut(2, 3);
    await admin.beginMove([3, 2]);
    await cluster.until(() => cluster.replica(2) !== undefined);
    cluster.cutPower(2);
    await cluster.start([2]);
    assert.deepEqual(await cluster.values(2), []);

    cluster.heal();
    await cluster.untilWhole();
    cluster.cutPower(2);
    cluster.cut(2, 3);
    await cluster.start([2]);
    assert.ok(cluster.broker(2).storage.replayedBatches > 0);
    assert.deepEqual(await cluster.values(2), ['first']);
  },
);

scenario(
  'interleaving 20: a retry waits until the new leader has committed the first try',
  async (actors) => {
    const { cluster, client, admin } = actors;
    await twoReplicas(actors);
    const firstTry = client.write(2, 'second', { sequence: 1 });
    await cluster.until(() => cluster.log(3).logEndOffset === 2);
    cluster.cut(3, 2);
    await admin.move([3, 2]);
    assert.equal(await firstTry, 'NOT_LEADER_OR_FOLLOWER');
    assert.equal(await client.latestOffset(3), 'OFFSET_NOT_AVAILABLE');

    const retry = client.write(3, 'second', { sequence: 1 });
    await assertPending(cluster, retry);
    cluster.heal();
    assert.equal(await retry, 1);
    assert.deepEqual(await client.read(3), ['first', 'second']);
  },
);

scenario(
  'interleaving 20: a retry is appended by a leader that has truncated the first try',
  async (actors) => {
    const { cluster, client, admin } = actors;
    await twoReplicas(actors);
    cluster.cut(2, 3);
    const firstTry = client.write(2, 'retried', { sequence: 1 });
    await cluster.until(() => cluster.log(2).logEndOffset === 2);
    await admin.move([3, 2]);
    assert.equal(await firstTry, 'NOT_LEADER_OR_FOLLOWER');
    cluster.heal();
    assert.equal(await client.write(3, 'other'), 1);

    await admin.move([2, 3]);
    assert.equal(await client.write(2, 'retried', { sequence: 1 }), 2);
    assert.deepEqual(await client.read(2), ['first', 'other', 'retried']);
  },
);
