// The ConsumerGroup controller, with brokers and Kubernetes in memory: the status and when it is written, resets that are done
// exactly once despite crashes, settings, rebalance requests, scaling, and brokers that do not answer.

import assert from 'node:assert/strict';
import { test } from 'node:test';

import type { KubeObject } from '../../../operator/runtime/kubernetes.ts';
import { consumerGroups, pods } from '../../../operator/runtime/resources.ts';
import { GroupFixture, namespace } from './consumer-group-fixture.ts';

const minute = 60_000;
const member = (memberId: string, host = '/10.0.0.1') => ({ memberId, host, partitions: 1 });

async function started(): Promise<GroupFixture> {
  const fixture = new GroupFixture();
  fixture.createCluster();
  return fixture;
}

const statusWrites = (fixture: GroupFixture): number =>
  fixture.kubernetes.writes.filter(({ verb }) => verb === 'applyStatus').length;

test('the status has the state of the group, its members with their pods, and its lag', async () => {
  const fixture = await started();
  fixture.kubernetes.create(pods, {
    apiVersion: 'v1',
    kind: 'Pod',
    metadata: { namespace, name: 'reader-0' },
    status: { podIP: '10.0.0.1' },
  } as KubeObject);
  fixture.brokers.add(
    'g',
    [
      [5, 10],
      [1000, 2234],
    ],
    [member('m1'), member('m2', '/10.0.0.9')],
  );
  fixture.createGroup('g', { maxLag: 100 });
  await fixture.driver.settle();
  const { conditions: _conditions, ...status } = fixture.group('g')?.status ?? {};
  assert.deepEqual(status, {
    observedGeneration: 1,
    groupId: 'g',
    state: 'Stable',
    protocol: 'classic',
    generation: 1,
    coordinator: 0,
    memberCount: 2,
    members: [
      { memberId: 'm1', host: '10.0.0.1', pod: 'reader-0', partitions: 1 },
      { memberId: 'm2', host: '10.0.0.9', partitions: 1 },
    ],
    topics: ['t'],
    lag: { records: 1300 },
    partitions: [
      { topic: 't', partition: 0, committedOffset: 5, endOffset: 10, lag: { records: 5 } },
      { topic: 't', partition: 1, committedOffset: 1000, endOffset: 2234, lag: { records: 1300 } },
    ],
  });
  assert.equal(fixture.condition('g', 'Ready'), 'True Reconciled');
  assert.equal(fixture.condition('g', 'Lagging'), 'True AboveMaxLag');
  assert.deepEqual(fixture.events.reasons, ['Lagging']);
});

test('the status of a hundred idle groups is written once, and later reconciliations write nothing', async () => {
  const fixture = await started();
  for (let index = 0; index < 100; index++) {
    fixture.brokers.add(
      `g${index}`,
      [
        [5, 10],
        [7, 7],
      ],
      [member('m')],
    );
    fixture.createGroup(`g${index}`, { sessionTimeoutMs: 30_000 });
  }
  await fixture.driver.elapse(minute);
  const writes = fixture.kubernetes.writes.length;
  const looks = fixture.driver.passes.length;
  await fixture.driver.elapse(10 * minute);
  assert.equal(fixture.kubernetes.writes.length, writes);
  assert.equal(fixture.driver.passes.length - looks, 100 * 20);
});

test('a lag that changes all the time is written at most twice a minute', async () => {
  const fixture = await started();
  const group = fixture.brokers.add('g', [[0, 0]]);
  fixture.createGroup('g', { scale: scaleSpec });
  await fixture.driver.elapse(minute);
  const before = statusWrites(fixture);
  for (let step = 0; step < 60; step++) {
    group.offsets[0]!.end = group.offsets[0]!.end * 2 + 1;
    group.offsets[0]!.end %= 1e9;
    fixture.brokers.tell(['g']);
    await fixture.driver.elapse(10_000);
  }
  // The condition ScaleActive never changes, because the workload does not exist.
  assert.ok(statusWrites(fixture) - before <= 21, `${statusWrites(fixture) - before} writes in ten minutes`);
});

const reset = { id: 'monday', to: 'Earliest', dryRun: false } as const;

