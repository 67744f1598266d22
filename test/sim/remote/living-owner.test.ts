// A restore takes no bucket whose owner is alive, and a cluster notices when another one has taken its bucket.

import assert from 'node:assert/strict';
import { crc32c } from '../../../common/base/hash/crc32c.ts';
import { controllerRegistrationRequest } from '../../../common/protocol/generated/controller-registration.ts';
import { termFeature } from '../../../broker/core/metadata/features.ts';
import { controllerIn } from '../../../broker/core/metadata/keyed-records.ts';
import { keptStatus } from '../../../client/kept/kept-list.ts';
import { isAboutCluster } from '../../../broker/features/backups/rules/restored-metadata.ts';
import { orders } from '../scenario/scripted-cluster.ts';
import { auto, fill, SecondCluster, takeOver } from './owner-fixture.ts';
import { keysIn, loseAll, takePoint } from './restore-fixture.ts';
import { scenario, tiered, type TieredFixture } from './tiered-fixture.ts';
import { decodePoint, encodePoint } from '../world/plain-point.ts';

const isSuperseded = (fixture: TieredFixture): boolean =>
  fixture.problem(fixture.cluster.controller) === 'superseded';

async function held(fixture: TieredFixture, settings: readonly string[]): Promise<SecondCluster> {
  const second = new SecondCluster(fixture, settings);
  await fixture.cluster.until(() => second.isHeld || second.broker !== undefined);
  assert.equal(second.broker === undefined, true, 'the second cluster has taken the bucket');
  return second;
}

scenario('no restore takes the bucket of an idle owner, also if that owner stops later', async (fixture) => {
  const { cluster, bucket } = fixture;
  await fill(fixture);
  const keys = keysIn(fixture, 'points');
  const { clusterId } = cluster.broker(1).storage.identity;
  for (const source of ['latest', clusterId, `${clusterId}@1`]) {
    await held(fixture, [`caudal.remote.restore=${source}`]);
    cluster.kill(4);
  }
  const second = await held(fixture, [auto]);
  assert.match(second.reason, /is alive.*caudal\.remote\.clone\.url/);
  await fixture.assertWhole();
  cluster.kill(1, 2, 3);
  await fixture.sleep(1_000);
  const requests = { ...bucket.requests };
  await fixture.sleep(200_000);
  assert.deepEqual([second.isHeld, keysIn(fixture, 'points'), bucket.requests], [true, keys, requests]);
});

scenario('brokers that have lost their quorum still show that they live', async (fixture) => {
  await fill(fixture);
  fixture.cluster.kill(...[1, 2, 3].filter((id) => id !== (fixture.cluster.controller % 3) + 1));
  await held(fixture, [auto]);
});

scenario('a confirmation takes the bucket once, and has no effect on the next owner', async (fixture) => {
  const { cluster } = fixture;
  await fill(fixture);
  const { confirmation } = await held(fixture, [auto]);
  cluster.kill(4);
  const second = new SecondCluster(fixture, [auto, confirmation]);
  await second.started;
  assert.deepEqual(await second.client.read(orders), fixture.values);
  const third = new SecondCluster(fixture, [auto, confirmation], 5);
  await cluster.until(() => third.isHeld);
  assert.notEqual(third.confirmation, confirmation);
});

scenario('an idle cluster notices a takeover within 30 s, at 9 requests a minute', async (fixture) => {
  const { bucket, cluster } = fixture;
  await fill(fixture);
  await fixture.sleep(60_000);
  const total = (): number => Object.values(bucket.requests).reduce((sum, count) => sum + count);
  const before = total();
  await fixture.sleep(120_000);
  assert.ok(total() - before <= 19, `${total() - before} requests`);
  const taking = takeOver(fixture);
  await cluster.until(() => keysIn(fixture, 'points').length === 2);
  await fixture.sleep(30_000);
  assert.ok(isSuperseded(fixture));
  await taking;
});

scenario('a superseded cluster writes no heartbeat, also without a quorum', async (fixture) => {
  const { bucket, cluster } = fixture;
  await fill(fixture);
  await takeOver(fixture);
  cluster.kill(4);
  await cluster.until(() => isSuperseded(fixture));
  assert.match((await keptStatus(fixture.admin.client)).ownerProblem ?? '', /^Another cluster was restored/);
  const { put } = bucket.requests;
  await fixture.sleep(30_000);
  cluster.kill(...[1, 2, 3].filter((id) => id !== (cluster.controller % 3) + 1));
  await fixture.sleep(30_000);
  assert.equal(bucket.requests.put, put);
});

