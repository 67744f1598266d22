// A cluster whose volume lost its data is never recreated automatically. The broker refuses to start, and the condition and an
// Event say DataLost. The user accepts the loss by an annotation with the id of the lost cluster. It is valid once.

import assert from 'node:assert/strict';
import { test } from 'node:test';

import type { BrokerId } from '../../../common/base/brand.ts';
import { Prng } from '../../../common/base/prng.ts';
import { randomUuid } from '../../../common/base/random-uuid.ts';
import { VoterSet } from '../../../broker/core/raft/voter-set.ts';
import { nextStep } from '../../../broker/host/formation/formation-decision.ts';
import { leaderProblem } from '../../../broker/host/raft/quorum-status.ts';
import { openLogDir, requireIdentity } from '../../../broker/log/files/log-dir.ts';
import { beginAnewAnnotation } from '../../../operator/api/v1alpha1/group.ts';
import { lossOf } from '../../../operator/broker-cluster/plan/cluster-identity.ts';
import { desiredFor } from '../../../operator/broker-cluster/objects/desired.ts';
import type { Pod } from '../../../operator/broker-cluster/objects/objects.ts';
import { exampleCluster } from '../../../operator/broker-cluster/testing/example-cluster.ts';
import { availabilityOf } from '../../../operator/runtime/brokers.ts';
import {
  type BrokerCluster,
  brokerClusters,
  pods,
  statefulSets,
  volumeClaims,
} from '../../../operator/runtime/resources.ts';
import { keyOf } from '../../../operator/runtime/kubernetes.ts';
import { SimDisk } from '../world/sim-disk.ts';
import { type ClusterFixture, key, started } from './cluster-fixture.ts';

const volume = 'a/data-orders-1-0';

/** Deletes the pod. `replace` sets the content of the volume that the next pod gets. */
async function replaceVolume(fixture: ClusterFixture, replace: () => void): Promise<void> {
  fixture.kubernetes.remove(pods, { ...key, name: 'orders-1-0' });
  replace();
  await fixture.settle();
}

function accept(fixture: ClusterFixture, clusterId: string): void {
  fixture.kubernetes.edit<BrokerCluster>(brokerClusters, key, (cluster) => ({
    ...cluster,
    metadata: { ...cluster.metadata, annotations: { [beginAnewAnnotation]: clusterId } },
  }));
}

test('an empty volume is DataLost until the user accepts the loss; each loss must be accepted separately', async () => {
  const fixture = await started();
  await replaceVolume(fixture, () => {
    fixture.brokers.volumes.delete(volume);
    fixture.brokers.nextClusterId = 'second';
  });
  assert.equal(fixture.condition('Ready'), 'False DataLost');
  assert.equal(fixture.condition('Stalled'), 'True DataLost');
  assert.match(
    fixture.message('Stalled'),
    /has no data of cluster the-cluster.*annotate brokercluster orders caudal\.dev\/begin-anew=the-cluster/,
  );
  assert.deepEqual(fixture.events.reasons, ['Ready', 'DataLost']);
  assert.equal(fixture.cluster.status?.clusterId, 'the-cluster');
  assert.equal(availabilityOf(fixture.cluster), 'starting', 'topics are not recreated');
  await fixture.driver.elapse(3_600_000);
  assert.equal(fixture.brokers.starts, 1);

  accept(fixture, 'the-cluster');
  await fixture.settle();
  assert.equal(fixture.condition('Ready'), 'True Serving');
  assert.equal(fixture.cluster.status?.clusterId, 'second');
  await fixture.assertSteady();

  await replaceVolume(fixture, () => fixture.brokers.volumes.delete(volume));
  assert.equal(
    fixture.condition('Ready'),
    'False DataLost',
    'the earlier acceptance does not cover this loss',
  );
});

/** The user has accepted a loss, but the volume came back. So the cluster has kept its id, and the annotation is still there. */
async function returned(): Promise<ClusterFixture> {
  const fixture = await started();
  const own = fixture.brokers.volumes.get(volume)!;
  await replaceVolume(fixture, () => fixture.brokers.volumes.delete(volume));
  fixture.brokers.volumes.set(volume, own);
  fixture.brokers.nextClusterId = 'second';
  accept(fixture, 'the-cluster');
  await fixture.settle();
  assert.deepEqual(stateOf(fixture), ['True Serving', 'the-cluster']);
  await fixture.assertSteady();
  return fixture;
}

const stateOf = (fixture: ClusterFixture): unknown[] => [
  fixture.condition('Ready'),
  fixture.cluster.status?.clusterId,
];

const laterLosses: Readonly<Record<string, (fixture: ClusterFixture) => Promise<void> | void>> = {
  'of the volume': () => undefined,
  'of the volume and the status': ({ kubernetes }) =>
    void kubernetes.edit<BrokerCluster>(brokerClusters, key, ({ status: _status, ...cluster }) => cluster),
  'of the claim and the StatefulSet': ({ kubernetes }) => {
    for (const type of [statefulSets, volumeClaims])
      for (const object of kubernetes.all(type)) kubernetes.remove(type, keyOf(object));
  },
  'of the volume, while Git applies the resource again': async (fixture) => {
    fixture.kubernetes.remove(brokerClusters, key);
    await fixture.run(30);
    fixture.create();
    accept(fixture, 'the-cluster');
  },
};

