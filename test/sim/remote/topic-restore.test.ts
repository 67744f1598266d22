// One topic comes back from a restore point into a running cluster: its kinds, and the features that it meets.

// A simulation does not wait for files, so this module must be loaded before the first fold.
import '../../../broker/host/fold/fold-work.ts';
import assert from 'node:assert/strict';
import { decodePoint, encodePoint } from '../../../broker/core/remote/point-format.ts';
import { listDeletedTopics, undeleteTopic } from '../../../client/admin/deleted-topics.ts';
import { foldPartitions } from '../../../client/admin/folds.ts';
import { savedTopics } from '../../../client/admin/topic-restore.ts';
import { crc32c } from '../../../common/base/hash/crc32c.ts';
import { orders } from '../scenario/scripted-cluster.ts';
import { SimProducer } from '../transactions/sim-producer.ts';
import { commit, committed, keysIn, takePoint } from './restore-stage.ts';
import { scenario, tiered } from './tiered-stage.ts';
import { briefRecordsOf, hiddenTopic, recordsOf, restoreOrders } from './topic-restore-stage.ts';

const minuteMs = 60_000;

scenario(
  'a deleted topic comes back with its offsets, times and settings, and without the offsets of groups',
  async (stage) => {
    const { cluster, client, admin } = stage;
    await cluster.create(orders, 3, {
      'retention.ms': '123456789',
      'message.timestamp.type': 'LogAppendTime',
    });
    await stage.write(5);
    await client.write(cluster.partitions()[1]!.leader, 'other', { partition: 1 });
    await stage.deleteBefore(2);
    await commit(stage, 4);
    const before = await recordsOf(stage);
    const sourceTopicId = cluster.image.topics.visibleByName.get(orders)!.id;
    const { number: point, timeMs } = await takePoint(stage);
    await stage.write(1);
    await admin.deleteTopic();
    const restored = await restoreOrders(stage);
    assert.deepEqual(restored, {
      name: orders,
      topicId: cluster.image.topics.visibleByName.get(orders)!.id,
      source: orders,
      sourceTopicId,
      point,
      timeMs,
      replicationFactor: 3,
      wasFolding: false,
      partitions: [
        { partition: 0, startOffset: 2, endOffset: 5, timeMs },
        { partition: 1, startOffset: 0, endOffset: 1, timeMs },
        { partition: 2, startOffset: 0, endOffset: 0, timeMs },
      ],
      missing: [],
    });
    assert.notEqual(restored.topicId, sourceTopicId);
    assert.deepEqual(await recordsOf(stage), before);
    assert.deepEqual(await briefRecordsOf(stage, orders, 1), ['0 other']);
    assert.equal(await stage.offsetAt(-2), 2);
    assert.equal(cluster.broker(2).replicas.visibleTopicByName(orders)!.config.retentionMs, 123_456_789);
    assert.equal(await committed(stage), undefined);
    assert.equal(await client.write(stage.leader, 'next'), 5);
    cluster.cutPower(1, 2, 3);
    await cluster.startAll();
    assert.deepEqual((await recordsOf(stage)).slice(0, -1), before);
  },
);

scenario(
  'a compacted topic keeps the gaps between its offsets',
  async (stage) => {
    const { cluster, client } = stage;
    const compacted = {
      'cleanup.policy': 'compact',
      'segment.ms': '1000',
      'min.cleanable.dirty.ratio': '0.01',
    };
    await cluster.create(orders, 1, compacted);
    for (const [at, key] of 'aabbbcbbd'.split('').entries()) {
      await client.write(stage.leader, `${key}${at}`, { key });
      await stage.sleep(1_100);
    }
    await stage.sleep(20_000);
    const expected = ['1 a1', '5 c5', '7 b7', '8 d8'];
    assert.deepEqual(await briefRecordsOf(stage), expected);
    await takePoint(stage);
    await restoreOrders(stage, { as: 'copy' });
    assert.deepEqual(await briefRecordsOf(stage, 'copy'), expected);
    // The cleaner meets the empty batches of the gaps.
    await stage.sleep(2_000);
    const producer = await cluster.client.producer('copy');
    const timestamp = cluster.machine(1).clock.wall();
    await producer.send(0, { key: Buffer.from('e'), value: Buffer.from('next'), headers: [], timestamp });
    await producer.flush();
    await cluster.until(() => [1, 2, 3].every((id) => cluster.log(id, 'copy').cleanedOffset > 0));
    assert.deepEqual(await briefRecordsOf(stage, 'copy'), [...expected, '9 next']);
  },
  ({ cluster }) => cluster.settings.push('log.cleaner.backoff.ms=1000'),
);

