// The restore of one topic is interrupted: by brokers that die, by the bucket, by new points, by its user, and by the loss of the cluster.

import assert from 'node:assert/strict';
import { topicRestoresIn } from '../../../broker/core/metadata/topic-restores.ts';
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
import { eraseAndElect } from './election-stage.ts';
import { clientOf, keysIn, loseAll, restore, takePoint } from './restore-stage.ts';
import { scenario, tiered, type TieredStage } from './tiered-stage.ts';
import { hiddenTopic, type PlacedRecord, recordsOf, restoreOrders } from './topic-restore-stage.ts';

/** Writes a point with four objects of `orders`, or with its copy. */
async function save(
  stage: TieredStage,
  configs: Readonly<Record<string, string>> = tiered,
): Promise<PlacedRecord[]> {
  await stage.cluster.create(orders, 1, configs);
  if (configs === tiered) await stage.writeObjects(4, 1, 2, 3);
  else await stage.write(4);
  await takePoint(stage);
  return recordsOf(stage);
}

/** The end of the hidden log on its leader; 0 without one. */
function filledTo(stage: TieredStage): number {
  const topic = hiddenTopic(stage);
  const leader = topic && stage.cluster.brokers.get(topic.partitions[0]!.leader);
  return leader?.replicas.storedTopic(topic!.id)?.replicas[0]?.highWatermark ?? 0;
}

/** Downloads of this object fail until `onRequest` is replaced. All other requests work. */
function withhold({ bucket }: TieredStage, withheld: string): void {
  bucket.onRequest = (operation, key) => {
    if (operation === 'get' && key === withheld)
      throw new ObjectStoreError('unavailable', 'the object is withheld');
  };
}

/** Begins a restore from a slow bucket. Resolves when it has some records, but not all. */
async function begin(
  stage: TieredStage,
  as: string = orders,
): Promise<{ readonly ended: Promise<RestoredTopic> }> {
  stage.bucket.latencyMs = 400;
  const ended = restoreOrders(stage, { as });
  ended.catch(() => undefined);
  await stage.cluster.until(() => filledTo(stage) > 0);
  assert.ok(filledTo(stage) < stage.values.length, 'the restore has ended too early');
  return { ended };
}

