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
import { clusterKey as groupClusterKey, GroupWorld } from './consumer-group-world.ts';
import type { MemoryKubernetes } from './memory-kubernetes.ts';
import { clusterKey, topicResource, TopicWorld } from './topic-world.ts';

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
  const world = await TopicWorld.withCluster();
  const { kubernetes, brokers } = world;
  const resource = topicResource('invoices', { clusterRef: clusterKey, partitions: 2 });
  kubernetes.create<Topic>(topics, { ...resource, metadata: { namespace: team, name: 'invoices' } });
  const present = (): Topic | undefined =>
    kubernetes.of<Topic>(topics).get({ namespace: team, name: 'invoices' });
  await world.settle();
  assert.equal(readyOf(present()), 'ClusterNotFound');
  assert.equal(brokers.topics.size, 0);

  for (const allowed of [['other'], [team], ['*']]) {
    allow(kubernetes, clusterKey, allowed);
    await world.settle();
    assert.equal(readyOf(present()), allowed[0] === 'other' ? 'ClusterNotFound' : 'Reconciled');
  }
  assert.equal(brokers.topics.get('invoices')?.owner, ownerText(present()!));

  allow(kubernetes, clusterKey, []);
  kubernetes.edit<Topic>(topics, { namespace: team, name: 'invoices' }, (topic) => ({
    ...topic,
    spec: { ...topic.spec, partitions: 9 },
  }));
  await world.settle();
  assert.equal(readyOf(present()), 'ClusterNotFound');
  assert.equal(brokers.topics.get('invoices')?.partitions.length, 2);
});

test('a Topic that moves to another namespace keeps its topic', async () => {
  const world = await TopicWorld.withCluster();
  const { kubernetes, brokers } = world;
  allow(kubernetes, clusterKey, [team]);
  world.create('orders');
  await world.settle();
  const { topicId } = brokers.topics.get('orders')!;
  world.remove('orders');
  await world.settle();
  const resource = topicResource('orders', { clusterRef: clusterKey, adoption: 'TakeOver' });
  kubernetes.create<Topic>(topics, { ...resource, metadata: { namespace: team, name: 'orders' } });
  await world.settle();
  const moved = kubernetes.of<Topic>(topics).get({ namespace: team, name: 'orders' })!;
  assert.equal(readyOf(moved), 'Reconciled');
  assert.equal(brokers.topics.get('orders')?.topicId, topicId);
  assert.equal(brokers.topics.get('orders')?.owner, ownerText(moved));
});

test('a ConsumerGroup of another namespace works when the cluster allows it', async () => {
  const world = new GroupWorld();
  const { kubernetes } = world;
  world.createCluster();
  kubernetes.create<KubeObject>(consumerGroups, {
    apiVersion: consumerGroups.apiVersion,
    kind: consumerGroups.kind,
    metadata: { namespace: team, name: 'payments' },
    spec: { clusterRef: groupClusterKey },
  } as KubeObject);
  const present = (): ConsumerGroup | undefined =>
    kubernetes.of<ConsumerGroup>(consumerGroups).get({ namespace: team, name: 'payments' });
  await world.driver.settle();
  const refused = conditionOf(present()?.status?.conditions, 'Ready');
  assert.equal(refused?.reason, 'ClusterNotFound');
  assert.match(refused?.message ?? '', /allowedNamespaces/);
  allow(kubernetes, groupClusterKey, [team]);
  await world.driver.settle();
  assert.notEqual(readyOf(present()), 'ClusterNotFound');
});

test('a group is not deleted while a ConsumerGroup of another allowed namespace names it', async () => {
  for (const allowed of [[team], []]) {
    const world = new GroupWorld();
    const { kubernetes } = world;
    world.createCluster();
    allow(kubernetes, groupClusterKey, allowed);
    world.brokers.add('payments', [[5, 10]]);
    world.createGroup('payments', { deletionPolicy: 'Delete' });
    kubernetes.create<KubeObject>(consumerGroups, {
      apiVersion: consumerGroups.apiVersion,
      kind: consumerGroups.kind,
      metadata: { namespace: team, name: 'payments' },
      spec: { clusterRef: groupClusterKey },
    } as KubeObject);
    await world.driver.settle();
    kubernetes.remove(consumerGroups, { namespace: groupClusterKey.namespace, name: 'payments' });
    await world.driver.settle();
    assert.equal(world.brokers.groups.has('payments'), allowed.length > 0);
  }
});

test('an older ConsumerGroup of a namespace that the cluster does not allow holds back no reset', async () => {
  for (const allowed of [[], [team]]) {
    const world = new GroupWorld();
    const { kubernetes } = world;
    world.createCluster();
    allow(kubernetes, groupClusterKey, allowed);
    const group = world.brokers.add('payments', [[5, 10]]);
    kubernetes.create<KubeObject>(consumerGroups, {
      apiVersion: consumerGroups.apiVersion,
      kind: consumerGroups.kind,
      metadata: { namespace: team, name: 'payments' },
      spec: { clusterRef: groupClusterKey },
    } as KubeObject);
    await world.driver.elapse(60_000);
    world.createGroup('payments', { reset: { id: 'a', to: 'Earliest', dryRun: false } });
    await world.driver.elapse(60_000);
    assert.deepEqual(
      [world.condition('payments', 'Ready'), group.offsets[0]?.committed],
      allowed.length === 0 ? ['True Reconciled', 0] : ['False Conflict', 5],
    );
  }
});
