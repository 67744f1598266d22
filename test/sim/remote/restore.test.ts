// Clusters that lose all disks, and come back from the bucket.

// A simulation does not wait for files, so this module must be loaded before the first fold.
import '../../../broker/features/folds/fold-work.ts';
import assert from 'node:assert/strict';
import { deleteTopics } from '../../../client/admin/admin.ts';
import { alterConfigs } from '../../../client/admin/configs.ts';
import { undeleteTopic } from '../../../client/admin/deleted-topics.ts';
import { foldPartitions } from '../../../client/admin/folds.ts';
import { takeRestorePoint } from '../../../client/admin/restore-points.ts';
import { alterClientQuotasApi } from '../../../common/protocol/generated/alter-client-quotas.ts';
import { readers } from '../scenario/scenario-client.ts';
import { orders } from '../scenario/scripted-cluster.ts';
import { startBroker } from '../world/sim-broker.ts';
import { SimClient } from '../world/sim-client.ts';
import { simProducer } from '../transactions/sim-producer.ts';
import {
  clientOf,
  commit,
  committed,
  confirmation,
  keysIn,
  loseAll,
  peersOf,
  restore,
  restoring,
  served,
  takePoint,
} from './restore-fixture.ts';
import { scenario, tiered, type TieredFixture } from './tiered-fixture.ts';

/** `orders` is tiered and `plain` is not. The group has read one record of each. */
async function fill(fixture: TieredFixture): Promise<void> {
  const { cluster } = fixture;
  await cluster.create(orders, 1, tiered);
  await cluster.create('plain', 3, { 'retention.ms': '123456789' });
  await fixture.writeObjects(2, 1, 2, 3);
  await fixture.write(1);
  await cluster.client.produce('plain', ['a', 'b']);
  await commit(fixture, 1);
  await commit(fixture, 1, 'plain');
  await takePoint(fixture);
}

async function assertRestored(fixture: TieredFixture): Promise<void> {
  await fixture.untilLeads(fixture.leader);
  await fixture.assertWhole();
  assert.deepEqual(await served(fixture, 'plain'), ['a', 'b']);
  assert.deepEqual([await committed(fixture), await committed(fixture, 'plain')], [1, 1]);
}

scenario(
  'three brokers come back with their ids, settings, records and offsets, and go on',
  async (fixture) => {
    const { cluster } = fixture;
    await fill(fixture);
    const before = cluster.image;
    const { clusterId } = cluster.broker(1).storage.identity;
    await fixture.writeObjects(1, 1);
    await cluster.client.produce('plain', ['after the point']);
    loseAll(fixture);
    await restore(fixture);
    await assertRestored(fixture);
    const { topics, nextProducerId } = cluster.image;
    assert.equal(cluster.broker(3).storage.identity.clusterId, clusterId);
    assert.equal(topics.visibleByName.get('plain')!.id, before.topics.visibleByName.get('plain')!.id);
    assert.equal(cluster.broker(2).replicas.visibleTopicByName('plain')!.config.retentionMs, 123_456_789);
    assert.ok(
      cluster.partition().leaderEpoch > 100_000 && nextProducerId > before.nextProducerId + 1_000_000,
    );
    await fixture.writeObjects(1, 1, 2, 3);
    // The setting stays, and has no effect on a replaced disk or a restart.
    cluster.erase(2);
    await cluster.startWith(2, [restoring]);
    await cluster.until(() => cluster.replica(2).highWatermark === fixture.values.length);
    await fixture.assertWhole(2);
  },
);

