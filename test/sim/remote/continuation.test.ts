/** After an unclean election of a replica that has less than the bucket, the log continues after its newest object. */
import assert from 'node:assert/strict';
import { continuationOn } from '../../../client/admin/election/log-continuation.ts';
import { restoreTopic } from '../../../client/admin/topic-restore.ts';
import { assertWithin } from '../scenario/scenario.ts';
import { orders } from '../scenario/scripted-cluster.ts';
import { simProducer } from '../transactions/sim-producer.ts';
import { eraseAndElect, startLeaderless } from './election-fixture.ts';
import { exported, invalidObjects } from './invalid-fixture.ts';
import { served, takePoint } from './restore-fixture.ts';
import { scenario, tiered, type TieredFixture } from './tiered-fixture.ts';

const twoReplicas = { ...tiered, 'min.insync.replicas': '1' };

/** Broker 3 has the first object on its disk or in the bucket, and lacks the other two. Broker 2 is down. */
async function leaveBehind(fixture: TieredFixture): Promise<void> {
  const { cluster } = fixture;
  await cluster.create(orders, [2, 3], twoReplicas);
  await fixture.writeObjects(1, 2, 3);
  await cluster.stop(3);
  await fixture.writeObjects(2, 2);
  cluster.kill(2);
  await startLeaderless(fixture, 3);
}

scenario(
  'the only replica loses its disk, continues after the objects, and deletes none',
  async (fixture) => {
    const { cluster, admin } = fixture;
    await cluster.create(orders, [3], tiered);
    await fixture.writeObjects(2, 3);
    await takePoint(fixture);
    const keys = fixture.keys;
    cluster.erase(3);
    await startLeaderless(fixture, 3);
    await cluster.until(() => cluster.broker(3).tiered!.bucket.link.ownership.isConfirmed);
    const announced = await continuationOn(admin.client, 3, orders, 0);
    await admin.elect('unclean');
    await fixture.untilLeads(3);
    await fixture.writeObjects(1, 3);
    await fixture.sleep(30_000);
    assert.equal(fixture.values.length, 6);
    await fixture.assertWhole(3);
    assert.deepEqual(fixture.keys.slice(0, 2), keys);
    assert.deepEqual(announced, { kind: 'after-objects', startOffset: 0, endOffset: 4, leaderEpoch: 0 });
    assert.deepEqual(await invalidObjects(fixture), []);

    // The election is over, so a later start does not wait for the bucket.
    fixture.bucket.refusal = 'unavailable';
    await cluster.stop(3);
    await cluster.start([3]);
    await assertWithin(cluster, 5_000, fixture.untilLeads(3));
  },
);

scenario(
  'a follower that was behind continues after the objects, and the former leader follows it',
  async (fixture) => {
    const { cluster, admin } = fixture;
    await cluster.create(orders, [2, 3], twoReplicas);
    await fixture.writeObjects(1, 2, 3);
    await cluster.stop(3);
    await fixture.writeObjects(2, 2);
    fixture.bucket.refusal = 'throttled';
    assert.equal(await fixture.client.write(2, 'never uploaded'), 6);
    cluster.kill(2);
    fixture.bucket.heal();
    await startLeaderless(fixture, 3);
    await admin.elect('unclean');
    await fixture.untilLeads(3);
    await fixture.write(2);
    assert.equal(fixture.values.length, 8);
    await cluster.start([2]);
    await cluster.untilWhole();
    await cluster.until(() => cluster.replica(2).highWatermark === 8);
    for (const id of [2, 3]) await fixture.assertWhole(id);
  },
);

scenario('a replica whose uncommitted records differ from the objects gives them up', async (fixture) => {
  const { cluster, admin, client } = fixture;
  await cluster.create(orders, [3, 2], twoReplicas);
  await fixture.write(2);
  cluster.cut(3, 2);
  for (const value of ['a', 'b', 'c', 'd', 'e']) await client.write(3, value, { acks: 1 });
  cluster.kill(3);
  cluster.heal();
  await fixture.untilLeads(2);
  await fixture.writeObjects(1, 2);
  cluster.kill(2);
  await startLeaderless(fixture, 3);
  assert.equal(cluster.log(3).logEndOffset, 7);
  await admin.elect('unclean');
  await fixture.untilLeads(3);
  await fixture.assertWhole(3);
});

scenario('a replica that has more than the bucket keeps its log', async (fixture) => {
  const { cluster, admin, bucket } = fixture;
  await cluster.create(orders, [2, 3], twoReplicas);
  await fixture.writeObjects(1, 2, 3);
  bucket.refusal = 'throttled';
  await fixture.write(2);
  await cluster.stop(3);
  await fixture.client.write(2, 'lost');
  cluster.kill(2);
  bucket.heal();
  await startLeaderless(fixture, 3);
  await cluster.until(() => cluster.broker(3).tiered!.bucket.link.ownership.isConfirmed);
  assert.deepEqual(await continuationOn(admin.client, 3, orders, 0), { kind: 'own-log' });
  await admin.elect('unclean');
  await fixture.untilLeads(3);
  await fixture.assertWhole(3);
});