scenario(
  'a half-restored topic is invisible, takes no write, and keeps its name free for itself',
  async (stage) => {
    const { cluster, client, admin, bucket } = stage;
    const before = await save(stage);
    await admin.deleteTopic();
    const { ended } = await begin(stage);
    bucket.refusal = 'unavailable';
    const { id, partitions } = hiddenTopic(stage)!;
    const { leader } = partitions[0]!;
    assert.equal(await client.write(leader, 'early'), 'UNKNOWN_TOPIC_OR_PARTITION');
    assert.equal(await client.read(leader), 'UNKNOWN_TOPIC_OR_PARTITION');
    assert.equal(await client.createTopic(leader, orders), 'TOPIC_ALREADY_EXISTS');
    assert.deepEqual((await admin.client.metadata(null)).topics, []);
    assert.deepEqual(await listDeletedTopics(admin.client), []);
    await assert.rejects(undeleteTopic(admin.client, id, 'half'), { message: /UNKNOWN_TOPIC_ID/ });
    await assert.rejects(restoreOrders(stage, { point: 1 }), { message: /is being restored/ });
    // The same command waits for the running restore, and a producer waits for its topic.
    const reports = new Set<string>();
    const again = restoreTopic(
      clientOf(stage).cluster,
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
    const records = await recordsOf(stage);
    assert.deepEqual(records.slice(0, -1), before);
    assert.deepEqual([records.at(-1)!.offset, records.at(-1)!.value], [8, 'waited']);
  },
);

for (const victims of ['the leader', 'the controller', 'all brokers'] as const)
  scenario(`a restore goes on after a power cut of ${victims}`, async (stage) => {
    const { cluster, admin, bucket } = stage;
    const before = await save(stage);
    await admin.deleteTopic();
    const { ended } = await begin(stage);
    const ids = {
      'the leader': [hiddenTopic(stage)!.partitions[0]!.leader],
      'the controller': [cluster.controller],
      'all brokers': [1, 2, 3],
    }[victims];
    cluster.cutPower(...ids);
    bucket.faults = { ...bucket.faults, throttled: 0.05, shortPage: 0.2, flippedDownload: 0.05 };
    if (ids.length === 1) await ended;
    await cluster.start(ids);
    await ended;
    bucket.heal();
    assert.deepEqual(await recordsOf(stage), before);
  });

scenario('a restore of many write groups survives random power cuts', async (stage) => {
  const { cluster, admin } = stage;
  const { prng } = cluster.world;
  await cluster.create(orders, 1);
  await stage.write(30, 100_000);
  await takePoint(stage);
  await admin.deleteTopic();
  const ended = restoreOrders(stage);
  for (const offset of [5, 15, 25]) {
    await cluster.until(() => filledTo(stage) >= offset || cluster.partitions().length > 0);
    const id = hiddenTopic(stage)?.partitions[0]!.leader ?? 1;
    await stage.sleep(prng.below(3));
    cluster.cutPower(id);
    await cluster.start([id]);
  }
  await ended;
  await cluster.untilWhole();
  await stage.untilLeads(stage.leader);
  await stage.assertWhole();
});

scenario('the point of a running restore is not pruned', async (stage) => {
  const { cluster, bucket } = stage;
  const before = await save(stage, {});
  const [oldest] = keysIn(stage, 'points');
  const [copy] = keysIn(stage, 'copies');
  withhold(stage, copy!);
  const ended = restoreOrders(stage, { as: 'copy' });
  await cluster.until(() => hiddenTopic(stage) !== undefined);
  await stage.deleteBefore(4);
  for (let points = 0; points < 3; points++) await takePoint(stage);
  await stage.sleep(1_000);
  assert.ok(hiddenTopic(stage) !== undefined && bucket.objects.has(oldest!));
  bucket.onRequest = () => {};
  await ended;
  assert.deepEqual(await recordsOf(stage, 'copy'), before);
  await takePoint(stage);
  await cluster.until(() => !bucket.objects.has(oldest!) && !bucket.objects.has(copy!));
});

scenario('a cancelled or failed restore leaves nothing, and can be repeated', async (stage) => {
  const { cluster, admin, bucket } = stage;
  const before = await save(stage);
  const keys = stage.keys;
  const assertNothingIsLeft = async (): Promise<void> => {
    assert.deepEqual([hiddenTopic(stage), cluster.partitions('copy')], [undefined, []]);
    await cluster.until(() => stage.keys.length === keys.length);
  };
  const { ended } = await begin(stage, 'copy');
  assert.equal(await cancelTopicRestore(admin.client, 'copy'), true);
  await assert.rejects(ended, { name: 'TopicRestoreError', message: /cancelled/ });
  assert.equal(await cancelTopicRestore(admin.client, 'copy'), false);
  await assertNothingIsLeft();
  bucket.flipBit(keys[2]!, 70);
  await assert.rejects(restoreOrders(stage, { as: 'copy' }), {
    name: 'TopicRestoreError',
    message: `copy is not restored: partition 0: ${keys[2]} is missing or damaged`,
  });
  await assertNothingIsLeft();
  bucket.flipBit(keys[2]!, 70);
  await restoreOrders(stage, { as: 'copy' });
  assert.deepEqual(await recordsOf(stage, 'copy'), before);
});

scenario(
  'a restored cluster has the restored topics but no half-restored one, and restores topics itself',
  async (stage) => {
    const { cluster, admin, bucket } = stage;
    const before = await save(stage);
    const last = stage.keys.at(-1);
    await restoreOrders(stage, { as: 'whole' });
    await admin.deleteTopic();
    withhold(stage, last!);
    await begin(stage);
    bucket.latencyMs = 20;
    await takePoint(stage);
    assert.ok(hiddenTopic(stage) !== undefined);
    loseAll(stage);
    bucket.onRequest = () => {};
    await restore(stage, [4, 5]);
    assert.deepEqual(
      [hiddenTopic(stage), topicRestoresIn(cluster.image), cluster.partitions()],
      [undefined, [], []],
    );
    assert.deepEqual(await recordsOf(stage, 'whole'), before);
    assert.equal((await restoreTopic(clientOf(stage).cluster, { topic: orders })).replicationFactor, 2);
    assert.deepEqual(await recordsOf(stage), before);
  },
);

scenario('a restore that would fill a disk fails, and the other topics take writes again', async (stage) => {
  const { cluster } = stage;
  await cluster.create(orders, 1);
  await stage.write(40, 100_000);
  await takePoint(stage);
  const { disk } = cluster.machine(2);
  // That is room for one more file of the write-ahead log, but not for the topic.
  disk.capacityBytes = disk.usedBytes + 3_500_000;
  await assert.rejects(restoreOrders(stage, { as: 'copy' }), {
    name: 'TopicRestoreError',
    message: /disk is nearly full/,
  });
  await cluster.until(() => !disk.list('/data').some(({ name }) => name.startsWith('copy')));
  await cluster.client.produce(orders, ['next']);
  await cluster.until(() => cluster.replica(2).highWatermark === 41);
});

scenario('a tiered topic that is larger than the disks waits for slow uploads', async (stage) => {
  const { cluster, admin, bucket } = stage;
  await cluster.create(orders, [1], tiered);
  for (let objects = 0; objects < 24; objects++) {
    await stage.write(1, 900_000);
    await stage.untilRemote(1);
  }
  await takePoint(stage);
  await admin.deleteTopic();
  for (const id of [1, 2, 3]) {
    const { disk } = cluster.machine(id);
    disk.capacityBytes = disk.usedBytes + 16_000_000;
  }
  bucket.latencyMs = 1_000;
  bucket.onRequest = (operation) => {
    if (operation === 'put') throw new ObjectStoreError('unavailable', 'uploads are withheld');
  };
  const ended = restoreOrders(stage);
  ended.catch(() => undefined);
  await stage.sleep(90_000);
  bucket.onRequest = () => {};
  bucket.latencyMs = 200;
  await ended;
  await stage.untilLeads(stage.leader);
  await stage.assertWhole();
});

scenario('a restore does not wait for the copy lag of its topic', async (stage) => {
  const before = await save(stage);
  const { restoredPendingBytesMax } = bucketLimits;
  Object.assign(bucketLimits, { restoredPendingBytesMax: 1 });
  const configs = new Map([
    ['local.retention.ms', '86400000'],
    ['remote.copy.lag.ms', '86400000'],
  ]);
  const ended = restoreOrders(stage, { as: 'copy', configs });
  await stage.sleep(20_000);
  Object.assign(bucketLimits, { restoredPendingBytesMax });
  assert.equal(stage.cluster.partitions('copy').length, 1, 'the restore waits');
  await ended;
  assert.deepEqual(await recordsOf(stage, 'copy'), before);
});

scenario(
  'records that an election has made invalid do not come back below a later log start',
  async (stage) => {
    const { cluster, admin, bucket } = stage;
    await cluster.create(orders, [3], tiered);
    await takePoint(stage);
    await stage.writeObjects(1, 3);
    bucket.refusal = 'unavailable';
    await eraseAndElect(stage, 3);
    await stage.untilLeads(3);
    await stage.write(4);
    await stage.deleteBefore(2);
    bucket.heal();
    await stage.untilRemote(3);
    const before = await recordsOf(stage);
    await admin.deleteTopic();
    const { missing } = await restoreOrders(stage, { allowsMissing: true });
    assert.deepEqual(await recordsOf(stage), before);
    assert.deepEqual(missing, [{ partition: 0, from: 0, end: 2 }]);
  },
  ({ cluster }) => cluster.settings.push('caudal.remote.election.wait.ms=0'),
);

scenario('a partition that loses its only replica during the restore is filled again', async (stage) => {
  const { cluster, admin } = stage;
  await cluster.create(orders, [1], { ...tiered, 'unclean.leader.election.enable': 'true' });
  await stage.writeObjects(4, 1);
  await takePoint(stage);
  const before = await recordsOf(stage);
  await admin.deleteTopic();
  const { ended } = await begin(stage);
  const { leader } = hiddenTopic(stage)!.partitions[0]!;
  cluster.erase(leader);
  await cluster.start([leader]);
  await ended;
  await stage.untilRemote(leader);
  assert.deepEqual(await recordsOf(stage), before);
});

scenario('a single broker without a quorum restores a topic across a power cut', async (stage) => {
  const { cluster, bucket } = stage;
  loseAll(stage);
  const machine = cluster.machine(1);
  await startBroker(machine);
  const client = new SimClient(cluster.machine(2), machine);
  await client.produce(orders, ['a', 'b']);
  await takeRestorePoint(client.cluster);
  withhold(stage, keysIn(stage, 'copies')[0]!);
  const reports: TopicRestoreProgress[] = [];
  const ended = restoreTopic(client.cluster, { topic: orders, as: 'copy' }, (report) => reports.push(report));
  await cluster.until(() => reports.some(({ plan }) => plan !== undefined));
  cluster.cutPower(1);
  bucket.onRequest = () => {};
  await startBroker(machine);
  await ended;
  assert.deepEqual(await client.read('copy'), ['a', 'b']);
});
