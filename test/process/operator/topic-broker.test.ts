// The Topic controller with a real broker, over the Kafka protocol and the change feed, and with Kubernetes in memory. Topics get
// the state of their spec, changes by other programs are noticed without polling, and restarts of the broker do no harm. Many
// unchanged topics cause no writes.

import assert from 'node:assert/strict';
import { truncateSync } from 'node:fs';
import { join } from 'node:path';
import { after, before, test } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';

import { crc32c } from '../../../common/base/hash/crc32c.ts';
import { alterConfigs, alterTopicConfigs, describeTopicConfigs } from '../../../client/admin/configs.ts';
import { createTopics, deleteTopics } from '../../../client/admin/admin.ts';
import type { Cluster } from '../../../client/cluster.ts';
import { commitOffsets } from '../../../client/groups/group-offsets.ts';
import { Producer } from '../../../client/producer.ts';
import { logSizes } from '../../../client/admin/log-sizes.ts';
import { describeTopics } from '../../../client/admin/topics.ts';
import { approveAnnotation, undeleteAnnotation } from '../../../operator/api/v1alpha1/group.ts';
import { conditionOf } from '../../../operator/runtime/conditions.ts';
import { type Topic, topics } from '../../../operator/runtime/resources.ts';
import { caudalFor, succeeds } from '../../support/package/caudal-command.ts';
import { type CaudalPeer, startCaudal } from '../../support/caudal.ts';
import { isLongForm } from '../../support/length.ts';
import { ownClient } from '../../support/own-client.ts';
import { TopicOperator } from './topic-operator.ts';
import { namespace } from '../../sim/operator/topic-fixture.ts';

let broker: CaudalPeer;
let client: Cluster;

before(async () => {
  broker = await startCaudal({ settings: { 'log.retention.check.interval.ms': '500' } });
  client = ownClient(broker.bootstrap);
});

after(async () => {
  client.close();
  await broker.remove();
});

function operator(t: { after(work: () => void): void }, seed?: number): TopicOperator {
  const started = new TopicOperator([broker], seed);
  t.after(() => started.stop());
  return started;
}

async function overrides(name: string): Promise<Record<string, string | null>> {
  const entries = (await describeTopicConfigs(client, [name])).get(name) ?? [];
  return Object.fromEntries(
    entries.filter(({ source }) => source === 'topic').map(({ name: key, value }) => [key, value]),
  );
}

async function partitionsOf(name: string): Promise<number> {
  const [described] = await describeTopics(client, [name]);
  return described?.topic?.partitions.length ?? 0;
}

async function produce(
  topic: string,
  { records, bytes }: { readonly records: number; readonly bytes: number },
): Promise<void> {
  const producer = await Producer.open(client, topic, {
    acks: 1,
    codec: 'none',
    codecs: { crc32c, compression: undefined },
    deliveryTimeoutMs: 10_000,
  });
  const record = { key: null, value: new Uint8Array(bytes), headers: [], timestamp: Date.now() };
  for (let sent = 0; sent < records; sent++) await producer.send(0, record);
  await producer.flush();
}

async function sizeOf(topic: string): Promise<number> {
  return (await logSizes(client, await client.route(topic), [0])).get(0) ?? -1;
}

test('a Topic creates its topic, changes and removes settings, and adds partitions', async (t) => {
  const fixture = operator(t);
  fixture.create('orders', {
    partitions: 2,
    config: { 'retention.ms': '+3600000', 'cleanup.policy': 'compact , delete' },
  });
  await fixture.untilReady('orders');
  const uid = fixture.get('orders')?.metadata.uid;
  const owner = `Topic/${namespace}/orders/${uid}`;
  assert.deepEqual(await overrides('orders'), {
    'retention.ms': '3600000',
    'cleanup.policy': 'compact,delete',
    'caudal.owner': owner,
  });
  assert.equal(await partitionsOf('orders'), 2);
  const { status } = fixture.get('orders') ?? {};
  assert.deepEqual(
    [status?.partitions, status?.replicas, status?.partitionStates?.[1]?.endOffset],
    [2, 1, 0],
  );

  fixture.edit('orders', { partitions: 5, config: { 'retention.ms': 7_200_000 } });
  await fixture.until('the topic has 5 partitions', async () => (await partitionsOf('orders')) === 5);
  await fixture.untilReady('orders');
  assert.deepEqual(await overrides('orders'), { 'retention.ms': '7200000', 'caudal.owner': owner });

  fixture.edit('orders', { partitions: 2 });
  await fixture.untilReady('orders', 'False PartitionsCannotShrink');
  fixture.edit('orders', { partitions: 5, config: { 'retention.ms': 'soon' } });
  await fixture.untilReady('orders', 'False InvalidConfig');
  assert.match(
    conditionOf(fixture.get('orders')?.status?.conditions, 'Ready')?.message ?? '',
    /retention\.ms/,
  );
});

