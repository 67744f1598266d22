/** A mirror creates the topics of its source, follows their partitions and settings, and reports what it cannot copy. */
import assert from 'node:assert/strict';
import { createPartitions, deleteTopics } from '../../../../client/admin/admin.ts';
import { alterMirror } from '../../../../client/admin/mirrors.ts';
import { mirrorStory } from '../two-clusters.ts';
import {
  alter,
  createMirror,
  problemsOf,
  release,
  setOnTopic,
  settingsOf,
  severalPasses,
  topicNames,
  topicOf,
  untilMirrored,
  untilNoProblem,
  untilProblem,
} from './steps.ts';

mirrorStory(
  'a mirror creates the selected topics with their ids, and follows new topics and partitions',
  async (clusters) => {
    const { source, target } = clusters;
    for (const name of ['orders', 'orders-test', 'logs', '__canary', '__heartbeat'])
      await source.create(name, 2);
    await source.stop(1);
    await source.start([1]);
    await source.untilWhole();
    const sourceEpoch = source.partition().leaderEpoch;
    assert.ok(sourceEpoch > 0);
    await createMirror(clusters, { 'topics.include': '.*,__heartbeat', 'topics.exclude': '.*-test, logs' });
    await untilMirrored(clusters, 'orders');
    assert.equal(topicOf(target, 'orders')!.id, topicOf(source, 'orders')!.id);
    assert.equal(
      target.partition().leaderEpoch,
      sourceEpoch + 2 ** 20,
      'the first epoch is above those of the source',
    );

    await source.create('payments', 1);
    await createPartitions(source.cluster, new Map([['orders', 3]]));
    await target.eventually('the new partition is mirrored', () => target.partitions().length === 3);
    await untilMirrored(clusters, 'payments');
    assert.deepEqual(topicNames(target), ['__heartbeat', 'orders', 'payments']);
    const firstEpochs = topicOf(target, 'orders')!.mirror!.partitions.map(
      ({ firstLeaderEpoch }) => firstLeaderEpoch - 2 ** 20,
    );
    assert.deepEqual(firstEpochs, [sourceEpoch, sourceEpoch, 0]);
    await untilNoProblem(clusters);
  },
);

mirrorStory(
  'a topic gets the effective settings of its source, and keeps the local ones',
  async (clusters) => {
    const { source, target } = clusters;
    await source.create('orders', 1, {
      'cleanup.policy': 'compact',
      'segment.ms': '70000',
      'flush.mode': 'replicated',
      'unclean.leader.election.enable': 'true',
    });
    await createMirror(clusters, { 'topic.properties.exclude': 'segment.*' });
    await untilMirrored(clusters, 'orders');
    const fromDefaults = { 'retention.ms': '7200000', 'max.message.bytes': '1048588' };
    assert.deepEqual(
      settingsOf(target, 'orders'),
      { 'cleanup.policy': 'compact', ...fromDefaults },
      'the topic has the effective settings',
    );

    const local = { 'segment.ms': '90000', 'min.insync.replicas': '1' };
    await setOnTopic(target, 'orders', local);
    await setOnTopic(source, 'orders', { 'cleanup.policy': null, 'retention.bytes': '5000000' });
    await target.eventually(
      'the changed settings are copied',
      () => 'retention.bytes' in settingsOf(target, 'orders'),
    );
    assert.deepEqual(settingsOf(target, 'orders'), {
      'retention.bytes': '5000000',
      ...fromDefaults,
      ...local,
    });
    await target.eventually(
      'the first check of the copy is stored',
      () => topicOf(target, 'orders')!.mirror!.partitions[0]!.checkedLeaderEpoch >= 0,
    );
    const { lastContainedOffset } = target.image;
    await severalPasses(clusters);
    assert.equal(
      target.image.lastContainedOffset,
      lastContainedOffset,
      'a pass without a difference writes nothing',
    );
  },
  { source: { settings: ['log.retention.hours=2'] }, target: { settings: ['message.max.bytes=2000000'] } },
);

mirrorStory(
  'a tiered topic is tiered here too, and a setting that this cluster refuses is listed',
  async (clusters) => {
    const { source, target } = clusters;
    const tiered = { 'remote.storage.enable': 'true', 'local.retention.ms': '600000' };
    await source.create('orders', 1, tiered);
    await createMirror(clusters);
    await untilMirrored(clusters, 'orders');
    assert.deepEqual(settingsOf(target, 'orders'), tiered);

    await setOnTopic(source, 'orders', {
      'local.retention.ms': '1000',
      'retention.ms': '60000',
      'segment.ms': '5000',
    });
    await untilProblem(
      clusters,
      /^setting-not-copied orders: .*retention.ms: local.retention.ms \(600000\) must not exceed/,
    );
    assert.deepEqual(settingsOf(target, 'orders'), { ...tiered, 'segment.ms': '5000' });
    await setOnTopic(target, 'orders', { 'local.retention.ms': '1000' });
    await untilNoProblem(clusters);
    assert.equal(settingsOf(target, 'orders')['retention.ms'], '60000');
  },
  { source: { hasBucket: true }, target: { hasBucket: true } },
);

