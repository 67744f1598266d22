// A restore from the bucket onto volumes that are too small, and the progress of points and restores in the status.

import assert from 'node:assert/strict';
import { test } from 'node:test';

import type { PersistentVolumeClaim } from '../../../operator/broker-cluster/objects/objects.ts';
import { capacityOf, requestOf } from '../../../operator/broker-cluster/volume-growth.ts';
import { keyOf, KubeError } from '../../../operator/runtime/kubernetes.ts';
import { brokerClusters, volumeClaims } from '../../../operator/runtime/resources.ts';
import { bytesOf } from './api-rules.ts';
import { ClusterFixture, key, type Spec, started } from './cluster-fixture.ts';

const gi = 2 ** 30;
const bucket = { url: 's3://logs/main', secretName: 'keys' };

const specWith = (fields: Partial<Spec['storage']>, replicas = 1): Partial<Spec> => ({
  replicas,
  bucket,
  restoreFromBucket: 'auto',
  storage: { size: '10Gi', className: 'fast', migrate: false, deletionPolicy: 'Retain', ...fields },
});

const claimsOf = ({ kubernetes }: ClusterFixture): readonly PersistentVolumeClaim[] =>
  kubernetes
    .all<PersistentVolumeClaim>(volumeClaims)
    .toSorted((left, right) => left.metadata.name.localeCompare(right.metadata.name));

const requests = (fixture: ClusterFixture): string => claimsOf(fixture).map(requestOf).join();

const capacityBytes = (fixture: ClusterFixture, id: number): number =>
  bytesOf(capacityOf(claimsOf(fixture)[id - 1]!) ?? 0);

const warnings = ({ events }: ClusterFixture): string[] => [
  ...new Set(events.recorded.filter(({ type }) => type === 'Warning').map(({ reason }) => reason)),
];

/** Each new broker waits until its file system has room for its records, and then has them at once. */
function restoreOnto(
  fixture: ClusterFixture,
  recordsGi: readonly number[],
  volumeOf = (id: number): number => capacityBytes(fixture, id),
): void {
  const { brokers, workloads } = fixture;
  const waits = (id: number): boolean => volumeOf(id) < recordsGi[id - 1]! * gi;
  const message = 'the volume is too small: the restore needs more';
  brokers.savedClusters.add('the-cluster');
  brokers.nextClusterId = 'second';
  workloads.staysUnready = ({ metadata }) => waits(Number(metadata.name.split('-')[1]));
  brokers.unreadiness = (id) => (waits(id) ? `restoring the logs: 0 of 5 partitions; ${message}` : '');
  brokers.spaceOf = (id) => {
    assert.ok(!waits(id), 'a broker that restores has no Kafka listener');
    return { totalBytes: volumeOf(id), freeBytes: volumeOf(id) - recordsGi[id - 1]! * gi };
  };
  brokers.restoreOf = (id) => {
    if (!waits(id)) return undefined;
    const bytes = recordsGi[id - 1]! * gi;
    const space = { neededBytes: bytes, freeBytes: volumeOf(id), volumeBytes: volumeOf(id) };
    return {
      phase: 'downloading',
      doneBytes: 0,
      totalBytes: bytes,
      ...space,
      wait: { reason: 'space', message },
    };
  };
}

async function waiting(
  fields: Partial<Spec['storage']>,
  prepare?: (fixture: ClusterFixture) => void,
): Promise<ClusterFixture> {
  const fixture = new ClusterFixture();
  restoreOnto(fixture, [40]);
  prepare?.(fixture);
  fixture.create(specWith(fields));
  await fixture.run(120);
  return fixture;
}

test('after the volumes had grown, the same resource restores the cluster, and each volume grows in one step', async () => {
  const spec = specWith({ maxSize: '1Ti' }, 3);
  const fixture = await started(spec);
  for (const usedGi of [8, 12, 18, 27, 36]) {
    fixture.brokers.spaceOf = (id) => {
      const totalBytes = capacityBytes(fixture, id);
      return { totalBytes, freeBytes: totalBytes - usedGi * gi };
    };
    await fixture.run(60);
  }
  assert.equal(requests(fixture), '53Gi,53Gi,53Gi');
  fixture.kubernetes.remove(brokerClusters, key);
  await fixture.run(60);
  for (const claim of claimsOf(fixture)) fixture.kubernetes.remove(volumeClaims, keyOf(claim));
  fixture.brokers.volumes.clear();
  await fixture.run(10);
  assert.equal(requests(fixture), '');

  restoreOnto(fixture, [36, 36, 36]);
  const seen = new Set<string | number>();
  fixture.workloads.expands = (claim) => Boolean(seen.add(requestOf(claim)));
  const { starts } = fixture.brokers;
  fixture.create(spec);
  await fixture.run(200);
  assert.equal(fixture.condition('Ready'), 'True Serving');
  assert.equal(fixture.cluster.status?.clusterId, 'the-cluster');
  assert.deepEqual([requests(fixture), [...seen]], ['54Gi,54Gi,54Gi', ['54Gi']]);
  assert.equal(fixture.condition('StorageHasRoom'), 'True EnoughRoom');
  assert.equal(fixture.brokers.starts - starts, 3, 'the growth restarts no broker');
  assert.deepEqual(warnings(fixture), ['NoCpuRequest']);
  await fixture.assertSteady();
});