test('performance and retention of a Topic become configurations, which leave with their fields', async (t) => {
  const fixture = operator(t);
  fixture.create('tuned', {
    performance: 'balanced',
    retention: { keepFor: ['a', 'b'], limitMs: 5, limitBytes: 6 },
  });
  await fixture.untilReady('tuned');
  const values = async (): Promise<string> => {
    const all = await overrides('tuned');
    return ['performance', 'retention.keep.for', 'retention.keep.ms', 'retention.keep.bytes']
      .map((name) => all[`caudal.${name}`] ?? '-')
      .join(' ');
  };
  assert.equal(await values(), 'balanced a,b 5 6');
  fixture.edit('tuned', { performance: 80, retention: { keepFor: ['a'] } });
  await fixture.until('the topic has changed', async () => (await values()) === '80 a - -');
});

test('the change feed reports changes by other programs: a setting is corrected, a deleted topic is recreated', async (t) => {
  const fixture = operator(t);
  fixture.create('watched', { config: { 'retention.ms': 1_000 } });
  await fixture.untilReady('watched');
  await alterTopicConfigs(client, 'watched', { set: new Map([['retention.ms', '5']]), remove: [] });
  await fixture.until(
    'the setting is corrected',
    async () => (await overrides('watched'))['retention.ms'] === '1000',
  );
  assert.ok(fixture.events.reasons.includes('ConfigDriftCorrected'));

  const former = fixture.get('watched')?.status?.topicId;
  await deleteTopics(client, ['watched']);
  await fixture.until('the topic is recreated', () => {
    const { topicId } = fixture.get('watched')?.status ?? {};
    return topicId !== former && fixture.ready('watched') === 'True Reconciled';
  });
  assert.ok(fixture.events.reasons.includes('TopicRecreated'));
});

test('the first Topic owns the topic; a second Topic, a foreign topic and a colliding name are conflicts', async (t) => {
  const fixture = operator(t, 7);
  await createTopics(client, [{ name: 'foreign', partitions: 1, replicationFactor: 1, configs: new Map() }]);
  fixture.create('first', { topicName: 'shared', deletionPolicy: 'Delete' });
  fixture.create('second', { topicName: 'shared', deletionPolicy: 'Delete' });
  fixture.create('foreign', { deletionPolicy: 'Delete' });
  fixture.create('a-b', { topicName: 'a.b' });
  await fixture.until('all Topics have a status', () =>
    ['first', 'second', 'foreign', 'a-b'].every((name) => fixture.ready(name) !== 'none'),
  );
  const states = ['first', 'second'].map((name) => fixture.ready(name)).toSorted();
  assert.deepEqual(states, ['False Conflict', 'True Reconciled']);
  assert.equal(fixture.ready('foreign'), 'False Conflict');
  fixture.create('collides', { topicName: 'a_b' });
  await fixture.untilReady('collides', 'False InvalidName');

  const loser = fixture.ready('first') === 'False Conflict' ? 'first' : 'second';
  for (const name of [loser, 'foreign']) fixture.remove(name);
  await fixture.until('both Topics are deleted', () =>
    [loser, 'foreign'].every((name) => fixture.get(name) === undefined),
  );
  assert.deepEqual([await partitionsOf('shared'), await partitionsOf('foreign')], [1, 1]);
  const winner = loser === 'first' ? 'second' : 'first';
  fixture.remove(winner);
  await fixture.until('the topic is deleted', async () => (await partitionsOf('shared')) === 0);
});

test('an adopted topic is kept when its Topic is deleted, and belongs to the next Topic of that name', async (t) => {
  const fixture = operator(t);
  await createTopics(client, [
    { name: 'legacy', partitions: 2, replicationFactor: 1, configs: new Map([['flush.ms', '9']]) },
  ]);
  fixture.create('legacy', { adoption: 'Adopt', partitions: 2 });
  await fixture.untilReady('legacy');
  assert.equal((await overrides('legacy'))['flush.ms'], '9');
  fixture.remove('legacy');
  await fixture.until('the Topic is deleted', () => fixture.get('legacy') === undefined);
  assert.equal((await overrides('legacy'))['flush.ms'], '9');
  assert.equal(await partitionsOf('legacy'), 2);
  fixture.create('legacy', { partitions: 2 });
  await fixture.untilReady('legacy');
});

