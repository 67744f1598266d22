// The restore of one topic is interrupted: by brokers that die, by the bucket, by new points, by its user, and by the loss of the cluster.

import assert from 'node:assert/strict';
import { topicRestoresIn } from '../../../broker/core/metadata/feature-records/topic-restores.ts';
import { bucketLimits } from '../../../broker/limits.ts';
import { listDeletedTopics, undeleteTopic } from '../../../client/admin/deleted-topics.ts';
import { takeRestorePoint } from '../../../client/admin/restore-points.ts';
import {
  cancelTopicRestore,
  type RestoredTopic,
  restoreTopic,
  type TopicRestoreProgress,
} from '../../../client/admin/topic-restore.ts';
import { ObjectStoreError } from '../../../common/port/object-store.ts';
import { orders } from '../scenario/scripted-cluster.ts';
import { startBroker } from '../world/sim-broker.ts';
import { SimClient } from '../world/sim-client.ts';
import { eraseAndElect } from './election-fixture.ts';
import { clientOf, keysIn, loseAll, restore, takePoint } from './restore-fixture.ts';
import { scenario, tiered, type TieredFixture } from './tiered-fixture.ts';
import { hiddenTopic, type PlacedRecord, recordsOf, restoreOrders } from './topic-restore-fixture.ts';

/** Writes a point with four objects of `orders`, or with its copy. */
async function save(
  fixture: TieredFixture,
  configs: Readonly<Record<string, string>> = tiered,
): Promise<PlacedRecord[]> {
  await fixture.cluster.create(orders, 1, configs);
  if (configs === tiered) await fixture.writeObjects(4, 1, 2, 3);
  else await fixture.write(4);
  await takePoint(fixture);
  return recordsOf(fixture);
}

/** The end of the hidden log on its leader; 0 without one. */
function filledTo(fixture: TieredFixture): number {
  const topic = hiddenTopic(fixture);
  const leader = topic && fixture.cluster.brokers.get(topic.partitions[0]!.leader);
  return leader?.replicas.storedTopic(topic!.id)?.replicas[0]?.highWatermark ?? 0;
}

/** Downloads of this object fail until `onRequest` is replaced. All other requests work. */
function withhold({ bucket }: TieredFixture, withheld: string): void {
  bucket.onRequest = (operation, key) => {
    if (operation === 'get' && key === withheld)
      throw new ObjectStoreError('unavailable', 'the object is withheld');
  };
}

/** Begins a restore from a slow bucket. Resolves when it has some records, but not all. */
async function begin(
  fixture: TieredFixture,
  as: string = orders,
): Promise<{ readonly ended: Promise<RestoredTopic> }> {
  fixture.bucket.latencyMs = 400;
  const ended = restoreOrders(fixture, { as });
  ended.catch(() => undefined);
  await fixture.cluster.until(() => filledTo(fixture) > 0);
  assert.ok(filledTo(fixture) < fixture.values.length, 'the restore has ended too early');
  return { ended };
}

scenario(
  'a half-restored topic is invisible, takes no write, and keeps its name free for itself',
  async (fixture) => {
    const { cluster, client, admin, bucket } = fixture;
    const before = await save(fixture);
    await admin.deleteTopic();
    const { ended } = await begin(fixture);
    bucket.refusal = 'unavailable';
    const { id, partitions } = hiddenTopic(fixture)!;
    const { leader } = partitions[0]!;
    assert.equal(await client.write(leader, 'early'), 'UNKNOWN_TOPIC_OR_PARTITION');
    assert.equal(await client.read(leader), 'UNKNOWN_TOPIC_OR_PARTITION');
    assert.equal(await client.createTopic(leader, orders), 'TOPIC_ALREADY_EXISTS');
    assert.deepEqual((await admin.client.metadata(null)).topics, []);
    assert.deepEqual(await listDeletedTopics(admin.client), []);
    await assert.rejects(undeleteTopic(admin.client, id, 'half'), { message: /UNKNOWN_TOPIC_ID/ });
    await assert.rejects(restoreOrders(fixture, { point: 1 }), { message: /is being restored/ });
    // The same command waits for the running restore, and a producer waits for its topic.
    const reports = new Set<string>();
    const again = restoreTopic(
      clientOf(fixture).cluster,
      { topic: orders },
      ({ restoredOffsets, totalOffsets, problem }) =>
        reports.add(`${restoredOffsets} of ${totalOffsets}: ${problem}`),
    );
    const produced = cluster.client.produce(orders, ['waited']);
    await cluster.until(() =>
      [...reports].some((text) => /^[246] of 8: partition 0: .*unavailable/.test(text)),
    );
    bucket.heal();
    assert.deepEqual(await again, await ended);
    await produced;
    const records = await recordsOf(fixture);
    assert.deepEqual(records.slice(0, -1), before);
    assert.deepEqual([records.at(-1)!.offset, records.at(-1)!.value], [8, 'waited']);
  },
);

