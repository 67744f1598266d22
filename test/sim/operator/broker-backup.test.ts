// BrokerBackups and their restore, with Kubernetes in memory. The test is the storage system.

import assert from 'node:assert/strict';
import { test } from 'node:test';

import type { PersistentVolumeClaim } from '../../../operator/broker-cluster/objects/objects.ts';
import { keyOf, KubeError } from '../../../operator/runtime/kubernetes.ts';
import {
  type BrokerBackup,
  brokerBackups,
  statefulSets,
  volumeClaims,
  volumeSnapshots,
} from '../../../operator/runtime/resources.ts';
import { BackupFixture, backupKey } from './backup-fixture.ts';

test('a backup waits for the cluster, is ready with its last snapshot, and deletes them with itself', async () => {
  const fixture = new BackupFixture();
  await fixture.driver.elapse(10_000);
  assert.match(fixture.state, /^False ClusterNotReady/);
  assert.equal(fixture.snapshots.length, 0);
  await fixture.takeAt(20, 10);
  assert.match(fixture.state, /^False TakingSnapshots/);
  assert.deepEqual(
    fixture.snapshots.map(
      ({ spec }) => `${spec.source.persistentVolumeClaimName} ${spec.volumeSnapshotClassName}`,
    ),
    [1, 3, 4].map((id) => `data-orders-${id}-0 fast`),
  );
  await fixture.takeAt(20, 10, 15);
  assert.match(fixture.state, /^True Taken/);
  assert.equal(fixture.backup?.takenAt, '2026-01-01T00:00:10Z');
  fixture.kubernetes.remove(brokerBackups, backupKey);
  assert.deepEqual(fixture.snapshots, []);
});

test('snapshots that fail, are too far apart or were deleted make no backup, and are not restored', async () => {
  const fixture = new BackupFixture();
  await fixture.report({ error: { message: 'quota exceeded' } });
  assert.match(fixture.state, /^False SnapshotFailed.*quota exceeded/);
  await fixture.takeAt(10, 21, 15);
  assert.match(fixture.state, /^False TooFarApart.*11 seconds/);
  fixture.kubernetes.remove(volumeSnapshots, keyOf(fixture.snapshots[0]!));
  await fixture.report();
  assert.match(fixture.state, /^False SnapshotMissing/);
  await fixture.createAgain('monday');
  assert.match(fixture.message('Stalled'), /monday cannot be restored: it is not ready/);
  await fixture.createAgain('tuesday');
  assert.match(fixture.message('Stalled'), /tuesday cannot be restored: it does not exist/);
});

test('a backup that has lost its status finds its snapshots again, but does not take a part of them for the whole', async () => {
  const fixture = new BackupFixture();
  const loseStatus = async (): Promise<void> => {
    fixture.kubernetes.edit<BrokerBackup>(brokerBackups, backupKey, (backup) => ({ ...backup, status: {} }));
    await fixture.report();
  };
  await fixture.takeAt(10, 10, 10);
  await loseStatus();
  assert.deepEqual([fixture.backup?.takenAt, fixture.snapshots.length], ['2026-01-01T00:00:10Z', 3]);
  fixture.edit(() => ({ replicas: 2 }));
  await fixture.settle();
  assert.equal(fixture.cluster.status?.brokers?.length, 2);
  await loseStatus();
  assert.match(fixture.state, /^False BrokersChanged/);
});

test('a backup says so if Kubernetes has no VolumeSnapshots', async () => {
  const fixture = new BackupFixture();
  fixture.kubernetes.intercept = ({ type }) => {
    if (type === volumeSnapshots) throw new KubeError(404, '', '404 page not found');
  };
  await fixture.settle();
  assert.match(fixture.state, /^False SnapshotFailed.*not installed/);
});

test('a restore waits until the old claims are deleted, and then starts the same brokers on the snapshots', async () => {
  const fixture = new BackupFixture();
  const claims = (): readonly PersistentVolumeClaim[] =>
    fixture.kubernetes.all<PersistentVolumeClaim>(volumeClaims);
  await fixture.takeAt(10, 10, 10);
  await fixture.createAgain('monday');
  for (const claim of claims()) {
    assert.equal(fixture.condition('Stalled'), 'True CannotRestore');
    assert.deepEqual(fixture.kubernetes.all(statefulSets), []);
    fixture.kubernetes.remove(volumeClaims, keyOf(claim));
    await fixture.settle();
  }
  assert.deepEqual(
    claims().map(({ spec }) => spec.dataSource?.name),
    fixture.snapshots.map(({ metadata }) => metadata.name),
  );
  assert.deepEqual(
    fixture.cluster.status?.brokers?.map(({ id }) => id),
    [1, 3, 4],
  );
  // The cluster no longer needs the backup.
  fixture.kubernetes.remove(brokerBackups, backupKey);
  await fixture.settle();
  assert.equal(fixture.condition('Ready'), 'True Serving');
  await fixture.assertSteady();
});
