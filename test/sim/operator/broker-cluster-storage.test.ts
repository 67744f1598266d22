// A mistake in spec.storage can be corrected in the spec alone as long as there is no volume: the claim is recreated, also one that
// an earlier cluster of the same name left. A claim that has a volume, or that a user created, is never deleted.

import assert from 'node:assert/strict';
import { test } from 'node:test';

import { labelsOf } from '../../../operator/broker-cluster/objects/names.ts';
import type { PersistentVolumeClaim } from '../../../operator/broker-cluster/objects/objects.ts';
import { brokerClusters, pods, volumeClaims } from '../../../operator/runtime/resources.ts';
import { ClusterWorld, key, type Spec, started } from './cluster-world.ts';

const storage = (className?: string, size = '10Gi'): Pick<Spec, 'storage'> => ({
  storage: {
    size,
    migrate: false,
    deletionPolicy: 'Retain',
    ...(className === undefined ? {} : { className }),
  },
});

async function stuck(): Promise<ClusterWorld> {
  const world = new ClusterWorld();
  world.workloads.missingClasses.add('fast-sdd');
  world.create(storage('fast-sdd'));
  await world.settle();
  assert.equal(world.condition('Ready'), 'False VolumePending');
  assert.match(
    world.message('Ready'),
    /claim data-orders-1-0 of storage class fast-sdd.*kubectl get storageclasses/,
  );
  assert.equal(world.condition('StorageMatches'), 'Unknown NotBound');
  return world;
}

const podUid = (world: ClusterWorld): string | undefined =>
  world.kubernetes.find(pods, { namespace: 'a', name: 'orders-1-0' })?.metadata.uid;

const claimOf = (world: ClusterWorld): PersistentVolumeClaim | undefined =>
  world.kubernetes.all<PersistentVolumeClaim>(volumeClaims)[0];

for (const [correction, className] of [
  ['another name', 'fast-ssd'],
  ['the default class', undefined],
] as const) {
  test(`a storage class that does not exist is corrected by ${correction}`, async () => {
    const world = await stuck();
    world.edit(() => storage(className));
    await world.settle();
    assert.equal(world.condition('Ready'), 'True Serving');
    assert.equal(world.condition('StorageMatches'), 'True AsAsked');
    assert.equal(claimOf(world)?.spec.storageClassName, className);
    await world.assertSteady();
  });

  test(`a cluster with a storage class that does not exist is deleted and recreated with ${correction}`, async () => {
    const world = await stuck();
    world.kubernetes.remove(brokerClusters, key);
    await world.driver.elapse(6_000);
    assert.equal(claimOf(world)?.spec.storageClassName, 'fast-sdd', 'the claim stays');
    world.create(storage(className));
    await world.settle();
    assert.equal(world.condition('Ready'), 'True Serving');
    assert.equal(claimOf(world)?.spec.storageClassName, className);
  });
}

test('a size that no volume can have is corrected by a smaller one', async () => {
  const world = new ClusterWorld();
  world.workloads.missingClasses.add('small');
  world.create(storage('small', '900Ti'));
  await world.settle();
  world.edit(() => storage('small', '1Gi'));
  await world.settle();
  assert.equal(claimOf(world)?.spec.resources?.requests?.['storage'], '1Gi');
  world.workloads.missingClasses.clear();
  await world.settle();
  assert.equal(world.condition('Ready'), 'True Serving');
});

test('a claim that has a volume is kept, and StorageMatches reports the difference', async () => {
  const world = await started(storage('slow'));
  const uid = claimOf(world)?.metadata.uid;
  world.edit(() => storage('fast'));
  await world.settle();
  assert.equal(claimOf(world)?.metadata.uid, uid);
  assert.equal(world.condition('StorageMatches'), 'False ClassDiffers');
  assert.equal(world.condition('Ready'), 'True Serving');
  await world.assertSteady();
});

test('a claim that a user created from a snapshot is kept while it is pending', async () => {
  const world = new ClusterWorld();
  world.workloads.missingClasses.add('later');
  const metadata = { name: 'data-orders-1-0', namespace: 'a', labels: labelsOf('orders') };
  const dataSource = { apiGroup: 'snapshot.storage.k8s.io', kind: 'VolumeSnapshot', name: 'yesterday' };
  world.kubernetes.create<PersistentVolumeClaim>(volumeClaims, {
    apiVersion: 'v1',
    kind: 'PersistentVolumeClaim',
    metadata,
    spec: { storageClassName: 'later', dataSource, resources: { requests: { storage: '1Gi' } } },
  });
  const uid = claimOf(world)?.metadata.uid;
  world.create(storage('fast'));
  await world.settle();
  assert.equal(claimOf(world)?.metadata.uid, uid);
});

test('labels, annotations and the VolumeAttributesClass reach new and existing claims, without a restart', async () => {
  const world = await started(storage('fast'));
  const pod = podUid(world);
  const wanted = {
    ...storage('fast').storage,
    labels: { team: 'orders' },
    annotations: { 'example.com/backup': 'daily' },
    volumeAttributesClassName: 'gold',
  };
  world.edit(() => ({ storage: wanted }));
  await world.settle();
  assert.equal(podUid(world), pod);
  world.edit(() => ({ replicas: 3 }));
  await world.settle();
  const claims = world.kubernetes.all<PersistentVolumeClaim>(volumeClaims);
  assert.equal(claims.length, 3);
  for (const { metadata, spec } of claims) {
    assert.equal(metadata.labels?.['team'], 'orders');
    assert.equal(metadata.annotations?.['example.com/backup'], 'daily');
    assert.equal(spec.volumeAttributesClassName, 'gold');
  }
  assert.equal(world.condition('StorageMatches'), 'True AsAsked');
  await world.assertSteady();
});

test('a VolumeAttributesClass that the API server drops is reported once, as CannotModify', async () => {
  const world = await started();
  world.kubernetes.patchAdmission = (object) => {
    if (object.kind !== volumeClaims.kind) return object;
    const { volumeAttributesClassName: _dropped, ...spec } = (object as PersistentVolumeClaim).spec;
    return { ...object, spec };
  };
  world.edit((spec) => ({ storage: { ...spec.storage, volumeAttributesClassName: 'gold' } }));
  await world.run(900);
  assert.equal(world.condition('StorageMatches'), 'False CannotModify');
  assert.match(world.message('StorageMatches'), /feature gate VolumeAttributesClass/);
  assert.deepEqual(
    world.events.reasons.filter((reason) => reason !== 'Ready'),
    ['CannotModify'],
  );
});

test('a claim that a user created gets its VolumeAttributesClass once', async () => {
  const world = new ClusterWorld();
  world.kubernetes.create<PersistentVolumeClaim>(volumeClaims, {
    apiVersion: 'v1',
    kind: 'PersistentVolumeClaim',
    metadata: { name: 'data-orders-1-0', namespace: 'a' },
    spec: { resources: { requests: { storage: '10Gi' } } },
  });
  world.create({ storage: { ...storage().storage, volumeAttributesClassName: 'gold' } });
  await world.run(60);
  assert.equal(world.condition('StorageMatches'), 'True AsAsked');
  assert.equal(world.events.reasons.filter((reason) => reason === 'VolumeModified').length, 1);
});