scenario(
  'during an outage, the elected replica takes no record until the bucket answers',
  async (fixture) => {
    const { cluster, admin, bucket, client } = fixture;
    await leaveBehind(fixture);
    bucket.refusal = 'unavailable';
    const announced = await continuationOn(admin.client, 3, orders, 0);
    await admin.elect('unclean');
    await fixture.sleep(60_000);
    assert.equal(await client.write(3, 'too early'), 'NOT_LEADER_OR_FOLLOWER');
    assert.deepEqual(announced, { kind: 'bucket-unavailable' });
    assert.ok(cluster.warnings.some((line) => line.startsWith('3: an elected replica waits for the bucket')));
    cluster.cutPower(3);
    await cluster.start([3]);
    bucket.heal();
    await fixture.untilLeads(3);
    await fixture.writeObjects(1, 3);
    assert.equal(fixture.values.length, 8);
    await fixture.assertWhole(3);
  },
);

scenario('during an outage, the election of a topic that is not tiered takes seconds', async (fixture) => {
  const { cluster, bucket } = fixture;
  await cluster.create(orders, [3]);
  await fixture.write(1);
  await takePoint(fixture);
  bucket.refusal = 'unavailable';
  await eraseAndElect(fixture, 3);
  await assertWithin(cluster, 8_000, fixture.untilLeads(3));
});

for (const flushMode of ['durable', 'replicated'])
  scenario(
    `an only replica with flush.mode=${flushMode} leads after a crash during an outage`,
    async (fixture) => {
      const { cluster, bucket } = fixture;
      await cluster.create(orders, [3], { ...tiered, 'flush.mode': flushMode });
      await fixture.writeObjects(1, 3);
      bucket.refusal = 'unavailable';
      for (const crash of ['kill', 'cutPower'] as const) {
        cluster[crash](3);
        await cluster.start([3]);
        await assertWithin(cluster, 5_000, fixture.untilLeads(3));
        await fixture.write(1);
      }
    },
  );

scenario('a power cut at any write of the continuation loses no record', async (fixture) => {
  const { cluster } = fixture;
  await cluster.create(orders, [3], tiered);
  await fixture.writeObjects(1, 3);
  for (let effects = 0; effects < 16; effects += 2) {
    await eraseAndElect(fixture, 3);
    const { disk } = cluster.machine(3);
    await cluster.until(() => cluster.log(3).logEndOffset > 0);
    const last = disk.effectCount + effects;
    await cluster.until(() => disk.effectCount >= last || cluster.partition().leaderRecoveryState === 0);
    cluster.cutPower(3);
    await cluster.start([3]);
    await fixture.untilLeads(3);
    assert.equal(cluster.log(3).logEndOffset, 2);
  }
  await fixture.assertWhole(3);
});

scenario('transactions in the objects keep their outcome, and their producer goes on', async (fixture) => {
  const { cluster, admin } = fixture;
  await cluster.create(orders, [3], tiered);
  const producer = simProducer(admin.client, 'payments');
  let identity = await producer.init({ timeoutMs: 600_000 });
  for (const value of ['committed', 'aborted', 'open']) {
    await producer.produce(identity, { topic: orders, key: value, value });
    if (value !== 'open') identity = await producer.end(identity, value === 'committed');
  }
  await cluster.until(() => fixture.keys.some((key) => /\/0+4-/.test(key)));
  await eraseAndElect(fixture, 3);
  await fixture.untilLeads(3);
  identity = await producer.end(identity, false);
  await producer.produce(identity, { topic: orders, key: 'new', value: 'new' });
  await producer.end(identity, true);
  await fixture.sleep(1_000);
  assert.deepEqual(await fixture.read(3), ['committed', 'new']);
});

for (const commits of [true, false])
  scenario(
    `a transaction keeps its outcome when its ${commits ? 'commit' : 'abort'} marker is lost`,
    async (fixture) => {
      const { cluster, admin } = fixture;
      await cluster.create(orders, [3], tiered);
      const producer = simProducer(admin.client, 'payments');
      const other = simProducer(admin.client, 'refunds');
      let identity = await producer.init({ timeoutMs: 600_000 });
      await producer.produce(identity, { topic: orders, key: 'first', value: 'first' });
      // This transaction stays open, so the object ends before the marker of the first one.
      await other.produce(await other.init({ timeoutMs: 600_000 }), {
        topic: orders,
        key: 'open',
        value: 'open',
      });
      identity = await producer.end(identity, commits);
      await cluster.until(() => fixture.keys.length === 1);
      await eraseAndElect(fixture, 3);
      await fixture.untilLeads(3);
      await producer.produce(identity, { topic: orders, key: 'second', value: 'second' });
      await producer.end(identity, !commits);
      await fixture.sleep(1_000);
      const expected = [commits ? 'first' : 'second'];
      assert.deepEqual(await fixture.read(3), expected);
      await takePoint(fixture);
      const configs = new Map([['remote.storage.enable', 'false']]);
      await restoreTopic(admin.client, { topic: orders, as: 'copy', configs });
      assert.deepEqual(await served(fixture, 'copy'), expected);
    },
  );

