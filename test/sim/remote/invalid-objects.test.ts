/** Objects and copies that an unclean election or a restore has made invalid stay for a period, and can be exported. */
import assert from 'node:assert/strict';
import { after, before } from 'node:test';
import { removalsIn } from '../../../broker/core/metadata/feature-records/removals.ts';
import { choosePoint } from '../../../broker/features/backups/restore/point-choice.ts';
import { draftPlan, readOrigin, writePlan } from '../../../broker/features/backups/restore/restore-plan.ts';
import { bucketLimits } from '../../../broker/limits.ts';
import { takeRestorePoint } from '../../../client/admin/restore-points.ts';
import { ObjectStoreError } from '../../../common/port/object-store.ts';
import { orders } from '../scenario/scripted-cluster.ts';
import { simProducer } from '../transactions/sim-producer.ts';
import { eraseAndElect, startLeaderless } from './election-fixture.ts';
import { exported, invalidObjects, withBucket } from './invalid-fixture.ts';
import { clientOf, keysIn, loseAll, restore, restoring, takePoint } from './restore-fixture.ts';
import { scenario, tiered, type TieredFixture } from './tiered-fixture.ts';

const { lateRequestMs } = bucketLimits;
before(() => void Object.assign(bucketLimits, { lateRequestMs: 15_000 }));
after(() => void Object.assign(bucketLimits, { lateRequestMs }));

const keepMs = 80_000;

/** An election does not wait for the bucket, so an outage makes objects invalid. */
const shortPeriod = ({ cluster }: TieredFixture): void =>
  void cluster.settings.push(
    `caudal.remote.invalid.keep.ms=${keepMs}`,
    'caudal.remote.election.wait.ms=0',
    'caudal.remote.deleted.topics.ms=0',
    'log.segment.delete.delay.ms=2000',
  );

/** Without the notes of deletions, which have two equal epochs. */
const invalidationKeys = ({ bucket }: TieredFixture): string[] =>
  bucket.keys().filter((key) => key.includes('/invalidations/') && !/\/(\d+)-\1-[^/]*$/.test(key));

/** Resolves when the objects are deleted. That must be soon after the end of the period that began at `sinceMs`. */
async function assertKept(
  { cluster, bucket }: TieredFixture,
  keys: readonly string[],
  sinceMs: number,
): Promise<void> {
  await cluster.until(() => keys.some((key) => !bucket.objects.has(key)));
  const keptMs = cluster.nowMs - sinceMs;
  assert.ok(keptMs >= keepMs && keptMs < keepMs + 25_000, `an invalid object is deleted after ${keptMs} ms`);
  await cluster.until(() => keys.every((key) => !bucket.objects.has(key)));
}

/** The only replica begins again at offset 0. Returns the time of the election. */
async function loseObjects(fixture: TieredFixture): Promise<number> {
  fixture.bucket.refusal = 'unavailable';
  await eraseAndElect(fixture, 3);
  const sinceMs = fixture.cluster.nowMs;
  await fixture.untilLeads(3);
  return sinceMs;
}

