// A cluster never destroys at once what another owner has written, and one command gives a bucket back.

import assert from 'node:assert/strict';
import { createTopics, deleteTopics } from '../../../client/admin/admin.ts';
import { alterConfigs } from '../../../client/admin/configs.ts';
import { takeRestorePoint } from '../../../client/admin/restore-points.ts';
import { orders } from '../scenario/scripted-cluster.ts';
import { exported, invalidObjects } from './invalid-fixture.ts';
import { auto, fill, SecondCluster, takeOver } from './owner-fixture.ts';
import { clientOf, keysIn, loseAll, restore, takePoint } from './restore-fixture.ts';
import { scenario, tiered, type TieredFixture } from './tiered-fixture.ts';

const periodMs = 150_000;
const prepare = ({ cluster }: TieredFixture): unknown =>
  cluster.settings.push(
    `caudal.kept.records.ms=${periodMs}`,
    'caudal.remote.interval.ms=20000',
    'caudal.remote.heartbeat.ms=2000',
    'caudal.remote.deleted.topics.ms=0',
    'log.segment.delete.delay.ms=1000',
  );

const setRetention = ({ client }: SecondCluster, name: string): Promise<unknown> =>
  alterConfigs(
    client.cluster,
    { type: 'topic', name },
    { set: new Map([['retention.ms', '1000']]), remove: [] },
  );

const removals: Record<string, (second: SecondCluster, topic: string) => Promise<unknown>> = {
  DeleteRecords: (second, topic) => second.empty(topic),
  'a shorter retention': setRetention,
  'a purge': ({ client }, topic) => deleteTopics(client.cluster, [topic]),
};

for (const [name, remove] of Object.entries(removals))
  scenario(
    `after ${name}, inherited objects and copies stay and can be exported, until their period ends`,
    async (fixture) => {
      await fill(fixture);
      const [point] = keysIn(fixture, 'points');
      const second = await takeOver(fixture);
      for (const topic of [orders, 'plain']) await remove(second, topic);
      await fixture.sleep(60_000);
      assert.equal(fixture.keys.length, 2, 'the objects of the first cluster are deleted');
      await fixture.assertWhole();
      fixture.cluster.kill(1, 2, 3);
      assert.deepEqual(
        [await exported(fixture), await exported(fixture, 'plain')],
        [fixture.values, ['a', 'b']],
      );
      assert.deepEqual(
        (await invalidObjects(fixture)).map(({ reason }) => reason),
        ['other-owner', 'other-owner'],
      );
      assert.ok(keysIn(fixture, 'points').includes(point!));
      const rest = (): number => fixture.keys.length + keysIn(fixture, 'copies').length;
      await fixture.sleep(periodMs - 90_000);
      assert.equal(rest(), 3);
      await fixture.cluster.until(() => rest() === 0);
      assert.ok(!keysIn(fixture, 'points').includes(point!));
    },
    prepare,
  );

scenario(
  'a shorter default retention of the second cluster destroys no inherited object',
  async (fixture) => {
    await fill(fixture);
    await takeOver(fixture, ['log.retention.ms=1000']);
    await fixture.sleep(30_000);
    await fixture.assertWhole();
    assert.deepEqual(await exported(fixture), fixture.values);
  },
  prepare,
);

for (const [name, value] of Object.entries({ 'retention.ms': '60000', 'retention.bytes': '5000' }))
  scenario(
    `inherited objects that the unchanged ${name} expires are deleted, and never listed`,
    async (fixture) => {
      const { cluster, bucket } = fixture;
      await fill(fixture, { [name]: value });
      const inherited = fixture.keys;
      loseAll(fixture);
      const second = new SecondCluster(fixture, [auto]);
      await second.started;
      await second.client.produce(orders, ['x'.repeat(6_000)]);
      await cluster.until(() => inherited.every((key) => !bucket.objects.has(key)));
      assert.ok(cluster.nowMs < periodMs);
      assert.deepEqual(await invalidObjects(fixture), []);
    },
    prepare,
  );

scenario(
  'one command gives the bucket back, keeps the records of both clusters, and a restore brings back the first',
  async (fixture) => {
    const { cluster, admin } = fixture;
    await fill(fixture);
    const second = await takeOver(fixture);
    await second.empty();
    await second.client.produce(orders, ['of the copy']);
    await second.client.produce('plain', ['plain of the copy']);
    for (const [name, configs] of Object.entries({ 'its-tiered': tiered, 'its-plain': {} })) {
      const topic = {
        name,
        partitions: 1,
        replicationFactor: 1,
        configs: new Map(Object.entries<string>(configs)),
      };
      await createTopics(second.client.cluster, [topic]);
      await second.client.produce(name, [name]);
    }
    await takeRestorePoint(second.client.cluster);
    await fixture.sleep(15_000);
    assert.deepEqual(await exported(fixture), fixture.values);
    await fixture.write(3);
    await cluster.client.produce('plain', ['c']);
    await cluster.create('later', 1, tiered);
    await cluster.client.produce('later', ['d']);
    await fixture.sleep(40_000);
    await assert.rejects(takePoint(fixture), { name: /Error$/, message: /Another cluster was restored/ });
    assert.equal((await takeRestorePoint(admin.client, true)).failedPartitions, 0);
    const listed = async (): Promise<string[][]> => [
      await exported(fixture),
      await exported(fixture, 'plain'),
      await exported(fixture, 'later'),
      await exported(fixture, 'its-tiered'),
      await exported(fixture, 'its-plain'),
    ];
    const ofCopy = [['of the copy'], ['plain of the copy'], [], ['its-tiered'], ['its-plain']];
    assert.deepEqual(await listed(), ofCopy);
    await fixture.sleep(30_000);
    assert.equal(second.broker!.bucketStatus().problem?.reason, 'superseded');
    assert.deepEqual(
      [1, 2, 3].map((id) => fixture.problem(id)),
      [undefined, undefined, undefined],
    );
    await fixture.writeObjects(1, 1, 2, 3);
    for (let points = 0; points < 3; points++) await takePoint(fixture);
    await fixture.assertWhole();
    assert.deepEqual(await listed(), ofCopy);
    loseAll(fixture);
    await restore(fixture);
    await fixture.untilLeads(fixture.leader);
    await fixture.assertWhole();
    const client = clientOf(fixture);
    assert.deepEqual([await client.read('plain'), await client.read('later')], [['a', 'b', 'c'], ['d']]);
    assert.deepEqual(await listed(), ofCopy);
  },
  prepare,
);

scenario(
  'a cluster takes its bucket back after the other one has deleted its points',
  async (fixture) => {
    const { cluster, admin } = fixture;
    await fill(fixture);
    const second = await takeOver(fixture);
    const own = keysIn(fixture, 'points').slice(0, -1);
    await second.client.produce('plain', ['of the copy']);
    // An upload before the first cluster notices the takeover would end with the short period of this story.
    await cluster.until(() => fixture.problem() === 'superseded');
    await fixture.write(2);
    await cluster.until(() => own.every((key) => !keysIn(fixture, 'points').includes(key)));
    assert.equal((await takeRestorePoint(admin.client, true)).failedPartitions, 0);
    assert.deepEqual(await exported(fixture, 'plain'), ['of the copy']);
    cluster.kill(4);
    loseAll(fixture);
    await restore(fixture);
    await fixture.untilLeads(fixture.leader);
    await fixture.assertWhole();
    assert.deepEqual(await clientOf(fixture).read('plain'), ['a', 'b']);
  },
  (fixture) => {
    prepare(fixture);
    fixture.cluster.settings.push('caudal.kept.records.ms=30000');
  },
);
