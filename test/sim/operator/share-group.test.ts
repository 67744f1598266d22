// A ConsumerGroup for a share group, with brokers and Kubernetes in memory.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { ShareBacklog } from '../../../common/admin-api/group-status.ts';
import type { ScaleSpec } from '../../../operator/api/v1alpha1/group-scale.ts';
import { BrokersUnavailableError } from '../../../operator/runtime/brokers.ts';
import { type BrokerCluster, brokerClusters, consumerGroups } from '../../../operator/runtime/resources.ts';
import { clusterKey, GroupWorld, namespace } from './consumer-group-world.ts';
import type { MemoryGroup } from './memory-groups.ts';

const minute = 60_000;
const worker = { memberId: 'w', partitions: 1 };
const reset = { id: 'again', to: 'Earliest', dryRun: false } as const;
const scale: ScaleSpec = {
  targetRef: { kind: 'Deployment', name: 'workers' },
  minReplicas: 0,
  maxReplicas: 20,
  lagPerReplica: 100,
  scaleUpAfterSeconds: 0,
  scaleDownAfterSeconds: 120,
};
const empty = { ready: 0, locked: 0, waitingForBackoff: 0, waitingForKey: 0, waitingForDeadLetter: 0 };
const backlog = (counts: Partial<ShareBacklog>): ShareBacklog => ({
  ...empty,
  usefulWorkers: 2000,
  busyWorkers: 0,
  ...counts,
});

function started(replicas: number): GroupWorld {
  const world = new GroupWorld();
  world.createCluster();
  world.createDeployment('workers', replicas);
  return world;
}

const addQueue = (world: GroupWorld, counts: Partial<ShareBacklog>): MemoryGroup =>
  Object.assign(world.brokers.add('g', [[5, 5]], [worker]), { backlog: backlog(counts) });

test('the workers of one partition grow with a burst, stay while they hold locks, and shrink to zero', async () => {
  const world = started(1);
  const queue = addQueue(world, { ready: 100_000 });
  world.createGroup('g', { scale });
  await world.driver.settle();
  assert.equal(world.replicas('workers'), 20);
  queue.backlog = backlog({ locked: 20, busyWorkers: 20 });
  await world.driver.elapse(10 * minute);
  assert.equal(world.replicas('workers'), 20);
  queue.backlog = backlog({ waitingForBackoff: 20, usefulWorkers: 0 });
  await world.driver.elapse(1.5 * minute);
  assert.equal(world.replicas('workers'), 20);
  await world.driver.elapse(minute);
  assert.equal(world.replicas('workers'), 0);
  Object.assign(queue, { members: [], backlog: backlog({ ready: 20 }) });
  await world.driver.elapse(10_000);
  assert.equal(world.replicas('workers'), 1);
});

test('the status has the backlog, and is written only for a large change of it', async () => {
  const world = started(1);
  const queue = addQueue(world, { ready: 1234, locked: 10 });
  world.createGroup('g');
  await world.driver.elapse(minute);
  const { status, metadata } = world.group('g')!;
  assert.deepEqual([status?.protocol, status?.backlog], ['share', { ...empty, ready: 1300, locked: 10 }]);
  queue.backlog = backlog({ ready: 1230, locked: 14 });
  await world.driver.elapse(minute);
  assert.equal(world.group('g')?.metadata.resourceVersion, metadata.resourceVersion);
  const stuck = { ready: 1230, waitingForDeadLetter: 14, deadLetterError: 'no topic' };
  queue.backlog = backlog(stuck);
  await world.driver.elapse(minute);
  assert.deepEqual(world.group('g')?.status?.backlog, { ...empty, ...stuck, ready: 1300 });
});

test('the first worker of a new group starts only when the settings are applied', async () => {
  const world = started(0);
  world.brokers.refuseSettings = 'the limit is too high';
  const share = {
    startFrom: 'Earliest',
    isolation: 'ReadCommitted',
    backoffMs: 0,
    deadLetters: { topic: 'dlq.a' },
  } as const;
  world.createGroup('g', { share, scale, sessionTimeoutMs: 50_000 });
  await world.driver.elapse(minute);
  assert.deepEqual([world.replicas('workers'), world.condition('g', 'Stalled')], [0, 'True InvalidConfig']);
  world.brokers.refuseSettings = undefined;
  await world.driver.elapse(minute);
  assert.equal(world.replicas('workers'), 1);
  assert.deepEqual(Object.fromEntries(world.brokers.configs.get('g')!), {
    'share.session.timeout.ms': '50000',
    'share.auto.offset.reset': 'earliest',
    'share.isolation.level': 'read_committed',
    'caudal.share.backoff.ms': '0',
    'errors.deadletterqueue.topic.name': 'dlq.a',
  });
  world.edit('g', { share: {} });
  await world.driver.elapse(minute);
  assert.deepEqual([...world.brokers.configs.get('g')!.keys()], ['share.session.timeout.ms']);
});