test('deleteIfEmpty and deleteIfUnused block a deletion while the topic has records or consumer groups', async (t) => {
  const fixture = operator(t);
  fixture.create('filled', { deletionPolicy: 'Delete', deleteIfEmpty: true });
  fixture.create('used', { deletionPolicy: 'Delete', deleteIfUnused: true });
  fixture.create('neither', { deletionPolicy: 'Delete', deleteIfEmpty: true, deleteIfUnused: true });
  for (const name of ['filled', 'used', 'neither']) await fixture.untilReady(name);
  await produce('filled', { records: 1, bytes: 3 });
  await commitOffsets(client, 'billing', [{ topic: 'used', partition: 0, offset: 0 }]);
  for (const name of ['filled', 'used', 'neither']) fixture.remove(name);
  await fixture.untilReady('filled', 'False DeletionBlocked');
  await fixture.untilReady('used', 'False DeletionBlocked');
  await fixture.until('the third Topic is deleted', () => fixture.get('neither') === undefined);
  const message = (name: string): string =>
    conditionOf(fixture.get(name)?.status?.conditions, 'Ready')?.message ?? '';
  assert.match(message('filled'), /records in 1 of 1/);
  assert.match(message('used'), /billing/);
  assert.deepEqual(
    [await partitionsOf('filled'), await partitionsOf('used'), await partitionsOf('neither')],
    [1, 1, 0],
  );
});

test('a Topic that is applied again names its deleted topic, and an annotation brings back its records', async (t) => {
  const keepDeletedTopics = (ms: string): Promise<void> =>
    alterConfigs(
      client,
      { type: 'broker', name: '' },
      { set: new Map([['caudal.topic.undelete.ms', ms]]), remove: [] },
    );
  await keepDeletedTopics('3600000');
  t.after(() => keepDeletedTopics('0'));
  const fixture = operator(t);
  fixture.create('regretted', { deletionPolicy: 'Delete' });
  await fixture.untilReady('regretted');
  const { topicId } = fixture.get('regretted')!.status!;
  await succeeds(caudalFor(broker.bootstrap), ['produce', 'regretted'], { input: 'a\nb\n' });
  fixture.remove('regretted');
  await fixture.until('the resource is gone', () => fixture.get('regretted') === undefined);
  fixture.create('regretted');
  await fixture.untilReady('regretted');
  const deleted = fixture.get('regretted')?.status?.deletedTopic;
  assert.equal(deleted?.topicId, topicId);
  fixture.kubernetes.edit<Topic>(topics, { namespace, name: 'regretted' }, (topic) => ({
    ...topic,
    metadata: { ...topic.metadata, annotations: { [undeleteAnnotation]: deleted!.id } },
  }));
  await fixture.until('the topic is back', () => fixture.get('regretted')?.status?.topicId === topicId);
  await fixture.until(
    'it has its records',
    () => fixture.get('regretted')?.status?.partitionStates?.[0]?.endOffset === 2,
  );
  await fixture.untilReady('regretted');
});

test('a plan estimates the deleted bytes within a tenth, and nothing is deleted before its approval', async (t) => {
  const fixture = operator(t);
  fixture.create('sized', { approval: 'Manual', config: { 'segment.bytes': 1_048_576 } });
  const approve = async (): Promise<void> => {
    await fixture.untilReady('sized', 'False WaitingForApproval');
    const id = fixture.get('sized')?.status?.plan?.id ?? '';
    fixture.kubernetes.edit<Topic>(topics, { namespace, name: 'sized' }, (topic) => ({
      ...topic,
      metadata: { ...topic.metadata, annotations: { [approveAnnotation]: id } },
    }));
    await fixture.untilReady('sized');
  };
  await approve();
  await produce('sized', { records: 240, bytes: 100_000 });
  const before = await sizeOf('sized');
  const config = { 'segment.bytes': 1_048_576, 'retention.bytes': 4_000_000 };
  fixture.edit('sized', { config });
  await fixture.untilReady('sized', 'False WaitingForApproval');
  const planned = fixture.get('sized')?.status?.plan?.bytes ?? 0;
  assert.ok(planned > 15_000_000, `${planned} planned`);
  await sleep(1_200);
  assert.equal(await sizeOf('sized'), before, 'nothing is deleted before the approval');
  await approve();
  await fixture.until('retention has deleted the planned bytes', async () => {
    const removed = before - (await sizeOf('sized'));
    return removed > 0 && Math.abs(removed - planned) <= planned / 10;
  });
});

