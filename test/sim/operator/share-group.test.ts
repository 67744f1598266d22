// A ConsumerGroup for a share group, with brokers and Kubernetes in memory.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { ShareBacklog } from '../../../common/admin-api/group-status.ts';
import type { ScaleSpec } from '../../../operator/api/v1alpha1/group-scale.ts';
import { BrokersUnavailableError } from '../../../operator/runtime/brokers.ts';
import { type BrokerCluster, brokerClusters, consumerGroups } from '../../../operator/runtime/resources.ts';
import { clusterKey, GroupFixture, namespace } from './consumer-group-fixture.ts';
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

function started(replicas: number): GroupFixture {
  const fixture = new GroupFixture();
  fixture.createCluster();
  fixture.createDeployment('workers', replicas);
  return fixture;
}

const addQueue = (fixture: GroupFixture, counts: Partial<ShareBacklog>): MemoryGroup =>
  Object.assign(fixture.brokers.add('g', [[5, 5]], [worker]), { backlog: backlog(counts) });

test('the workers of one partition grow with a burst, stay while they hold locks, and shrink to zero', async () => {
  const fixture = started(1);
  const queue = addQueue(fixture, { ready: 100_000 });
  fixture.createGroup('g', { scale });
  await fixture.driver.settle();
  assert.equal(fixture.replicas('workers'), 20);
  queue.backlog = backlog({ locked: 20, busyWorkers: 20 });
  await fixture.driver.elapse(10 * minute);
  assert.equal(fixture.replicas('workers'), 20);
  queue.backlog = backlog({ waitingForBackoff: 20, usefulWorkers: 0 });
  await fixture.driver.elapse(1.5 * minute);
  assert.equal(fixture.replicas('workers'), 20);
  await fixture.driver.elapse(minute);
  assert.equal(fixture.replicas('workers'), 0);
  Object.assign(queue, { members: [], backlog: backlog({ ready: 20 }) });
  await fixture.driver.elapse(10_000);
  assert.equal(fixture.replicas('workers'), 1);
});

test('the status has the backlog, and is written only for a large change of it', async () => {
  const fixture = started(1);
  const queue = addQueue(fixture, { ready: 1234, locked: 10 });
  fixture.createGroup('g');
  await fixture.driver.elapse(minute);
  const { status, metadata } = fixture.group('g')!;
  assert.deepEqual([status?.protocol, status?.backlog], ['share', { ...empty, ready: 1300, locked: 10 }]);
  queue.backlog = backlog({ ready: 1230, locked: 14 });
  await fixture.driver.elapse(minute);
  assert.equal(fixture.group('g')?.metadata.resourceVersion, metadata.resourceVersion);
  const stuck = { ready: 1230, waitingForDeadLetter: 14, deadLetterError: 'no topic' };
  queue.backlog = backlog(stuck);
  await fixture.driver.elapse(minute);
  assert.deepEqual(fixture.group('g')?.status?.backlog, { ...empty, ...stuck, ready: 1300 });
});

test('the first worker of a new group starts only when the settings are applied', async () => {
  const fixture = started(0);
  fixture.brokers.refuseSettings = 'the limit is too high';
  const share = {
    startFrom: 'Earliest',
    isolation: 'ReadCommitted',
    backoffMs: 0,
    deadLetters: { topic: 'dlq.a' },
  } as const;
  fixture.createGroup('g', { share, scale, sessionTimeoutMs: 50_000 });
  await fixture.driver.elapse(minute);
  assert.deepEqual(
    [fixture.replicas('workers'), fixture.condition('g', 'Stalled')],
    [0, 'True InvalidConfig'],
  );
  fixture.brokers.refuseSettings = undefined;
  await fixture.driver.elapse(minute);
  assert.equal(fixture.replicas('workers'), 1);
  assert.deepEqual(Object.fromEntries(fixture.brokers.configs.get('g')!), {
    'share.session.timeout.ms': '50000',
    'share.auto.offset.reset': 'earliest',
    'share.isolation.level': 'read_committed',
    'caudal.share.backoff.ms': '0',
    'errors.deadletterqueue.topic.name': 'dlq.a',
  });
  fixture.edit('g', { share: {} });
  await fixture.driver.elapse(minute);
  assert.deepEqual([...fixture.brokers.configs.get('g')!.keys()], ['share.session.timeout.ms']);
});