scenario(
  'an invalid object stays for the period from the election on, through a new log start, a restart and a new leader',
  async (fixture) => {
    const { cluster, admin, bucket } = fixture;
    await cluster.create(orders, [2, 3], {
      ...tiered,
      'local.retention.ms': '-2',
      'min.insync.replicas': '1',
    });
    await fixture.write(2);
    await cluster.stop(3);
    await fixture.write(2);
    await takePoint(fixture);
    const keys = fixture.keys;
    assert.equal(keys.length, 1, 'one object has valid and invalid records');
    await fixture.sleep(keepMs);
    const lost = fixture.values.splice(2);
    cluster.kill(2);
    bucket.refusal = 'unavailable';
    await startLeaderless(fixture, 3);
    await admin.elect('unclean');
    const sinceMs = cluster.nowMs;
    await fixture.untilLeads(3);
    await fixture.write(4);
    await fixture.deleteBefore(5);
    bucket.heal();
    await cluster.start([2]);
    await cluster.untilWhole();
    await cluster.until(
      () =>
        cluster.warnings.some((line) => line.startsWith('3: the bucket has records that the log has lost')) ||
        !bucket.objects.has(keys[0]!),
    );
    assert.deepEqual(await exported(fixture), lost);
    const [found] = await invalidObjects(fixture);
    assert.deepEqual([found!.topic, found!.leaderEpoch, found!.from, found!.end], [orders, 0, 2, 4]);
    assert.equal(found!.invalidation.untilMs - found!.invalidation.sinceMs, keepMs);
    cluster.cutPower(1, 2, 3);
    await cluster.startAll();
    await cluster.untilWhole();
    await admin.client.retry(() => admin.move([2, 3]));
    await fixture.assertWhole(2, 5);
    await takePoint(fixture);
    await cluster.until(() => cluster.broker(cluster.controller).tiered!.bucket.review.count === 1);
    await assertKept(fixture, keys, sinceMs);
    await takePoint(fixture);
    await cluster.until(() => invalidationKeys(fixture).length === 0);
    assert.equal(cluster.broker(cluster.controller).tiered!.bucket.review.count, 0);
  },
  shortPeriod,
);

scenario(
  'one broker reports the invalid objects, also between a change of the controller and the next point',
  async (fixture) => {
    const { cluster } = fixture;
    const reporters = (): number[] =>
      [1, 2, 3].filter((id) => cluster.broker(id).tiered!.bucket.review.count > 0);
    await cluster.create(orders, [3], tiered);
    await fixture.writeObjects(1, 3);
    fixture.values.splice(0);
    await loseObjects(fixture);
    fixture.bucket.heal();
    await cluster.until(() => invalidationKeys(fixture).length > 0);
    await cluster.untilWhole();
    await takePoint(fixture);
    await cluster.until(() => reporters().length > 0);
    const first = cluster.controller;
    cluster.cut(first, ...[1, 2, 3].filter((id) => id !== first));
    await cluster.until(() =>
      [...cluster.brokers].some(([id, { quorum }]) => id !== first && quorum!.isHere),
    );
    cluster.heal();
    await cluster.until(() => !cluster.broker(first).quorum!.isHere);
    assert.deepEqual(reporters(), [first]);
    await takePoint(fixture);
    await fixture.sleep(2_000);
    assert.deepEqual(reporters(), [cluster.controller]);
    assert.notEqual(cluster.controller, first);
  },
  shortPeriod,
);

scenario(
  'a leader that finds an invalid object without an invalidation begins the period then',
  async (fixture) => {
    const { cluster, bucket } = fixture;
    await cluster.create(orders, [3], tiered);
    await fixture.writeObjects(2, 3);
    const keys = fixture.keys;
    const lost = fixture.values.splice(0);
    await loseObjects(fixture);
    await fixture.write(1);
    await cluster.until(() => cluster.partition().leaderRecoveryState === 0);
    cluster.cutPower(3);
    await fixture.sleep(5_000);
    bucket.heal();
    const sinceMs = cluster.nowMs;
    await cluster.start([3]);
    await fixture.untilLeads(3);
    await fixture.writeObjects(2, 3);
    await fixture.deleteBefore(5);
    assert.deepEqual(await exported(fixture), lost);
    await assertKept(fixture, keys, sinceMs);
  },
  shortPeriod,
);