scenario(
  'an emptied topic comes back under another name from an older point, and is never overwritten',
  async (stage) => {
    const { cluster, admin } = stage;
    await cluster.create(orders, 1);
    await stage.write(2);
    await takePoint(stage);
    await stage.deleteBefore(2);
    await takePoint(stage);
    const listed = await savedTopics(admin.client, orders);
    assert.deepEqual(
      listed.map(({ point, offsets }) => `${offsets} in ${point}`),
      ['0 in 2', '2 in 1'],
    );
    const refused = (options: Parameters<typeof restoreOrders>[1], message: RegExp): Promise<void> =>
      assert.rejects(restoreOrders(stage, options), { message });
    await refused({ point: 1 }, /TOPIC_ALREADY_EXISTS/);
    await refused({ as: 'a/b' }, /INVALID_TOPIC_EXCEPTION/);
    await refused({ as: '__consumer_offsets' }, /only with the whole cluster/);
    await refused({ topic: 'unknown' }, /no restore point has a topic unknown/);
    await refused({ as: 'copy', point: 7 }, /point 7 does not exist .*these have it: 1, 2$/);
    await refused({ as: 'copy', configs: new Map([['retention.ms', 'long']]) }, /retention\.ms/);
    assert.equal(hiddenTopic(stage), undefined);
    await restoreOrders(stage, { as: 'copy', point: 1, configs: new Map([['retention.ms', '-1']]) });
    assert.deepEqual(await briefRecordsOf(stage, 'copy'), ['0 value-0', '1 value-1']);
    assert.equal(cluster.broker(1).replicas.visibleTopicByName('copy')!.config.retentionMs, -1);
    await restoreOrders(stage, { as: 'empty' });
    const { logStartOffset, logEndOffset } = cluster.log(cluster.partition('empty').leader, 'empty');
    assert.deepEqual([logStartOffset, logEndOffset], [2, 2]);
  },
);

scenario(
  'a tiered topic comes back after its deletion and later points, with the objects after its point, and owns its records',
  async (stage) => {
    const { cluster, admin } = stage;
    await cluster.create(orders, 1, tiered);
    await stage.writeObjects(2, 1, 2, 3);
    await takePoint(stage);
    await stage.writeObjects(1, 1, 2, 3);
    const before = await recordsOf(stage);
    const oldKeys = stage.keys;
    await admin.deleteTopic();
    // Without its last point, the objects would go after a minute, and the point after two more points.
    for (let points = 0; points < 3; points++) await takePoint(stage);
    await stage.sleep(2 * minuteMs);
    assert.deepEqual(stage.keys, oldKeys);
    await restoreOrders(stage, { as: 'exact', point: 1 });
    assert.deepEqual(await recordsOf(stage, 'exact'), before.slice(0, 4));
    await restoreOrders(stage);
    await stage.untilRemote(1, 2, 3);
    await admin.set('broker', 'caudal.remote.deleted.topics.ms', 0);
    await takePoint(stage);
    await cluster.until(() => !oldKeys.some((key) => stage.bucket.objects.has(key)));
    assert.equal(keysIn(stage, 'points').length, 2);
    assert.deepEqual(await recordsOf(stage), before);
  },
  ({ cluster }) =>
    cluster.settings.push('caudal.remote.interval.ms=60000', 'log.segment.delete.delay.ms=1000'),
);

