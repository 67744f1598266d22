// A server that ignores checksums stores the wrong bytes of an upload that has timed out, after the broker has repeated that upload.

import assert from 'node:assert/strict';
import { takeRestorePoint } from '../../../client/admin/restore-points.ts';
import { ObjectStoreError } from '../../../common/port/object-store.ts';
import { orders } from '../scenario/scripted-cluster.ts';
import { fill, takeOver } from './owner-fixture.ts';
import { keysIn, loseAll, restore, served, takePoint } from './restore-fixture.ts';
import { scenario, type TieredFixture } from './tiered-fixture.ts';

/** The next put whose key has this part times out. The returned function lets it take effect, with wrong bytes. */
function delayPut({ bucket }: TieredFixture, part: string): () => void {
  let delayed: string | undefined;
  bucket.onRequest = (operation, key) => {
    if (delayed !== undefined || operation !== 'put' || !key.includes(part)) return;
    delayed = key;
    throw new ObjectStoreError('unavailable', 'the put has timed out');
  };
  return () => {
    assert.ok(delayed !== undefined, 'no put was delayed');
    bucket.objects.set(delayed, new Uint8Array(bucket.objects.get(delayed)?.length ?? 1));
  };
}

const ignoringChecksums = ({ bucket }: TieredFixture): void => void (bucket.ignoresChecksums = true);

for (const [file, part] of Object.entries({
  copy: '/copies/',
  point: '/points/owner-',
  term: '/points/term-',
}))
  scenario(
    `a late put of a ${file} neither fails nor damages a restore point`,
    async (fixture) => {
      await fixture.cluster.create(orders, 1);
      await fixture.write(2);
      const arrive = delayPut(fixture, part);
      await takePoint(fixture);
      arrive();
      loseAll(fixture);
      await restore(fixture);
      assert.deepEqual(await served(fixture), fixture.values);
    },
    ignoringChecksums,
  );

scenario(
  'the next restore point deletes the copy that a late put has left',
  async (fixture) => {
    await fixture.cluster.create(orders, 1);
    await fixture.write(2);
    const arrive = delayPut(fixture, '/copies/');
    await takePoint(fixture);
    arrive();
    assert.equal(keysIn(fixture, 'copies').length, 2);
    await takePoint(fixture);
    await fixture.cluster.until(() => keysIn(fixture, 'copies').length === 1);
  },
  ignoringChecksums,
);

scenario(
  'a late put of the plan does not stop a restore',
  async (fixture) => {
    const { cluster, bucket } = fixture;
    await cluster.create(orders, 1);
    await fixture.write(2);
    await takePoint(fixture);
    loseAll(fixture);
    const arrive = delayPut(fixture, '/points/owner-');
    const delay = bucket.onRequest;
    bucket.onRequest = (operation, key) => {
      delay(operation, key);
      // The heartbeats begin after the plan is verified, and before a broker reads it.
      if (operation === 'put' && key.includes('heartbeat') && keysIn(fixture, 'points').length > 1) arrive();
    };
    await restore(fixture);
    assert.deepEqual(await served(fixture), fixture.values);
  },
  ignoringChecksums,
);

scenario(
  'a late put does not damage the point with which a cluster takes its bucket back',
  async (fixture) => {
    const { cluster, bucket, admin } = fixture;
    await fill(fixture);
    await takeOver(fixture);
    cluster.kill(4);
    const arrive = delayPut(fixture, '/points/owner-000002');
    const delay = bucket.onRequest;
    // The cluster is lost before it has written another point.
    bucket.onRequest = (operation, key) => {
      delay(operation, key);
      if (operation === 'put' && key.includes('/invalidations/'))
        throw new ObjectStoreError('denied', 'cut off');
    };
    await assert.rejects(takeRestorePoint(admin.client, true), /cut off/);
    loseAll(fixture);
    bucket.onRequest = () => {};
    arrive();
    await restore(fixture);
    assert.deepEqual(await served(fixture, 'plain'), ['a', 'b']);
  },
  ignoringChecksums,
);