scenario(
  'a restored cluster is restored again: to two other brokers, and then to one without a quorum',
  async (fixture) => {
    const { cluster } = fixture;
    await fill(fixture);
    loseAll(fixture);
    await restore(fixture, [4, 5]);
    await assertRestored(fixture);
    assert.deepEqual(
      cluster.partitions('plain').map(({ replicas }) => replicas.length),
      [2, 2, 2],
    );
    await fixture.writeObjects(1, 4, 5);
    await clientOf(fixture).produce('plain', ['c']);
    await takeRestorePoint(clientOf(fixture).cluster);
    loseAll(fixture);
    const machine = cluster.machine(1);
    const broker = await startBroker(machine, { settings: [restoring, 'node.id=7'] });
    const client = new SimClient(cluster.machine(2), machine);
    await client.produce('plain', ['d']);
    assert.deepEqual(
      [await client.read('plain'), await client.read(orders)],
      [['a', 'b', 'c', 'd'], fixture.values],
    );
    assert.deepEqual(broker.metadata.image().topics.visibleByName.get('plain')!.partitions[0]!.isr, [7]);
  },
);

for (const [kind, configs] of Object.entries({ tiered, compacted: { 'cleanup.policy': 'compact' } }))
  scenario(
    `transactions in a ${kind} topic are whole, and an open one is aborted with its offsets`,
    async (fixture) => {
      const { cluster, admin } = fixture;
      await cluster.create(orders, 1, configs);
      await cluster.create('plain', 1);
      const producer = simProducer(admin.client, 'payments');
      let identity = await producer.init({ timeoutMs: 600_000 });
      for (const [offset, value] of ['committed', 'aborted', 'open'].entries()) {
        for (const topic of [orders, 'plain']) await producer.produce(identity, { topic, key: value, value });
        await producer.commitOffset(identity, { groupId: readers, topic: orders, offset: offset + 1 });
        if (value !== 'open') identity = await producer.end(identity, value === 'committed');
      }
      await fixture.client.write(fixture.leader, 'behind', { key: 'behind' });
      assert.equal((await takePoint(fixture)).failedPartitions, 0);
      loseAll(fixture);
      await restore(fixture);
      const again = simProducer(clientOf(fixture).cluster, 'payments');
      await assert.rejects(again.end(identity, true), {
        name: 'ApiError',
        message: /INVALID_PRODUCER_ID_MAPPING/,
      });
      const next = await again.init();
      await again.produce(next, { topic: orders, key: 'new', value: 'new' });
      await again.end(next, true);
      await fixture.sleep(1_000);
      assert.deepEqual(
        [await fixture.read(), await served(fixture, 'plain')],
        [['committed', 'behind', 'new'], ['committed']],
      );
      assert.equal(await committed(fixture), 1);
    },
  );

scenario(
  'a compacted log is copied again after its cleaning, so a deleted key does not return',
  async (fixture) => {
    const { cluster, client } = fixture;
    const eager = { 'segment.ms': '100', 'min.cleanable.dirty.ratio': '0', 'delete.retention.ms': '0' };
    await cluster.create(orders, 1, { 'cleanup.policy': 'compact', ...eager });
    for (const key of ['a', 'b']) await client.write(fixture.leader, 'gone'.padEnd(600_000), { key });
    await takePoint(fixture);
    for (const key of ['a', 'b']) await client.write(fixture.leader, null, { key });
    while ((await served(fixture)).some((value) => value !== 'kept')) {
      await client.write(fixture.leader, 'kept');
      await fixture.sleep(10_000);
    }
    await takePoint(fixture);
    const before = await served(fixture);
    loseAll(fixture);
    await restore(fixture);
    assert.deepEqual(new Set(await served(fixture)), new Set(before));
  },
);

scenario(
  'deleted records stay deleted, and a topic with remote.log.copy.disable continues empty',
  async (fixture) => {
    const { cluster } = fixture;
    await cluster.create(orders, 1);
    await cluster.create('bulk', 1, { 'remote.log.copy.disable': 'true' });
    for (const topic of [orders, 'bulk']) await cluster.client.produce(topic, ['a', 'b', 'c']);
    await fixture.deleteBefore(2);
    await takePoint(fixture);
    assert.equal(keysIn(fixture, 'copies').length, 1);
    loseAll(fixture);
    await restore(fixture);
    const ends = (topic: string): number[] => [
      cluster.log(2, topic).logStartOffset,
      cluster.log(2, topic).logEndOffset,
    ];
    assert.deepEqual(
      [ends(orders), ends('bulk')],
      [
        [2, 3],
        [3, 3],
      ],
    );
    assert.ok(cluster.warnings.includes('1: a topic comes back without its records'));
  },
);