scenario('without a time for deleted topics, two points erase a topic from the bucket', async (stage) => {
  const { cluster, admin, bucket } = stage;
  await cluster.create(orders, 1);
  await stage.write(2);
  await takePoint(stage);
  const { id } = cluster.image.topics.visibleByName.get(orders)!;
  const isInBucket = (): boolean => bucket.keys().some((key) => key.includes(id));
  await admin.deleteTopic();
  assert.ok(isInBucket());
  await admin.set('broker', 'caudal.remote.deleted.topics.ms', 0);
  await takePoint(stage);
  await takePoint(stage);
  await stage.sleep(2_000);
  assert.deepEqual([isInBucket(), await savedTopics(admin.client, orders)], [false, []]);
});

scenario('offsets whose objects are gone are named before anything is created', async (stage) => {
  const { cluster, bucket } = stage;
  await cluster.create(orders, 1, tiered);
  await stage.writeObjects(3, 1, 2, 3);
  const before = await recordsOf(stage);
  await takePoint(stage);
  const [first] = stage.keys;
  await stage.deleteBefore(2);
  await cluster.until(() => !bucket.objects.has(first!));
  const counts = cluster.history(1, ({ topics }) => String(topics.partitionCount));
  const missing = [{ partition: 0, from: 0, end: 2 }];
  await assert.rejects(restoreOrders(stage, { as: 'copy' }), { name: 'MissingRecordsError', missing });
  assert.equal(counts.length, 1, 'a partition was created');
  assert.deepEqual((await restoreOrders(stage, { as: 'copy', allowsMissing: true })).missing, missing);
  assert.deepEqual(await recordsOf(stage, 'copy'), before.slice(2));
});

scenario('an emptied tiered topic comes back within its file.delete.delay.ms', async (stage) => {
  await stage.cluster.create(orders, 1, { ...tiered, 'file.delete.delay.ms': '3600000' });
  await stage.writeObjects(2, 1, 2, 3);
  const before = await recordsOf(stage);
  await takePoint(stage);
  await stage.deleteBefore(4);
  await stage.sleep(2 * minuteMs);
  await restoreOrders(stage, { as: 'copy' });
  assert.deepEqual(await recordsOf(stage, 'copy'), before);
});

for (const [kind, configs] of Object.entries({ plain: {}, tiered }))
  scenario(
    `in a ${kind} topic, aborted and open transactions stay invisible, and live producers go on`,
    async (stage) => {
      const { cluster, client, admin } = stage;
      await cluster.create(orders, 1, configs);
      const producer = new SimProducer(admin.client, 'payments');
      let identity = await producer.init(600_000);
      for (const value of ['committed', 'aborted']) {
        await producer.write(identity, { topic: orders, value });
        identity = await producer.end(identity, value === 'committed');
      }
      await client.write(stage.leader, 'idempotent', { sequence: 0 });
      await producer.write(identity, { topic: orders, value: 'open' });
      await takePoint(stage);
      await admin.deleteTopic();
      await restoreOrders(stage);
      assert.deepEqual(await briefRecordsOf(stage), ['0 committed', '4 idempotent']);
      // With its old state, this batch would count as a duplicate.
      assert.equal(await client.write(stage.leader, 'again', { sequence: 0 }), 7);
      identity = await producer.end(identity, true);
      await producer.write(identity, { topic: orders, value: 'later' });
      await producer.end(identity, true);
      const values = async (topic: string): Promise<string[]> =>
        (await recordsOf(stage, topic)).map(({ value }) => value);
      assert.deepEqual(await values(orders), ['committed', 'idempotent', 'again', 'later']);
      await takePoint(stage);
      await restoreOrders(stage, { as: 'second' });
      assert.deepEqual(await recordsOf(stage, 'second'), await recordsOf(stage));
    },
  );

