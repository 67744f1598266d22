/** Nothing that is created after a restore takes an object, an id or a leader epoch of the lost cluster for its own. */
import assert from 'node:assert/strict';
import { takeRestorePoint } from '../../../client/admin/restore-points.ts';
import { laneStart } from '../../../broker/features/folds/rules/producer-lanes.ts';
import { FoldingTopic } from '../fold/folding-topic.ts';
import { orders } from '../scenario/scripted-cluster.ts';
import { exported } from './invalid-fixture.ts';
import { clientOf, loseAll, restore, restoring, served, takePoint } from './restore-fixture.ts';
import { scenario, tiered, type TieredFixture } from './tiered-fixture.ts';

const configs = { ...tiered, 'caudal.fold.grace.ms': 2_000 };
const keepMs = 100_000;

const named = (name: string, count: number): string[] =>
  Array.from({ length: count }, (_, at) => `${name}-${at}`);

/** Writes to the second partition, and resolves when its leader has the records only in the bucket. */
async function writeSecond(fixture: TieredFixture, values: readonly string[]): Promise<void> {
  const { cluster, client, bucket } = fixture;
  await cluster.until(() => cluster.partitions().length === 2);
  await cluster.untilWhole();
  await fixture.sleep(500);
  const { leader } = cluster.partitions()[1]!;
  // The leader then lists its objects when its log is longer than those of the lost cluster.
  bucket.refusal = 'throttled';
  for (const value of values)
    assert.equal(typeof (await client.write(leader, value, { partition: 1 })), 'number');
  bucket.heal();
  const log = cluster.log(leader, orders, 1);
  await cluster.until(() => log.localStartOffset === log.logEndOffset);
}

async function addSecond(
  fixture: TieredFixture,
  topic: FoldingTopic,
  values: readonly string[],
): Promise<void> {
  assert.equal(await topic.askGrowth(2), 'NONE');
  await writeSecond(fixture, values);
}

async function loseAndRestore(fixture: TieredFixture, number?: number): Promise<void> {
  loseAll(fixture);
  await restore(fixture, [1, 2, 3], number === undefined ? restoring : `${restoring}@${number}`);
  await fixture.sleep(500);
}

for (const release of ['this release', 'a release that wrote no invalidations'] as const)
  scenario(
    `a partition that is added again after restores by ${release} serves only its own records`,
    async (fixture) => {
      const { bucket } = fixture;
      const topic = await FoldingTopic.create(fixture, [[1, 2]], configs);
      const { number } = await takePoint(fixture);
      await addSecond(fixture, topic, named('first', 2));
      for (const [name, count] of Object.entries({ second: 3, third: 4 })) {
        await loseAndRestore(fixture, number);
        if (release !== 'this release')
          for (const key of bucket.keys()) if (key.includes('/invalidations/')) bucket.objects.delete(key);
        await addSecond(fixture, topic, named(name, count));
        assert.deepEqual(await served(fixture, orders, 1), named(name, count));
      }
      assert.deepEqual(await exported(fixture, orders, 1), [...named('first', 2), ...named('second', 3)]);
    },
  );

scenario(
  'a partition that was folded away at the point returns without the records of the lost cluster, which outlast its next fold',
  async (fixture) => {
    const { cluster } = fixture;
    const topic = await FoldingTopic.create(fixture, [[1], [2]], configs);
    await topic.change(1, 'done');
    await takePoint(fixture);
    await addSecond(fixture, topic, named('lost', 2));
    const lostKeys = fixture.keys;
    const sinceMs = cluster.nowMs;
    await loseAndRestore(fixture);
    await addSecond(fixture, topic, named('new', 3));
    assert.deepEqual(await served(fixture, orders, 1), named('new', 3));
    await fixture.admin.set('topic', 'retention.ms', 1_000);
    await topic.change(1, 'done');
    await cluster.until(() => fixture.keys.length <= lostKeys.length);
    await fixture.sleep(10_000);
    assert.deepEqual(await exported(fixture, orders, 1), named('lost', 2));
    assert.ok(cluster.nowMs < sinceMs + keepMs);
  },
  ({ cluster }) =>
    void cluster.settings.push('log.segment.delete.delay.ms=2000', `caudal.remote.invalid.keep.ms=${keepMs}`),
);

