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
import { brokerCluster, clusterKey, TopicFixture } from './topic-fixture.ts';

test('the deletionPolicy decides whether the topic is kept or deleted', async () => {
  const fixture = await TopicFixture.withCluster();
  fixture.create('kept');
  fixture.create('gone', { deletionPolicy: 'Delete' });
  await fixture.settle();
  fixture.remove('kept');
  fixture.remove('gone');
  await fixture.settle();
  assert.deepEqual([...fixture.brokers.topics.keys()], ['kept']);
  assert.deepEqual([fixture.get('kept'), fixture.get('gone')], [undefined, undefined]);
});

test('a Topic with the defaults that is deleted and applied again manages its topic again', async () => {
  const fixture = await TopicFixture.withCluster();
  fixture.create('orders');
  await fixture.settle();
  const topicId = fixture.brokers.topics.get('orders')?.topicId;
  // `kubectl replace --force` recreates the Topic before the next pass; `kubectl delete` and `apply` do not.
  for (const pause of [() => Promise.resolve(), () => fixture.settle()]) {
    fixture.remove('orders');
    await pause();
    fixture.create('orders');
    await fixture.settle();
    assert.equal(fixture.ready('orders'), 'True Reconciled');
  }
  assert.equal(fixture.brokers.topics.get('orders')?.topicId, topicId);
  fixture.remove('orders');
  fixture.create('another', { topicName: 'orders' });
  await fixture.settle();
  assert.equal(fixture.ready('another'), 'False Conflict');
});

test('with deletionPolicy Retain, a Topic can be deleted while no operator runs', async () => {
  const fixture = await TopicFixture.withCluster();
  fixture.create('orders');
  fixture.create('changed', { deletionPolicy: 'Delete' });
  await fixture.settle();
  fixture.edit('changed', { deletionPolicy: 'Retain' });
  await fixture.settle();
  fixture.remove('orders');
  fixture.remove('changed');
  assert.deepEqual(fixture.kubernetes.all(topics), []);
});

test('the guards block a deletion while the topic has records or consumer groups', async () => {
  const fixture = await TopicFixture.withCluster();
  fixture.create('full', { deletionPolicy: 'Delete', deleteIfEmpty: true });
  fixture.create('used', { deletionPolicy: 'Delete', deleteIfUnused: true });
  await fixture.settle();
  fixture.brokers.write('full', 5, 500);
  fixture.brokers.users.set('used', ['billing']);
  fixture.quiet();
  fixture.remove('full');
  fixture.remove('used');
  await fixture.elapse(3_600_000);
  assert.deepEqual(
    [fixture.ready('full'), fixture.ready('used')],
    ['False DeletionBlocked', 'False DeletionBlocked'],
  );
  assert.match(fixture.message('full'), /has records in 1 of 1/);
  assert.match(fixture.message('used'), /billing/);
  assert.deepEqual(fixture.events.reasons, ['DeletionBlocked', 'DeletionBlocked']);
  assert.deepEqual([...fixture.brokers.topics.keys()], ['full', 'used']);
  fixture.brokers.users.clear();
  fixture.edit('full', { deleteIfEmpty: false });
  await fixture.elapse(60_000);
  assert.deepEqual([...fixture.brokers.topics.keys()], []);
  assert.deepEqual(fixture.kubernetes.all(topics), []);
});

test('a Topic can be deleted after its cluster, or the whole kind BrokerCluster, is deleted', async () => {
  const fixture = await TopicFixture.withCluster();
  for (const name of ['one', 'two', 'three']) fixture.create(name, { deletionPolicy: 'Delete' });
  await fixture.settle();
  fixture.kubernetes.remove(brokerClusters, clusterKey);
  await fixture.settle();
  assert.equal(fixture.ready('one'), 'False ClusterNotFound');
  fixture.remove('one');
  await fixture.settle();
  assert.equal(fixture.get('one'), undefined);
  fixture.kubernetes.intercept = ({ verb, type }) => {
    if (verb === 'get' && type === brokerClusters) throw new KubeError(403, 'Forbidden', 'no');
  };
  fixture.remove('three');
  await fixture.settle();
  assert.equal(fixture.get('three'), undefined, 'forbidden');
  fixture.kubernetes.intercept = undefined;
  fixture.kubernetes.removeKind(brokerClusters);
  fixture.remove('two');
  await fixture.settle();
  assert.equal(fixture.get('two'), undefined);
  assert.deepEqual(
    [...fixture.brokers.topics.keys()],
    ['one', 'two', 'three'],
    'no topic is deleted in the brokers',
  );
  const warnings = fixture.events.recorded.filter(
    ({ type, reason }) => type === 'Warning' && reason === 'ProtectionDropped',
  );
  assert.equal(warnings.length, 3);
});