scenario(
  'a second election does not bring back the records that the first one has given up',
  async (fixture) => {
    const { cluster, admin, bucket } = fixture;
    await admin.set('broker', 'caudal.remote.election.wait.ms', 2_000);
    await cluster.create(orders, [3], tiered);
    await fixture.writeObjects(2, 3);
    const lost = fixture.values.splice(0);
    bucket.refusal = 'unavailable';
    await eraseAndElect(fixture, 3);
    await fixture.untilLeads(3);
    bucket.heal();
    await admin.set('broker', 'caudal.remote.election.wait.ms', -1);
    await cluster.until(() => bucket.keys().some((key) => key.includes('/invalidations/')));
    await eraseAndElect(fixture, 3);
    await fixture.untilLeads(3);
    assert.equal(cluster.log(3).logEndOffset, 0);

    // The trailers of later objects do not know the leader epochs below the log start offset.
    await fixture.writeObjects(3, 3);
    await fixture.deleteBefore(6);
    await fixture.writeObjects(1, 3);
    await cluster.until(() => fixture.keys.length === 3);
    await eraseAndElect(fixture, 3);
    await fixture.untilLeads(3);
    assert.equal(cluster.log(3).logStartOffset, 6);
    await fixture.assertWhole(3, 6);
    assert.deepEqual(await exported(fixture), lost);
  },
);

scenario(
  'the start of an only replica does not pass an object that is missing after its election',
  async (fixture) => {
    const { cluster, bucket } = fixture;
    await cluster.create(orders, [3], tiered);
    await fixture.writeObjects(2, 3);
    await eraseAndElect(fixture, 3);
    await fixture.untilLeads(3);
    const [key] = fixture.keys as [string];
    const bytes = bucket.objects.get(key)!;
    bucket.objects.delete(key);
    await fixture.sleep(10_000);
    assert.deepEqual([cluster.log(3).logStartOffset, fixture.problem(3)], [0, 'damaged']);
    bucket.objects.set(key, bytes);
    await fixture.assertWhole(3);
  },
);

scenario(
  'an elected replica does not take an object for damaged while its downloads are',
  async (fixture) => {
    const { cluster, bucket } = fixture;
    await cluster.create(orders, [3], tiered);
    await fixture.writeObjects(2, 3);
    cluster.erase(3);
    await startLeaderless(fixture, 3);
    await fixture.sleep(5_000);
    bucket.faults.flippedDownload = 1;
    await fixture.admin.elect('unclean');
    await fixture.sleep(3_000);
    bucket.heal();
    await fixture.untilLeads(3);
    await fixture.assertWhole(3);
  },
);

scenario(
  'lost objects stay although their leader has died before its invalidation, and the start has passed them',
  async (fixture) => {
    const { cluster, admin, bucket } = fixture;
    await admin.set('broker', 'caudal.remote.election.wait.ms', 2_000);
    await cluster.create(orders, [3], tiered);
    await fixture.writeObjects(2, 3);
    const lost = fixture.values.splice(0);
    bucket.refusal = 'unavailable';
    await eraseAndElect(fixture, 3);
    await fixture.untilLeads(3);
    await fixture.write(7);
    await fixture.deleteBefore(6);
    cluster.kill(3);
    bucket.heal();
    await cluster.start([3]);
    await fixture.sleep(60_000);
    assert.deepEqual(await exported(fixture), lost);
    await fixture.assertWhole(3, 6);
  },
);

scenario(
  'the invalidation of one election does not stand for that of the next leader epoch',
  async (fixture) => {
    const { cluster, admin, bucket } = fixture;
    await admin.set('broker', 'caudal.remote.election.wait.ms', 2_000);
    await cluster.create(orders, [2, 3], { ...twoReplicas, 'unclean.leader.election.enable': 'true' });
    await takePoint(fixture);
    const electAtOnce = async (from: number, to: number): Promise<void> => {
      cluster.cut(from, to);
      await cluster.start([to]);
      // The election would wait for a node that has just answered in the quorum, which costs a leader epoch.
      cluster.cut(from, 1);
      await cluster.until(() => cluster.isFenced(from));
      cluster.kill(from);
      cluster.heal();
      await fixture.untilLeads(to);
    };
    await cluster.stop(3);
    await electAtOnce(2, 3);
    await fixture.writeObjects(2, 3);
    const lost = fixture.values.splice(0);
    bucket.refusal = 'unavailable';
    await electAtOnce(3, 2);
    const [first, second] = cluster.partition().losses!;
    assert.equal(second!.leaderEpoch, first!.leaderEpoch + 1);
    await fixture.write(7);
    await fixture.deleteBefore(6);
    cluster.kill(2);
    bucket.heal();
    await cluster.start([2]);
    await fixture.untilLeads(2);
    await cluster.start([3]);
    await fixture.sleep(60_000);
    assert.deepEqual(await exported(fixture), lost);
  },
);