test('a reset stops the workers, runs once despite a lost response and a restart, and starts them again', async () => {
  const fixture = started(3);
  const queue = addQueue(fixture, { ready: 300 });
  fixture.createGroup('g', { scale, reset });
  await fixture.driver.elapse(minute);
  assert.deepEqual(
    [fixture.replicas('workers'), fixture.condition('g', 'Ready'), fixture.group('g')?.status?.reset?.state],
    [0, 'False ResetWaiting', 'Waiting'],
  );
  assert.equal(fixture.events.reasons.filter((reason) => reason === 'ResetWaiting').length, 1);
  queue.members = [];
  fixture.brokers.intercept = (call, when) => {
    if (call === 'reset' && when === 'after') throw new BrokersUnavailableError('the response is lost');
  };
  await fixture.driver.elapse(10_000);
  assert.equal(fixture.replicas('workers'), 0);
  fixture.brokers.intercept = undefined;
  fixture.restart();
  await fixture.driver.elapse(minute);
  assert.deepEqual(
    [fixture.brokers.resets.length, fixture.group('g')?.status?.reset?.state, fixture.replicas('workers')],
    [1, 'Done', 3],
  );
});

test('a waiting reset that leaves the spec is forgotten, and the workers return', async () => {
  const fixture = started(3);
  addQueue(fixture, { ready: 300 });
  fixture.createGroup('g', { scale, reset });
  await fixture.driver.elapse(minute);
  fixture.edit('g', { reset: undefined } as object);
  await fixture.driver.elapse(minute);
  assert.deepEqual([fixture.group('g')?.status?.reset, fixture.replicas('workers')], [undefined, 3]);
});

test('with spec.share, a consumer group of that id is not changed, scaled or deleted', async () => {
  const fixture = started(3);
  fixture.brokers.add('g', [[5, 5]]);
  fixture.createGroup('g', { share: { ordering: 'Key' }, scale, reset, deletionPolicy: 'Delete' });
  await fixture.driver.elapse(5 * minute);
  assert.equal(fixture.condition('g', 'Stalled'), 'True NotAShareGroup');
  fixture.kubernetes.remove(consumerGroups, { namespace, name: 'g' });
  await fixture.driver.elapse(minute);
  assert.deepEqual([fixture.group('g'), fixture.replicas('workers')], [undefined, 3]);
  assert.deepEqual(new Set(fixture.brokers.calls), new Set(['describe', 'settings']));
});

test('with spec.share, a consumer group of that id is not deleted although the status does not name its protocol', async () => {
  const fixture = started(0);
  fixture.brokers.add('g', [[5, 5]]);
  fixture.brokers.down = true;
  fixture.createGroup('g', { share: {}, deletionPolicy: 'Delete' });
  await fixture.driver.elapse(minute);
  fixture.kubernetes.remove(consumerGroups, { namespace, name: 'g' });
  fixture.brokers.down = false;
  await fixture.driver.elapse(minute);
  assert.deepEqual([fixture.group('g'), fixture.brokers.groups.has('g')], [undefined, true]);
});

test('a share group is Stalled, and gets no worker, until the cluster has the feature level that its spec needs', async () => {
  const fixture = started(0);
  const setLevel = async (level: number): Promise<void> => {
    fixture.kubernetes.edit<BrokerCluster>(brokerClusters, clusterKey, (cluster) => ({
      ...cluster,
      status: { ...cluster.status, featureLevels: { 'share.version': level } },
    }));
    await fixture.driver.elapse(minute);
  };
  await setLevel(0);
  fixture.createGroup('g', { share: { deadLetters: { topic: 'dlq' } }, scale });
  fixture.createGroup('plain', { share: {} });
  fixture.createGroup('consumers');
  const stalled = (): string[] =>
    ['g', 'plain', 'consumers'].map((name) => fixture.condition(name, 'Stalled'));
  const low = 'True FeatureLevelTooLow';
  const fine = 'False NoGroupYet';
  await setLevel(0);
  assert.deepEqual(stalled(), [low, low, fine]);
  assert.match(
    fixture.group('g')?.status?.conditions?.[0]?.message ?? '',
    /share.version: 2.*spec.featureLevels/,
  );
  await setLevel(1);
  assert.deepEqual([stalled(), fixture.replicas('workers')], [[low, fine, fine], 0]);
  await setLevel(2);
  assert.deepEqual([stalled(), fixture.replicas('workers')], [[fine, fine, fine], 1]);
});
