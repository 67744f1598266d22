// A cluster that starts with the URL of another bucket must not put its only copies there.

import assert from 'node:assert/strict';
import { takeRestorePoint } from '../../../client/admin/restore-points.ts';
import { orders } from '../scenario/scripted-cluster.ts';
import { takePoint } from './restore-stage.ts';
import { scenario, tiered, type TieredStage } from './tiered-stage.ts';

/** Restarts the cluster with a bucket that has these objects. Returns those of the former bucket. */
async function restartWith(
  stage: TieredStage,
  objects: ReadonlyMap<string, Uint8Array>,
): Promise<Map<string, Uint8Array>> {
  const { cluster, bucket } = stage;
  const ids = [...cluster.brokers.keys()];
  await Promise.all(ids.map((id) => cluster.stop(id)));
  const former = new Map(bucket.objects);
  bucket.objects.clear();
  for (const [key, bytes] of objects) bucket.objects.set(key, bytes);
  await cluster.startAll();
  await stage.untilLeads(1);
  return former;
}

async function startInEmptyBucket(stage: TieredStage): Promise<Map<string, Uint8Array>> {
  await stage.cluster.create(orders, [1], tiered);
  await stage.writeObjects(2, 1);
  await takePoint(stage);
  const right = await restartWith(stage, new Map());
  await stage.cluster.until(() => stage.problem() === 'wrong-bucket');
  await stage.write(3);
  return right;
}

scenario(
  'a bucket without the last point gets no object, and the right one has all records',
  async (stage) => {
    const right = await startInEmptyBucket(stage);
    await stage.sleep(60_000);
    await assert.rejects(takePoint(stage), { name: 'ApiError', message: /lacks the restore point/ });
    assert.deepEqual(stage.bucket.keys(), []);
    await restartWith(stage, right);
    await stage.untilRemote(1);
    await stage.assertWhole();
    assert.equal(stage.problem(), undefined);
  },
);

scenario('an adopted bucket gets uploads, and its points fail while it lacks old records', async (stage) => {
  await startInEmptyBucket(stage);
  assert.equal((await takeRestorePoint(stage.admin.client, true)).failedPartitions, 1);
  await stage.untilRemote(1);
  assert.equal(stage.problem(), 'damaged');
  await stage.deleteBefore(4);
  assert.equal((await takePoint(stage)).failedPartitions, 0);
  await stage.assertWhole(1, 4);
});
