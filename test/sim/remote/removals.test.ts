/** The objects of purged topics and of folded partitions are deleted, and no others. */
import assert from 'node:assert/strict';
import { after, before } from 'node:test';
import { removalsIn } from '../../../broker/core/metadata/feature-records/removals.ts';
import { bucketLimits } from '../../../broker/limits.ts';
import { purgeTopic, undeleteTopic } from '../../../client/admin/deleted-topics.ts';
import { fetchFoldedApi } from '../../../common/protocol/generated/fetch-folded.ts';
import { FoldingTopic } from '../fold/folding-topic.ts';
import { assertWithin } from '../scenario/scenario.ts';
import { orders } from '../scenario/scripted-cluster.ts';
import { confirmation, loseAll, peersOf, restore, restoring, served, takePoint } from './restore-fixture.ts';
import { compactByRestart } from './compacted-by-default.ts';
import { scenario, tiered, type TieredFixture } from './tiered-fixture.ts';

const { lateRequestMs } = bucketLimits;
before(() => void Object.assign(bucketLimits, { lateRequestMs: 15_000 }));
after(() => void Object.assign(bucketLimits, { lateRequestMs }));

const soon = ({ cluster }: TieredFixture): void =>
  void cluster.settings.push('log.segment.delete.delay.ms=2000');
const idOf = ({ cluster }: TieredFixture): string => cluster.image.topics.visibleByName.get(orders)!.id;
const notes = ({ cluster }: TieredFixture): number => removalsIn(cluster.image).size;
const keysOf = (fixture: TieredFixture, id: string, partition: number | '' = ''): string[] =>
  fixture.keys.filter((key) => key.split('/')[1] === id && key.split('/')[2]!.startsWith(String(partition)));

/** Returns a function that puts the object again, as a late request does. */
function latePut({ bucket }: TieredFixture, key: string): () => void {
  const bytes = bucket.objects.get(key)!;
  return () => void bucket.objects.set(key, bytes);
}

async function untilRemote({ cluster }: TieredFixture, id: number, partition: number): Promise<void> {
  const log = cluster.log(id, orders, partition);
  await cluster.until(() => log.localStartOffset === log.logEndOffset);
}

scenario(
  'the objects of a deleted topic go after an outage and a power cut of all nodes, and so does a late put',
  async (fixture) => {
    const { cluster, bucket, admin } = fixture;
    await cluster.create(orders, [1, 2], tiered);
    await fixture.writeObjects(2, 1);
    const old = idOf(fixture);
    const putAgain = latePut(fixture, keysOf(fixture, old)[0]!);
    bucket.refusal = 'unavailable';
    await admin.deleteTopic();
    await fixture.sleep(8_000);
    cluster.cutPower(1, 2, 3);
    bucket.heal();
    bucket.faults.shortPage = 0.5;
    await cluster.startAll();
    await cluster.until(() => keysOf(fixture, old).length === 0);
    await admin.client.retry(() => cluster.create(orders, [1, 2], tiered));
    await fixture.writeObjects(1, 1);
    putAgain();
    const { controller } = cluster;
    cluster.kill(controller);
    await cluster.until(() => cluster.controller > 0);
    await cluster.start([controller]);
    await cluster.until(() => keysOf(fixture, old).length === 0);
    await fixture.sleep(5_000);
    putAgain();
    await cluster.until(() => notes(fixture) === 0);
    assert.deepEqual([keysOf(fixture, old), keysOf(fixture, idOf(fixture)).length], [[], 1]);
    assert.deepEqual(await fixture.read(), fixture.values.slice(0, 2));
  },
  soon,
);

scenario(
  'an undeleted topic has all its records, and only a purge deletes its objects',
  async (fixture) => {
    const { cluster, admin } = fixture;
    await admin.set('broker', 'caudal.topic.undelete.ms', 3_600_000);
    await cluster.create(orders, [1, 2], tiered);
    await fixture.writeObjects(2, 1, 2);
    await fixture.write(1);
    const id = idOf(fixture);
    await admin.deleteTopic();
    await cluster.stop(1);
    await cluster.start([1]);
    await fixture.sleep(20_000);
    assert.ok(!cluster.warnings.some((line) => line.includes('unknown topics')));
    await admin.client.retry(() => undeleteTopic(admin.client, id, orders));
    await cluster.untilWhole();
    await fixture.writeObjects(1, 1, 2);
    for (const broker of [1, 2]) await fixture.assertWhole(broker);
    await admin.deleteTopic();
    await purgeTopic(admin.client, id);
    await cluster.until(() => keysOf(fixture, id).length === 0);
  },
  soon,
);

scenario(
  'an unknown prefix is reported and stays, and so does a foreign key below a deleted topic',
  async (fixture) => {
    const { cluster, bucket, admin } = fixture;
    await cluster.create(orders, [1], tiered);
    await fixture.writeObjects(1, 1);
    const id = idOf(fixture);
    const [key] = keysOf(fixture, id) as [string];
    const [clusterId] = key.split('/');
    const unknownId = 'A'.repeat(21) + 'Q';
    const others = [key.replace(id, unknownId), `${clusterId}/${id}/0/notes.txt`, `${clusterId}/copies/x`];
    for (const other of others) bucket.objects.set(other, new Uint8Array(1));
    await admin.deleteTopic();
    const { removed } = cluster.broker(cluster.controller).tiered!.bucket;
    await cluster.until(() => removed.unknownPrefixes.length > 0);
    assert.deepEqual(removed.unknownPrefixes, [`${clusterId}/${unknownId}/`]);
    assert.ok(cluster.warnings.some((line) => line.includes('unknown topics')));
    await cluster.until(() => notes(fixture) === 0);
    assert.deepEqual(
      [key, ...others].map((one) => bucket.objects.has(one)),
      [false, true, true, true],
    );
  },
  soon,
);

