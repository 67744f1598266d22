// The BrokerCluster controller under failures, on Kubernetes in memory: starts that fail temporarily, an operator that fails while
// volumes grow, full disks, pods that do not terminate, dead nodes, deleted claims, and volumes with another broker id.

import assert from 'node:assert/strict';
import { test } from 'node:test';

import type {
  Node,
  Pod,
  StatefulSet,
  PersistentVolumeClaim,
} from '../../../operator/broker-cluster/objects/objects.ts';
import { KubeError } from '../../../operator/runtime/kubernetes.ts';
import { nodes, pods, statefulSets, volumeClaims } from '../../../operator/runtime/resources.ts';
import { ClusterWorld, key, started } from './cluster-world.ts';

test('a start that fails temporarily is retried; until it succeeds, the condition has its message', async () => {
  const world = new ClusterWorld();
  world.workloads.restartSteps = 3;
  world.brokers.passing = { words: '/var/lib/caudal cannot be used: EROFS', starts: 3 };
  world.create();
  const seen = new Set<string>();
  for (let round = 0; round < 40; round++) {
    await world.driver.elapse(6_000);
    world.workloads.step();
    seen.add(`${world.condition('Stalled')}: ${/EROFS/.exec(world.message('Stalled'))?.[0] ?? ''}`);
  }
  assert.ok(seen.has('True BrokerFails: EROFS'), [...seen].join('\n'));
  assert.equal(world.condition('Ready'), 'True Serving');
  assert.equal(world.condition('Stalled'), 'False Serving');
  assert.equal(world.events.reasons.filter((reason) => reason === 'BrokerFails').length, 1, 'reported once');
  assert.deepEqual(
    [world.brokers.starts, world.brokers.passing.starts],
    [1, -1],
    'three starts failed, the fourth serves',
  );
  await world.assertSteady();
});

test('after an error at any call, a volume still grows, the StatefulSet exists and the pod is the same', async () => {
  let cuts = 0;
  for (let at = 0; cuts === at; at++) {
    const world = await started();
    const { uid } = world.pod.metadata;
    let calls = 0;
    world.kubernetes.intercept = (_, when) => {
      if (calls++ !== at) return;
      cuts++;
      throw new KubeError(0, '', `cut ${when}`);
    };
    world.edit((spec) => ({ storage: { ...spec.storage, size: '20Gi' } }));
    await world.settle();
    const [claim] = world.kubernetes.all<PersistentVolumeClaim>(volumeClaims);
    assert.equal(claim?.status?.capacity?.['storage'], '20Gi', `cut ${at}`);
    const [set, ...others] = world.kubernetes.all<StatefulSet>(statefulSets);
    assert.deepEqual(others, []);
    assert.equal(
      set?.spec.volumeClaimTemplates[0]?.spec.resources?.requests?.['storage'],
      '20Gi',
      `cut ${at}`,
    );
    assert.equal(world.condition('StorageMatches'), 'True AsAsked', `cut ${at}`);
    assert.deepEqual([world.pod.metadata.uid, world.brokers.starts], [uid, 1], `cut ${at}`);
    await world.assertSteady();
  }
  assert.ok(cuts >= 8 && cuts < 100, `${cuts} cuts`);
});

test('the volume of a pod determines its broker id, not the ordinal of the pod', async () => {
  const world = new ClusterWorld();
  world.brokers.volumes.set('a/data-orders-1-0', { id: 7, altered: new Map([['log.retention.ms', '5']]) });
  world.create({ config: { 'log.retention.ms': 43200000 } });
  await world.settle();
  assert.deepEqual(
    world.cluster.status?.brokers?.map(({ id, pod }) => [id, pod]),
    [[7, 'orders-1-0']],
  );
  // A broker rejects changes that are addressed to another id.
  assert.equal(world.inForce('log.retention.ms'), '43200000');
  await world.assertSteady();
});

test('a full disk is reported in the condition without a restart, and the condition clears once there is space', async () => {
  const world = await started();
  await world.driver.elapse(3_000_000);
  world.brokers.illness = 'disk /var/lib/caudal: no space is left: writes are refused until there is some';
  await world.driver.elapse(310_000);
  assert.equal(world.condition('Stalled'), 'True BrokerDegraded');
  assert.match(world.message('Stalled'), /Broker 1: disk.*no space is left/);
  await world.driver.elapse(3_600_000);
  assert.equal(world.brokers.starts, 1);
  world.brokers.illness = '';
  await world.driver.elapse(310_000);
  assert.equal(world.condition('Ready'), 'True Serving');
  assert.equal(world.condition('Stalled'), 'False Serving');
});