test('a Topic of a terminating cluster is deleted at once, also if it disappears during the pass', async () => {
  const fixture = await TopicFixture.withCluster();
  for (const name of ['one', 'two']) fixture.create(name, { deletionPolicy: 'Delete' });
  await fixture.settle();
  const held = { ...brokerCluster().metadata, finalizers: ['somebody/else'] };
  fixture.kubernetes.edit<BrokerCluster>(brokerClusters, clusterKey, (cluster) => ({
    ...cluster,
    metadata: { ...cluster.metadata, ...held },
  }));
  fixture.kubernetes.remove(brokerClusters, clusterKey);
  fixture.brokers.reachable = false;
  fixture.remove('one');
  await fixture.settle();
  assert.equal(fixture.get('one'), undefined);
  fixture.kubernetes.intercept = ({ verb, key }, when) => {
    if (verb !== 'patch' || when !== 'before' || key.name !== 'two') return;
    fixture.kubernetes.intercept = undefined;
    fixture.kubernetes.edit<Topic>(topics, key, (topic) => ({
      ...topic,
      metadata: { ...topic.metadata, finalizers: [] },
    }));
  };
  fixture.remove('two');
  await fixture.settle();
  assert.equal(fixture.get('two'), undefined);
  assert.deepEqual(
    fixture.driver.passes.filter(({ error }) => error !== undefined),
    [],
  );
});

test('a deletion waits until the deadline for a cluster that is off, and blocks no other deletion', async () => {
  const fixture = await TopicFixture.withCluster();
  for (const name of ['kept', 'gone'])
    fixture.create(name, { deletionPolicy: name === 'kept' ? 'Retain' : 'Delete' });
  await fixture.settle();
  fixture.brokers.reachable = false;
  fixture.kubernetes.edit<BrokerCluster>(brokerClusters, clusterKey, (cluster) => ({
    ...cluster,
    spec: { ...cluster.spec, replicas: 0 },
  }));
  await fixture.settle();
  assert.equal(fixture.ready('gone'), 'False ClusterOff');
  fixture.quiet();
  await fixture.elapse(3_600_000);
  const { calls: asked } = fixture.brokers;
  assert.deepEqual([asked, fixture.kubernetes.calls], [[], []], 'no request is repeated');
  fixture.remove('kept');
  fixture.remove('gone');
  await fixture.elapse(540_000);
  assert.deepEqual([fixture.get('kept'), fixture.ready('gone')], [undefined, 'False Deleting']);
  await fixture.elapse(61_000);
  assert.equal(fixture.get('gone'), undefined);
  assert.equal(fixture.events.recorded.at(-1)?.reason, 'ProtectionDropped');
  assert.equal(fixture.events.recorded.at(-1)?.type, 'Warning');
});

test('a deletion is completed when the brokers return before the deadline', async () => {
  const fixture = await TopicFixture.withCluster();
  fixture.create('gone', { deletionPolicy: 'Delete' });
  await fixture.settle();
  fixture.brokers.reachable = false;
  fixture.remove('gone');
  await fixture.elapse(120_000);
  assert.equal(fixture.ready('gone'), 'False Deleting');
  fixture.brokers.reachable = true;
  await fixture.elapse(10_000);
  assert.deepEqual([fixture.get('gone'), fixture.brokers.topics.size], [undefined, 0]);
});

test('a paused Topic blocks its deletion, but not beyond the deadline', async () => {
  const fixture = await TopicFixture.withCluster();
  fixture.create('orders', { deletionPolicy: 'Delete' });
  await fixture.settle();
  fixture.edit('orders', { paused: true });
  fixture.remove('orders');
  await fixture.elapse(540_000);
  assert.equal(fixture.ready('orders'), 'False DeletionBlocked');
  await fixture.elapse(120_000);
  assert.deepEqual([fixture.get('orders'), fixture.brokers.topics.size], [undefined, 1]);
});
