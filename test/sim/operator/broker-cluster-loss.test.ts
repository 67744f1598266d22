// A cluster whose volume lost its data is never recreated automatically. The broker refuses to start, and the condition and an
// Event say DataLost. The user accepts the loss by an annotation with the id of the lost cluster. It is valid once.

import assert from 'node:assert/strict';
import { test } from 'node:test';

import type { BrokerId } from '../../../common/base/brand.ts';
import { Prng } from '../../../common/base/prng.ts';
import { randomUuid } from '../../../common/base/random-uuid.ts';
import { openLogDir, requireIdentity } from '../../../broker/log/files/log-dir.ts';
import { beginAnewAnnotation } from '../../../operator/api/v1alpha1/group.ts';
import { lossOf } from '../../../operator/broker-cluster/plan/cluster-identity.ts';
import { desiredFor } from '../../../operator/broker-cluster/objects/desired.ts';
import type { Pod } from '../../../operator/broker-cluster/objects/objects.ts';
import { exampleCluster } from '../../../operator/broker-cluster/testing/example-cluster.ts';
import { availabilityOf } from '../../../operator/runtime/brokers.ts';
import { type BrokerCluster, brokerClusters, pods } from '../../../operator/runtime/resources.ts';
import { SimDisk } from '../world/sim-disk.ts';
import { type ClusterWorld, key, started } from './cluster-world.ts';

const volume = 'a/data-orders-1-0';

/** Deletes the pod. `replace` sets the content of the volume that the next pod gets. */
async function replaceVolume(world: ClusterWorld, replace: () => void): Promise<void> {
  world.kubernetes.remove(pods, { ...key, name: 'orders-1-0' });
  replace();
  await world.settle();
}

function accept(world: ClusterWorld, clusterId: string): void {
  world.kubernetes.edit<BrokerCluster>(brokerClusters, key, (cluster) => ({
    ...cluster,
    metadata: { ...cluster.metadata, annotations: { [beginAnewAnnotation]: clusterId } },
  }));
}

test('an empty volume is DataLost until the user accepts the loss; each loss must be accepted separately', async () => {
  const world = await started();
  await replaceVolume(world, () => {
    world.brokers.volumes.delete(volume);
    world.brokers.nextClusterId = 'second';
  });
  assert.equal(world.condition('Ready'), 'False DataLost');
  assert.equal(world.condition('Stalled'), 'True DataLost');
  assert.match(
    world.message('Stalled'),
    /has no data of cluster the-cluster.*annotate brokercluster orders caudal\.dev\/begin-anew=the-cluster/,
  );
  assert.deepEqual(world.events.reasons, ['Ready', 'DataLost']);
  assert.equal(world.cluster.status?.clusterId, 'the-cluster');
  assert.equal(availabilityOf(world.cluster), 'starting', 'topics are not recreated');
  await world.driver.elapse(3_600_000);
  assert.equal(world.brokers.starts, 1);

  accept(world, 'the-cluster');
  await world.settle();
  assert.equal(world.condition('Ready'), 'True Serving');
  assert.equal(world.cluster.status?.clusterId, 'second');
  await world.assertSteady();

  await replaceVolume(world, () => world.brokers.volumes.delete(volume));
  assert.equal(world.condition('Ready'), 'False DataLost', 'the earlier acceptance does not cover this loss');
});

test('the volume of another cluster is DataLost; once the right one is back, the cluster serves again', async () => {
  const world = await started();
  world.workloads.restartSteps = 2;
  const own = world.brokers.volumes.get(volume);
  assert.ok(own);
  world.kubernetes.remove(pods, { ...key, name: 'orders-1-0' });
  world.brokers.volumes.set(volume, { id: 1, clusterId: 'other', altered: new Map() });
  for (let round = 0; round < 5; round++) {
    await world.driver.elapse(6_000);
    world.workloads.step();
  }
  assert.equal(world.condition('Ready'), 'False DataLost');
  world.brokers.volumes.set(volume, own);
  await world.settle();
  assert.equal(world.condition('Ready'), 'True Serving');
  assert.equal(world.brokers.starts, 2);
});

test('the first pod gets its cluster id as an annotation while it runs, without a restart', async () => {
  const world = await started();
  assert.equal(world.pod.metadata.annotations?.['caudal.dev/cluster-id'], 'the-cluster');
  assert.equal(world.brokers.starts, 1, 'no restart');
});

/** The error message of a real broker that refuses a data folder. */
async function wordsOf(refused: () => unknown): Promise<string> {
  try {
    await refused();
  } catch (error) {
    return (error as Error).message;
  }
  throw new Error('the data folder was not refused');
}

test('lossOf recognises the messages of a real broker for an empty volume and for that of another cluster', async () => {
  const prng = new Prng(1);
  const disk = new SimDisk({ prng });
  const path = '/var/lib/caudal';
  disk.makeDirectory(path);
  const request = { path, nodeId: 1 as BrokerId, newUuid: () => randomUuid(() => prng.uint32()) };
  const empty = await wordsOf(() => requireIdentity(disk, path, 'mine'));
  (await openLogDir(disk, { ...request, clusterId: 'other' })).lock.release();
  const foreign = await wordsOf(() => openLogDir(disk, { ...request, clusterId: 'mine' }));
  const cluster = exampleCluster({ name: 'orders', uid: 'u-1' }, { status: { clusterId: 'mine' } });
  const members = [{ id: 1, name: 'orders-1', zone: undefined, isLeaving: false, isReplaced: false }];
  const { statefulSets } = desiredFor(cluster, { defaultImage: 'caudal:2', advertisedOf: () => '', members });
  for (const words of [empty, foreign]) {
    const terminated = { exitCode: 1, message: `caudal: ${words}\n` };
    const containerStatuses = [{ name: 'broker', state: { terminated } }];
    const pod: Pod = {
      apiVersion: 'v1',
      kind: 'Pod',
      metadata: { name: 'orders-1-0' },
      status: { containerStatuses },
    };
    const brokers = [{ id: 1, pod, identity: undefined, settings: undefined }];
    const loss = lossOf(cluster, { statefulSets, brokers });
    assert.deepEqual(loss, { pod: 'orders-1-0', clusterId: 'mine', message: words });
  }
});