test('a dry run reports its offsets, and a reset with the same id then applies them once', async () => {
  const fixture = await started();
  const group = fixture.brokers.add(
    'g',
    [
      [5, 10],
      [undefined, 3],
    ],
    [member('m')],
  );
  fixture.createGroup('g', { reset: { ...reset, dryRun: true } });
  await fixture.driver.settle();
  const planned = fixture.group('g')?.status?.reset;
  assert.equal(planned?.state, 'Planned');
  assert.deepEqual(planned?.offsets, [
    { topic: 't', partition: 0, from: 5, to: 0 },
    { topic: 't', partition: 1, to: 0 },
  ]);
  assert.equal(group.offsets[0]?.committed, 5);
  fixture.edit('g', { reset });
  await fixture.driver.elapse(minute);
  const done = fixture.group('g')?.status?.reset;
  assert.deepEqual([done?.state, done?.fencedMembers, done?.offsets?.length], ['Done', 1, 2]);
  assert.equal(fixture.brokers.resets.length, 1);
  group.offsets[0]!.committed = 9;
  fixture.edit('g', { maxLag: 5 });
  await fixture.driver.elapse(10 * minute);
  assert.equal(fixture.brokers.resets.length, 1);
  assert.equal(group.offsets[0]?.committed, 9);
  fixture.edit('g', { reset: { ...reset, id: 'tuesday', to: 'Latest' } });
  await fixture.driver.settle();
  assert.equal(group.offsets[0]?.committed, 10);
  assert.deepEqual(fixture.events.reasons.filter((reason) => reason === 'OffsetsReset').length, 2);
});

test('a reset is done exactly once when the operator crashes at any call', async () => {
  let crashes = 0;
  for (let at = 0; ; at++) {
    const fixture = await started();
    const group = fixture.brokers.add('g', [[5, 10]], [member('m')]);
    fixture.createGroup('g', {
      reset,
      sessionTimeoutMs: 45_000,
      rebalanceRequest: 'now',
      deletionPolicy: 'Delete',
    });
    let calls = 0;
    let dead = false;
    const die = (): void => {
      if (dead || calls++ !== at) return;
      dead = true;
      fixture.driver.stop();
      throw new Error('the operator crashed');
    };
    fixture.kubernetes.intercept = die;
    fixture.brokers.intercept = die;
    await fixture.driver.settle();
    if (dead) {
      crashes++;
      fixture.restart();
      // Consumers keep committing after the reset.
      if (group.lastResetId !== undefined) group.offsets[0]!.committed = 8;
    }
    await fixture.driver.elapse(minute);
    const { status } = fixture.group('g')!;
    assert.equal(
      fixture.brokers.resets.length,
      1,
      `reset ${fixture.brokers.resets.length} times with a crash at ${at}`,
    );
    assert.equal(status?.reset?.state, 'Done', `crash at ${at}`);
    assert.deepEqual(
      status?.reset?.offsets,
      [{ topic: 't', partition: 0, from: 5, to: 0 }],
      `crash at ${at}`,
    );
    assert.deepEqual(status?.settings, ['consumer.session.timeout.ms']);
    assert.equal(fixture.brokers.configs.get('g')?.get('consumer.session.timeout.ms'), '45000');
    assert.equal(status?.rebalanceRequest, 'now');
    assert.ok(fixture.brokers.rebalances >= 1 && fixture.brokers.rebalances <= 2);
    assert.equal(fixture.condition('g', 'Ready'), 'True Reconciled');
    if (!dead) break;
  }
  assert.ok(crashes > 12, `${crashes} crash points`);
});

test('a stale cache causes no second reset and no second rebalance', async () => {
  const fixture = await started();
  fixture.brokers.add('g', [[5, 10]], [member('m')]);
  fixture.createGroup('g', { reset, rebalanceRequest: 'now' });
  fixture.kubernetes.sync();
  fixture.kubernetes.lagging = true;
  for (let pass = 0; pass < 5; pass++) {
    fixture.brokers.tell();
    await fixture.driver.settle();
  }
  fixture.kubernetes.sync();
  await fixture.driver.elapse(minute);
  assert.equal(fixture.brokers.resets.length, 1);
  assert.equal(fixture.brokers.rebalances, 1);
  assert.equal(fixture.group('g')?.status?.reset?.state, 'Done');
});

