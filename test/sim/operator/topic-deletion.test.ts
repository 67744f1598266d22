// Deletion of Topics, with Kubernetes and brokers in memory: by deletionPolicy, with the guards deleteIfEmpty and deleteIfUnused,
// and within a deadline when the cluster is off, deleted or does not answer.

import assert from 'node:assert/strict';
import { test } from 'node:test';

import { KubeError } from '../../../operator/runtime/kubernetes.ts';
import {
  type BrokerCluster,
  brokerClusters,
  type Topic,
  topics,
} from '../../../operator/runtime/resources.ts';
import { brokerCluster, clusterKey, TopicWorld } from './topic-world.ts';

test('the deletionPolicy decides whether the topic is kept or deleted', async () => {
  const world = await TopicWorld.withCluster();
  world.create('kept');
  world.create('gone', { deletionPolicy: 'Delete' });
  await world.settle();
  world.remove('kept');
  world.remove('gone');
  await world.settle();
  assert.deepEqual([...world.brokers.topics.keys()], ['kept']);
  assert.deepEqual([world.get('kept'), world.get('gone')], [undefined, undefined]);
});

test('a Topic with the defaults that is deleted and applied again manages its topic again', async () => {
  const world = await TopicWorld.withCluster();
  world.create('orders');
  await world.settle();
  const topicId = world.brokers.topics.get('orders')?.topicId;
  // `kubectl replace --force` recreates the Topic before the next pass; `kubectl delete` and `apply` do not.
  for (const pause of [() => Promise.resolve(), () => world.settle()]) {
    world.remove('orders');
    await pause();
    world.create('orders');
    await world.settle();
    assert.equal(world.ready('orders'), 'True Reconciled');
  }
  assert.equal(world.brokers.topics.get('orders')?.topicId, topicId);
  world.remove('orders');
  world.create('another', { topicName: 'orders' });
  await world.settle();
  assert.equal(world.ready('another'), 'False Conflict');
});

test('with deletionPolicy Retain, a Topic can be deleted while no operator runs', async () => {
  const world = await TopicWorld.withCluster();
  world.create('orders');
  world.create('changed', { deletionPolicy: 'Delete' });
  await world.settle();
  world.edit('changed', { deletionPolicy: 'Retain' });
  await world.settle();
  world.remove('orders');
  world.remove('changed');
  assert.deepEqual(world.kubernetes.all(topics), []);
});

test('the guards block a deletion while the topic has records or consumer groups', async () => {
  const world = await TopicWorld.withCluster();
  world.create('full', { deletionPolicy: 'Delete', deleteIfEmpty: true });
  world.create('used', { deletionPolicy: 'Delete', deleteIfUnused: true });
  await world.settle();
  world.brokers.write('full', 5, 500);
  world.brokers.users.set('used', ['billing']);
  world.quiet();
  world.remove('full');
  world.remove('used');
  await world.elapse(3_600_000);
  assert.deepEqual(
    [world.ready('full'), world.ready('used')],
    ['False DeletionBlocked', 'False DeletionBlocked'],
  );
  assert.match(world.message('full'), /has records in 1 of 1/);
  assert.match(world.message('used'), /billing/);
  assert.deepEqual(world.events.reasons, ['DeletionBlocked', 'DeletionBlocked']);
  assert.deepEqual([...world.brokers.topics.keys()], ['full', 'used']);
  world.brokers.users.clear();
  world.edit('full', { deleteIfEmpty: false });
  await world.elapse(60_000);
  assert.deepEqual([...world.brokers.topics.keys()], []);
  assert.deepEqual(world.kubernetes.all(topics), []);
});

