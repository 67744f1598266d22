// Pools of unlike brokers in one cluster: other machines without a stop, scaling, deletion, and their own volumes and resources.

import assert from 'node:assert/strict';
import { test } from 'node:test';

import type { PersistentVolumeClaim, Pod } from '../../../operator/broker-cluster/objects/objects.ts';
import { availabilityOf } from '../../../operator/runtime/brokers.ts';
import { conditionOf } from '../../../operator/runtime/conditions.ts';
import { keyOf } from '../../../operator/runtime/kubernetes.ts';
import {
  type BrokerPool,
  brokerClusters,
  brokerPools,
  nodes,
  pods,
  volumeClaims,
} from '../../../operator/runtime/resources.ts';
import { ClusterWorld, key, started } from './cluster-world.ts';
import { isPreflight } from './memory-workloads.ts';

type PoolSpec = BrokerPool['spec'];

const keyOfPool = (name: string) => ({ namespace: key.namespace, name });

function createPool(world: ClusterWorld, name: string, spec: Partial<PoolSpec> = {}): void {
  const { apiVersion, kind } = brokerPools;
  const pool = {
    apiVersion,
    kind,
    metadata: keyOfPool(name),
    spec: { clusterRef: { name: key.name }, ...spec },
  };
  world.kubernetes.create(brokerPools, pool as BrokerPool);
}

function editPool(world: ClusterWorld, name: string, spec: Partial<PoolSpec>): void {
  world.kubernetes.edit<BrokerPool>(brokerPools, keyOfPool(name), (pool) => ({
    ...pool,
    spec: { ...pool.spec, ...spec },
  }));
}

/** Returns the ids of the brokers of a pool, or of those outside of pools. */
const idsIn = (world: ClusterWorld, pool?: string): string =>
  (world.cluster.status?.brokers ?? [])
    .filter((broker) => broker.pool === pool)
    .map(({ id }) => id)
    .join(' ');

const statusOf = (world: ClusterWorld, pool: string): NonNullable<BrokerPool['status']> =>
  world.kubernetes.find<BrokerPool>(brokerPools, keyOfPool(pool))?.status ?? {};

const readyOf = (world: ClusterWorld, pool: string): string => {
  const { status, reason } = conditionOf(statusOf(world, pool).conditions, 'Ready') ?? {};
  return `${status} ${reason}`;
};

/** Settles, and waits until the cluster has forgotten the brokers that left. */
async function settle(world: ClusterWorld): Promise<void> {
  await world.settle();
  await world.driver.elapse(12_000);
  await world.settle();
}

async function assertServes(world: ClusterWorld): Promise<void> {
  assert.equal(world.condition('Ready'), 'True Serving');
  const ids = (world.cluster.status?.brokers ?? []).map(({ id }) => id);
  assert.deepEqual([...world.brokers.registered].toSorted(), ids.toSorted());
  await world.assertSteady();
}

test('a cluster moves to other machines without a restart: a new pool joins, and the old brokers leave', async () => {
  const world = await started({ replicas: 3 });
  for (const node of world.kubernetes.all(nodes))
    world.kubernetes.edit(nodes, keyOf(node), (object) => ({
      ...object,
      metadata: { ...object.metadata, labels: { ...object.metadata.labels, machine: 'large' } },
    }));
  createPool(world, 'large', { replicas: 3, template: { spec: { nodeSelector: { machine: 'large' } } } });
  world.edit(() => ({ replicas: 0 }));
  let least = 3;
  for (let round = 0; round < 20; round++) {
    await world.driver.elapse(6_000);
    world.workloads.step();
    least = Math.min(least, world.workloads.ready);
  }
  assert.equal(least, 3);
  await settle(world);
  assert.deepEqual([idsIn(world), idsIn(world, 'large')], ['', '4 5 6']);
  assert.equal(world.brokers.starts, 6);
  assert.equal(availabilityOf(world.cluster), 'addressed', 'Topics do not count the cluster as off');
  assert.equal(readyOf(world, 'large'), 'True Serving');
  const { selector, conditions: _, ...counts } = statusOf(world, 'large');
  assert.deepEqual(counts, { observedGeneration: 1, replicas: 3, readyReplicas: 3, brokers: [4, 5, 6] });
  const labels = (selector ?? '').split(',').map((label) => label.split('='));
  const selected = world.kubernetes
    .all<Pod>(pods)
    .filter(({ metadata }) => labels.every(([name = '', value]) => metadata.labels?.[name] === value));
  assert.equal(selected.length, 3);
  await assertServes(world);
});

test('a pool grows and shrinks without a change of the other brokers', async () => {
  const world = await started({ replicas: 3 });
  createPool(world, 'extra');
  await settle(world);
  assert.deepEqual([idsIn(world), idsIn(world, 'extra')], ['1 2 3', '4']);
  editPool(world, 'extra', { replicas: 3 });
  await settle(world);
  assert.equal(idsIn(world, 'extra'), '4 5 6');
  editPool(world, 'extra', { replicas: 1 });
  await settle(world);
  assert.deepEqual([idsIn(world), idsIn(world, 'extra')], ['1 2 3', '4']);
  world.edit(() => ({ replicas: 4 }));
  await settle(world);
  assert.equal(idsIn(world), '1 2 3 7', 'a volume of another pool is not used');
  assert.equal(world.brokers.starts, 7);
  await assertServes(world);
});