test('a reset stops the workers, runs once despite a lost response and a restart, and starts them again', async () => {
  const world = started(3);
  const queue = addQueue(world, { ready: 300 });
  world.createGroup('g', { scale, reset });
  await world.driver.elapse(minute);
  assert.deepEqual(
    [world.replicas('workers'), world.condition('g', 'Ready'), world.group('g')?.status?.reset?.state],
    [0, 'False ResetWaiting', 'Waiting'],
  );
  assert.equal(world.events.reasons.filter((reason) => reason === 'ResetWaiting').length, 1);
  queue.members = [];
  world.brokers.intercept = (call, when) => {
    if (call === 'reset' && when === 'after') throw new BrokersUnavailableError('the response is lost');
  };
  await world.driver.elapse(10_000);
  assert.equal(world.replicas('workers'), 0);
  world.brokers.intercept = undefined;
  world.restart();
  await world.driver.elapse(minute);
  assert.deepEqual(
    [world.brokers.resets.length, world.group('g')?.status?.reset?.state, world.replicas('workers')],
    [1, 'Done', 3],
  );
});

test('a waiting reset that leaves the spec is forgotten, and the workers return', async () => {
  const world = started(3);
  addQueue(world, { ready: 300 });
  world.createGroup('g', { scale, reset });
  await world.driver.elapse(minute);
  world.edit('g', { reset: undefined } as object);
  await world.driver.elapse(minute);
  assert.deepEqual([world.group('g')?.status?.reset, world.replicas('workers')], [undefined, 3]);
});

test('with spec.share, a consumer group of that id is not changed, scaled or deleted', async () => {
  const world = started(3);
  world.brokers.add('g', [[5, 5]]);
  world.createGroup('g', { share: { ordering: 'Key' }, scale, reset, deletionPolicy: 'Delete' });
  await world.driver.elapse(5 * minute);
  assert.equal(world.condition('g', 'Stalled'), 'True NotAShareGroup');
  world.kubernetes.remove(consumerGroups, { namespace, name: 'g' });
  await world.driver.elapse(minute);
  assert.deepEqual([world.group('g'), world.replicas('workers')], [undefined, 3]);
  assert.deepEqual(new Set(world.brokers.calls), new Set(['describe']));
});

test('with spec.share, a consumer group of that id is not deleted although the status does not name its protocol', async () => {
  const world = started(0);
  world.brokers.add('g', [[5, 5]]);
  world.brokers.down = true;
  world.createGroup('g', { share: {}, deletionPolicy: 'Delete' });
  await world.driver.elapse(minute);
  world.kubernetes.remove(consumerGroups, { namespace, name: 'g' });
  world.brokers.down = false;
  await world.driver.elapse(minute);
  assert.deepEqual([world.group('g'), world.brokers.groups.has('g')], [undefined, true]);
});

test('a share group is Stalled, and gets no worker, until the cluster has the feature level that its spec needs', async () => {
  const world = started(0);
  const setLevel = async (level: number): Promise<void> => {
    world.kubernetes.edit<BrokerCluster>(brokerClusters, clusterKey, (cluster) => ({
      ...cluster,
      status: { ...cluster.status, featureLevels: { 'share.version': level } },
    }));
    await world.driver.elapse(minute);
  };
  await setLevel(0);
  world.createGroup('g', { share: { deadLetters: { topic: 'dlq' } }, scale });
  world.createGroup('plain', { share: {} });
  world.createGroup('consumers');
  const stalled = (): string[] => ['g', 'plain', 'consumers'].map((name) => world.condition(name, 'Stalled'));
  const low = 'True FeatureLevelTooLow';
  const fine = 'False NoGroupYet';
  await setLevel(0);
  assert.deepEqual(stalled(), [low, low, fine]);
  assert.match(
    world.group('g')?.status?.conditions?.[0]?.message ?? '',
    /share.version: 2.*spec.featureLevels/,
  );
  await setLevel(1);
  assert.deepEqual([stalled(), world.replicas('workers')], [[low, fine, fine], 0]);
  await setLevel(2);
  assert.deepEqual([stalled(), world.replicas('workers')], [[fine, fine, fine], 1]);
});