mirrorStory(
  'a local topic with the name of a source topic is a conflict, and stays as it is',
  async (clusters) => {
    const { source, target } = clusters;
    await source.create('orders', 2, { 'retention.ms': '1000' });
    await target.create('orders', 1);
    const before = topicOf(target, 'orders');
    await createMirror(clusters);
    await untilProblem(clusters, /^topic-conflict orders: This cluster has a topic with the name orders/);
    await severalPasses(clusters);
    assert.equal(topicOf(target, 'orders'), before);
    assert.deepEqual(settingsOf(target, 'orders'), {});

    await deleteTopics(target.cluster, ['orders']);
    await untilMirrored(clusters, 'orders');
    await untilNoProblem(clusters);
  },
);

mirrorStory(
  'a topic that the source deletes or creates again is reported, and keeps its records and settings',
  async (clusters) => {
    const { source, target } = clusters;
    await source.create('orders', 1);
    await source.client.produce('orders', ['a']);
    await createMirror(clusters, { 'topics.include': 'orders,ordres' });
    await untilProblem(clusters, /^topic-missing ordres/);
    await target.eventually('the record is copied', () => target.leader()?.highWatermark === 1);
    await deleteTopics(source.cluster, ['orders']);
    await untilProblem(clusters, /^topic-missing orders/);
    await source.create('orders', 3, { 'retention.ms': '1' });
    await untilProblem(clusters, /^topic-recreated orders/);
    await severalPasses(clusters);
    assert.equal(target.partitions().length, 1, 'another topic gives the copy no partitions');
    assert.deepEqual(settingsOf(target, 'orders'), {});
    assert.deepEqual(await target.client.read('orders'), ['a']);
    assert.equal(topicOf(source, 'ordres'), undefined, 'the mirror creates no topic at the source');
  },
);

mirrorStory(
  'a topic that is mirrored for a second time gets an id of its own',
  async (clusters) => {
    const { source, target } = clusters;
    await source.create('orders', 1);
    await createMirror(clusters);
    await untilMirrored(clusters, 'orders');
    await release(clusters, 'stop');
    await alter(clusters, { action: 'delete' });
    await deleteTopics(target.cluster, ['orders']);
    await createMirror(clusters);
    await untilMirrored(clusters, 'orders');
    const { id } = topicOf(source, 'orders')!;
    assert.notEqual(topicOf(target, 'orders')!.id, id, 'a cluster uses no topic id twice');
    assert.equal(topicOf(target, 'orders')!.mirror!.sourceTopicId, id);
    await severalPasses(clusters);
    assert.equal(target.warnings.filter((line) => line.includes('other ids than their sources')).length, 1);
    for (const action of ['stop', 'promote'] as const) {
      const { warnings } = await alterMirror(target.cluster, { name: 'old', action, validateOnly: true });
      assert.deepEqual(
        warnings.map(({ cause, topic }) => `${cause} ${topic}`),
        ['other-topic-id orders'],
      );
    }
  },
  { target: { settings: ['caudal.topic.undelete.ms=0'] } },
);

mirrorStory(
  'a purged topic that is mirrored back gets a new id while a broker may still have its folder',
  async (clusters) => {
    const { source, target } = clusters;
    for (const name of ['early', 'late']) await source.create(name, 1);
    await createMirror(clusters);
    for (const name of ['early', 'late']) await untilMirrored(clusters, name);
    await release(clusters, 'stop');
    const mirrorBack = async (topic: string): Promise<void> => {
      await deleteTopics(source.cluster, [topic]);
      const configs = { 'bootstrap.servers': target.bootstrapServers, 'topics.include': topic };
      await alterMirror(source.cluster, { name: topic, action: 'create', configs });
      await source.eventually(`${topic} is back`, () => topicOf(source, topic)?.mirror !== undefined);
    };
    await mirrorBack('early');
    assert.equal(topicOf(source, 'early')!.id, topicOf(target, 'early')!.id);

    source.cutPower(3);
    await source.eventually('broker 3 is fenced', () => source.isFenced(3));
    await mirrorBack('late');
    assert.notEqual(topicOf(source, 'late')!.id, topicOf(target, 'late')!.id, 'the old folder has this id');
  },
  { source: { brokers: 3, settings: ['caudal.topic.undelete.ms=0'] } },
);

