// Each wait of a BrokerCluster ends, and its message is true. A person can stop brokers to repair their volumes.

import assert from 'node:assert/strict';
import { test } from 'node:test';

import type { ContainerStatus, Pod } from '../../../operator/broker-cluster/objects/objects.ts';
import { brokerClusters, nodes, pods } from '../../../operator/runtime/resources.ts';
import { type ClusterFixture, key, started } from './cluster-fixture.ts';

function report(fixture: ClusterFixture, name: string, ...containerStatuses: ContainerStatus[]): void {
  fixture.kubernetes.edit<Pod>(pods, { ...key, name }, (pod) => ({
    ...pod,
    status: { phase: 'Running', containerStatuses },
  }));
}

async function pass(fixture: ClusterFixture, minutes: number): Promise<void> {
  fixture.driver.skip(minutes * 60_000);
  await fixture.driver.elapse(12_000);
}

test('a preflight pod that never starts stalls, and an injected sidecar that keeps running passes', async () => {
  const fixture = await started();
  fixture.edit(() => ({ image: 'caudal:2' }));
  await fixture.driver.settle();
  await pass(fixture, 10);
  assert.equal(fixture.condition('Stalled'), 'True Preflight');
  report(
    fixture,
    'orders-preflight',
    { name: 'broker', state: { terminated: { exitCode: 0 } } },
    { name: 'mesh', state: { running: {} } },
  );
  await pass(fixture, 0);
  assert.equal(fixture.condition('Stalled'), 'False Creating');
});

test('a node that returns with an empty disk stalls the cluster, and a deleted node is named at once', async () => {
  const fixture = await started({ replicas: 3 });
  report(fixture, 'orders-1-0', {
    name: 'broker',
    state: { waiting: { reason: 'ContainerCreating' } },
    lastState: { terminated: { exitCode: 137 } },
  });
  await fixture.driver.settle();
  await pass(fixture, 2);
  assert.equal(fixture.condition('Stalled'), 'True Starting');
  assert.match(
    fixture.message('Stalled'),
    /empty disk.*delete pvc\/data-orders-1-0 pod\/orders-1-0.*gives up/,
  );
  fixture.kubernetes.remove(nodes, { namespace: '', name: fixture.brokerPods[0]!.spec!.nodeName! });
  await pass(fixture, 0);
  assert.match(fixture.message('Ready'), /of pod orders-1-0 no longer exists/);
  assert.equal(fixture.cluster.status?.brokers?.[0]?.state, 'Restarting');
});

test('the copy of one large replica may take a day, and stalls an hour after its last byte', async () => {
  const fixture = await started({ replicas: 4 });
  fixture.brokers.movesReplicas = false;
  for (const volume of fixture.brokers.volumes.values()) volume.replicas = 1;
  fixture.edit(() => ({ replicas: 3 }));
  await fixture.run(12);
  fixture.brokers.outOfSync.add(2);
  for (let round = 0; round < 30; round++) {
    fixture.brokers.copied += 1e11;
    await pass(fixture, 50);
    assert.equal(fixture.condition('Stalled'), 'False Shrinking');
  }
  await pass(fixture, 60);
  assert.equal(fixture.condition('Stalled'), 'True Shrinking');
});

function annotate(fixture: ClusterFixture, value: string): void {
  fixture.kubernetes.edit(brokerClusters, key, (cluster) => ({
    ...cluster,
    metadata: { ...cluster.metadata, annotations: { 'caudal.dev/repair': value } },
  }));
}

/** Returns the names of the pods afterwards. No volume has two pods on the way. */
async function repair(fixture: ClusterFixture, value: string): Promise<string> {
  annotate(fixture, value);
  const names = (): string =>
    fixture.kubernetes
      .all(pods)
      .map(({ metadata }) => metadata.name.replace('orders-', ''))
      .toSorted()
      .join(' ');
  for (let round = 0; round < 6; round++) {
    await fixture.driver.settle();
    assert.doesNotMatch(names(), /(\d)-0 \1-repair/);
    await fixture.run(6);
  }
  return names();
}