test('a reset that the brokers reject is reported, and not retried until the spec asks for another one', async () => {
  const fixture = await started();
  fixture.createGroup('g');
  await fixture.driver.settle();
  fixture.edit('g', { reset });
  await fixture.driver.elapse(5 * minute);
  assert.equal(fixture.condition('g', 'Stalled'), 'True ResetRefused');
  assert.match(fixture.group('g')?.status?.reset?.message ?? '', /GROUP_ID_NOT_FOUND/);
  assert.equal(fixture.brokers.calls.filter((call) => call === 'reset').length, 1);
  fixture.brokers.add('g', [[5, 10]]);
  fixture.edit('g', { reset: { ...reset, id: 'again' } });
  await fixture.driver.settle();
  assert.equal(fixture.group('g')?.status?.reset?.state, 'Done');
  assert.equal(fixture.condition('g', 'Stalled'), 'False Reconciled');
});

test('settings are altered where they differ, and removed when the spec no longer names them', async () => {
  const fixture = await started();
  fixture.brokers.add('g', [[0, 0]]);
  fixture.brokers.configs.set('g', new Map([['consumer.heartbeat.interval.ms', '3000']]));
  fixture.createGroup('g', { sessionTimeoutMs: 45_000 });
  await fixture.driver.settle();
  const config = (): object => Object.fromEntries(fixture.brokers.configs.get('g') ?? []);
  assert.deepEqual(config(), {
    'consumer.heartbeat.interval.ms': '3000',
    'consumer.session.timeout.ms': '45000',
  });
  fixture.brokers.configs.get('g')?.set('consumer.session.timeout.ms', '1');
  fixture.brokers.tell(['g']);
  await fixture.driver.settle();
  assert.deepEqual(config(), {
    'consumer.heartbeat.interval.ms': '3000',
    'consumer.session.timeout.ms': '45000',
  });
  const { sessionTimeoutMs: _gone, ...rest } = fixture.group('g')!.spec;
  fixture.kubernetes.edit<KubeObject>(
    consumerGroups,
    { namespace, name: 'g' },
    (group) => ({ ...group, spec: rest }) as KubeObject,
  );
  await fixture.driver.settle();
  assert.deepEqual(config(), { 'consumer.heartbeat.interval.ms': '3000' });
  assert.equal(fixture.group('g')?.status?.settings, undefined);
});

test('settings that another program keeps changing are corrected less and less often', async () => {
  const fixture = await started();
  fixture.brokers.add('g', [[0, 0]]);
  fixture.createGroup('g', { sessionTimeoutMs: 45_000 });
  await fixture.driver.settle();
  const before = fixture.events.reasons.length;
  for (let round = 0; round < 100; round++) {
    fixture.brokers.configs.get('g')?.set('consumer.session.timeout.ms', '1');
    fixture.brokers.tell(['g']);
    await fixture.driver.elapse(100);
  }
  const corrections = fixture.events.reasons.length - before;
  assert.ok(corrections >= 2 && corrections <= 5, `${corrections} corrections in ten seconds`);
});

test('rejected settings are reported with the message of the brokers, and block nothing else', async () => {
  const fixture = await started();
  fixture.brokers.add('g', [[5, 10]]);
  fixture.brokers.refuseSettings = 'above group.consumer.max.session.timeout.ms';
  fixture.createGroup('g', { sessionTimeoutMs: 3_000_000, reset });
  await fixture.driver.elapse(minute);
  assert.equal(fixture.condition('g', 'Stalled'), 'True InvalidConfig');
  assert.equal(fixture.group('g')?.status?.reset?.state, 'Done');
  const writes = fixture.kubernetes.writes.length;
  await fixture.driver.elapse(10 * minute);
  assert.equal(fixture.kubernetes.writes.length, writes);
  assert.deepEqual(fixture.events.reasons, ['OffsetsReset', 'InvalidConfig']);
  fixture.brokers.refuseSettings = undefined;
  await fixture.driver.elapse(minute);
  assert.equal(fixture.condition('g', 'Ready'), 'True Reconciled');
});

