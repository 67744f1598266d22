/** Nothing that is created after a restore takes an object, an id or a leader epoch of the lost cluster for its own. */
import assert from 'node:assert/strict';
import { takeRestorePoint } from '../../../client/admin/restore-points.ts';
import { laneStart } from '../../../broker/core/partition/producer-lanes.ts';
import { FoldingTopic } from '../fold/folding-topic.ts';
import { orders } from '../scenario/scripted-cluster.ts';
import { exported } from './invalid-stage.ts';
import { clientOf, loseAll, restore, restoring, served, takePoint } from './restore-stage.ts';
import { scenario, tiered, type TieredStage } from './tiered-stage.ts';

const configs = { ...tiered, 'caudal.fold.grace.ms': 2_000 };
const keepMs = 100_000;

const named = (name: string, count: number): string[] =>
  Array.from({ length: count }, (_, at) => `${name}-${at}`);

/** Writes to the second partition, and resolves when its leader has the records only in the bucket. */
async function writeSecond(stage: TieredStage, values: readonly string[]): Promise<void> {
  const { cluster, client, bucket } = stage;
  await cluster.until(() => cluster.partitions().length === 2);
  await cluster.untilWhole();
  await stage.sleep(500);
  const { leader } = cluster.partitions()[1]!;
  // The leader then lists its objects when its log is longer than those of the lost cluster.
  bucket.refusal = 'throttled';
  for (const value of values)
    assert.equal(typeof (await client.write(leader, value, { partition: 1 })), 'number');
  bucket.heal();
  const log = cluster.log(leader, orders, 1);
  await cluster.until(() => log.localStartOffset === log.logEndOffset);
}

async function addSecond(stage: TieredStage, topic: FoldingTopic, values: readonly string[]): Promise<void> {
  assert.equal(await topic.askGrowth(2), 'NONE');
  await writeSecond(stage, values);
}

async function loseAndRestore(stage: TieredStage, number?: number): Promise<void> {
  loseAll(stage);
  await restore(stage, [1, 2, 3], number === undefined ? restoring : `${restoring}@${number}`);
  await stage.sleep(500);
}

for (const release of ['this release', 'a release that wrote no invalidations'] as const)
  scenario(
    `a partition that is added again after restores by ${release} serves only its own records`,
    async (stage) => {
      const { bucket } = stage;
      const topic = await FoldingTopic.create(stage, [[1, 2]], configs);
      const { number } = await takePoint(stage);
      await addSecond(stage, topic, named('first', 2));
      for (const [name, count] of Object.entries({ second: 3, third: 4 })) {
        await loseAndRestore(stage, number);
        if (release !== 'this release')
          for (const key of bucket.keys()) if (key.includes('/invalidations/')) bucket.objects.delete(key);
        await addSecond(stage, topic, named(name, count));
        assert.deepEqual(await served(stage, orders, 1), named(name, count));
      }
      assert.deepEqual(await exported(stage, orders, 1), [...named('first', 2), ...named('second', 3)]);
    },
  );

scenario(
  'a partition that was folded away at the point returns without the records of the lost cluster, which outlast its next fold',
  async (stage) => {
    const { cluster } = stage;
    const topic = await FoldingTopic.create(stage, [[1], [2]], configs);
    await topic.change(1, 'done');
    await takePoint(stage);
    await addSecond(stage, topic, named('lost', 2));
    const lostKeys = stage.keys;
    const sinceMs = cluster.nowMs;
    await loseAndRestore(stage);
    await addSecond(stage, topic, named('new', 3));
    assert.deepEqual(await served(stage, orders, 1), named('new', 3));
    await stage.admin.set('topic', 'retention.ms', 1_000);
    await topic.change(1, 'done');
    await cluster.until(() => stage.keys.length <= lostKeys.length);
    await stage.sleep(10_000);
    assert.deepEqual(await exported(stage, orders, 1), named('lost', 2));
    assert.ok(cluster.nowMs < sinceMs + keepMs);
  },
  ({ cluster }) =>
    void cluster.settings.push('log.segment.delete.delay.ms=2000', `caudal.remote.invalid.keep.ms=${keepMs}`),
);

scenario(
  'the newer point has its own records after a cluster from an older point has used the same offsets',
  async (stage) => {
    const topic = await FoldingTopic.create(stage, [[1, 2]], configs);
    const older = await takePoint(stage);
    await addSecond(stage, topic, named('first', 2));
    const newer = await takePoint(stage);
    await loseAndRestore(stage, older.number);
    await addSecond(stage, topic, named('second', 3));
    await loseAndRestore(stage, newer.number);
    assert.deepEqual(await served(stage, orders, 1), named('first', 2));
    assert.deepEqual(await exported(stage, orders, 1), named('second', 3));
  },
);

scenario(
  'an empty replica of a partition that was added again does not continue after the lost objects',
  async (stage) => {
    const { cluster } = stage;
    const topic = await FoldingTopic.create(stage, [[1]], {
      ...configs,
      'unclean.leader.election.enable': 'true',
    });
    await takePoint(stage);
    await addSecond(stage, topic, named('lost', 2));
    await loseAndRestore(stage);
    await addSecond(stage, topic, []);
    const { leader, leaderEpoch } = cluster.partitions()[1]!;
    cluster.erase(leader);
    await cluster.start([leader]);
    await cluster.until(() => (cluster.replica(leader, orders, 1).leader?.leaderEpoch ?? 0) > leaderEpoch);
    await writeSecond(stage, ['new']);
    assert.deepEqual(await served(stage, orders, 1), ['new']);
  },
);

scenario(
  'each restore of one point gives new lanes, producer ids, topic ids and point numbers',
  async (stage) => {
    const { cluster } = stage;
    const topic = await FoldingTopic.create(stage, [[1], [2]], configs);
    const { number } = await takePoint(stage);
    const used: string[] = [];
    for (let restores = 0; restores < 3; restores++) {
      if (restores > 0) await loseAndRestore(stage, number);
      await topic.change(1, 'drain');
      await cluster.create('later', 1);
      used.push(
        `lane ${laneStart(topic.fold!.id, 1)}`,
        `producer ${cluster.image.nextProducerId}`,
        `topic ${cluster.image.topics.visibleByName.get('later')!.id}`,
      );
      if (restores !== 1) used.push(`point ${(await takeRestorePoint(clientOf(stage).cluster)).number}`);
    }
    assert.deepEqual([...new Set(used)], used);
  },
);

scenario(
  'a log that an older release has begun at the leader epoch of lost objects keeps its own records',
  async (stage) => {
    const { cluster, bucket } = stage;
    const idOf = (): string => cluster.image.topics.visibleByName.get(orders)!.id;
    await takePoint(stage);
    await cluster.create(orders, [1], tiered);
    await stage.writeObjects(1, 1);
    const [lostKey] = stage.keys as [string];
    const lostId = idOf();
    await loseAndRestore(stage);
    // A new topic begins at epoch 0, as an added partition did in that release. It gets the lost object under its prefix.
    await stage.admin.client.retry(() => cluster.create(orders, [1], tiered));
    const key = lostKey.replace(lostId, idOf());
    bucket.objects.set(key, bucket.objects.get(lostKey)!);
    bucket.refusal = 'throttled';
    await stage.write(3);
    bucket.heal();
    await stage.sleep(40_000);
    await stage.assertWhole(1);
    assert.ok(cluster.warnings.includes('1: a partition cannot use the bucket'));
    bucket.objects.delete(key);
    await stage.untilRemote(1);
    await stage.assertWhole(1);
  },
);