test('a repair pod takes the place of a broker, and a wrong value changes nothing', async () => {
  const fixture = await started({ replicas: 3 });
  assert.equal(await repair(fixture, '2'), '1-0 2-repair 3-0');
  assert.equal(fixture.condition('Stalled'), 'False PreparingRepair');
  const { spec } = fixture.kubernetes.find<Pod>(pods, { ...key, name: 'orders-2-repair' })!;
  assert.deepEqual(spec?.volumes, [
    { name: 'data', persistentVolumeClaim: { claimName: 'data-orders-2-0' } },
  ]);
  assert.deepEqual(spec.containers[0]?.volumeMounts, [{ name: 'data', mountPath: '/var/lib/caudal' }]);
  report(fixture, 'orders-2-repair', { name: 'broker', state: { running: {} } });
  await fixture.driver.settle();
  assert.equal(fixture.condition('Stalled'), 'True InRepair');
  await fixture.assertSteady();
  for (const wrong of ['9', 'true', '2,', '2,3', '3']) {
    assert.equal(await repair(fixture, wrong), '1-0 2-repair 3-0');
    assert.equal(fixture.condition('Stalled'), 'True RepairRefused');
  }
  assert.equal(await repair(fixture, ''), '1-0 2-0 3-0');
  assert.deepEqual([fixture.condition('Ready'), fixture.brokers.starts], ['True Serving', 4]);
});

test('several brokers that do not serve are repaired together, and start in the order of the annotation', async () => {
  const fixture = await started({ replicas: 3 });
  for (const name of ['orders-2-0', 'orders-3-0']) report(fixture, name);
  assert.equal(await repair(fixture, '2,3'), '1-0 2-repair 3-repair');
  assert.equal(await repair(fixture, '2'), '1-0 2-repair 3-0');
});

test('a repair stops no serving broker while another one is down', async () => {
  const fixture = await started({ replicas: 3 });
  report(fixture, 'orders-3-0');
  annotate(fixture, '2');
  await pass(fixture, 0);
  assert.equal(fixture.condition('Stalled'), 'True RepairRefused');
  fixture.kubernetes.remove(pods, { ...key, name: 'orders-3-0' });
  assert.equal(await repair(fixture, '2'), '1-0 2-repair 3-0');
});

test('volumes grow during a repair', async () => {
  const fixture = await started({ replicas: 3 });
  await repair(fixture, '2');
  fixture.edit(() => ({ storage: { ...fixture.cluster.spec.storage, size: '20Gi' } }));
  await fixture.run(30);
  assert.equal(fixture.condition('StorageMatches'), 'True AsAsked');
});

test('a drained broker stays until the new replicas of its partitions are read back, also if it does not tell them', async (context) => {
  const fixture = await started({ replicas: 4 });
  const volume = fixture.brokers.volumes.get('a/data-orders-4-0')!;
  const staysAfterPasses = async (): Promise<boolean> => {
    for (let round = 0; round < 10; round++) {
      await fixture.driver.elapse(10_000);
      fixture.workloads.step();
    }
    return fixture.kubernetes.all<Pod>(pods).some(({ metadata }) => metadata.name === 'orders-4-0');
  };
  volume.leavingLogs = 1;
  fixture.edit(() => ({ replicas: 3 }));
  assert.equal(await staysAfterPasses(), true);
  assert.match(fixture.message('Reconciling'), /Broker 4 waits until its moved partitions are read back/);
  const disk = context.mock.method(fixture.brokers, 'disk', async () => undefined);
  assert.equal(await staysAfterPasses(), true);
  disk.mock.restore();
  volume.leavingLogs = 0;
  assert.equal(await staysAfterPasses(), false);
});