test('while no broker answers, the state is Unknown and no lag is reported; the group recovers by itself', async () => {
  const fixture = await started();
  fixture.brokers.add('g', [[5, 10]], [member('m')]);
  fixture.createDeployment('readers', 3);
  fixture.createGroup('g', { maxLag: 1, scale: { ...scaleSpec, scaleDownAfterSeconds: 0 } });
  fixture.brokers.down = true;
  await fixture.driver.elapse(10 * minute);
  const { status } = fixture.group('g')!;
  assert.deepEqual([status?.state, status?.lag, status?.memberCount], ['Unknown', undefined, undefined]);
  assert.equal(fixture.condition('g', 'Ready'), 'Unknown BrokerUnavailable');
  assert.equal(fixture.condition('g', 'Lagging'), 'Unknown LagUnknown');
  assert.equal(fixture.condition('g', 'ScaleActive'), 'Unknown GroupUnknown');
  assert.equal(fixture.replicas('readers'), 3);
  assert.equal(statusWrites(fixture), 1);
  fixture.brokers.down = false;
  await fixture.driver.elapse(minute);
  assert.equal(fixture.condition('g', 'Ready'), 'True Reconciled');
  assert.deepEqual(fixture.group('g')?.status?.lag, { records: 5 });
});

test('a paused group is reported but not changed', async () => {
  const fixture = await started();
  fixture.brokers.add('g', [[5, 10]], [member('m')]);
  fixture.createDeployment('readers', 5);
  fixture.createGroup('g', {
    paused: true,
    reset,
    rebalanceRequest: 'x',
    sessionTimeoutMs: 9000,
    scale: { ...scaleSpec, scaleDownAfterSeconds: 0 },
  });
  await fixture.driver.elapse(minute);
  assert.deepEqual(new Set(fixture.brokers.calls), new Set(['describe', 'settings']));
  assert.deepEqual([fixture.condition('g', 'Paused'), fixture.replicas('readers')], ['True Paused', 5]);
  assert.deepEqual(fixture.group('g')?.status?.lag, { records: 5 });
  fixture.edit('g', { paused: false });
  await fixture.driver.elapse(minute);
  assert.deepEqual([fixture.brokers.resets.length, fixture.brokers.rebalances], [1, 1]);
});

test('of two ConsumerGroups for one group only the first acts; when it is deleted, the second takes over', async () => {
  const fixture = await started();
  fixture.brokers.add('g', [[5, 10]]);
  fixture.createGroup('g', { sessionTimeoutMs: 10_000 });
  await fixture.driver.elapse(5_000);
  fixture.createGroup('also', { groupId: 'g', sessionTimeoutMs: 20_000, reset });
  await fixture.driver.elapse(5 * minute);
  assert.equal(fixture.condition('also', 'Stalled'), 'True Conflict');
  assert.equal(fixture.group('also')?.status?.state, 'Empty');
  assert.equal(fixture.brokers.resets.length, 0);
  assert.equal(fixture.brokers.configs.get('g')?.get('consumer.session.timeout.ms'), '10000');
  fixture.kubernetes.remove(consumerGroups, { namespace, name: 'g' });
  await fixture.driver.elapse(minute);
  assert.equal(fixture.condition('also', 'Ready'), 'True Reconciled');
  assert.equal(fixture.brokers.configs.get('g')?.get('consumer.session.timeout.ms'), '20000');
  assert.equal(fixture.brokers.resets.length, 1);
});

const scaleSpec = {
  targetRef: { kind: 'Deployment', name: 'readers' },
  minReplicas: 1,
  maxReplicas: 10,
  lagPerReplica: 100,
  scaleUpAfterSeconds: 0,
  scaleDownAfterSeconds: 300,
} as const;

test('a workload scales up at once and down after its window, never beyond the number of partitions', async () => {
  const fixture = await started();
  const group = fixture.brokers.add('g', [
    [0, 0],
    [0, 0],
    [0, 0],
    [0, 0],
  ]);
  fixture.createDeployment('readers', 1);
  fixture.createGroup('g', { scale: scaleSpec });
  await fixture.driver.elapse(minute);
  assert.equal(fixture.condition('g', 'ScaleActive'), 'True AtSize');
  for (const offsets of group.offsets) offsets.end = 100_000;
  await fixture.driver.elapse(20_000);
  assert.equal(fixture.replicas('readers'), 4);
  for (const offsets of group.offsets) offsets.committed = 100_000;
  await fixture.driver.elapse(4 * minute);
  assert.equal(fixture.replicas('readers'), 4);
  assert.equal(fixture.condition('g', 'ScaleActive'), 'True Waiting');
  await fixture.driver.elapse(2 * minute);
  assert.equal(fixture.replicas('readers'), 1);
  assert.deepEqual(fixture.events.reasons, ['Scaled', 'Scaled']);
  assert.equal(fixture.kubernetes.writes.filter(({ verb }) => verb === 'scale').length, 2);
  assert.deepEqual(fixture.group('g')?.status?.scale?.usefulReplicas, [1, 2, 4]);
});

