/** Objects and copies that an unclean election or a restore has made invalid stay for a period, and can be exported. */
import assert from 'node:assert/strict';
import { after, before } from 'node:test';
import { removalsIn } from '../../../broker/core/metadata/removals.ts';
import { choosePoint } from '../../../broker/host/remote/restore/point-choice.ts';
import { writePlan } from '../../../broker/host/remote/restore/restore-plan.ts';
import { bucketLimits } from '../../../broker/limits.ts';
import { takeRestorePoint } from '../../../client/admin/restore-points.ts';
import { orders } from '../scenario/scripted-cluster.ts';
import { SimProducer } from '../transactions/sim-producer.ts';
import { eraseAndElect, startLeaderless } from './election-stage.ts';
import { exported, invalidObjects, withBucket } from './invalid-stage.ts';
import { clientOf, keysIn, loseAll, restore, restoring, takePoint } from './restore-stage.ts';
import { scenario, tiered, type TieredStage } from './tiered-stage.ts';

const { lateRequestMs } = bucketLimits;
before(() => void Object.assign(bucketLimits, { lateRequestMs: 15_000 }));
after(() => void Object.assign(bucketLimits, { lateRequestMs }));

const keepMs = 80_000;

/** An election does not wait for the bucket, so an outage makes objects invalid. */
const shortPeriod = ({ cluster }: TieredStage): void =>
  void cluster.settings.push(
    `caudal.remote.invalid.keep.ms=${keepMs}`,
    'caudal.remote.election.wait.ms=0',
    'caudal.remote.deleted.topics.ms=0',
    'log.segment.delete.delay.ms=2000',
  );

const invalidationKeys = ({ bucket }: TieredStage): string[] =>
  bucket.keys().filter((key) => key.includes('/invalidations/'));

/** Resolves when the objects are deleted. That must be soon after the end of the period that began at `sinceMs`. */
async function assertKept(
  { cluster, bucket }: TieredStage,
  keys: readonly string[],
  sinceMs: number,
): Promise<void> {
  await cluster.until(() => keys.some((key) => !bucket.objects.has(key)));
  const keptMs = cluster.nowMs - sinceMs;
  assert.ok(keptMs >= keepMs && keptMs < keepMs + 25_000, `an invalid object is deleted after ${keptMs} ms`);
  await cluster.until(() => keys.every((key) => !bucket.objects.has(key)));
}

/** The only replica begins again at offset 0. Returns the time of the election. */
async function loseObjects(stage: TieredStage): Promise<number> {
  stage.bucket.refusal = 'unavailable';
  await eraseAndElect(stage, 3);
  const sinceMs = stage.cluster.nowMs;
  await stage.untilLeads(3);
  return sinceMs;
}

scenario(
  'an invalid object stays for the period from the election on, through a new log start, a restart and a new leader',
  async (stage) => {
    const { cluster, admin, bucket } = stage;
    await cluster.create(orders, [2, 3], {
      ...tiered,
      'local.retention.ms': '-2',
      'min.insync.replicas': '1',
    });
    await stage.write(2);
    await cluster.stop(3);
    await stage.write(2);
    await takePoint(stage);
    const keys = stage.keys;
    assert.equal(keys.length, 1, 'one object has valid and invalid records');
    await stage.sleep(keepMs);
    const lost = stage.values.splice(2);
    cluster.kill(2);
    bucket.refusal = 'unavailable';
    await startLeaderless(stage, 3);
    await admin.elect('unclean');
    const sinceMs = cluster.nowMs;
    await stage.untilLeads(3);
    await stage.write(4);
    await stage.deleteBefore(5);
    bucket.heal();
    await cluster.start([2]);
    await cluster.untilWhole();
    await cluster.until(
      () =>
        cluster.warnings.some((line) => line.startsWith('3: the bucket has records that the log has lost')) ||
        !bucket.objects.has(keys[0]!),
    );
    assert.deepEqual(await exported(stage), lost);
    const [found] = await invalidObjects(stage);
    assert.deepEqual([found!.topic, found!.leaderEpoch, found!.from, found!.end], [orders, 0, 2, 4]);
    assert.equal(found!.invalidation.untilMs - found!.invalidation.sinceMs, keepMs);
    cluster.cutPower(1, 2, 3);
    await cluster.startAll();
    await cluster.untilWhole();
    await admin.client.retry(() => admin.move([2, 3]));
    await stage.assertWhole(2, 5);
    await takePoint(stage);
    await cluster.until(() => cluster.broker(cluster.controller).tiered!.review.count === 1);
    await assertKept(stage, keys, sinceMs);
    await takePoint(stage);
    await cluster.until(() => invalidationKeys(stage).length === 0);
    assert.equal(cluster.broker(cluster.controller).tiered!.review.count, 0);
  },
  shortPeriod,
);