test('a pod that does not terminate is reported with its node, and Ready is False', async () => {
  const world = await started();
  world.kubernetes.edit<Pod>(pods, { ...key, name: 'orders-1-0' }, (pod) => ({
    ...pod,
    metadata: { ...pod.metadata, finalizers: ['somebody/else'] },
  }));
  world.kubernetes.remove(pods, { ...key, name: 'orders-1-0' });
  await world.driver.elapse(3_600_000);
  assert.equal(world.condition('Ready'), 'False PodTerminating');
  assert.match(world.message('Ready'), /Pod orders-1-0 has been terminating since .*check node node-a/);
  world.kubernetes.edit<Pod>(pods, { ...key, name: 'orders-1-0' }, (pod) => ({
    ...pod,
    metadata: { ...pod.metadata, finalizers: [] },
  }));
  await world.settle();
  assert.equal(world.condition('Ready'), 'True Serving');
});

const brokerKey = { ...key, name: 'orders-1-0' };

test('a terminating pod is reported with the time of its deletion, not with the end of its grace period', async () => {
  const world = await started();
  const deletion = { deletionTimestamp: '2026-01-01T12:01:00Z', deletionGracePeriodSeconds: 60 };
  world.kubernetes.edit<Pod>(pods, brokerKey, (pod) => ({
    ...pod,
    metadata: { ...pod.metadata, ...deletion, finalizers: ['somebody/else'] },
  }));
  await world.driver.settle();
  assert.match(world.message('Ready'), /terminating since 2026-01-01T12:00:00Z\./);
});

test('a broker on a dead node is reported as NodeNotReady, also while its pod terminates', async () => {
  const world = await started();
  world.kubernetes.edit<Node>(nodes, { namespace: '', name: 'node-a' }, (node) => ({
    ...node,
    spec: { taints: [{ key: 'node.kubernetes.io/unreachable', effect: 'NoSchedule' }] },
  }));
  world.kubernetes.edit<Pod>(pods, brokerKey, (pod) => ({
    ...pod,
    metadata: { ...pod.metadata, finalizers: ['somebody/else'] },
    status: { ...pod.status, conditions: [{ type: 'Ready', status: 'False' }] },
  }));
  await world.driver.settle();
  assert.equal(world.condition('Ready'), 'False NodeNotReady');
  assert.match(world.message('Ready'), /^Node node-a of pod orders-1-0 is not ready/);
  world.kubernetes.remove(pods, brokerKey);
  await world.driver.settle();
  assert.equal(world.condition('Ready'), 'False NodeNotReady');
});

test('a broker that was killed for its memory is reported as OOMKilled, whatever its last log line', async () => {
  const world = await started({ resources: { limits: { memory: '200Mi' } } });
  const terminated = { exitCode: 137, reason: 'OOMKilled', message: '{"message":"broker serves"}\n' };
  for (const state of [{ waiting: { reason: 'CrashLoopBackOff' } }, { running: {} }]) {
    const containerStatuses = [{ name: 'broker', state, lastState: { terminated } }];
    world.kubernetes.edit<Pod>(pods, brokerKey, (pod) => ({
      ...pod,
      status: { ...pod.status, conditions: [], containerStatuses },
    }));
    await world.driver.settle();
    assert.match(world.message('Ready'), /OOMKilled.*limit of 200Mi.*spec\.resources/);
  }
});

test('a claim that is being deleted is reported, and no update restarts its broker', async () => {
  const world = await started();
  const { uid } = world.pod.metadata;
  const claim = { ...key, name: 'data-orders-1-0' };
  world.kubernetes.edit(volumeClaims, claim, (object) => ({
    ...object,
    metadata: { ...object.metadata, finalizers: ['kubernetes.io/pvc-protection'] },
  }));
  world.kubernetes.remove(volumeClaims, claim);
  await world.run(60);
  assert.equal(world.condition('StorageMatches'), 'False ClaimTerminating');
  assert.match(world.message('StorageMatches'), /^Claim data-orders-1-0 is being deleted/);
  assert.deepEqual(world.events.reasons, ['Ready', 'ClaimTerminating']);
  world.edit(() => ({ image: 'caudal:2' }));
  await world.run(60);
  assert.equal(world.pod.metadata.uid, uid);
  assert.match(world.message('Ready'), /waits for you to delete pod orders-1-0/);
  world.workloads.unschedulable = () => 'persistentvolumeclaim "data-orders-1-0" is being deleted';
  world.kubernetes.remove(pods, brokerKey);
  await world.run(12);
  assert.equal(world.condition('Ready'), 'False ClaimTerminating');
});
