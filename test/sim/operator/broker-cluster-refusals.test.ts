// BrokerClusters whose objects Kubernetes rejects or changes. A rejection is reported with its message and blocks nothing that can
// continue. Changes by an admission policy are accepted. An object that another writer keeps reverting is applied less and less
// often. A pod that never starts does not block the change that repairs it.

import assert from 'node:assert/strict';
import { test } from 'node:test';

import type { Pod, Service, StatefulSet } from '../../../operator/broker-cluster/objects/objects.ts';
import { KubeError, type KubeObject } from '../../../operator/runtime/kubernetes.ts';
import { disruptionBudgets, pods, services, statefulSets } from '../../../operator/runtime/resources.ts';
import { ClusterWorld, key, started } from './cluster-world.ts';

/** Rejects objects of `kind` until the returned function is called. */
function refuse(world: ClusterWorld, kind: string, error: () => KubeError): () => void {
  world.kubernetes.admission = (object) => {
    if (object.kind === kind) throw error();
    return object;
  };
  return () => {
    world.kubernetes.admission = undefined;
  };
}

/** For one minute, another writer changes the Service every 100 ms. */
async function keepReverting(world: ClusterWorld, service: typeof key): Promise<void> {
  for (let round = 0; round < 600; round++) {
    world.kubernetes.edit<Service>(services, service, (found) => ({
      ...found,
      spec: { ...found.spec, type: 'LoadBalancer' },
    }));
    await world.driver.elapse(100);
  }
}

const invalid = (): KubeError =>
  new KubeError(
    422,
    'Invalid',
    'StatefulSet.apps "orders" is invalid: spec.template.spec.nodeSelector: wrong',
  );
const overQuota = (): KubeError =>
  new KubeError(
    403,
    'Forbidden',
    'configmaps "x" is forbidden: exceeded quota: few, requested: count/configmaps=1',
  );

test('a template that Kubernetes rejects is reported with its message, and the brokers keep running', async () => {
  const world = await started();
  const { uid } = world.pod.metadata;
  const allow = refuse(world, 'StatefulSet', invalid);
  world.edit(() => ({ template: { spec: { nodeSelector: 'x' } } }));
  await world.settle();
  assert.equal(world.condition('Ready'), 'False ObjectRefused');
  assert.equal(world.condition('Stalled'), 'True ObjectRefused');
  assert.match(
    world.message('Stalled'),
    /^Kubernetes rejects StatefulSet orders-1: .*nodeSelector: wrong\. Correct/,
  );
  assert.equal(world.cluster.status?.observedGeneration, 2);
  assert.equal(world.cluster.status.readyReplicas, 1);
  await world.driver.elapse(3_600_000);
  assert.equal(world.pod.metadata.uid, uid);
  assert.deepEqual(world.events.reasons, ['Ready', 'ObjectRefused'], 'reported once');
  allow();
  world.edit(() => ({ template: { spec: { nodeSelector: { disk: 'ssd' } } } }));
  await world.settle();
  assert.equal(world.condition('Ready'), 'True Serving');
  await world.assertSteady();
});

test('a new cluster with rejected objects reports it, and starts without an edit when the quota is raised', async () => {
  const world = new ClusterWorld();
  const allow = refuse(world, 'ConfigMap', overQuota);
  world.create();
  await world.driver.elapse(60_000);
  assert.equal(world.condition('Stalled'), 'True ObjectRefused');
  assert.match(world.message('Stalled'), /exceeded quota.*operator retries/);
  assert.equal(
    world.kubernetes.all(statefulSets).length,
    0,
    'no StatefulSet whose pod would wait for the missing ConfigMap',
  );
  const tries = world.kubernetes.calls.length;
  await world.driver.elapse(600_000);
  assert.ok(world.kubernetes.calls.length - tries < 200, 'no hot loop');
  allow();
  await world.driver.elapse(15_000);
  await world.settle();
  assert.equal(world.condition('Ready'), 'True Serving');
  await world.assertSteady();
});

