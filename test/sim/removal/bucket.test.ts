/** A replica that continues after the objects keeps the records of its disk that no object has. */
import assert from 'node:assert/strict';
import { startLeaderless } from '../remote/election-fixture.ts';
import { scenario, tiered } from '../remote/tiered-fixture.ts';
import { orders } from '../scenario/scripted-cluster.ts';
import { keptOn } from './kept-values.ts';

const configs = { ...tiered, 'min.insync.replicas': '1' };

scenario(
  'an elected replica keeps the records that differ from the objects, and no others',
  async (fixture) => {
    const { cluster, admin, client, bucket } = fixture;
    await cluster.create(orders, [3, 2], configs);
    bucket.refusal = 'throttled';
    await fixture.write(2);
    await cluster.stop(2);
    for (const value of ['lost1', 'lost2']) await client.write(3, value);
    cluster.kill(3);
    bucket.heal();
    await startLeaderless(fixture, 2);
    await admin.client.retry(() => admin.elect('unclean'));
    await fixture.untilLeads(2);
    await fixture.writeObjects(2, 2);
    cluster.kill(2);
    await startLeaderless(fixture, 3);
    await admin.client.retry(() => admin.elect('unclean'));
    await fixture.untilLeads(3);
    await fixture.assertWhole(3);
    assert.deepEqual(await keptOn(cluster, 3), ['unclean-election: lost1,lost2']);
  },
);

for (const isMissing of [false, true])
  scenario(
    `a follower that skips to the end of the objects keeps ${isMissing ? 'the records of a missing object' : 'nothing'}`,
    async (fixture) => {
      const { cluster, bucket } = fixture;
      await cluster.create(orders, [2, 3], configs);
      await fixture.write(2);
      await cluster.stop(3);
      await fixture.untilRemote(2);
      const [first] = fixture.keys;
      await fixture.writeObjects(2, 2);
      if (isMissing) bucket.objects.delete(first!);
      await cluster.stop(2);
      await cluster.start([2]);
      await cluster.until(() => cluster.replica(2).leader?.uploadedTags !== undefined);
      await cluster.start([3]);
      await cluster.untilWhole();
      assert.deepEqual(await keptOn(cluster, 3), isMissing ? ['missing-object: value-0,value-1'] : []);
    },
  );

for (const uploads of [true, false])
  scenario(
    `a follower of a topic that ${uploads ? 'still' : 'no longer'} uploads keeps its records if all objects are lost`,
    async (fixture) => {
      const { cluster, admin, bucket } = fixture;
      await cluster.create(orders, [2, 3], configs);
      await fixture.write(2);
      await cluster.stop(3);
      await fixture.writeObjects(2, 2);
      await admin.set('topic', 'local.retention.ms', -2);
      if (!uploads) await admin.set('topic', 'remote.log.copy.disable', 'true');
      for (const key of fixture.keys) bucket.objects.delete(key);
      await cluster.stop(2);
      await cluster.start([2]);
      await cluster.until(() =>
        cluster.warnings.some((line) => line.includes('records are missing in the bucket')),
      );
      await cluster.start([3]);
      await cluster.untilWhole();
      assert.deepEqual(await keptOn(cluster, 3), ['missing-object: value-0,value-1']);
    },
  );

for (const hasListed of [true, false])
  scenario(
    `in an outage, a follower keeps ${hasListed ? 'nothing if its leader has' : 'its records if its leader has not'} listed the objects`,
    async (fixture) => {
      const { cluster, bucket } = fixture;
      await cluster.create(orders, [2, 3], configs);
      await fixture.write(2);
      await cluster.stop(3);
      await fixture.writeObjects(2, 2);
      bucket.refusal = 'throttled';
      if (!hasListed) {
        bucket.objects.delete(fixture.keys[0]!);
        await cluster.stop(2);
        await cluster.start([2]);
      }
      await cluster.start([3]);
      await cluster.untilWhole();
      assert.deepEqual(await keptOn(cluster, 3), hasListed ? [] : ['missing-object: value-0,value-1']);
    },
  );
