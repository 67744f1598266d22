// Restore points of a running cluster: when they are written, what they cost, and what is deleted.

import assert from 'node:assert/strict';
import { orders } from '../scenario/scripted-cluster.ts';
import { commit, committed, keysIn, loseAll, restore, served, takePoint } from './restore-stage.ts';
import { scenario, tiered } from './tiered-stage.ts';

scenario(
  'the controller writes a point in each interval, and keeps two with only their copies',
  async (stage) => {
    const { cluster, bucket } = stage;
    await cluster.create(orders, 1);
    await stage.admin.set('broker', 'caudal.remote.interval.ms', 5_000);
    for (let points = 0; points < 4; points++) {
      await stage.write(1);
      await stage.sleep(6_000);
    }
    const newest = (): number => cluster.broker(1).bucketStatus().restorePoint!.time;
    const before = newest();
    cluster.kill(1);
    await cluster.until(() => stage.leader > 1);
    await stage.untilLeads(stage.leader);
    await stage.write(1);
    await cluster.until(
      () => (cluster.brokers.get(cluster.controller)?.bucketStatus().restorePoint?.time ?? 0) > before,
    );
    await stage.sleep(12_000);
    await cluster.until(() => keysIn(stage, 'points').length === 2);
    await stage.sleep(500);
    assert.equal(keysIn(stage, 'copies').length, 1, bucket.keys().join('\n'));
    const follower = [2, 3].find((id) => id !== cluster.controller)!;
    assert.equal(cluster.broker(follower).bucketStatus().restorePoint, null);
  },
);

scenario(
  'a point makes no request for idle partitions, and copies only new records of a large log',
  async (stage) => {
    const { cluster, bucket } = stage;
    await cluster.create(orders, 20);
    await cluster.create('old', 1, tiered);
    await cluster.client.produce('old', ['a']);
    await stage.write(3, 500_000);
    assert.equal((await takePoint(stage)).failedPartitions, 0);
    await stage.sleep(2_000);
    const keys: string[] = [];
    bucket.onRequest = (operation, key) =>
      void (/\/(points|copies|invalidations)\/$|\/points\//.test(key) || keys.push(`${operation} ${key}`));
    await takePoint(stage);
    assert.deepEqual(keys, []);
    await stage.write(1);
    await takePoint(stage);
    assert.equal(keys.length, 1);
    assert.match(keys[0]!, /^put .*\/copies\/.*-3-4-\w{8}$/);
  },
);

scenario(
  'a point that is asked for during an outage fails with the reason, and the next one works',
  async (stage) => {
    await stage.cluster.create(orders, 1);
    await stage.write(2);
    await takePoint(stage);
    stage.bucket.refusal = 'credentials';
    await assert.rejects(takePoint(stage), { name: 'ApiError', message: /answers credentials/ });
    stage.bucket.heal();
    assert.equal((await takePoint(stage)).failedPartitions, 0);
  },
);

scenario('a copy that others have removed is written again by the next point', async (stage) => {
  await stage.cluster.create(orders, 1);
  await stage.write(2);
  await takePoint(stage);
  for (const key of keysIn(stage, 'copies')) stage.bucket.objects.delete(key);
  await takePoint(stage);
  loseAll(stage);
  await restore(stage);
  assert.deepEqual(await served(stage), stage.values);
});

scenario(
  'a partition without a leader counts as failed, and keeps its records of the last point',
  async (stage) => {
    const { cluster } = stage;
    await cluster.create(orders, [1, 2]);
    await cluster.create('lonely', [3]);
    await cluster.client.produce('lonely', ['saved']);
    await takePoint(stage);
    await takePoint(stage);
    await cluster.client.produce('lonely', ['lost']);
    await stage.write(2);
    cluster.erase(3);
    assert.equal((await takePoint(stage)).failedPartitions, 1);
    assert.equal((await takePoint(stage)).failedPartitions, 1);
    await stage.sleep(1_000);
    assert.deepEqual(
      keysIn(stage, 'points').map((key) => key.at(-1)),
      ['0', '0', '1'],
    );
    loseAll(stage);
    await restore(stage);
    assert.deepEqual([await served(stage, 'lonely'), await served(stage)], [['saved'], stage.values]);
    assert.ok(cluster.warnings.some((line) => line.includes('a partition is older than the restore point')));
  },
);

scenario(
  'after a power cut at any request of a point, the newest point has no group ahead of its records',
  async (stage) => {
    const { cluster, bucket } = stage;
    await cluster.create(orders, 1);
    for (let cutAt = 1, isWhole = false; !isWhole; cutAt++) {
      await stage.untilLeads(stage.leader);
      await stage.write(1);
      await commit(stage, stage.values.length);
      await takePoint(stage);
      const saved = stage.values.length;
      await stage.write(1);
      await commit(stage, stage.values.length);
      await stage.sleep(1_000);
      let requests = 0;
      bucket.onRequest = (operation) => void (operation !== 'list' && operation !== 'get' && requests++);
      await stage.admin.set('broker', 'caudal.remote.interval.ms', 1_000);
      const number = keysIn(stage, 'points').at(-1);
      await cluster.until(() => requests >= cutAt);
      isWhole = keysIn(stage, 'points').at(-1) !== number;
      loseAll(stage);
      await restore(stage);
      await stage.admin.set('broker', 'caudal.remote.interval.ms', 900_000);
      const values = await served(stage);
      assert.deepEqual(values, stage.values.slice(0, isWhole ? saved + 1 : saved));
      assert.equal(await committed(stage), values.length);
      stage.values.length = values.length;
    }
  },
);

scenario('a group that commits during a point is not ahead of its records', async (stage) => {
  const { cluster, bucket } = stage;
  await cluster.create(orders, 1);
  await stage.write(1);
  await commit(stage, 1);
  bucket.latencyMs = 500;
  const point = { isWritten: false };
  cluster.world.watch(takePoint(stage).then(() => (point.isWritten = true)));
  while (!point.isWritten) {
    await stage.write(1);
    await commit(stage, stage.values.length);
    await stage.sleep(20);
  }
  loseAll(stage);
  await restore(stage);
  const values = await served(stage);
  const offset = (await committed(stage))!;
  assert.ok(offset > 1 && offset < values.length, `offset ${offset}, ${values.length} records`);
});

scenario('a point that cannot be read for a moment keeps its copies', async (stage) => {
  const { cluster, bucket } = stage;
  await cluster.create(orders, 1);
  await stage.write(1);
  const { number } = await takePoint(stage);
  const [key] = keysIn(stage, 'points');
  bucket.flipBit(key!, 20);
  await stage.write(1);
  await takePoint(stage);
  await stage.sleep(2_000);
  bucket.flipBit(key!, 20);
  loseAll(stage);
  await restore(stage, [1, 2, 3], `caudal.remote.restore=latest@${number}`);
  assert.deepEqual(await served(stage), stage.values.slice(0, 1));
});

scenario('a restore goes on after one refusal that follows a burst of temporary errors', async (stage) => {
  const { cluster, bucket } = stage;
  await cluster.create(orders, 1);
  await stage.write(1);
  await takePoint(stage);
  loseAll(stage);
  const before = bucket.requests.list;
  bucket.refusal = 'throttled';
  const restored = restore(stage);
  await cluster.until(() => bucket.requests.list >= before + 4);
  bucket.refusal = 'denied';
  await cluster.until(() => bucket.requests.list >= before + 5);
  bucket.heal();
  await restored;
  assert.deepEqual(await served(stage), stage.values);
});