scenario(
  'a point keeps the objects of a deleted topic; without them, it restores that topic empty and the others whole',
  async (fixture) => {
    const { cluster, admin } = fixture;
    await cluster.create(orders, [1, 2], tiered);
    await cluster.create('plain', [1, 2]);
    await cluster.client.produce('plain', ['a']);
    await fixture.writeObjects(1, 1);
    await takePoint(fixture);
    const id = idOf(fixture);
    await admin.deleteTopic();
    await fixture.sleep(10_000);
    assert.equal(keysOf(fixture, id).length, 1);
    // Earlier releases have deleted them at once.
    fixture.bucket.objects.delete(keysOf(fixture, id)[0]!);
    loseAll(fixture);
    await restore(fixture);
    assert.deepEqual([await served(fixture), await served(fixture, 'plain')], [[], ['a']]);
    await fixture.writeObjects(1, fixture.leader);
    await fixture.sleep(18_000);
    await fixture.assertWhole(fixture.leader, 2);
    assert.ok(!cluster.warnings.some((line) => line.includes('unknown topics')));
  },
  soon,
);

scenario(
  'a cluster from which another one was restored deletes no object of its deleted topic',
  async (fixture) => {
    const { cluster, admin } = fixture;
    // A point with the topic would keep its objects anyway.
    await takePoint(fixture);
    await cluster.create(orders, [1, 2], tiered);
    await fixture.writeObjects(1, 1);
    const id = idOf(fixture);
    await cluster.startWith(4, [restoring, peersOf(4), confirmation(fixture)]);
    // The invalidations of the restore would keep the objects too.
    for (const key of fixture.bucket.keys())
      if (key.includes('/invalidations/')) fixture.bucket.objects.delete(key);
    // The old cluster trusts its last answer about the owner for 30 s.
    await fixture.sleep(30_000);
    await admin.deleteTopic();
    await cluster.until(() => [1, 2, 3].some((one) => fixture.problem(one) === 'superseded'));
    await fixture.sleep(5_000);
    assert.equal(keysOf(fixture, id).length, 1);
  },
  soon,
);

scenario('a cluster that has never used its bucket notes no deletion', async (fixture) => {
  await fixture.cluster.create(orders, [1]);
  await fixture.admin.deleteTopic();
  assert.equal(notes(fixture), 0);
});

scenario(
  'a closed partition shares retention.bytes with the objects of its target, and returns without its old objects',
  async (fixture) => {
    const { cluster } = fixture;
    // Leaders delete no object within this story.
    const configs = { ...tiered, 'retention.bytes': 25_000, 'file.delete.delay.ms': 600_000 };
    const replicas = [
      [1, 2],
      [2, 3],
    ];
    const topic = await FoldingTopic.create(fixture, replicas, { ...configs, 'caudal.fold.grace.ms': 3_000 });
    const id = idOf(fixture);
    const value = 'x'.repeat(10_000);
    const send = async (partition: number): Promise<void> => {
      assert.equal(typeof (await topic.send({ partition, value })), 'number');
      await untilRemote(fixture, partition + 1, partition);
    };
    for (const partition of [1, 1]) await send(partition);
    await topic.change(1, 'drain');
    await fixture.sleep(10_000);
    assert.deepEqual([topic.fold!.phase, await topic.values(1)], ['drain', [value, value]]);
    for (const partition of [0, 0]) await send(partition);
    await cluster.until(() => cluster.log(2, orders, 1).logStartOffset === 1);
    await send(0);
    await topic.until('done');
    const old = keysOf(fixture, id, 1);
    assert.equal(old.length, 2);
    const putAgain = latePut(fixture, old[1]!);
    await cluster.until(() => keysOf(fixture, id, 1).length === 0);
    putAgain();

    assert.equal(await topic.askGrowth(2), 'NONE');
    await cluster.untilWhole();
    await fixture.sleep(1_000);
    assert.equal(await topic.send({ partition: 1, value: 'back' }), 2);
    await untilRemote(fixture, topic.leaderOf(1), 1);
    await cluster.until(() => notes(fixture) === 0);
    assert.deepEqual([await topic.values(1), keysOf(fixture, id, 1).length], [['back'], 1]);
    assert.equal((await topic.values(0)).length, 3);
  },
  soon,
);

scenario('the fold of a topic that has become compacted copies its keys from the bucket', async (fixture) => {
  const { bucket, client, cluster } = fixture;
  const replicas = [
    [1, 2],
    [2, 3],
  ];
  const topic = await FoldingTopic.create(fixture, replicas, tiered);
  for (const [key, value] of ['a1', 'b1', 'a2']) await topic.send({ partition: 1, key: key!, value: value! });
  await untilRemote(fixture, 2, 1);
  await compactByRestart(fixture);
  bucket.refusal = 'unavailable';
  await topic.change(1, 'drain');
  await fixture.sleep(20_000);
  const { id: foldId, phase } = topic.fold!;
  assert.equal(phase, 'drain');
  const { leaderEpoch } = cluster.partitions()[1]!;
  const request = {
    topicId: cluster.image.topics.visibleByName.get(orders)!.id,
    foldId,
    source: 1,
    leaderEpoch,
    offset: 0,
  };
  const asked = client.ask(2, { api: fetchFoldedApi, version: 0, request });
  await assertWithin(
    cluster,
    100,
    asked.then(({ errorCode }) => assert.notEqual(errorCode, 0)),
  );
  bucket.heal();
  await topic.until('gone');
  assert.deepEqual(
    (await topic.records(0)).map(({ key, value }) => key + value),
    ['b1', 'a2'],
  );
});