scenario(
  'the newer point has its own records after a cluster from an older point has used the same offsets',
  async (fixture) => {
    const topic = await FoldingTopic.create(fixture, [[1, 2]], configs);
    const older = await takePoint(fixture);
    await addSecond(fixture, topic, named('first', 2));
    const newer = await takePoint(fixture);
    await loseAndRestore(fixture, older.number);
    await addSecond(fixture, topic, named('second', 3));
    await loseAndRestore(fixture, newer.number);
    assert.deepEqual(await served(fixture, orders, 1), named('first', 2));
    assert.deepEqual(await exported(fixture, orders, 1), named('second', 3));
  },
);

scenario(
  'an empty replica of a partition that was added again does not continue after the lost objects',
  async (fixture) => {
    const { cluster } = fixture;
    const topic = await FoldingTopic.create(fixture, [[1]], {
      ...configs,
      'unclean.leader.election.enable': 'true',
    });
    await takePoint(fixture);
    await addSecond(fixture, topic, named('lost', 2));
    await loseAndRestore(fixture);
    await addSecond(fixture, topic, []);
    const { leader, leaderEpoch } = cluster.partitions()[1]!;
    await cluster.until(() => cluster.voters.length === 3);
    await fixture.sleep(1_000);
    cluster.erase(leader);
    await cluster.start([leader]);
    await cluster.until(() => (cluster.replica(leader, orders, 1).leader?.leaderEpoch ?? 0) > leaderEpoch);
    await writeSecond(fixture, ['new']);
    assert.deepEqual(await served(fixture, orders, 1), ['new']);
  },
);

scenario(
  'each restore of one point gives new lanes, producer ids, topic ids and point numbers',
  async (fixture) => {
    const { cluster } = fixture;
    const topic = await FoldingTopic.create(fixture, [[1], [2]], configs);
    const { number } = await takePoint(fixture);
    const used: string[] = [];
    for (let restores = 0; restores < 3; restores++) {
      if (restores > 0) await loseAndRestore(fixture, number);
      await topic.change(1, 'drain');
      await cluster.create('later', 1);
      used.push(
        `lane ${laneStart(topic.fold!.id, 1)}`,
        `producer ${cluster.image.nextProducerId}`,
        `topic ${cluster.image.topics.visibleByName.get('later')!.id}`,
      );
      if (restores !== 1) used.push(`point ${(await takeRestorePoint(clientOf(fixture).cluster)).number}`);
    }
    assert.deepEqual([...new Set(used)], used);
  },
);

scenario(
  'a log that an older release has begun at the leader epoch of lost objects keeps its own records',
  async (fixture) => {
    const { cluster, bucket } = fixture;
    const idOf = (): string => cluster.image.topics.visibleByName.get(orders)!.id;
    await takePoint(fixture);
    await cluster.create(orders, [1], tiered);
    await fixture.writeObjects(1, 1);
    const [lostKey] = fixture.keys as [string];
    const lostId = idOf();
    await loseAndRestore(fixture);
    // A new topic begins at epoch 0, as an added partition did in that release. It gets the lost object under its prefix.
    await fixture.admin.client.retry(() => cluster.create(orders, [1], tiered));
    const key = lostKey.replace(lostId, idOf());
    bucket.objects.set(key, bucket.objects.get(lostKey)!);
    bucket.refusal = 'throttled';
    await fixture.write(3);
    bucket.heal();
    await fixture.sleep(40_000);
    await fixture.assertWhole(1);
    assert.ok(cluster.warnings.includes('1: a partition cannot use the bucket'));
    bucket.objects.delete(key);
    await fixture.untilRemote(1);
    await fixture.assertWhole(1);
  },
);

for (const [log, start] of [
  ['starts after them', 2],
  ['is empty', 3],
] as const)
  scenario(`a restore keeps the records of another history, although its own log ${log}`, async (fixture) => {
    await fixture.cluster.create(orders, [1, 2], {});
    const older = await takePoint(fixture);
    await fixture.write(3);
    await fixture.deleteBefore(start);
    const newer = await takePoint(fixture);
    await loseAndRestore(fixture, older.number);
    const client = clientOf(fixture);
    await client.produce(orders, ['other']);
    await takeRestorePoint(client.cluster);
    await loseAndRestore(fixture, newer.number);
    assert.deepEqual(await exported(fixture), ['other']);
  });

scenario('a restore does not extend a log by a last upload whose records are damaged', async (fixture) => {
  await fixture.cluster.create(orders, [1, 2], tiered);
  await takePoint(fixture);
  await fixture.writeObjects(2, 1, 2);
  loseAll(fixture);
  fixture.bucket.flipBit(fixture.keys.at(-1)!, 70);
  await restore(fixture);
  assert.equal(fixture.cluster.log(fixture.leader).logEndOffset, 2);
  assert.deepEqual(await served(fixture), fixture.values.slice(0, 2));
});
