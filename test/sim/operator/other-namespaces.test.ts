// Topics and ConsumerGroups of other namespaces: they work as soon as the BrokerCluster allows their namespace, and no longer when it
// does not.

import assert from 'node:assert/strict';
import { test } from 'node:test';

import { conditionOf } from '../../../operator/runtime/conditions.ts';
import type { KubeObject } from '../../../operator/runtime/kubernetes.ts';
import {
  type BrokerCluster,
  brokerClusters,
  type ConsumerGroup,
  consumerGroups,
  type Topic,
  topics,
} from '../../../operator/runtime/resources.ts';
import { ownerText } from '../../../operator/topic/owner.ts';
import { clusterKey as groupClusterKey, GroupFixture } from './consumer-group-fixture.ts';
import type { MemoryKubernetes } from './memory-kubernetes.ts';
import { clusterKey, topicResource, TopicFixture } from './topic-fixture.ts';

const team = 'billing';

function allow(
  kubernetes: MemoryKubernetes,
  key: typeof clusterKey,
  allowedNamespaces: readonly string[],
): void {
  kubernetes.edit<BrokerCluster>(brokerClusters, key, (cluster) => ({
    ...cluster,
    spec: { ...cluster.spec, allowedNamespaces },
  }));
}

const readyOf = (resource: Topic | ConsumerGroup | undefined): string | undefined =>
  conditionOf(resource?.status?.conditions, 'Ready')?.reason;

test('a Topic of another namespace manages its topic while the cluster allows it', async () => {
  const fixture = await TopicFixture.withCluster();
  const { kubernetes, brokers } = fixture;
  const resource = topicResource('invoices', { clusterRef: clusterKey, partitions: 2 });
  kubernetes.create<Topic>(topics, { ...resource, metadata: { namespace: team, name: 'invoices' } });
  const present = (): Topic | undefined =>
    kubernetes.of<Topic>(topics).get({ namespace: team, name: 'invoices' });
  await fixture.settle();
  assert.equal(readyOf(present()), 'ClusterNotFound');
  assert.equal(brokers.topics.size, 0);

  for (const allowed of [['other'], [team], ['*']]) {
    allow(kubernetes, clusterKey, allowed);
    await fixture.settle();
    assert.equal(readyOf(present()), allowed[0] === 'other' ? 'ClusterNotFound' : 'Reconciled');
  }
  assert.equal(brokers.topics.get('invoices')?.owner, ownerText(present()!));

  allow(kubernetes, clusterKey, []);
  kubernetes.edit<Topic>(topics, { namespace: team, name: 'invoices' }, (topic) => ({
    ...topic,
    spec: { ...topic.spec, partitions: 9 },
  }));
  await fixture.settle();
  assert.equal(readyOf(present()), 'ClusterNotFound');
  assert.equal(brokers.topics.get('invoices')?.partitions.length, 2);
});

test('a Topic that moves to another namespace keeps its topic', async () => {
  const fixture = await TopicFixture.withCluster();
  const { kubernetes, brokers } = fixture;
  allow(kubernetes, clusterKey, [team]);
  fixture.create('orders');
  await fixture.settle();
  const { topicId } = brokers.topics.get('orders')!;
  fixture.remove('orders');
  await fixture.settle();
  const resource = topicResource('orders', { clusterRef: clusterKey, adoption: 'TakeOver' });
  kubernetes.create<Topic>(topics, { ...resource, metadata: { namespace: team, name: 'orders' } });
  await fixture.settle();
  const moved = kubernetes.of<Topic>(topics).get({ namespace: team, name: 'orders' })!;
  assert.equal(readyOf(moved), 'Reconciled');
  assert.equal(brokers.topics.get('orders')?.topicId, topicId);
  assert.equal(brokers.topics.get('orders')?.owner, ownerText(moved));
});

test('a ConsumerGroup of another namespace works when the cluster allows it', async () => {
  const fixture = new GroupFixture();
  const { kubernetes } = fixture;
  fixture.createCluster();
  kubernetes.create<KubeObject>(consumerGroups, {
    apiVersion: consumerGroups.apiVersion,
    kind: consumerGroups.kind,
    metadata: { namespace: team, name: 'payments' },
    spec: { clusterRef: groupClusterKey },
  } as KubeObject);
  const present = (): ConsumerGroup | undefined =>
    kubernetes.of<ConsumerGroup>(consumerGroups).get({ namespace: team, name: 'payments' });
  await fixture.driver.settle();
  const refused = conditionOf(present()?.status?.conditions, 'Ready');
  assert.equal(refused?.reason, 'ClusterNotFound');
  assert.match(refused?.message ?? '', /allowedNamespaces/);
  allow(kubernetes, groupClusterKey, [team]);
  await fixture.driver.settle();
  assert.notEqual(readyOf(present()), 'ClusterNotFound');
});

test('a group is not deleted while a ConsumerGroup of another allowed namespace names it', async () => {
  for (const allowed of [[team], []]) {
    const fixture = new GroupFixture();
    const { kubernetes } = fixture;
    fixture.createCluster();
    allow(kubernetes, groupClusterKey, allowed);
    fixture.brokers.add('payments', [[5, 10]]);
    fixture.createGroup('payments', { deletionPolicy: 'Delete' });
    kubernetes.create<KubeObject>(consumerGroups, {
      apiVersion: consumerGroups.apiVersion,
      kind: consumerGroups.kind,
      metadata: { namespace: team, name: 'payments' },
      spec: { clusterRef: groupClusterKey },
    } as KubeObject);
    await fixture.driver.settle();
    kubernetes.remove(consumerGroups, { namespace: groupClusterKey.namespace, name: 'payments' });
    await fixture.driver.settle();
    assert.equal(fixture.brokers.groups.has('payments'), allowed.length > 0);
  }
});

test('an older ConsumerGroup of a namespace that the cluster does not allow holds back no reset', async () => {
  for (const allowed of [[], [team]]) {
    const fixture = new GroupFixture();
    const { kubernetes } = fixture;
    fixture.createCluster();
    allow(kubernetes, groupClusterKey, allowed);
    const group = fixture.brokers.add('payments', [[5, 10]]);
    kubernetes.create<KubeObject>(consumerGroups, {
      apiVersion: consumerGroups.apiVersion,
      kind: consumerGroups.kind,
      metadata: { namespace: team, name: 'payments' },
      spec: { clusterRef: groupClusterKey },
    } as KubeObject);
    await fixture.driver.elapse(60_000);
    fixture.createGroup('payments', { reset: { id: 'a', to: 'Earliest', dryRun: false } });
    await fixture.driver.elapse(60_000);
    assert.deepEqual(
      [fixture.condition('payments', 'Ready'), group.offsets[0]?.committed],
      allowed.length === 0 ? ['True Reconciled', 0] : ['False Conflict', 5],
    );
  }
});