scenario(
  'the purge of a topic deletes its valid objects at once, and its invalid ones after their period',
  async (fixture) => {
    const { cluster, admin, bucket } = fixture;
    await cluster.create(orders, [3], tiered);
    await fixture.writeObjects(2, 3);
    const keys = fixture.keys;
    const lost = fixture.values.splice(0);
    const sinceMs = await loseObjects(fixture);
    bucket.heal();
    await fixture.writeObjects(1, 3);
    await admin.deleteTopic();
    await cluster.until(() => fixture.keys.length <= 2);
    assert.deepEqual(await exported(fixture), lost);
    bucket.flipBit(keys[0]!, 70);
    assert.deepEqual(await exported(fixture), ['damaged 0-2', ...lost.slice(2)]);
    await assertKept(fixture, keys, sinceMs);
    await cluster.until(() => removalsIn(cluster.image).size === 0);
  },
  shortPeriod,
);

scenario(
  'the copies of a topic that is not tiered stay after its only replica is lost, and export its committed records',
  async (fixture) => {
    const { cluster, admin } = fixture;
    await cluster.create(orders, [3]);
    const producer = simProducer(admin.client, 'payments');
    let identity = await producer.init({ timeoutMs: 600_000 });
    await fixture.write(1);
    await takePoint(fixture);
    for (const value of ['committed', 'aborted', 'open']) {
      await producer.produce(identity, { topic: orders, key: value, value });
      if (value !== 'open') identity = await producer.end(identity, value === 'committed');
    }
    await takePoint(fixture);
    const copies = keysIn(fixture, 'copies');
    await eraseAndElect(fixture, 3);
    await fixture.untilLeads(3);
    await fixture.write(7);
    await fixture.deleteBefore(7);
    for (let count = 0; count < 4; count++) await takePoint(fixture);
    await fixture.sleep(1_000);
    assert.deepEqual(keysIn(fixture, 'copies'), copies);
    assert.deepEqual(await exported(fixture), ['value-0', 'committed']);
    await admin.set('broker', 'caudal.remote.invalid.keep.ms', 1_000);
    await takePoint(fixture);
    await cluster.until(() => keysIn(fixture, 'copies').length === 0);
    assert.equal(keysIn(fixture, 'points').length, 2);
  },
  shortPeriod,
);

scenario(
  'the newer point stays after a restore of an older one, and a further restore does not change its period',
  async (fixture) => {
    const { cluster } = fixture;
    await cluster.create(orders, 1);
    await fixture.write(1);
    const { number } = await takePoint(fixture);
    await fixture.write(2);
    await cluster.create('later', 1);
    await cluster.client.produce('later', ['a']);
    await takePoint(fixture);
    const newer = keysIn(fixture, 'points').at(-1)!;
    const takePoints = async (count: number): Promise<void> => {
      for (let left = count; left > 0; left--) await takeRestorePoint(clientOf(fixture).cluster);
      await fixture.sleep(1_000);
    };
    loseAll(fixture);
    await restore(fixture, [1, 2, 3], `${restoring}@${number}`);
    const sinceMs = cluster.nowMs;
    await takePoints(3);
    await fixture.sleep(keepMs / 2);
    loseAll(fixture);
    await restore(fixture);
    await takePoints(3);
    assert.ok(keysIn(fixture, 'points').includes(newer));
    assert.deepEqual(
      [await exported(fixture), await exported(fixture, 'later')],
      [fixture.values.slice(1), ['a']],
    );
    await fixture.sleep(sinceMs + keepMs + 10_000 - cluster.nowMs);
    await takePoints(1);
    assert.ok(!keysIn(fixture, 'points').includes(newer));
    assert.deepEqual([await exported(fixture), await exported(fixture, 'later')], [[], []]);
  },
  (fixture) => {
    shortPeriod(fixture);
    fixture.cluster.settings.push('caudal.remote.heartbeat.ms=1000');
  },
);