mirrorStory(
  'a promotion takes along the partition and the setting that the source has got since the last pass',
  async (clusters) => {
    const { source, target } = clusters;
    await source.create('orders', 1);
    await createMirror(clusters, { 'caudal.sync.interval.ms': '600000' });
    await untilMirrored(clusters, 'orders');
    await createPartitions(source.cluster, new Map([['orders', 2]]));
    await setOnTopic(source, 'orders', { 'retention.ms': '-1' });
    await release(clusters, 'promote');
    assert.equal(target.partitions().length, 2, 'a promotion misses no partition');
    assert.deepEqual(settingsOf(target, 'orders'), { 'retention.ms': '-1' });
  },
);

mirrorStory(
  'a promoted topic follows its source no longer, and the promotion of all topics ends the copy of new ones',
  async (clusters) => {
    const { source, target } = clusters;
    for (const name of ['orders', 'payments']) await source.create(name, 1);
    await createMirror(clusters);
    await untilMirrored(clusters, 'payments');
    await release(clusters, 'promote', ['orders']);
    for (const name of ['orders', 'payments']) await setOnTopic(source, name, { 'retention.ms': '1000' });
    await severalPasses(clusters);
    assert.deepEqual(settingsOf(target, 'payments'), { 'retention.ms': '1000' });
    assert.deepEqual(settingsOf(target, 'orders'), {}, 'a promoted topic keeps its settings');
    await createPartitions(source.cluster, new Map([['orders', 2]]));
    await severalPasses(clusters);
    assert.equal(target.partitions().length, 1);

    await deleteTopics(target.cluster, ['orders']);
    await severalPasses(clusters);
    assert.deepEqual(
      topicNames(target),
      ['payments'],
      'a promoted topic does not come back after its deletion',
    );
    await release(clusters, 'promote');
    await source.create('late', 1);
    await severalPasses(clusters);
    assert.deepEqual(topicNames(target), ['payments'], 'a mirror that has ended creates no topic');
  },
);

mirrorStory(
  'records that the source gets after the promotion are reported, and a source that is switched off is not',
  async (clusters) => {
    const { source, target } = clusters;
    for (const name of ['orders', 'payments']) {
      await source.create(name, 1);
      await source.client.produce(name, ['a']);
    }
    await createMirror(clusters);
    await untilMirrored(clusters, 'payments');
    await release(clusters, 'promote');
    await target.client.produce('orders', ['here']);
    await severalPasses(clusters);
    assert.deepEqual(await problemsOf(clusters), []);

    await source.client.produce('orders', ['b', 'c']);
    await untilProblem(clusters, /^source-still-written orders: .* has grown by 2 offsets/);
    await untilProblem(
      clusters,
      /`caudal consume orders --partition 0 --from offset:1 .*`caudal produce orders --format json --keep-partition`/,
    );
    source.kill(1);
    await severalPasses(clusters);
    assert.deepEqual(
      (await problemsOf(clusters)).map((line) => line.split(':')[0]),
      ['source-still-written orders'],
    );
  },
);

mirrorStory(
  'a new controller goes on with the copy, and a topic gets the replicas that this cluster wants',
  async (clusters) => {
    const { source, target } = clusters;
    await source.create('orders', 1);
    await createMirror(clusters);
    await untilMirrored(clusters, 'orders');
    assert.equal(target.partition().replicas.length, 3);
    assert.deepEqual(
      settingsOf(target, 'orders'),
      {},
      'min.insync.replicas does not fall below the default here',
    );
    target.kill(target.controller);
    await source.create('payments', 1);
    await target.eventually(
      'the next controller creates the topic',
      () => topicOf(target, 'payments') !== undefined,
    );
    assert.equal(target.partition('payments').replicas.length, 3);
  },
  { target: { brokers: 3, settings: ['default.replication.factor=3', 'min.insync.replicas=2'] } },
);

mirrorStory(
  'a source that deletes its promoted topic and mirrors it back keeps the copy after a kill, and does not count as still written',
  async (clusters) => {
    const { source, target } = clusters;
    await source.create('orders', 1);
    await source.client.produce('orders', ['a']);
    await createMirror(clusters);
    await untilMirrored(clusters, 'orders');
    await release(clusters, 'promote');
    await source.client.produce('orders', ['lost', 'lost too', 'lost as well']);
    await untilProblem(clusters, /^source-still-written orders/);
    await target.client.produce('orders', ['b']);
    await source.stop(1);
    await source.start([1]);

    await deleteTopics(source.cluster, ['orders']);
    const configs = { 'bootstrap.servers': target.bootstrapServers };
    await alterMirror(source.cluster, { name: 'back', action: 'create', configs });
    const hasAll = (): boolean => source.leader()?.highWatermark === target.leader()!.highWatermark;
    await source.eventually(
      'the topic is copied back',
      () => topicOf(source, 'orders')?.mirror !== undefined && hasAll(),
    );
    source.kill(1);
    await source.start([1]);
    await source.eventually('the copy is there after the kill', hasAll);
    assert.deepEqual(await source.client.read('orders'), ['a', 'b']);
    await untilNoProblem(clusters);
  },
  { source: { settings: ['caudal.topic.undelete.ms=0'] } },
);
