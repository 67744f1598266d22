// A cluster that starts with the URL of another bucket must not put its only copies there.

import assert from 'node:assert/strict';
import { takeRestorePoint } from '../../../client/admin/restore-points.ts';
import { orders } from '../scenario/scripted-cluster.ts';
import { takePoint } from './restore-fixture.ts';
import { scenario, tiered, type TieredFixture } from './tiered-fixture.ts';

/** Restarts the cluster with a bucket that has these objects. Returns those of the former bucket. */
async function restartWith(
  fixture: TieredFixture,
  objects: ReadonlyMap<string, Uint8Array>,
): Promise<Map<string, Uint8Array>> {
  const { cluster, bucket } = fixture;
  const ids = [...cluster.brokers.keys()];
  await Promise.all(ids.map((id) => cluster.stop(id)));
  const former = new Map(bucket.objects);
  bucket.objects.clear();
  for (const [key, bytes] of objects) bucket.objects.set(key, bytes);
  await cluster.startAll();
  await fixture.untilLeads(1);
  return former;
}

async function startInEmptyBucket(fixture: TieredFixture): Promise<Map<string, Uint8Array>> {
  await fixture.cluster.create(orders, [1], tiered);
  await fixture.writeObjects(2, 1);
  await takePoint(fixture);
  const right = await restartWith(fixture, new Map());
  await fixture.cluster.until(() => fixture.problem() === 'wrong-bucket');
  await fixture.write(3);
  return right;
}

scenario(
  'a bucket without the last point gets no object, and the right one has all records',
  async (fixture) => {
    const right = await startInEmptyBucket(fixture);
    await fixture.sleep(60_000);
    await assert.rejects(takePoint(fixture), { name: 'ApiError', message: /lacks the restore point/ });
    assert.deepEqual(fixture.bucket.keys(), []);
    await restartWith(fixture, right);
    await fixture.untilRemote(1);
    await fixture.assertWhole();
    assert.equal(fixture.problem(), undefined);
  },
);

scenario(
  'an adopted bucket gets uploads, and its points fail while it lacks old records',
  async (fixture) => {
    await startInEmptyBucket(fixture);
    assert.equal((await takeRestorePoint(fixture.admin.client, true)).failedPartitions, 1);
    await fixture.untilRemote(1);
    assert.equal(fixture.problem(), 'damaged');
    await fixture.deleteBefore(4);
    assert.equal((await takePoint(fixture)).failedPartitions, 0);
    await fixture.assertWhole(1, 4);
  },
);