scenario(
  'a deleted topic can still be undeleted, and a fold goes on',
  async (fixture) => {
    const { cluster, admin, client } = fixture;
    await cluster.create('removed', 1);
    await cluster.create(orders, 2);
    await cluster.client.produce('removed', ['kept']);
    const { id } = cluster.image.topics.visibleByName.get('removed')!;
    await deleteTopics(admin.client, ['removed']);
    const write = (value: string): Promise<unknown> =>
      client.write(cluster.partitions()[1]!.leader, value, { partition: 1 });
    await write('source');
    await foldPartitions(admin.client, { name: orders, count: 1 });
    await cluster.until(() => cluster.image.topics.visibleByName.get(orders)!.fold?.phase === 'drain');
    await write('folded');
    await takePoint(fixture);
    loseAll(fixture);
    await restore(fixture);
    await write('later');
    assert.deepEqual(
      [await served(fixture, orders, 1), await served(fixture)],
      [['source'], ['folded', 'later']],
    );
    await undeleteTopic(clientOf(fixture).cluster, id, 'removed');
    assert.deepEqual(await clientOf(fixture).read('removed'), ['kept']);
  },
  ({ cluster }) => cluster.settings.push('caudal.topic.undelete.ms=3600000'),
);

scenario(
  'power cuts at any time of a restore are safe, also with a faulty bucket',
  async (fixture) => {
    const { cluster, bucket } = fixture;
    const { prng } = cluster.world;
    await fill(fixture);
    bucket.faults = {
      ...bucket.faults,
      throttled: 0.05,
      shortPage: 0.2,
      flippedDownload: 0.02,
      lostResponse: 0.01,
    };
    const start = (id: number): void => cluster.world.watch(cluster.startWith(id, [restoring]));
    for (let round = 0; round < 8; round++) {
      loseAll(fixture);
      for (const id of [1, 2, 3]) start(id);
      const hasFile = (name: string) => (id: number) => cluster.machine(id).disk.exists(`/data/${name}`);
      const moment = ['meta.properties', 'caudal-restore', 'plain-0', '.kafka_cleanshutdown'][round % 4]!;
      if (round < 4) await fixture.sleep(prng.below(1_000));
      else await cluster.until(() => [1, 2, 3].some(hasFile(moment)));
      for (let cuts = 0; cuts < 3; cuts++) {
        for (const id of prng.shuffle([1, 2, 3]).slice(prng.below(3))) {
          cluster.machine(id).cutPower();
          cluster.machine(id).powerOn();
          cluster.brokers.delete(id);
          start(id);
        }
        await fixture.sleep(prng.below(1_500));
      }
      await cluster.until(() => cluster.brokers.size === 3);
      await fixture.sleep(1_000);
      await cluster.untilWhole();
      await assertRestored(fixture);
    }
  },
  ({ cluster }) => cluster.settings.push('caudal.remote.heartbeat.ms=1000'),
);

scenario(
  'the old cluster is superseded, changes no object, and its late uploads are never read',
  async (fixture) => {
    const { cluster, bucket } = fixture;
    await fill(fixture);
    const old = new Map(cluster.brokers);
    const leader = fixture.leader;
    cluster.brokers.clear();
    cluster.settings.push(confirmation(fixture));
    await restore(fixture, [4, 5]);
    const isSuperseded = (): boolean => old.get(leader)!.bucketStatus().problem?.reason === 'superseded';
    const objects = fixture.keys.length;
    while (!isSuperseded()) {
      await fixture.client.write(leader, 'of the old cluster');
      await fixture.sleep(2_000);
    }
    assert.ok(fixture.keys.length > objects, 'the old cluster has uploaded after the restore');
    await fixture.sleep(2_000);
    const changes: string[] = [];
    bucket.onRequest = (operation, key) =>
      void (operation === 'put' && !key.includes('/heartbeat') && changes.push(key));
    assert.equal(typeof (await fixture.client.write(leader, 'still served')), 'number');
    await assert.rejects(takePoint(fixture), { name: 'ApiError', message: /Another cluster was restored/ });
    await fixture.sleep(5_000);
    assert.deepEqual(changes, []);
    await fixture.writeObjects(1, 4, 5);
    await assertRestored(fixture);
  },
);