if (isLongForm)
  test('topics that are created together are not rejected for their total number of partitions', async (t) => {
    const fixture = operator(t);
    // One request may create only one of these two topics.
    const names = ['wide-0', 'wide-1'];
    for (const name of names) fixture.create(name, { partitions: 6_000, deletionPolicy: 'Delete' });
    for (const name of names) await fixture.untilReady(name);
    assert.ok(!fixture.events.reasons.includes('Refused'), fixture.events.reasons.join());
    for (const name of names) fixture.remove(name);
    await fixture.until('both Topics are deleted', () =>
      names.every((name) => fixture.get(name) === undefined),
    );
  });

test('a topic with more partitions than the broker allows is reported, and created once there is room', async (t) => {
  const fixture = operator(t);
  const bound = (max: number | undefined): Promise<void> =>
    alterConfigs(
      client,
      { type: 'broker', name: '1' },
      max === undefined
        ? { set: new Map(), remove: ['max.broker.partitions'] }
        : { set: new Map([['max.broker.partitions', String(max)]]), remove: [] },
    );
  t.after(() => bound(undefined));
  await bound(100);
  fixture.create('modest', { partitions: 2 });
  fixture.create('greedy', { partitions: 10_000 });
  await fixture.untilReady('modest');
  await fixture.untilReady('greedy', 'False TooManyPartitions');
  const message = (name: string): string =>
    conditionOf(fixture.get(name)?.status?.conditions, 'Ready')?.message ?? '';
  assert.match(
    message('greedy'),
    /would hold \d+ partitions, 10000 of them new: max\.broker\.partitions is 100\./,
  );
  assert.equal(await partitionsOf('greedy'), 0);

  fixture.edit('modest', { partitions: 200, config: { 'retention.ms': 5_000 } });
  await fixture.untilReady('modest', 'False TooManyPartitions');
  assert.equal(await partitionsOf('modest'), 2);
  assert.equal((await overrides('modest'))['retention.ms'], '5000', 'other changes are applied');

  fixture.edit('greedy', { partitions: 3 });
  await fixture.untilReady('greedy');
  await bound(1_000);
  fixture.edit('modest', { partitions: 201 });
  await fixture.untilReady('modest');
  assert.equal(await partitionsOf('modest'), 201);
});

test('changes that are made during an outage of the broker are applied after its restart', async (t) => {
  const fixture = operator(t);
  fixture.create('before');
  await fixture.untilReady('before');
  await broker.kill();
  fixture.create('meanwhile');
  fixture.edit('before', { partitions: 2 });
  await fixture.untilReady('meanwhile', 'Unknown BrokerUnavailable');
  await broker.start();
  await fixture.untilReady('meanwhile');
  await fixture.until('the topic has 2 partitions', async () => (await partitionsOf('before')) === 2);
  await fixture.untilReady('before');
});

test('a hundred Topics get ready, and then cause no writes', async (t) => {
  const fixture = operator(t);
  const names = Array.from({ length: 100 }, (_, index) => `many-${index}`);
  for (const name of names) fixture.create(name, { partitions: 1, config: { 'retention.ms': 1_000_000 } });
  await fixture.until('all Topics are ready', () =>
    names.every((name) => fixture.ready(name) === 'True Reconciled'),
  );
  // The change feed still reports their creation.
  await sleep(500);
  await fixture.driver.settle(10_000);
  fixture.kubernetes.calls.length = 0;
  const passes = fixture.driver.passes.length;
  await sleep(2_000);
  await fixture.driver.settle();
  assert.deepEqual(fixture.kubernetes.calls, []);
  assert.equal(fixture.driver.passes.length, passes);
});

test('a Topic is not Ready while its partition is damaged', async (t) => {
  const o = operator(t);
  o.create('damaged', { partitions: 1 });
  await o.untilReady('damaged');
  await succeeds(caudalFor(broker.bootstrap), ['produce', 'damaged'], { input: 'a\nb\n' });
  await broker.stop();
  truncateSync(join(broker.dataFolder, 'damaged-0/00000000000000000000.log'), 30);
  await broker.start();
  await o.untilReady('damaged', 'False StorageError');
});