for (const victims of ['the leader', 'the controller', 'all brokers'] as const)
  scenario(`a restore goes on after a power cut of ${victims}`, async (fixture) => {
    const { cluster, admin, bucket } = fixture;
    const before = await save(fixture);
    await admin.deleteTopic();
    const { ended } = await begin(fixture);
    const ids = {
      'the leader': [hiddenTopic(fixture)!.partitions[0]!.leader],
      'the controller': [cluster.controller],
      'all brokers': [1, 2, 3],
    }[victims];
    cluster.cutPower(...ids);
    bucket.faults = { ...bucket.faults, throttled: 0.05, shortPage: 0.2, flippedDownload: 0.05 };
    if (ids.length === 1) await ended;
    await cluster.start(ids);
    await ended;
    bucket.heal();
    assert.deepEqual(await recordsOf(fixture), before);
  });

scenario('a restore of many write groups survives random power cuts', async (fixture) => {
  const { cluster, admin } = fixture;
  const { prng } = cluster.world;
  await cluster.create(orders, 1);
  await fixture.write(30, 100_000);
  await takePoint(fixture);
  await admin.deleteTopic();
  const ended = restoreOrders(fixture);
  for (const offset of [5, 15, 25]) {
    await cluster.until(() => filledTo(fixture) >= offset || cluster.partitions().length > 0);
    const id = hiddenTopic(fixture)?.partitions[0]!.leader ?? 1;
    await fixture.sleep(prng.below(3));
    cluster.cutPower(id);
    await cluster.start([id]);
  }
  await ended;
  await cluster.untilWhole();
  await fixture.untilLeads(fixture.leader);
  await fixture.assertWhole();
});

scenario('the point of a running restore is not pruned', async (fixture) => {
  const { cluster, bucket } = fixture;
  const before = await save(fixture, {});
  const [oldest] = keysIn(fixture, 'points');
  const [copy] = keysIn(fixture, 'copies');
  withhold(fixture, copy!);
  const ended = restoreOrders(fixture, { as: 'copy' });
  await cluster.until(() => hiddenTopic(fixture) !== undefined);
  await fixture.deleteBefore(4);
  for (let points = 0; points < 3; points++) await takePoint(fixture);
  await fixture.sleep(1_000);
  assert.ok(hiddenTopic(fixture) !== undefined && bucket.objects.has(oldest!));
  bucket.onRequest = () => {};
  await ended;
  assert.deepEqual(await recordsOf(fixture, 'copy'), before);
  await takePoint(fixture);
  await cluster.until(() => !bucket.objects.has(oldest!) && !bucket.objects.has(copy!));
});

scenario('a cancelled or failed restore leaves nothing, and can be repeated', async (fixture) => {
  const { cluster, admin, bucket } = fixture;
  const before = await save(fixture);
  const keys = fixture.keys;
  const assertNothingIsLeft = async (): Promise<void> => {
    assert.deepEqual([hiddenTopic(fixture), cluster.partitions('copy')], [undefined, []]);
    await cluster.until(() => fixture.keys.length === keys.length);
  };
  const { ended } = await begin(fixture, 'copy');
  assert.equal(await cancelTopicRestore(admin.client, 'copy'), true);
  await assert.rejects(ended, { name: 'TopicRestoreError', message: /cancelled/ });
  assert.equal(await cancelTopicRestore(admin.client, 'copy'), false);
  await assertNothingIsLeft();
  bucket.flipBit(keys[2]!, 70);
  await assert.rejects(restoreOrders(fixture, { as: 'copy' }), {
    name: 'TopicRestoreError',
    message: `copy is not restored: partition 0: ${keys[2]} is missing or damaged`,
  });
  await assertNothingIsLeft();
  bucket.flipBit(keys[2]!, 70);
  await restoreOrders(fixture, { as: 'copy' });
  assert.deepEqual(await recordsOf(fixture, 'copy'), before);
});

scenario(
  'a restored cluster has the restored topics but no half-restored one, and restores topics itself',
  async (fixture) => {
    const { cluster, admin, bucket } = fixture;
    const before = await save(fixture);
    const last = fixture.keys.at(-1);
    await restoreOrders(fixture, { as: 'whole' });
    await admin.deleteTopic();
    withhold(fixture, last!);
    await begin(fixture);
    bucket.latencyMs = 20;
    await takePoint(fixture);
    assert.ok(hiddenTopic(fixture) !== undefined);
    loseAll(fixture);
    bucket.onRequest = () => {};
    await restore(fixture, [4, 5]);
    assert.deepEqual(
      [hiddenTopic(fixture), topicRestoresIn(cluster.image), cluster.partitions()],
      [undefined, [], []],
    );
    assert.deepEqual(await recordsOf(fixture, 'whole'), before);
    assert.equal((await restoreTopic(clientOf(fixture).cluster, { topic: orders })).replicationFactor, 2);
    assert.deepEqual(await recordsOf(fixture), before);
  },
);