test('a maxSize that holds the restore limits its step', async () => {
  const fixture = await waiting({ maxSize: '45Gi' });
  assert.deepEqual([requests(fixture), fixture.condition('Ready')], ['45Gi', 'True Serving']);
});

for (const [fields, field] of [
  [{}, 'size'],
  [{ maxSize: '30Gi' }, 'maxSize'],
] as const)
  test(`a restore that storage.${field} cannot hold names the value to set, and goes on with it`, async () => {
    const fixture = await waiting(fields);
    assert.equal(requests(fixture), '10Gi');
    assert.equal(fixture.condition('Stalled'), 'True VolumeTooSmall');
    assert.equal(fixture.condition('StorageHasRoom'), 'False VolumeTooSmall');
    assert.equal(
      fixture.message('Ready'),
      `Volume data-orders-1-0 (10Gi) is too small for the restore, which needs 40.0 GiB of free space. Raise spec.storage.${field} to 60Gi.`,
    );
    await fixture.assertSteady();
    fixture.edit(() => specWith({ [field]: '60Gi' }));
    await fixture.run(60);
    assert.deepEqual([requests(fixture), fixture.condition('Ready')], ['60Gi', 'True Serving']);
  });

test('a restore waits for a slow expansion, and stalls when that is overdue', async () => {
  const fixture = await waiting({ maxSize: '1Ti' }, ({ workloads }) => (workloads.expands = () => false));
  assert.equal(fixture.condition('Reconciling'), 'True Restoring');
  assert.equal(fixture.condition('StorageHasRoom'), 'False Growing');
  assert.match(fixture.message('Ready'), /too small for the restore.*It grows/);
  fixture.driver.skip(1_900_000);
  await fixture.run(30);
  assert.equal(fixture.condition('Stalled'), 'True GrowthOverdue');
  fixture.workloads.expands = () => true;
  await fixture.run(60);
  assert.equal(fixture.condition('Ready'), 'True Serving');
});

test('a restore onto a class that cannot expand names the size for new volumes', async () => {
  const fixture = await waiting({});
  fixture.edit(() => specWith({ maxSize: '1Ti' }));
  fixture.kubernetes.intercept = ({ type }) => {
    if (type === volumeClaims) throw new KubeError(403, 'Forbidden', 'no resize');
  };
  await fixture.run(60);
  assert.equal(fixture.condition('Stalled'), 'True VolumeTooSmall');
  assert.match(fixture.message('Ready'), /It cannot grow.*apply it again with spec\.storage\.size 60Gi\.$/);
});

test('a claim on a shared disk does not grow for a restore', async () => {
  const fixture = await waiting({ maxSize: '1Ti' }, (one) => restoreOnto(one, [40], () => 30 * gi));
  assert.deepEqual([requests(fixture), fixture.condition('Stalled')], ['10Gi', 'True VolumeTooSmall']);
  assert.match(fixture.message('Ready'), /another size than its claim/);
});

test('the status adds up the brokers that restore, and the slowest one decides the remaining time', async () => {
  const fixture = new ClusterFixture();
  fixture.workloads.staysUnready = () => true;
  fixture.brokers.unreadiness = () => 'restoring the logs: 1 of 5 partitions';
  fixture.brokers.restoreOf = (id) => ({
    phase: 'downloading',
    doneBytes: id * gi,
    totalBytes: 8 * gi,
    bytesPerSecond: 2 ** 24,
    remainingMs: (8 - id) * 64_000,
  });
  fixture.create(specWith({}, 3));
  await fixture.run(60);
  const message = 'Restoring the cluster: 6.0 GiB of 24.0 GiB, 48.0 MiB/s, 8 min left';
  assert.deepEqual(fixture.cluster.status?.backupProgress, [
    { kind: 'ClusterRestore', percent: 25, secondsLeft: 448, message },
  ]);
});

test('the progress of a point changes with its percent, when it stands still, and at its end', async () => {
  const fixture = await started({ bucket });
  const report = async (done: number, remainingMs?: number): Promise<unknown> => {
    const pace = remainingMs !== undefined && { perSecond: 10, remainingMs };
    fixture.brokers.bucketOf = () => ({
      progress: [{ kind: 'point', name: '7', done, total: 1000, ...pace }],
    });
    await fixture.run(12);
    return fixture.cluster.status?.backupProgress;
  };
  const point = { kind: 'RestorePoint', name: '7' };
  const message = 'Writing restore point 7: 100 B of 1000 B, 10 B/s, 2 min left';
  const first = [{ ...point, percent: 10, secondsLeft: 90, message }];
  assert.deepEqual(await report(100, 90_000), first);
  assert.deepEqual(await report(109, 89_100), first);
  assert.deepEqual(await report(109), [
    { ...point, percent: 10, message: 'Writing restore point 7: 109 B of 1000 B' },
  ]);
  assert.deepEqual(await report(110), [
    { ...point, percent: 11, message: 'Writing restore point 7: 110 B of 1000 B' },
  ]);
  fixture.brokers.bucketOf = () => ({});
  await fixture.run(12);
  assert.equal(fixture.cluster.status?.backupProgress, undefined);
});