scenario('a cluster from volume snapshots that are older than a point changes no object', async (fixture) => {
  const { cluster, bucket } = fixture;
  await fill(fixture);
  const snapshots = [1, 2, 3].map((id) => cluster.machine(id).disk.survivor(cluster.world.prng));
  await fixture.writeObjects(1, 1, 2, 3);
  await takePoint(fixture);
  await fixture.sleep(1_000);
  const keys = bucket.keys();
  for (const [at, disk] of snapshots.entries()) {
    cluster.machine(at + 1).cutPower();
    cluster.machine(at + 1).powerOn('nothing', disk);
  }
  cluster.brokers.clear();
  await cluster.start([1, 2, 3]);
  await cluster.untilWhole();
  await fixture.client.write(fixture.leader, 'of the snapshot');
  await fixture.deleteBefore(4);
  await assert.rejects(takePoint(fixture), { name: 'ApiError', message: /disks are older than the bucket/ });
  await assert.rejects(takeRestorePoint(fixture.admin.client, true), { message: /cannot adopt it/ });
  await fixture.sleep(40_000);
  assert.deepEqual(
    [bucket.keys(), [1, 2, 3].map((id) => fixture.problem(id))],
    [keys, Array(3).fill('superseded')],
  );
});

scenario(
  'a start that cannot restore ends with the reason, and leaves folder and bucket as they were',
  async (fixture) => {
    const { cluster, bucket } = fixture;
    const refused = async (source: string, message: RegExp): Promise<void> => {
      const keys = bucket.keys();
      await assert.rejects(cluster.startWith(4, [`caudal.remote.restore=${source}`, peersOf(4)]), {
        name: 'RestoreError',
        message,
      });
      assert.deepEqual(
        [cluster.machine(4).disk.exists('/data/meta.properties'), bucket.keys()],
        [false, keys],
      );
      cluster.kill(4);
    };
    await fixture.sleep(3_000);
    await refused('latest', /has no restore point/);
    await fill(fixture);
    await cluster.client.produce('plain', ['c']);
    await takePoint(fixture);
    const { clusterId } = cluster.broker(1).storage.identity;
    await fixture.sleep(1_000);
    loseAll(fixture);
    await refused('other', new RegExp(`of cluster other, only of ${clusterId}`));
    await refused('latest@9', /no restore point 9, only 1, 2/);
    bucket.refusal = 'credentials';
    await refused('latest', /cannot use the bucket \(credentials\)/);
    bucket.heal();
    const newest = keysIn(fixture, 'points').at(-1)!;
    bucket.objects.set(newest.replace(clusterId, 'second'), bucket.objects.get(newest)!);
    await refused('latest', /several clusters/);
    bucket.objects.delete(keysIn(fixture, 'copies').find((key) => /0002-0-3-/.test(key))!);
    await refused(clusterId, /is missing or damaged, and has records of plain-0/);
    bucket.flipBit(newest, 20);
    await refused(clusterId, /is damaged; .*@1 names the one before it/);
    await restore(fixture, [4], `caudal.remote.restore=${clusterId}@1`);
    await assertRestored(fixture);
  },
);

scenario(
  'a start waits while the bucket is away or the founder lacks the setting, and tells why',
  async (fixture) => {
    const { cluster, bucket } = fixture;
    await fill(fixture);
    loseAll(fixture);
    const untilReason = (pattern: RegExp): Promise<void> =>
      cluster.until(() => pattern.test(cluster.startProblems.get(1)?.() ?? ''));
    cluster.world.watch(cluster.startWith(1, []));
    const others = [2, 3].map((id) => cluster.startWith(id, [restoring]));
    await untilReason(/node 2 has caudal.remote.restore, but this node would found an empty cluster/);
    cluster.kill(1);
    bucket.refuseFor(60_000);
    const started = Promise.all([cluster.startWith(1, [restoring]), ...others]);
    await untilReason(/looking for restore points; the bucket fails/);
    await untilReason(/restoring the logs: \d+ of 5 partitions/);
    await started;
    await cluster.untilWhole();
    await assertRestored(fixture);
  },
);