scenario(
  'a topic comes back from a point during a fold with its former partitions, and from a later one with the new count',
  async (stage) => {
    const { cluster, client, admin } = stage;
    await cluster.create(orders, 2);
    const write = (value: string, sequence: number): Promise<unknown> =>
      client.write(cluster.partitions()[1]!.leader, value, { partition: 1, sequence });
    const untilPhase = (phase: string): Promise<void> =>
      cluster.until(() => cluster.image.topics.visibleByName.get(orders)!.fold?.phase === phase);
    await write('source', 0);
    await foldPartitions(admin.client, { name: orders, count: 1 });
    await untilPhase('drain');
    await write('folded', 1);
    await takePoint(stage);
    assert.equal((await restoreOrders(stage, { as: 'during' })).wasFolding, true);
    assert.deepEqual(await briefRecordsOf(stage, 'during', 0), ['0 folded']);
    assert.deepEqual(await briefRecordsOf(stage, 'during', 1), ['0 source']);
    await foldPartitions(admin.client, {
      name: orders,
      count: 1,
      drainUntilMs: cluster.machine(1).clock.wall() + 1_000,
    });
    await untilPhase('gone');
    await takePoint(stage);
    const { wasFolding, partitions } = await restoreOrders(stage, { as: 'after' });
    assert.deepEqual([wasFolding, partitions.length], [false, 1]);
    assert.deepEqual(await briefRecordsOf(stage, 'after'), ['0 folded']);
  },
);

scenario(
  'a deleted topic with the same name keeps its records and offsets, and an id selects it in a point',
  async (stage) => {
    const { cluster, client, admin } = stage;
    await cluster.create(orders, 1);
    await client.write(stage.leader, 'first');
    await commit(stage, 1);
    await takePoint(stage);
    await client.write(stage.leader, 'second');
    const { id } = cluster.image.topics.visibleByName.get(orders)!;
    await admin.deleteTopic();
    await restoreOrders(stage);
    assert.deepEqual(await briefRecordsOf(stage), ['0 first']);
    assert.equal(await committed(stage), undefined);
    await takePoint(stage);
    await restoreOrders(stage, { as: 'by-id', topicId: id });
    assert.deepEqual(await briefRecordsOf(stage, 'by-id'), ['0 first', '1 second']);
    assert.deepEqual(
      (await listDeletedTopics(admin.client)).map(({ topicId }) => topicId),
      [id],
    );
    await undeleteTopic(admin.client, id, 'undeleted');
    assert.deepEqual(await briefRecordsOf(stage, 'undeleted'), ['0 first', '1 second']);
    assert.equal(await committed(stage, 'undeleted'), 1);
  },
  ({ cluster }) => cluster.settings.push('caudal.topic.undelete.ms=3600000'),
);

scenario('a partition comes back at an offset beyond 32 bits', async (stage) => {
  const { cluster, bucket, client } = stage;
  const offset = 5_000_000_000;
  await cluster.create(orders, 1);
  await takePoint(stage);
  // No test can write so many records, so the point is changed.
  const key = keysIn(stage, 'points')[0]!;
  const point = decodePoint(bucket.objects.get(key)!, crc32c)!;
  const partitions = point.partitions.map((one) => ({
    ...one,
    startOffset: offset,
    copiedOffset: offset,
    endOffset: offset,
  }));
  bucket.objects.set(key, encodePoint({ ...point, partitions }, crc32c));
  await stage.admin.deleteTopic();
  await restoreOrders(stage);
  await stage.untilLeads(stage.leader);
  assert.equal(await client.write(stage.leader, 'next'), offset);
  cluster.cutPower(1, 2, 3);
  await cluster.startAll();
  assert.deepEqual(await briefRecordsOf(stage), [`${offset} next`]);
});