test('the scale-down window survives a restart of the operator, and begins again when somebody else scales up', async () => {
  const fixture = await started();
  fixture.brokers.add('g', [
    [0, 0],
    [0, 0],
    [0, 0],
    [0, 0],
  ]);
  fixture.createDeployment('readers', 4);
  fixture.createGroup('g', { scale: scaleSpec });
  await fixture.driver.elapse(4 * minute);
  fixture.restart();
  await fixture.driver.elapse(1.5 * minute);
  assert.equal(fixture.replicas('readers'), 1);
  fixture.setReplicas('readers', 4);
  await fixture.driver.elapse(4 * minute);
  assert.equal(fixture.replicas('readers'), 4);
  await fixture.driver.elapse(1.5 * minute);
  assert.equal(fixture.replicas('readers'), 1);
});

test('of two groups that scale one workload only the older does; the other reports TargetTaken', async () => {
  const fixture = await started();
  fixture.brokers.add('g', [[0, 1000]]);
  fixture.brokers.add('later', [[0, 0]]);
  fixture.createDeployment('readers', 0);
  fixture.createGroup('g', { scale: scaleSpec });
  await fixture.driver.elapse(minute);
  fixture.createGroup('later', { scale: { ...scaleSpec, minReplicas: 0, scaleDownAfterSeconds: 0 } });
  const before = fixture.kubernetes.writes.filter(({ verb }) => verb === 'scale').length;
  await fixture.driver.elapse(5 * minute);
  assert.equal(fixture.condition('later', 'ScaleActive'), 'False TargetTaken');
  assert.equal(fixture.condition('g', 'ScaleActive'), 'True AtSize');
  assert.equal(fixture.replicas('readers'), 1);
  assert.equal(fixture.kubernetes.writes.filter(({ verb }) => verb === 'scale').length, before);
  fixture.kubernetes.remove(consumerGroups, { namespace, name: 'g' });
  await fixture.driver.elapse(minute);
  assert.equal(fixture.replicas('readers'), 0, 'the other group takes over');
});

test('a missing workload is reported, and scaled once it exists', async () => {
  const fixture = await started();
  fixture.brokers.add('g', [[0, 1000]]);
  fixture.createGroup('g', { scale: scaleSpec });
  await fixture.driver.settle();
  assert.equal(fixture.condition('g', 'ScaleActive'), 'False TargetNotFound');
  assert.equal(fixture.condition('g', 'Ready'), 'True Reconciled');
  fixture.createDeployment('readers', 0);
  await fixture.driver.settle();
  assert.equal(fixture.replicas('readers'), 1);
});

test('only the groups that the change feed names are reconciled', async () => {
  const fixture = await started();
  for (const name of ['g1', 'g2', 'g3']) {
    fixture.brokers.add(name, [[0, 0]]);
    fixture.createGroup(name);
  }
  await fixture.driver.settle();
  const before = fixture.driver.passes.length;
  fixture.brokers.tell(['g2', 'of nobody']);
  await fixture.driver.settle();
  assert.deepEqual(
    fixture.driver.passes.slice(before).map(({ key }) => key.name),
    ['g2'],
  );
  fixture.brokers.tell();
  await fixture.driver.settle();
  assert.equal(fixture.driver.passes.length - before, 4);
});

test('a group whose cluster never comes is Stalled at its deadline, and recovers with the cluster', async () => {
  const fixture = new GroupFixture();
  fixture.createGroup('g');
  await fixture.driver.elapse(899_000);
  assert.equal(fixture.condition('g', 'Stalled'), 'False ClusterNotFound');
  await fixture.driver.elapse(2_000);
  assert.equal(fixture.condition('g', 'Stalled'), 'True ClusterNotFound');
  fixture.createCluster();
  await fixture.driver.settle();
  assert.equal(fixture.group('g')?.status?.wait, undefined);
});