scenario(
  'a restore that would fill a disk fails, and the other topics take writes again',
  async (fixture) => {
    const { cluster } = fixture;
    await cluster.create(orders, 1);
    await fixture.write(40, 100_000);
    await takePoint(fixture);
    const { disk } = cluster.machine(2);
    // That is room for one more file of the write-ahead log, but not for the topic.
    disk.capacityBytes = disk.usedBytes + 3_500_000;
    await assert.rejects(restoreOrders(fixture, { as: 'copy' }), {
      name: 'TopicRestoreError',
      message: /disk is nearly full/,
    });
    await cluster.until(() => !disk.list('/data').some(({ name }) => name.startsWith('copy')));
    await cluster.client.produce(orders, ['next']);
    await cluster.until(() => cluster.replica(2).highWatermark === 41);
  },
);

scenario('a tiered topic that is larger than the disks waits for slow uploads', async (fixture) => {
  const { cluster, admin, bucket } = fixture;
  await cluster.create(orders, [1], tiered);
  for (let objects = 0; objects < 24; objects++) {
    await fixture.write(1, 900_000);
    await fixture.untilRemote(1);
  }
  await takePoint(fixture);
  await admin.deleteTopic();
  for (const id of [1, 2, 3]) {
    const { disk } = cluster.machine(id);
    disk.capacityBytes = disk.usedBytes + 16_000_000;
  }
  bucket.latencyMs = 1_000;
  bucket.onRequest = (operation) => {
    if (operation === 'put') throw new ObjectStoreError('unavailable', 'uploads are withheld');
  };
  const ended = restoreOrders(fixture);
  ended.catch(() => undefined);
  await fixture.sleep(90_000);
  bucket.onRequest = () => {};
  bucket.latencyMs = 200;
  await ended;
  await fixture.untilLeads(fixture.leader);
  await fixture.assertWhole();
});

scenario('a restore does not wait for the copy lag of its topic', async (fixture) => {
  const before = await save(fixture);
  const { restoredPendingBytesMax } = bucketLimits;
  Object.assign(bucketLimits, { restoredPendingBytesMax: 1 });
  const configs = new Map([
    ['local.retention.ms', '86400000'],
    ['remote.copy.lag.ms', '86400000'],
  ]);
  const ended = restoreOrders(fixture, { as: 'copy', configs });
  await fixture.sleep(20_000);
  Object.assign(bucketLimits, { restoredPendingBytesMax });
  assert.equal(fixture.cluster.partitions('copy').length, 1, 'the restore waits');
  await ended;
  assert.deepEqual(await recordsOf(fixture, 'copy'), before);
});

scenario(
  'records that an election has made invalid do not come back below a later log start',
  async (fixture) => {
    const { cluster, admin, bucket } = fixture;
    await cluster.create(orders, [3], tiered);
    await takePoint(fixture);
    await fixture.writeObjects(1, 3);
    bucket.refusal = 'unavailable';
    await eraseAndElect(fixture, 3);
    await fixture.untilLeads(3);
    await fixture.write(4);
    await fixture.deleteBefore(2);
    bucket.heal();
    await fixture.untilRemote(3);
    const before = await recordsOf(fixture);
    await admin.deleteTopic();
    const { missing } = await restoreOrders(fixture, { allowsMissing: true });
    assert.deepEqual(await recordsOf(fixture), before);
    assert.deepEqual(missing, [{ partition: 0, from: 0, end: 2 }]);
  },
  ({ cluster }) => cluster.settings.push('caudal.remote.election.wait.ms=0'),
);

scenario('a partition that loses its only replica during the restore is filled again', async (fixture) => {
  const { cluster, admin } = fixture;
  await cluster.create(orders, [1], { ...tiered, 'unclean.leader.election.enable': 'true' });
  await fixture.writeObjects(4, 1);
  await takePoint(fixture);
  const before = await recordsOf(fixture);
  await admin.deleteTopic();
  const { ended } = await begin(fixture);
  const { leader } = hiddenTopic(fixture)!.partitions[0]!;
  cluster.erase(leader);
  await cluster.start([leader]);
  await ended;
  await fixture.untilRemote(leader);
  assert.deepEqual(await recordsOf(fixture), before);
});

scenario('a single broker without a quorum restores a topic across a power cut', async (fixture) => {
  const { cluster, bucket } = fixture;
  loseAll(fixture);
  const machine = cluster.machine(1);
  await startBroker(machine);
  const client = new SimClient(cluster.machine(2), machine);
  await client.produce(orders, ['a', 'b']);
  await takeRestorePoint(client.cluster);
  withhold(fixture, keysIn(fixture, 'copies')[0]!);
  const reports: TopicRestoreProgress[] = [];
  const ended = restoreTopic(client.cluster, { topic: orders, as: 'copy' }, (report) => reports.push(report));
  await cluster.until(() => reports.some(({ plan }) => plan !== undefined));
  cluster.cutPower(1);
  bucket.onRequest = () => {};
  await startBroker(machine);
  await ended;
  assert.deepEqual(await client.read('copy'), ['a', 'b']);
});