for (const [title, lose] of Object.entries(laterLosses))
  test(`begin-anew on a cluster that has kept its id does not accept a later loss ${title}`, async () => {
    const fixture = await returned();
    fixture.kubernetes.remove(pods, keyOf(fixture.pod));
    fixture.brokers.volumes.delete(volume);
    await lose(fixture);
    await fixture.run(120);
    assert.deepEqual(stateOf(fixture), ['False DataLost', 'the-cluster']);
    accept(fixture, /begin-anew=(\S+)/.exec(fixture.message('Ready'))![1]!);
    await fixture.settle();
    assert.deepEqual(stateOf(fixture), ['True Serving', 'second']);
  });

test('a value of begin-anew stays used when Git sets it again after a newer one', async () => {
  const fixture = await returned();
  for (const value of ['the-cluster.2', 'the-cluster']) {
    accept(fixture, value);
    await fixture.settle();
  }
  await replaceVolume(fixture, () => fixture.brokers.volumes.delete(volume));
  assert.deepEqual(stateOf(fixture), ['False DataLost', 'the-cluster']);
  assert.match(fixture.message('Ready'), /begin-anew=the-cluster\.3 /);
});

/** No broker knows a leader of the quorum. They give the reasons of real brokers. */
async function withoutLeader(replicas: number, emptyIds: readonly number[]): Promise<ClusterFixture> {
  const fixture = await started({ replicas });
  const self = { id: 1, directoryId: randomUuid(() => 1) };
  const survivor = { ...self, id: 2, clusterId: 'the-cluster', hasMetAll: true, met: [], hasNoLeader: true };
  const rules = { clusterId: 'the-cluster', mayFound: true, hasExisted: true };
  const step = nextStep(self, new Map([['orders-2-0:9093', survivor]]), rules);
  assert.ok(step.kind === 'ask');
  const voters = new VoterSet([1, 2, 3].map((id) => ({ ...self, id, endpoints: [] })));
  const noLeader = leaderProblem({ raft: { voters } } as never)!;
  fixture.workloads.staysUnready = () => true;
  fixture.brokers.unreadiness = (id) => (emptyIds.includes(id) ? step.reason : noLeader);
  for (const pod of fixture.brokerPods) fixture.kubernetes.remove(pods, keyOf(pod));
  return fixture;
}

test('empty brokers that wait for a quorum without its majority are DataLost after a minute, with the ways out', async () => {
  const fixture = await withoutLeader(3, [1, 3]);
  await fixture.run(36);
  assert.equal(fixture.condition('Ready'), 'False Starting', 'the volumes may still come back');
  await fixture.run(120);
  assert.equal(fixture.condition('Stalled'), 'True DataLost');
  assert.match(
    fixture.message('Ready'),
    /orders-1-0, orders-3-0 .*caudal quorum recover.*repair=2 .*destroys.*kubectl delete pvc,pod --selector caudal.dev\/cluster=orders/,
  );
});

test('a quorum without a leader is not DataLost while most voters have their data, however many other brokers are empty', async () => {
  const fixture = await withoutLeader(5, [3, 4, 5]);
  await fixture.run(240);
  assert.equal(fixture.condition('Ready'), 'False Starting');
});

test('the volume of another cluster is DataLost; once the right one is back, the cluster serves again', async () => {
  const fixture = await started();
  fixture.workloads.restartSteps = 2;
  const own = fixture.brokers.volumes.get(volume);
  assert.ok(own);
  fixture.kubernetes.remove(pods, { ...key, name: 'orders-1-0' });
  fixture.brokers.volumes.set(volume, { id: 1, clusterId: 'other', altered: new Map() });
  for (let round = 0; round < 5; round++) {
    await fixture.driver.elapse(6_000);
    fixture.workloads.step();
  }
  assert.equal(fixture.condition('Ready'), 'False DataLost');
  fixture.brokers.volumes.set(volume, own);
  await fixture.settle();
  assert.equal(fixture.condition('Ready'), 'True Serving');
  assert.equal(fixture.brokers.starts, 2);
});

test('the first pod gets its cluster id as an annotation while it runs, without a restart', async () => {
  const fixture = await started();
  assert.equal(fixture.pod.metadata.annotations?.['caudal.dev/cluster-id'], 'the-cluster');
  assert.equal(fixture.brokers.starts, 1, 'no restart');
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
  const { statefulSets: sets } = desiredFor(cluster, {
    defaultImage: 'caudal:2',
    advertisedOf: () => '',
    members,
  });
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
    const loss = lossOf(cluster, { statefulSets: sets, brokers, claims: new Map() });
    assert.deepEqual(loss, { pod: 'orders-1-0', clusterId: 'mine', message: words });
  }
});