scenario('the copies of a topic that a restore leaves empty stay, and can be exported', async (fixture) => {
  const { cluster } = fixture;
  await cluster.create(orders, 1);
  await fixture.write(3);
  await takePoint(fixture);
  const { configs } = cluster.broker(1);
  loseAll(fixture);
  await withBucket(fixture, async (run) => {
    const chosen = await choosePoint(run, 'latest', '/data');
    await writePlan(run, await draftPlan(run, chosen, await readOrigin(run, chosen, [orders]), { configs }));
  });

  // The second restore begins with a point that has only the empty log.
  for (let restores = 0; restores < 2; restores++) {
    loseAll(fixture);
    await restore(fixture);
    for (let count = 0; count < 3; count++) await takeRestorePoint(clientOf(fixture).cluster);
    await fixture.sleep(1_000);
    assert.equal(cluster.log(fixture.leader).logStartOffset, 3);
    assert.deepEqual(await exported(fixture), fixture.values);
  }
});

scenario(
  'after a restore, the review stops listing a partition that has no invalid object',
  async (fixture) => {
    const { cluster, bucket } = fixture;
    await cluster.create(orders, 1, tiered);
    await fixture.writeObjects(1, fixture.leader);
    await takePoint(fixture);
    loseAll(fixture);
    await restore(fixture);
    const [key] = fixture.keys as [string];
    const prefix = key.slice(0, key.lastIndexOf('/') + 1);
    let listings = 0;
    bucket.onRequest = (operation, listed) =>
      void (listings += Number(operation === 'list' && listed === prefix));
    const listingsOfPoint = async (): Promise<number> => {
      listings = 0;
      await takeRestorePoint(clientOf(fixture).cluster);
      await fixture.sleep(1_000);
      return listings;
    };
    await listingsOfPoint();
    assert.equal(await listingsOfPoint(), 1, 'a put of the lost cluster may still arrive');
    await fixture.sleep(20_000);
    assert.deepEqual([await listingsOfPoint(), await listingsOfPoint()], [1, 0]);
    assert.equal(invalidationKeys(fixture).length, 1);
  },
);

scenario('a missing object that is put back ends the problem without a restart', async (fixture) => {
  const { cluster, bucket } = fixture;
  await cluster.create(orders, [3], tiered);
  await fixture.writeObjects(2, 3);
  const [key] = fixture.keys as [string];
  const bytes = bucket.objects.get(key)!;
  bucket.objects.delete(key);
  await cluster.stop(3);
  await cluster.start([3]);
  await cluster.until(() => fixture.problem(3) === 'damaged');
  // This passes the one listing that looks for late puts.
  await fixture.sleep(20_000);
  bucket.objects.set(key, bytes);
  await fixture.sleep(35_000);
  assert.equal(fixture.problem(3), undefined);
});

for (const when of ['', ', although its broker dies between two notes'])
  scenario(`an emptied log keeps the objects below its start that it has missed${when}`, async (fixture) => {
    const { cluster, admin, bucket } = fixture;
    const configs = { ...tiered, 'local.retention.ms': '-2', 'min.insync.replicas': '1' };
    await cluster.create(orders, [2, 3], configs);
    const replaceLeader = async (former: number, next: number): Promise<void> => {
      cluster.kill(former);
      await startLeaderless(fixture, next);
      await admin.client.retry(() => admin.elect('unclean'));
      await fixture.untilLeads(next);
    };
    await cluster.stop(3);
    await fixture.write(4);
    await fixture.deleteBefore(4);
    await fixture.sleep(1_000);
    await replaceLeader(2, 3);
    await fixture.write(2);
    await takePoint(fixture);
    const keys = fixture.keys;
    if (when !== '')
      bucket.onRequest = (operation, key) => {
        if (operation === 'put' && /\/invalidations\/.*\/0\/[1-9]/.test(key))
          throw new ObjectStoreError('unavailable', 'the put has timed out');
      };
    await replaceLeader(3, 2);
    if (when !== '') cluster.kill(2);
    bucket.onRequest = () => {};
    await cluster.start(when === '' ? [3] : [2, 3]);
    await cluster.untilWhole();
    await fixture.sleep(30_000);
    assert.deepEqual(fixture.keys, keys);
    assert.deepEqual(await exported(fixture), ['value-4', 'value-5']);
  });