scenario(
  'one broker reports the invalid objects, also between a change of the controller and the next point',
  async (stage) => {
    const { cluster } = stage;
    const reporters = (): number[] => [1, 2, 3].filter((id) => cluster.broker(id).tiered!.review.count > 0);
    await cluster.create(orders, [3], tiered);
    await stage.writeObjects(1, 3);
    stage.values.splice(0);
    await loseObjects(stage);
    stage.bucket.heal();
    await cluster.until(() => invalidationKeys(stage).length > 0);
    await cluster.untilWhole();
    await takePoint(stage);
    await cluster.until(() => reporters().length > 0);
    const first = cluster.controller;
    cluster.cut(first, ...[1, 2, 3].filter((id) => id !== first));
    await cluster.until(() =>
      [...cluster.brokers].some(([id, { quorum }]) => id !== first && quorum!.isHere),
    );
    cluster.heal();
    await cluster.until(() => !cluster.broker(first).quorum!.isHere);
    assert.deepEqual(reporters(), [first]);
    await takePoint(stage);
    await stage.sleep(2_000);
    assert.deepEqual(reporters(), [cluster.controller]);
    assert.notEqual(cluster.controller, first);
  },
  shortPeriod,
);

scenario(
  'a leader that finds an invalid object without an invalidation begins the period then',
  async (stage) => {
    const { cluster, bucket } = stage;
    await cluster.create(orders, [3], tiered);
    await stage.writeObjects(2, 3);
    const keys = stage.keys;
    const lost = stage.values.splice(0);
    await loseObjects(stage);
    await stage.write(1);
    await cluster.until(() => cluster.partition().leaderRecoveryState === 0);
    cluster.cutPower(3);
    await stage.sleep(5_000);
    bucket.heal();
    const sinceMs = cluster.nowMs;
    await cluster.start([3]);
    await stage.untilLeads(3);
    await stage.writeObjects(2, 3);
    await stage.deleteBefore(5);
    assert.deepEqual(await exported(stage), lost);
    await assertKept(stage, keys, sinceMs);
  },
  shortPeriod,
);

scenario(
  'the purge of a topic deletes its valid objects at once, and its invalid ones after their period',
  async (stage) => {
    const { cluster, admin, bucket } = stage;
    await cluster.create(orders, [3], tiered);
    await stage.writeObjects(2, 3);
    const keys = stage.keys;
    const lost = stage.values.splice(0);
    const sinceMs = await loseObjects(stage);
    bucket.heal();
    await stage.writeObjects(1, 3);
    await admin.deleteTopic();
    await cluster.until(() => stage.keys.length <= 2);
    assert.deepEqual(await exported(stage), lost);
    bucket.flipBit(keys[0]!, 70);
    assert.deepEqual(await exported(stage), ['damaged 0-2', ...lost.slice(2)]);
    await assertKept(stage, keys, sinceMs);
    await cluster.until(() => removalsIn(cluster.image).size === 0);
  },
  shortPeriod,
);

scenario(
  'the copies of a topic that is not tiered stay after its only replica is lost, and export its committed records',
  async (stage) => {
    const { cluster, admin } = stage;
    await cluster.create(orders, [3]);
    const producer = new SimProducer(admin.client, 'payments');
    let identity = await producer.init(600_000);
    await stage.write(1);
    await takePoint(stage);
    for (const value of ['committed', 'aborted', 'open']) {
      await producer.write(identity, { topic: orders, key: value, value });
      if (value !== 'open') identity = await producer.end(identity, value === 'committed');
    }
    await takePoint(stage);
    const copies = keysIn(stage, 'copies');
    await eraseAndElect(stage, 3);
    await stage.untilLeads(3);
    await stage.write(7);
    await stage.deleteBefore(7);
    for (let count = 0; count < 4; count++) await takePoint(stage);
    await stage.sleep(1_000);
    assert.deepEqual(keysIn(stage, 'copies'), copies);
    assert.deepEqual(await exported(stage), ['value-0', 'committed']);
    await admin.set('broker', 'caudal.remote.invalid.keep.ms', 1_000);
    await takePoint(stage);
    await cluster.until(() => keysIn(stage, 'copies').length === 0);
    assert.equal(keysIn(stage, 'points').length, 2);
  },
  shortPeriod,
);

