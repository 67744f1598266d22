// The memory limit, the disruption budget and the id of the volumes: which clusters get them, and which do not.

import assert from 'node:assert/strict';
import { test } from 'node:test';

import { volumesIdVariable } from '../../../operator/broker-cluster/objects/names.ts';
import type { StatefulSet } from '../../../operator/broker-cluster/objects/objects.ts';
import { brokerClusters, disruptionBudgets, statefulSets } from '../../../operator/runtime/resources.ts';
import { type ClusterFixture, key, started } from './cluster-fixture.ts';

const limitOf = ({ pod }: ClusterFixture): unknown => pod.spec?.containers[0]?.resources?.limits?.['memory'];

for (const [spec, expected] of [
  [{ resources: { requests: { memory: '2Gi' }, limits: { cpu: 2 } } }, '2Gi'],
  [{ resources: { requests: { memory: '1Gi' }, limits: { memory: '3Gi' } } }, '3Gi'],
  [{ resources: { requests: { memory: '128Mi' } } }, undefined],
  [{ bucket: { url: 's3://logs', secretName: 'a' }, restoreFromBucket: 'auto' }, undefined],
] as const)
  test(`a new cluster with ${JSON.stringify(spec)} has the memory limit ${expected}`, async () => {
    assert.equal(limitOf(await started(spec)), expected);
  });

test('the default limit returns with the volumes of a deleted cluster', async () => {
  const fixture = await started();
  assert.equal(limitOf(fixture), '512Mi');
  fixture.kubernetes.remove(brokerClusters, key);
  await fixture.run(60);
  fixture.create();
  await fixture.settle();
  assert.equal(limitOf(fixture), '512Mi');
  assert.equal(fixture.brokers.starts, 2);
});

test('the disruption budget goes and returns without a restart, and no message promises its protection', async () => {
  const fixture = await started({ replicas: 3 });
  fixture.brokers.losses = 'under-min-isr (orders-0)';
  fixture.brokers.outOfSync.add(3);
  for (const podDisruptionBudget of [false, true]) {
    fixture.edit(() => ({ podDisruptionBudget }));
    await fixture.settle();
    assert.equal(fixture.kubernetes.find(disruptionBudgets, key) !== undefined, podDisruptionBudget);
    assert.equal(fixture.message('Ready').includes('Node drains wait'), podDisruptionBudget);
  }
  assert.equal(fixture.brokers.starts, 3);
});

test('without a bucket, only a cluster with restoreFrom gets the id of its volumes', async () => {
  const fixture = await started();
  const hasId = (): boolean =>
    JSON.stringify(fixture.kubernetes.all<StatefulSet>(statefulSets)).includes(volumesIdVariable);
  assert.equal(hasId(), false);
  fixture.edit(() => ({ restoreFrom: 'monday' }));
  await fixture.settle();
  assert.equal(hasId(), true);
  assert.equal(fixture.brokers.starts, 1);
});
