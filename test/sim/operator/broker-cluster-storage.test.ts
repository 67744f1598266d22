// A mistake in spec.storage can be corrected in the spec alone as long as there is no volume: the claim is recreated, also one that
// an earlier cluster of the same name left. A claim that has a volume, or that a user created, is never deleted.

import assert from 'node:assert/strict';
import { test } from 'node:test';

import { labelsOf } from '../../../operator/broker-cluster/objects/names.ts';
import type { PersistentVolumeClaim } from '../../../operator/broker-cluster/objects/objects.ts';
import { brokerClusters, pods, volumeClaims } from '../../../operator/runtime/resources.ts';
import { ClusterFixture, key, type Spec, started } from './cluster-fixture.ts';

const storage = (className?: string, size = '10Gi'): Pick<Spec, 'storage'> => ({
  storage: {
    size,
    migrate: false,
    deletionPolicy: 'Retain',
    ...(className === undefined ? {} : { className }),
  },
});

async function stuck(): Promise<ClusterFixture> {
  const fixture = new ClusterFixture();
  fixture.workloads.missingClasses.add('fast-sdd');
  fixture.create(storage('fast-sdd'));
  await fixture.settle();
  assert.equal(fixture.condition('Ready'), 'False VolumePending');
  assert.match(
    fixture.message('Ready'),
    /claim data-orders-1-0 of storage class fast-sdd.*kubectl get storageclasses/,
  );
  assert.equal(fixture.condition('StorageMatches'), 'Unknown NotBound');
  return fixture;
}

const podUid = (fixture: ClusterFixture): string | undefined =>
  fixture.kubernetes.find(pods, { namespace: 'a', name: 'orders-1-0' })?.metadata.uid;

const claimOf = (fixture: ClusterFixture): PersistentVolumeClaim | undefined =>
  fixture.kubernetes.all<PersistentVolumeClaim>(volumeClaims)[0];

for (const [correction, className] of [
  ['another name', 'fast-ssd'],
  ['the default class', undefined],
] as const) {
  test(`a storage class that does not exist is corrected by ${correction}`, async () => {
    const fixture = await stuck();
    fixture.edit(() => storage(className));
    await fixture.settle();
    assert.equal(fixture.condition('Ready'), 'True Serving');
    assert.equal(fixture.condition('StorageMatches'), 'True AsAsked');
    assert.equal(claimOf(fixture)?.spec.storageClassName, className);
    await fixture.assertSteady();
  });

  test(`a cluster with a storage class that does not exist is deleted and recreated with ${correction}`, async () => {
    const fixture = await stuck();
    fixture.kubernetes.remove(brokerClusters, key);
    await fixture.driver.elapse(6_000);
    assert.equal(claimOf(fixture)?.spec.storageClassName, 'fast-sdd', 'the claim stays');
    fixture.create(storage(className));
    await fixture.settle();
    assert.equal(fixture.condition('Ready'), 'True Serving');
    assert.equal(claimOf(fixture)?.spec.storageClassName, className);
  });
}

test('a size that no volume can have is corrected by a smaller one', async () => {
  const fixture = new ClusterFixture();
  fixture.workloads.missingClasses.add('small');
  fixture.create(storage('small', '900Ti'));
  await fixture.settle();
  fixture.edit(() => storage('small', '1Gi'));
  await fixture.settle();
  assert.equal(claimOf(fixture)?.spec.resources?.requests?.['storage'], '1Gi');
  fixture.workloads.missingClasses.clear();
  await fixture.settle();
  assert.equal(fixture.condition('Ready'), 'True Serving');
});

test('a claim that has a volume is kept, and StorageMatches reports the difference', async () => {
  const fixture = await started(storage('slow'));
  const uid = claimOf(fixture)?.metadata.uid;
  fixture.edit(() => storage('fast'));
  await fixture.settle();
  assert.equal(claimOf(fixture)?.metadata.uid, uid);
  assert.equal(fixture.condition('StorageMatches'), 'False ClassDiffers');
  assert.equal(fixture.condition('Ready'), 'True Serving');
  await fixture.assertSteady();
});

test('a claim that a user created from a snapshot is kept while it is pending', async () => {
  const fixture = new ClusterFixture();
  fixture.workloads.missingClasses.add('later');
  const metadata = { name: 'data-orders-1-0', namespace: 'a', labels: labelsOf('orders') };
  const dataSource = { apiGroup: 'snapshot.storage.k8s.io', kind: 'VolumeSnapshot', name: 'yesterday' };
  fixture.kubernetes.create<PersistentVolumeClaim>(volumeClaims, {
    apiVersion: 'v1',
    kind: 'PersistentVolumeClaim',
    metadata,
    spec: { storageClassName: 'later', dataSource, resources: { requests: { storage: '1Gi' } } },
  });
  const uid = claimOf(fixture)?.metadata.uid;
  fixture.create(storage('fast'));
  await fixture.settle();
  assert.equal(claimOf(fixture)?.metadata.uid, uid);
});

test('labels, annotations and the VolumeAttributesClass reach new and existing claims, without a restart', async () => {
  const fixture = await started(storage('fast'));
  const pod = podUid(fixture);
  const wanted = {
    ...storage('fast').storage,
    labels: { team: 'orders' },
    annotations: { 'example.com/backup': 'daily' },
    volumeAttributesClassName: 'gold',
  };
  fixture.edit(() => ({ storage: wanted }));
  await fixture.settle();
  assert.equal(podUid(fixture), pod);
  fixture.edit(() => ({ replicas: 3 }));
  await fixture.settle();
  const claims = fixture.kubernetes.all<PersistentVolumeClaim>(volumeClaims);
  assert.equal(claims.length, 3);
  for (const { metadata, spec } of claims) {
    assert.equal(metadata.labels?.['team'], 'orders');
    assert.equal(metadata.annotations?.['example.com/backup'], 'daily');
    assert.equal(spec.volumeAttributesClassName, 'gold');
  }
  assert.equal(fixture.condition('StorageMatches'), 'True AsAsked');
  await fixture.assertSteady();
});

test('a VolumeAttributesClass that the API server drops is reported once, as CannotModify', async () => {
  const fixture = await started();
  fixture.kubernetes.patchAdmission = (object) => {
    if (object.kind !== volumeClaims.kind) return object;
    const { volumeAttributesClassName: _dropped, ...spec } = (object as PersistentVolumeClaim).spec;
    return { ...object, spec };
  };
  fixture.edit((spec) => ({ storage: { ...spec.storage, volumeAttributesClassName: 'gold' } }));
  await fixture.run(900);
  assert.equal(fixture.condition('StorageMatches'), 'False CannotModify');
  assert.match(fixture.message('StorageMatches'), /feature gate VolumeAttributesClass/);
  assert.deepEqual(
    fixture.events.reasons.filter((reason) => reason !== 'Ready'),
    ['CannotModify'],
  );
});

test('a claim that a user created gets its VolumeAttributesClass once', async () => {
  const fixture = new ClusterFixture();
  fixture.kubernetes.create<PersistentVolumeClaim>(volumeClaims, {
    apiVersion: 'v1',
    kind: 'PersistentVolumeClaim',
    metadata: { name: 'data-orders-1-0', namespace: 'a' },
    spec: { resources: { requests: { storage: '10Gi' } } },
  });
  fixture.create({ storage: { ...storage().storage, volumeAttributesClassName: 'gold' } });
  await fixture.run(60);
  assert.equal(fixture.condition('StorageMatches'), 'True AsAsked');
  assert.equal(fixture.events.reasons.filter((reason) => reason === 'VolumeModified').length, 1);
});