test('a quota that prevents the creation of the pod is reported in the condition, with its message', async () => {
  const world = new ClusterWorld();
  const words = 'pods "orders-1-0" is forbidden: exceeded quota: few, requested: requests.memory=512Mi';
  const allow = refuse(world, 'Pod', () => new KubeError(403, 'Forbidden', words));
  world.create();
  await world.driver.elapse(60_000);
  world.workloads.step();
  await world.driver.elapse(60_000);
  assert.equal(world.condition('Ready'), 'False ObjectRefused');
  assert.match(
    world.message('Ready'),
    /Pod orders-1-0: .*exceeded quota: few, requested: requests\.memory=512Mi/,
  );
  assert.equal(world.kubernetes.all(pods).length, 0, 'the operator creates no pod itself');
  allow();
  await world.settle();
  assert.equal(world.condition('Ready'), 'True Serving');
  await world.assertSteady();
});

test('a rejected Service blocks neither the brokers nor the restart for a new image', async () => {
  const world = await started();
  refuse(world, 'Service', () => new KubeError(422, 'Invalid', 'provided port is already allocated'));
  world.edit(({ listeners }) => ({
    image: 'caudal:2',
    listeners: [...listeners, { name: 'outside', type: 'LoadBalancer', port: 9094 }],
  }));
  await world.settle();
  assert.equal(world.condition('Stalled'), 'True ObjectRefused');
  assert.match(world.message('Stalled'), /Service orders-outside: provided port is already allocated/);
  assert.equal(world.workloads.ready, 1);
  assert.equal(world.brokers.starts, 2);
});

test('a rejection is also reported while the cluster is scaled to 0', async () => {
  const world = await started();
  refuse(world, 'StatefulSet', invalid);
  world.edit(() => ({ replicas: 0 }));
  await world.settle();
  assert.equal(world.condition('Stalled'), 'True ObjectRefused');
});

/** Like an admission policy that rewrites the registry of images. */
function rewriteImages(object: KubeObject): KubeObject {
  if (object.kind !== 'StatefulSet') return object;
  const text = JSON.stringify(object).replaceAll('"caudal:', '"mirror.example.org/caudal:');
  return JSON.parse(text) as KubeObject;
}

test('changes by an admission policy are accepted: nothing is applied again, and the cluster is ready', async () => {
  const world = new ClusterWorld();
  world.kubernetes.admission = rewriteImages;
  world.create();
  await world.settle();
  assert.equal(world.condition('Ready'), 'True Serving');
  await world.assertSteady();
  world.edit(() => ({ image: 'caudal:2' }));
  await world.settle();
  assert.equal(world.brokers.starts, 2);
  const [set] = world.kubernetes.all<StatefulSet>(statefulSets);
  assert.match(JSON.stringify(set?.spec.template.spec), /mirror\.example\.org\/caudal:2/);
  await world.assertSteady();
  // Other changes are still reverted.
  world.kubernetes.edit<StatefulSet>(statefulSets, { ...key, name: 'orders-1' }, (object) => ({
    ...object,
    spec: { ...object.spec, updateStrategy: { type: 'RollingUpdate' } },
  }));
  await world.settle();
  assert.equal(world.kubernetes.all<StatefulSet>(statefulSets)[0]?.spec.updateStrategy.type, 'OnDelete');
  await world.assertSteady();
});

test('an object that another writer keeps reverting is applied less and less often, and reported as ChangedByOthers', async () => {
  const world = await started();
  const bootstrap = { ...key, name: 'orders-bootstrap' };
  const calls = world.kubernetes.writes.length;
  await keepReverting(world, bootstrap);
  const applied = world.kubernetes.writes.slice(calls).filter(({ verb }) => verb === 'apply').length;
  assert.ok(applied >= 3 && applied <= 8, `${applied} applied in a minute`);
  assert.equal(world.condition('Stalled'), 'True ChangedByOthers');
  assert.match(world.message('Stalled'), /^Service orders-bootstrap: another program keeps reverting/);
  await world.driver.elapse(600_000);
  await world.settle();
  assert.equal(
    world.condition('Ready'),
    'True Serving',
    'the cluster is ready again when the other writer stops',
  );
  await world.assertSteady();
});

