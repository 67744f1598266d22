// A cluster with a bucket after the loss of its volumes, of its status or of its resource, and what its status tells about a restore.

import assert from 'node:assert/strict';
import { test } from 'node:test';

import type { Pod } from '../../../operator/broker-cluster/objects/objects.ts';
import {
  type BrokerCluster,
  brokerClusters,
  pods,
  statefulSets,
} from '../../../operator/runtime/resources.ts';
import { keyOf } from '../../../operator/runtime/kubernetes.ts';
import { ClusterWorld, key, type Spec, started } from './cluster-world.ts';
import { variableOf } from './memory-workloads.ts';

const bucket = { url: 's3://logs/main', secretName: 'keys' };
const dayMs = 86_400_000;

/** A cluster that has written a restore point. */
async function saved(spec: Partial<Spec> = {}): Promise<ClusterWorld> {
  const world = await started({ bucket, ...spec });
  world.brokers.savedClusters.add('the-cluster');
  world.brokers.nextClusterId = 'second';
  world.brokers.bucketOf = () => ({ restorePoint: { time: dayMs, failedPartitions: 0 } });
  await world.run(12);
  world.brokers.bucketOf = () => ({});
  return world;
}

async function loseVolumes(world: ClusterWorld): Promise<void> {
  for (const pod of world.brokerPods) world.kubernetes.remove(pods, keyOf(pod));
  world.brokers.volumes.clear();
  await world.settle();
}

/** Runs the `kubectl annotate` command of the condition that has this annotation. */
async function follow(world: ClusterWorld, annotation: string): Promise<void> {
  const name = `caudal.dev/${annotation}`;
  const [, value] =
    new RegExp(`kubectl annotate brokercluster orders ${name}=(\\S+)`).exec(world.message('Ready')) ?? [];
  assert.ok(value, world.message('Ready'));
  world.kubernetes.edit<BrokerCluster>(brokerClusters, key, (cluster) => ({
    ...cluster,
    metadata: { ...cluster.metadata, annotations: { ...cluster.metadata.annotations, [name]: value } },
  }));
  await world.settle();
}

const stateOf = (world: ClusterWorld): unknown[] => [
  world.condition('Ready'),
  world.cluster.status?.clusterId,
];

for (const spec of [{}, { restoreFromBucket: 'auto' }]) {
  const title = `with restoreFromBucket ${spec.restoreFromBucket}`;

  test(`${title}, DataLost names the bucket and a step that restores once`, async () => {
    const world = await saved(spec);
    for (const starts of [2, 3]) {
      await loseVolumes(world);
      await world.run(600);
      assert.deepEqual(stateOf(world), ['False DataLost', 'the-cluster']);
      assert.match(
        world.message('Ready'),
        /restore point in s3:\/\/logs\/main, which reaches at least up to 1970-01-02T00:00:00Z/,
      );
      await follow(world, 'restore-from-bucket');
      assert.deepEqual(stateOf(world), ['True Serving', 'the-cluster']);
      assert.equal(world.brokers.starts, starts, 'the end of the restore restarts no broker');
    }
    assert.ok(world.events.reasons.includes('Restoring'));
    await world.assertSteady();
  });

  test(`${title}, begin-anew begins empty, and forgets the former restore point`, async () => {
    const world = await saved(spec);
    await loseVolumes(world);
    await follow(world, 'begin-anew');
    assert.deepEqual(stateOf(world), ['True Serving', 'second']);
    assert.equal(world.cluster.status?.restorePointTime, undefined);
    assert.equal(world.brokers.starts, 2);
    await world.assertSteady();
  });
}

test('a restore that finds no point does not begin empty, until the user accepts the loss', async () => {
  const world = await saved({ restoreFromBucket: 'auto' });
  world.brokers.savedClusters.clear();
  await loseVolumes(world);
  await follow(world, 'restore-from-bucket');
  assert.deepEqual(stateOf(world), ['False CannotRestore', 'the-cluster']);
  await follow(world, 'begin-anew');
  assert.deepEqual(stateOf(world), ['True Serving', 'second']);
});

test('a request for a restore does not start a broker on the volume of another cluster', async () => {
  const world = await saved();
  world.kubernetes.remove(pods, keyOf(world.pod));
  world.brokers.volumes.set('a/data-orders-1-0', { id: 1, clusterId: 'other', altered: new Map() });
  await world.settle();
  assert.match(world.message('Ready'), /delete the claim and the pod, and then run kubectl annotate/);
  await follow(world, 'restore-from-bucket');
  assert.deepEqual([world.condition('Ready'), world.brokers.starts], ['False DataLost', 1]);
  await loseVolumes(world);
  assert.deepEqual(stateOf(world), ['True Serving', 'the-cluster']);
});