test('the brokers of a deleted pool leave without a restart', async () => {
  const world = await started({ replicas: 3 });
  createPool(world, 'extra', {
    replicas: 2,
    storage: { size: '50Gi' },
    resources: { requests: { cpu: '2' } },
  });
  await settle(world);
  assert.equal(idsIn(world, 'extra'), '4 5');
  world.kubernetes.remove(brokerPools, keyOfPool('extra'));
  await settle(world);
  assert.deepEqual([idsIn(world), idsIn(world, 'extra')], ['1 2 3', '']);
  assert.equal(world.brokers.starts, 5);
  await assertServes(world);
});

test('the brokers of a deleted pool stay if the topics need them', async () => {
  const world = await started({ replicas: 2 });
  createPool(world, 'extra');
  await settle(world);
  world.brokers.replicationFactorMax = 3;
  world.kubernetes.remove(brokerPools, keyOfPool('extra'));
  await settle(world);
  assert.equal(world.condition('Stalled'), 'True CannotShrink');
  assert.equal(idsIn(world, 'extra'), '3');
  await world.assertSteady();
});

test('pools have their own volumes, resources and zones, and the rest of the cluster', async () => {
  const world = await started({
    replicas: 1,
    storage: { size: '10Gi', className: 'slow', migrate: false, deletionPolicy: 'Retain' },
    template: { metadata: { labels: { team: 'a' } }, spec: { nodeSelector: { disk: 'ssd' } } },
  });
  createPool(world, 'fast', { storage: { className: 'fast' }, zones: ['zone-2'] });
  createPool(world, 'large', {
    storage: { size: '99Gi' },
    resources: { requests: { memory: '8Gi' } },
    template: { spec: { nodeSelector: { machine: 'large' } } },
  });
  await settle(world);
  const found = world.kubernetes
    .all<Pod>(pods)
    .filter((pod) => !isPreflight(pod))
    .toSorted((left, right) => (left.metadata.name < right.metadata.name ? -1 : 1))
    .map(({ metadata, spec }) => {
      const claim = world.kubernetes.find<PersistentVolumeClaim>(
        volumeClaims,
        keyOfPool(`data-${metadata.name}`),
      );
      return [
        metadata.labels?.['caudal.dev/pool'],
        metadata.labels?.['team'],
        claim?.spec.storageClassName,
        claim?.spec.resources?.requests?.['storage'],
        spec?.containers[0]?.resources?.requests?.['memory'],
        spec?.nodeSelector,
      ];
    });
  assert.deepEqual(found, [
    [undefined, 'a', 'slow', '10Gi', '512Mi', { disk: 'ssd' }],
    ['fast', 'a', 'fast', '10Gi', '512Mi', { disk: 'ssd' }],
    ['large', 'a', 'slow', '99Gi', '8Gi', { disk: 'ssd', machine: 'large' }],
  ]);
  assert.equal(world.condition('StorageMatches'), 'True AsAsked');
  await assertServes(world);
  editPool(world, 'large', { storage: { size: '200Gi' } });
  await settle(world);
  assert.deepEqual(
    world.cluster.status?.brokers?.map(({ volumeSize }) => volumeSize),
    ['10Gi', '10Gi', '200Gi'],
  );
  editPool(world, 'large', { storage: { size: '50Gi' } });
  await settle(world);
  assert.match(
    world.message('StorageMatches'),
    /^BrokerPool large: Volumes larger than 50Gi: data-orders-3-0/,
  );
});

test('with `migrate`, only the brokers of a pool are replaced whose storage class changes', async () => {
  const world = await started({
    replicas: 2,
    storage: { size: '10Gi', className: 'slow', migrate: true, deletionPolicy: 'Retain' },
  });
  createPool(world, 'large', { replicas: 2 });
  await settle(world);
  editPool(world, 'large', { storage: { className: 'fast' } });
  await settle(world);
  assert.deepEqual([idsIn(world), idsIn(world, 'large')], ['1 2', '5 6']);
  assert.equal(world.condition('StorageMatches'), 'True AsAsked');
  await assertServes(world);
});

test('a cluster whose brokers are all in pools is off only while no pool has brokers', async () => {
  const world = await started({ replicas: 0 });
  assert.equal(world.condition('Ready'), 'True Off');
  createPool(world, 'only', { replicas: 3 });
  await settle(world);
  assert.equal(idsIn(world, 'only'), '1 2 3');
  await assertServes(world);
  editPool(world, 'only', { replicas: 0 });
  await settle(world);
  assert.equal(world.condition('Ready'), 'True Off');
  assert.equal(availabilityOf(world.cluster), 'off');
  assert.equal(readyOf(world, 'only'), 'True Off');
  await world.assertSteady();
  world.kubernetes.remove(brokerPools, keyOfPool('only'));
  createPool(world, 'only', { replicas: 3 });
  await settle(world);
  assert.equal(idsIn(world, 'only'), '1 2 3', 'the same brokers start again');
  await assertServes(world);
});

test('a pool without a cluster says so, and its brokers start when the cluster is created', async () => {
  const world = new ClusterWorld();
  createPool(world, 'early', { replicas: 2 });
  await world.settle();
  assert.equal(readyOf(world, 'early'), 'False ClusterNotFound');
  world.create({ replicas: 1 });
  await settle(world);
  assert.equal(readyOf(world, 'early'), 'True Serving');
  await assertServes(world);
  world.kubernetes.remove(brokerClusters, key);
  await world.driver.elapse(6_000);
  assert.equal(readyOf(world, 'early'), 'False ClusterNotFound');
});

test('default.replication.factor is compared with all brokers, also those in pools', async () => {
  const world = await started({ replicas: 1, config: { 'default.replication.factor': 3 } });
  assert.equal(world.condition('Stalled'), 'True TooFewBrokers');
  createPool(world, 'large', { replicas: 2 });
  await world.settle();
  assert.equal(world.condition('Ready'), 'True Serving');
});