test('a contested object is also applied less often while Kubernetes rejects another object', async () => {
  const world = await started();
  refuse(world, 'PodDisruptionBudget', overQuota);
  world.kubernetes.remove(disruptionBudgets, key);
  await world.settle();
  assert.equal(world.condition('Stalled'), 'True ObjectRefused');
  const bootstrap = { ...key, name: 'orders-bootstrap' };
  const calls = world.kubernetes.writes.length;
  await keepReverting(world, bootstrap);
  const applied = world.kubernetes.writes
    .slice(calls)
    .filter(({ verb, key: { name }, changed }) => verb === 'apply' && name === bootstrap.name && changed);
  assert.ok(applied.length <= 8, `${applied.length} applied in a minute`);
});

test('a paused cluster with changed settings reports Paused, changes nothing and does not retry in a hot loop', async () => {
  const world = await started();
  world.edit(() => ({ paused: true, config: { 'log.retention.ms': 7_000 } }));
  await world.settle();
  assert.equal(world.condition('Stalled'), 'True Paused');
  assert.match(world.message('Stalled'), /Settings must be changed in orders-1-0.*paused/);
  const passes = world.driver.passes.length;
  await world.driver.elapse(600_000);
  assert.ok(world.driver.passes.length - passes <= 3);
  await world.assertSteady();
});

test('a paused cluster that is scaled to 0 reports Paused and keeps its pods', async () => {
  const world = await started();
  world.edit(() => ({ paused: true, replicas: 0 }));
  await world.settle();
  assert.equal(world.condition('Stalled'), 'True Paused');
  assert.equal(world.workloads.ready, 1);
});

test('a pod that never started is replaced when the spec changes', async () => {
  const world = await started({
    template: { spec: { volumes: [{ name: 'settings', configMap: { name: 'missing' } }] } },
  });
  assert.equal(world.condition('Ready'), 'False Starting');
  assert.match(world.message('Ready'), /has not started.*kubectl describe pod orders-1-0/);
  world.edit(() => ({ template: {} }));
  await world.settle();
  assert.equal(world.condition('Ready'), 'True Serving');
  await world.assertSteady();
});

test('a failing container that the template adds is named in the condition', async () => {
  const world = await started();
  const status = (reason: string): object => ({
    conditions: [{ type: 'Ready', status: 'False' }],
    initContainerStatuses: [
      {
        name: 'fetch',
        state: { waiting: { reason, message: 'no such image' } },
        lastState: { terminated: { exitCode: 3, message: 'caudal: no\nno key\n' } },
      },
    ],
    containerStatuses: [{ name: 'broker', state: { waiting: { reason: 'PodInitializing' } } }],
  });
  const become = async (reason: string): Promise<string> => {
    world.kubernetes.edit<Pod>(pods, { ...key, name: 'orders-1-0' }, (pod) => ({
      ...pod,
      status: { ...pod.status, ...status(reason) },
    }));
    await world.driver.settle();
    return `${world.condition('Stalled')}: ${world.message('Stalled')}`;
  };
  assert.match(
    await become('ImagePullBackOff'),
    /^True ImagePullFailed: Pod orders-1-0, container fetch: no such image\. Correct its image in spec\.template/,
  );
  assert.match(
    await become('CrashLoopBackOff'),
    /^True ContainerFails: Pod orders-1-0, container fetch crashes: no/,
  );
  assert.match(
    await become('CreateContainerConfigError'),
    /^True PodRefused: Pod orders-1-0, container fetch: no such image/,
  );
});