scenario(
  'the newer point stays after a restore of an older one, and a further restore does not change its period',
  async (stage) => {
    const { cluster } = stage;
    await cluster.create(orders, 1);
    await stage.write(1);
    const { number } = await takePoint(stage);
    await stage.write(2);
    await cluster.create('later', 1);
    await cluster.client.produce('later', ['a']);
    await takePoint(stage);
    const newer = keysIn(stage, 'points').at(-1)!;
    const takePoints = async (count: number): Promise<void> => {
      for (let left = count; left > 0; left--) await takeRestorePoint(clientOf(stage).cluster);
      await stage.sleep(1_000);
    };
    loseAll(stage);
    const sinceMs = cluster.nowMs;
    await restore(stage, [1, 2, 3], `${restoring}@${number}`);
    await takePoints(3);
    await stage.sleep(keepMs / 2);
    loseAll(stage);
    await restore(stage);
    await takePoints(3);
    assert.ok(keysIn(stage, 'points').includes(newer));
    assert.deepEqual([await exported(stage), await exported(stage, 'later')], [stage.values.slice(1), ['a']]);
    await stage.sleep(sinceMs + keepMs + 10_000 - cluster.nowMs);
    await takePoints(1);
    assert.ok(!keysIn(stage, 'points').includes(newer));
    assert.deepEqual([await exported(stage), await exported(stage, 'later')], [[], []]);
  },
  shortPeriod,
);

scenario('the copies of a topic that a restore leaves empty stay, and can be exported', async (stage) => {
  const { cluster } = stage;
  await cluster.create(orders, 1);
  await stage.write(3);
  await takePoint(stage);
  loseAll(stage);
  await withBucket(stage, async (run) => writePlan(run, await choosePoint(run, 'latest'), [orders]));

  // The second restore begins with a point that has only the empty log.
  for (let restores = 0; restores < 2; restores++) {
    loseAll(stage);
    await restore(stage);
    for (let count = 0; count < 3; count++) await takeRestorePoint(clientOf(stage).cluster);
    await stage.sleep(1_000);
    assert.equal(cluster.log(stage.leader).logStartOffset, 3);
    assert.deepEqual(await exported(stage), stage.values);
  }
});

scenario(
  'after a restore, the review stops listing a partition that has no invalid object',
  async (stage) => {
    const { cluster, bucket } = stage;
    await cluster.create(orders, 1, tiered);
    await stage.writeObjects(1, stage.leader);
    await takePoint(stage);
    loseAll(stage);
    await restore(stage);
    const [key] = stage.keys as [string];
    const prefix = key.slice(0, key.lastIndexOf('/') + 1);
    let listings = 0;
    bucket.onRequest = (operation, listed) =>
      void (listings += Number(operation === 'list' && listed === prefix));
    const listingsOfPoint = async (): Promise<number> => {
      listings = 0;
      await takeRestorePoint(clientOf(stage).cluster);
      await stage.sleep(1_000);
      return listings;
    };
    await listingsOfPoint();
    assert.equal(await listingsOfPoint(), 1, 'a put of the lost cluster may still arrive');
    await stage.sleep(20_000);
    assert.deepEqual([await listingsOfPoint(), await listingsOfPoint()], [1, 0]);
    assert.equal(invalidationKeys(stage).length, 1);
  },
);

scenario('a missing object that is put back ends the problem without a restart', async (stage) => {
  const { cluster, bucket } = stage;
  await cluster.create(orders, [3], tiered);
  await stage.writeObjects(2, 3);
  const [key] = stage.keys as [string];
  const bytes = bucket.objects.get(key)!;
  bucket.objects.delete(key);
  await cluster.stop(3);
  await cluster.start([3]);
  await cluster.until(() => stage.problem(3) === 'damaged');
  // This passes the one listing that looks for late puts.
  await stage.sleep(20_000);
  bucket.objects.set(key, bytes);
  await stage.sleep(35_000);
  assert.equal(stage.problem(3), undefined);
});