scenario(
  'under a controller of release 0.2.0, the other brokers upload and show that they live',
  async (fixture) => {
    const { cluster } = fixture;
    await fill(fixture);
    const old = cluster.broker(cluster.controller);
    const other = (cluster.controller % 3) + 1;
    // That release has no heartbeats and no terms, and registers without their feature.
    old.tiered!.stop();
    const { controllerId, incarnationId, endPoints, features } = controllerIn(
      cluster.image.keyed,
      cluster.controller,
    )!;
    await old.cluster.controller.propose(
      'registerController',
      controllerRegistrationRequest({
        controllerId,
        incarnationId,
        listeners: endPoints,
        features: features.filter(({ name }) => name !== termFeature.name),
      }),
    );
    await held(fixture, [auto]);
    cluster.cutPower(other);
    await cluster.start([other]);
    await cluster.create('late', [other], tiered);
    await cluster.client.produce('late', ['a']);
    await cluster.until(() => cluster.log(other, 'late').localStartOffset === 1);
  },
);

scenario('after a disaster, one of two clusters that start at once restores by itself', async (fixture) => {
  const { cluster } = fixture;
  await fill(fixture);
  loseAll(fixture);
  const lostAt = cluster.nowMs;
  const both = [4, 5].map((id) => new SecondCluster(fixture, [auto], id));
  await cluster.until(() => both.some(({ broker }) => broker !== undefined));
  assert.ok(cluster.nowMs - lostAt < 100_000, `${cluster.nowMs - lostAt} ms`);
  await cluster.until(() => both.every(({ broker, isHeld }) => broker !== undefined || isHeld));
  const [winner, ...others] = both.filter(({ broker }) => broker !== undefined);
  assert.deepEqual([others.length, keysIn(fixture, 'points').length], [0, 2]);
  assert.deepEqual(await winner!.client.read(orders), fixture.values);
});

scenario('an outage of the bucket does not count as the silence of its owner', async (fixture) => {
  await fill(fixture);
  const holding = held(fixture, [auto]);
  await fixture.sleep(1_000);
  fixture.bucket.refuseFor(120_000);
  await holding;
});

scenario(
  'a point of an owner with another name needs a confirmation, and the restored cluster names its writer',
  async (fixture) => {
    const { cluster } = fixture;
    await fill(fixture);
    loseAll(fixture);
    const staging = [auto, 'caudal.remote.owner.name=staging/main'];
    const { reason, confirmation } = await held(fixture, staging);
    assert.match(reason, /prod\/main has written the restore point, and this cluster is staging\/main/);
    cluster.kill(4);
    const second = new SecondCluster(fixture, [...staging, confirmation]);
    await second.started;
    assert.equal(second.broker!.bucketStatus().restoredFrom?.writer, 'prod/main');
  },
  ({ cluster }) => cluster.settings.push('caudal.remote.owner.name=prod/main'),
);

/** From now on, the bucket has only what release 0.2.0 writes: no heartbeat, and no writer in a point. */
function hideSigns({ bucket }: TieredFixture): void {
  bucket.onRequest = (operation) => {
    for (const [key, bytes] of bucket.objects) {
      if (key.includes('/heartbeat')) bucket.objects.delete(key);
      const point = operation === 'list' && key.includes('/points/') ? decodePoint(bytes, crc32c) : undefined;
      if (point?.metadata.every(isAboutCluster) === false)
        bucket.objects.set(
          key,
          encodePoint({ ...point, metadata: point.metadata.filter(isAboutCluster) }, crc32c),
        );
    }
  };
}

scenario(
  'an owner without heartbeats counts as alive while it writes points, and as lost after one interval without',
  async (fixture) => {
    const { cluster } = fixture;
    await fill(fixture);
    hideSigns(fixture);
    await takePoint(fixture);
    await held(fixture, [auto]);
    cluster.kill(4);
    loseAll(fixture);
    const second = new SecondCluster(fixture, [auto]);
    await fixture.sleep(100_000);
    assert.match(second.reason, /writes no heartbeat.*caudal\.remote\.restore\.takeover=/);
    await second.started;
    assert.deepEqual(await second.client.read(orders), fixture.values);
  },
  ({ cluster }) => cluster.settings.push('caudal.remote.interval.ms=60000'),
);