scenario('a copy with wrong bytes ends the start, and a missing object is reported', async (fixture) => {
  const { cluster, bucket } = fixture;
  await fill(fixture);
  loseAll(fixture);
  bucket.objects.delete(fixture.keys[0]!);
  const [key] = keysIn(fixture, 'copies');
  bucket.flipBit(key!, 70);
  await assert.rejects(restore(fixture, [4]), { name: 'RestoreError', message: /is missing or damaged/ });
  cluster.kill(4);
  bucket.flipBit(key!, 70);
  await restore(fixture, [4]);
  await fixture.assertWhole(4, 2);
  assert.equal(cluster.log(4).logStartOffset, 2);
  assert.ok(cluster.warnings.includes('4: records of the restore point are no longer in the bucket'));
});

scenario(
  'quotas, settings of the cluster and the state of share groups come back, but no setting of a single broker',
  async (fixture) => {
    const { cluster, admin } = fixture;
    await cluster.create(orders, 1);
    await fixture.write(3);
    const key = {
      groupId: 'workers',
      topicId: cluster.image.topics.visibleByName.get(orders)!.id,
      partition: 0,
    };
    await cluster.broker(1).shareStates.initialize({ ...key, stateEpoch: 1, startOffset: 2 });
    const entity = [{ entityType: 'user', entityName: 'alice' }];
    const entries = [{ entity, ops: [{ key: 'producer_byte_rate', value: 1_000, remove: false }] }];
    await admin.client.askAdmin(alterClientQuotasApi, { entries, validateOnly: false });
    await admin.set('broker', 'log.retention.ms', 777_000_000);
    await alterConfigs(
      admin.client,
      { type: 'broker', name: '2' },
      { set: new Map([['log.retention.ms', '888000000']]), remove: [] },
    );
    await takePoint(fixture);
    loseAll(fixture);
    await restore(fixture);
    assert.equal((await cluster.broker(2).shareStates.read({ ...key, leaderEpoch: 0 })).startOffset, 2);
    assert.equal(cluster.broker(2).config.logRetentionMs, 777_000_000);
    const quotas = [...cluster.image.keyed.values()].filter((record) => record.type === 'ClientQuotaRecord');
    assert.deepEqual(
      quotas.map(({ value }) => [value.entity[0]!.entityName, value.value]),
      [['alice', 1_000]],
    );
  },
  ({ cluster }) => cluster.settings.push('share.coordinator.state.topic.num.partitions=1'),
);

scenario(
  'a controller that is no broker restores to the brokers that a setting names, and takes points',
  async (fixture) => {
    const { cluster } = fixture;
    await fill(fixture);
    loseAll(fixture);
    const controller = [
      restoring,
      peersOf(3),
      'process.roles=controller',
      'listeners=CONTROLLER://10.0.0.3:9093',
    ];
    await assert.rejects(cluster.startWith(3, controller), {
      name: 'RestoreError',
      message: /name the brokers in/,
    });
    cluster.kill(3);
    await Promise.all([
      cluster.startWith(3, [...controller, 'caudal.remote.restore.brokers=4,5']),
      ...[4, 5].map((id) =>
        cluster.startWith(id, [
          peersOf(3),
          'process.roles=broker',
          `listeners=PLAINTEXT://10.0.0.${id}:9092`,
        ]),
      ),
    ]);
    cluster.brokers.delete(3);
    await cluster.untilWhole();
    await assertRestored(fixture);
    assert.equal((await takeRestorePoint(clientOf(fixture).cluster)).failedPartitions, 0);
  },
);