test('latest with an empty prefix is CannotRestore, and names the value for a first start', async () => {
  const world = await started({ bucket, restoreFromBucket: 'latest' });
  assert.equal(world.condition('Stalled'), 'True CannotRestore');
  assert.match(
    world.message('Stalled'),
    /^Pod orders-1-0: the bucket has no restore point; .* set spec.restoreFromBucket to auto\.$/,
  );
  world.edit(() => ({ restoreFromBucket: 'auto' }));
  await world.settle();
  assert.equal(world.condition('Ready'), 'True Serving');
});

for (const reason of [
  'node 1 founds the cluster',
  'node 2 has caudal.remote.restore, but this node would found an empty cluster',
  'looking for restore points; the bucket fails: connection refused',
])
  test(`a broker that waits with "${reason}" gets a corrected spec`, async () => {
    const world = new ClusterWorld();
    world.workloads.staysUnready = () => true;
    world.brokers.unreadiness = () => reason;
    world.create({ bucket, restoreFromBucket: 'auto' });
    await world.run(90);
    world.edit(() => ({ bucket: { ...bucket, region: 'eu-west-1' } }));
    await world.run(30);
    assert.equal(world.inForce('caudal.remote.region'), 'eu-west-1');
  });

test('a cluster that loses its status does not begin empty on a lost volume', async () => {
  const world = await saved();
  await loseVolumes(world);
  world.kubernetes.edit<BrokerCluster>(brokerClusters, key, ({ status: _status, ...cluster }) => cluster);
  await world.run(60);
  assert.deepEqual(stateOf(world), ['False DataLost', 'the-cluster']);
});

test('a cluster that is applied again does not begin empty on a kept claim whose files are gone', async () => {
  const world = await saved();
  world.kubernetes.remove(brokerClusters, key);
  await world.run(30);
  assert.deepEqual([world.kubernetes.all(statefulSets), world.kubernetes.all<Pod>(pods)], [[], []]);
  world.brokers.volumes.clear();
  world.create({ bucket });
  await world.settle();
  assert.deepEqual(stateOf(world), ['False DataLost', 'the-cluster']);
  await follow(world, 'begin-anew');
  assert.deepEqual(stateOf(world), ['True Serving', 'second']);
});

test('status and events tell the progress of a restore, and how far its data reaches', async () => {
  const world = new ClusterWorld();
  world.workloads.staysUnready = () => true;
  world.brokers.unreadiness = () => 'restoring the logs: 1 of 5 partitions, 0.1 of 2.0 MiB';
  world.create({ bucket, restoreFromBucket: 'auto' });
  await world.run(30);
  assert.equal(world.condition('Reconciling'), 'True Restoring');
  assert.match(world.message('Ready'), /1 of 5 partitions/);
  world.workloads.staysUnready = () => false;
  world.brokers.unreadiness = () => '';
  world.brokers.bucketOf = () => ({ restoredFrom: { number: 7, time: dayMs, failedPartitions: 0 } });
  await world.run(60);
  assert.deepEqual(world.cluster.status?.restore, {
    point: 'the-cluster@7',
    reachesUpTo: '1970-01-02T00:00:00Z',
    olderPartitions: 0,
  });
  assert.deepEqual(world.events.reasons, ['Restoring', 'Restored', 'Ready']);
});

test('another cluster in the prefix becomes the condition BucketShared and one event', async () => {
  const world = await started({ bucket });
  for (const time of [dayMs, 2 * dayMs]) {
    world.brokers.bucketOf = () => ({ otherClusters: [{ clusterId: 'lost', time }] });
    await world.run(12);
  }
  world.brokers.bucketOf = () => ({ otherClusters: null });
  await world.run(12);
  assert.equal(world.condition('BucketShared'), 'True OtherClusters');
  assert.match(world.message('BucketShared'), /other clusters: lost \(1970-01-03T00:00:00Z\)/);
  assert.deepEqual(world.events.reasons, ['Ready', 'OtherClusters']);
  world.brokers.bucketOf = () => ({ otherClusters: [] });
  await world.run(12);
  assert.equal(world.condition('BucketShared'), 'False OnlyCluster');
});

test('brokers with a bucket have half of their grace period for a last restore point', async () => {
  const world = await started({ bucket, terminationGracePeriodSeconds: 90 });
  assert.equal(variableOf(world.pod, 'BROKER_REMOTE_STOP_WAIT_MS'), '45000');
});

test('the status shows the feature levels, also soon after the spec has changed one', async () => {
  const world = await started();
  assert.deepEqual(world.cluster.status?.featureLevels, { 'transaction.version': 1 });
  world.edit(() => ({ featureLevels: { 'transaction.version': 2 } }));
  await world.run(12);
  assert.deepEqual(world.cluster.status?.featureLevels, { 'transaction.version': 2 });
  await world.assertSteady();
});