test('a Topic can be deleted after its cluster, or the whole kind BrokerCluster, is deleted', async () => {
  const world = await TopicWorld.withCluster();
  for (const name of ['one', 'two', 'three']) world.create(name, { deletionPolicy: 'Delete' });
  await world.settle();
  world.kubernetes.remove(brokerClusters, clusterKey);
  await world.settle();
  assert.equal(world.ready('one'), 'False ClusterNotFound');
  world.remove('one');
  await world.settle();
  assert.equal(world.get('one'), undefined);
  world.kubernetes.intercept = ({ verb, type }) => {
    if (verb === 'get' && type === brokerClusters) throw new KubeError(403, 'Forbidden', 'no');
  };
  world.remove('three');
  await world.settle();
  assert.equal(world.get('three'), undefined, 'forbidden');
  world.kubernetes.intercept = undefined;
  world.kubernetes.removeKind(brokerClusters);
  world.remove('two');
  await world.settle();
  assert.equal(world.get('two'), undefined);
  assert.deepEqual(
    [...world.brokers.topics.keys()],
    ['one', 'two', 'three'],
    'no topic is deleted in the brokers',
  );
  const warnings = world.events.recorded.filter(
    ({ type, reason }) => type === 'Warning' && reason === 'ProtectionDropped',
  );
  assert.equal(warnings.length, 3);
});

test('a Topic of a terminating cluster is deleted at once, also if it disappears during the pass', async () => {
  const world = await TopicWorld.withCluster();
  for (const name of ['one', 'two']) world.create(name, { deletionPolicy: 'Delete' });
  await world.settle();
  const held = { ...brokerCluster().metadata, finalizers: ['somebody/else'] };
  world.kubernetes.edit<BrokerCluster>(brokerClusters, clusterKey, (cluster) => ({
    ...cluster,
    metadata: { ...cluster.metadata, ...held },
  }));
  world.kubernetes.remove(brokerClusters, clusterKey);
  world.brokers.reachable = false;
  world.remove('one');
  await world.settle();
  assert.equal(world.get('one'), undefined);
  world.kubernetes.intercept = ({ verb, key }, when) => {
    if (verb !== 'patch' || when !== 'before' || key.name !== 'two') return;
    world.kubernetes.intercept = undefined;
    world.kubernetes.edit<Topic>(topics, key, (topic) => ({
      ...topic,
      metadata: { ...topic.metadata, finalizers: [] },
    }));
  };
  world.remove('two');
  await world.settle();
  assert.equal(world.get('two'), undefined);
  assert.deepEqual(
    world.driver.passes.filter(({ error }) => error !== undefined),
    [],
  );
});

test('a deletion waits until the deadline for a cluster that is off, and blocks no other deletion', async () => {
  const world = await TopicWorld.withCluster();
  for (const name of ['kept', 'gone'])
    world.create(name, { deletionPolicy: name === 'kept' ? 'Retain' : 'Delete' });
  await world.settle();
  world.brokers.reachable = false;
  world.kubernetes.edit<BrokerCluster>(brokerClusters, clusterKey, (cluster) => ({
    ...cluster,
    spec: { ...cluster.spec, replicas: 0 },
  }));
  await world.settle();
  assert.equal(world.ready('gone'), 'False ClusterOff');
  world.quiet();
  await world.elapse(3_600_000);
  const { calls: asked } = world.brokers;
  assert.deepEqual([asked, world.kubernetes.calls], [[], []], 'no request is repeated');
  world.remove('kept');
  world.remove('gone');
  await world.elapse(540_000);
  assert.deepEqual([world.get('kept'), world.ready('gone')], [undefined, 'False Deleting']);
  await world.elapse(61_000);
  assert.equal(world.get('gone'), undefined);
  assert.equal(world.events.recorded.at(-1)?.reason, 'ProtectionDropped');
  assert.equal(world.events.recorded.at(-1)?.type, 'Warning');
});

test('a deletion is completed when the brokers return before the deadline', async () => {
  const world = await TopicWorld.withCluster();
  world.create('gone', { deletionPolicy: 'Delete' });
  await world.settle();
  world.brokers.reachable = false;
  world.remove('gone');
  await world.elapse(120_000);
  assert.equal(world.ready('gone'), 'False Deleting');
  world.brokers.reachable = true;
  await world.elapse(10_000);
  assert.deepEqual([world.get('gone'), world.brokers.topics.size], [undefined, 0]);
});

test('a paused Topic blocks its deletion, but not beyond the deadline', async () => {
  const world = await TopicWorld.withCluster();
  world.create('orders', { deletionPolicy: 'Delete' });
  await world.settle();
  world.edit('orders', { paused: true });
  world.remove('orders');
  await world.elapse(540_000);
  assert.equal(world.ready('orders'), 'False DeletionBlocked');
  await world.elapse(120_000);
  assert.deepEqual([world.get('orders'), world.brokers.topics.size], [undefined, 1]);
});
