// A corrected spec reaches each broker that does not serve: one without a pod, one that waits for its quorum, and one that cannot catch
// up. A broker that serves is not stopped for a pod that cannot run. On Kubernetes in memory; broker-cluster-policies.test.ts has the
// real quotas and LimitRanges.

import assert from 'node:assert/strict';
import { test } from 'node:test';

import { leaderProblem } from '../../../broker/host/raft/quorum-status.ts';
import type { PersistentVolumeClaim, Pod } from '../../../operator/broker-cluster/objects/objects.ts';
import { KubeError } from '../../../operator/runtime/kubernetes.ts';
import { pods } from '../../../operator/runtime/resources.ts';
import { bytesOf } from './api-rules.ts';
import { ClusterWorld, key, type Spec, started } from './cluster-world.ts';

const noLeader = leaderProblem({ raft: { voters: { voters: [] } } } as never);
const noQuorum = `broker: the broker is starting: ${noLeader}`;

const memory = (amount: string): Partial<Spec> => ({ resources: { requests: { memory: amount } } });
const requestOf = ({ spec }: Pod): string => String(spec?.containers[0]?.resources?.requests?.['memory']);
const uidsOf = (world: ClusterWorld): readonly unknown[] => world.brokerPods.map((pod) => pod.metadata.uid);
const removePod = (world: ClusterWorld, id: number): void =>
  world.kubernetes.remove(pods, { ...key, name: `orders-${id}-0` });

/** Brokers become ready only while two of them run. */
function needQuorum(world: ClusterWorld): void {
  const isAlone = (): boolean => world.brokerPods.length < 2;
  world.workloads.staysUnready = isAlone;
  world.brokers.unreadiness = () => (isAlone() ? noQuorum : '');
}

/** Limits the sum of the memory requests of all pods that have not ended. */
function setQuota(world: ClusterWorld, amount: string): void {
  world.kubernetes.admission = (object) => {
    if (object.kind !== 'Pod') return object;
    const running = world.kubernetes.all<Pod>(pods).filter(({ status }) => status?.phase !== 'Succeeded');
    const used = running.reduce((sum, pod) => sum + bytesOf(requestOf(pod)), 0);
    const requested = bytesOf(requestOf(object));
    if (requested === 0 || used + requested <= bytesOf(amount)) return object;
    const figures = `requested: requests.memory=${requested}, used: requests.memory=${used}, limited: requests.memory=${amount}`;
    throw new KubeError(403, 'Forbidden', `exceeded quota: few, ${figures}`);
  };
}

for (const [admitted, request] of [
  ['no pod', '8Gi'],
  ['one pod, which takes all of it', '4Gi'],
] as const)
  test(`a new cluster forms after smaller requests, if its quota had admitted ${admitted}`, async () => {
    const world = new ClusterWorld();
    needQuorum(world);
    setQuota(world, '4Gi');
    world.create({ replicas: 3, ...memory(request) });
    await world.run(30);
    assert.equal(world.condition('Stalled'), 'True ObjectRefused');
    world.edit(() => memory('1Gi'));
    await world.run(180);
    assert.equal(world.condition('Ready'), 'True Serving');
    assert.deepEqual(world.brokerPods.map(requestOf), ['1Gi', '1Gi', '1Gi']);
    await world.assertSteady();
  });

test('a running cluster whose pods are refused comes back with a corrected spec, without an approval', async () => {
  const world = await started({ replicas: 3, updateApproval: 'Manual', ...memory('8Gi') });
  needQuorum(world);
  setQuota(world, '4Gi');
  for (const id of [1, 2, 3]) removePod(world, id);
  await world.run(30);
  assert.equal(world.workloads.ready, 0);
  world.edit(() => memory('1Gi'));
  await world.run(60);
  assert.equal(world.condition('Ready'), 'True Serving');
});

test('a claim that a quota refuses is reported, and a corrected size and template are enough', async () => {
  const world = new ClusterWorld();
  world.kubernetes.admission = (object) => {
    const { spec } = object as Partial<PersistentVolumeClaim>;
    if (spec?.resources?.requests?.['storage'] === '10Gi') throw new KubeError(403, 'Forbidden', 'too large');
    return object;
  };
  world.create({ replicas: 3 });
  await world.run(30);
  assert.match(
    world.message('Stalled'),
    /^Kubernetes rejects PersistentVolumeClaim data-orders-1-0: too large/,
  );
  world.edit(({ storage }) => ({ storage: { ...storage, size: '1Gi' }, ...memory('1Gi') }));
  await world.run(60);
  assert.equal(world.condition('Ready'), 'True Serving');
});

/** Brokers do not become ready while their pod matches `mistake`. */
function hinder(world: ClusterWorld, mistake: (pod: Pod) => boolean, health: string): void {
  world.workloads.staysUnready = mistake;
  world.brokers.unreadiness = (id) =>
    world.brokerPods.some((pod) => pod.metadata.name === `orders-${id}-0` && mistake(pod)) ? health : '';
}

const withoutDns = { template: { spec: { dnsPolicy: 'Default' } } };
const lacksDns = ({ spec }: Pod): boolean => spec !== undefined && 'dnsPolicy' in spec;

test('brokers that run but cannot find each other get a corrected template', async () => {
  const world = new ClusterWorld();
  hinder(world, lacksDns, noQuorum);
  world.create({ replicas: 3, ...withoutDns });
  await world.run(120);
  assert.equal(world.brokers.starts, 3, 'no broker restarts without a change');
  world.edit(() => ({ template: {} }));
  await world.run(120);
  assert.equal(world.condition('Ready'), 'True Serving');
  assert.equal(world.brokers.starts, 6);
});

test('brokers that run but cannot find each other get corrected settings', async () => {
  const world = new ClusterWorld();
  world.create({ replicas: 3, config: { 'num.partitions': 2 } });
  await world.run(6);
  const first = uidsOf(world);
  hinder(world, ({ metadata }) => first.includes(metadata.uid), noQuorum);
  await world.run(120);
  world.edit(() => ({ config: {} }));
  await world.run(120);
  assert.equal(world.condition('Ready'), 'True Serving');
});

for (const [state, health] of [
  ['cannot join', noQuorum],
  ['cannot catch up', 'replicas: 3 replicas are not in sync yet'],
] as const)
  test(`a broker that ${state} after an update gets its old template back when the spec is reverted`, async () => {
    const world = await started({ replicas: 3 });
    hinder(world, lacksDns, health);
    world.edit(() => withoutDns);
    await world.run(120);
    assert.equal(world.workloads.ready, 2);
    world.edit(() => ({ template: {} }));
    await world.run(120);
    assert.equal(world.condition('Ready'), 'True Serving');
    assert.equal(world.brokers.starts, 5, 'the other brokers keep running');
  });

test('a broker that catches up is not stopped while the others need it, and one that recovers is never stopped', async () => {
  for (const [health, losses] of [
    ['replicas: 3 replicas are not in sync yet', 'offline-partitions (orders-0)'],
    ['broker: the broker is starting: opening the logs: 1 of about 9 are checked', ''],
  ] as const) {
    const world = await started({ replicas: 3 });
    hinder(world, lacksDns, health);
    world.edit(() => withoutDns);
    await world.run(60);
    const uids = uidsOf(world);
    world.brokers.losses = losses;
    world.edit(() => ({ template: {} }));
    await world.run(300);
    assert.deepEqual(uidsOf(world), uids, health);
  }
});

for (const limit of ['512m', '48Mi']) {
  test(`no broker is stopped for a memory limit of ${limit}, and reverting the spec is enough`, async () => {
    const world = await started();
    world.edit(() => ({ resources: { limits: { memory: limit } } }));
    await world.run(60);
    assert.equal(world.condition('Stalled'), 'True TooLittleMemory');
    assert.match(world.message('Stalled'), new RegExp(`memory limit of ${limit}\\b.*at least 96Mi`));
    assert.equal(/512Mi\?/.test(world.message('Stalled')), limit === '512m');
    world.edit(() => ({ resources: {} }));
    await world.run(60);
    assert.equal(world.condition('Ready'), 'True Serving');
    assert.equal(world.brokers.starts, 1);
  });

  test(`a new broker that does not start with a memory limit of ${limit} is reported with this limit`, async () => {
    const world = new ClusterWorld();
    world.brokers.passing = { words: 'killed', starts: 9 };
    world.create({ resources: { limits: { memory: limit } } });
    await world.run(30);
    assert.equal(world.condition('Stalled'), 'True TooLittleMemory');
  });
}

test('a broker that already serves with very little memory is still updated', async () => {
  const world = await started({ resources: { limits: { memory: '80Mi' } } });
  world.edit(() => ({ image: 'caudal:2' }));
  await world.run(60);
  assert.equal(world.condition('Ready'), 'True Serving');
  assert.equal(world.brokers.starts, 2);
});

test('no broker is stopped for a setting while a webhook does not answer', async () => {
  const world = await started();
  world.kubernetes.admission = (object) => {
    if (object.kind !== 'Pod') return object;
    throw new KubeError(
      500,
      'InternalError',
      'Internal error occurred: failed calling webhook "a.example.com"',
    );
  };
  world.edit(() => ({ config: { 'num.partitions': 3 } }));
  await world.run(60);
  assert.equal(world.workloads.ready, 1);
  assert.match(world.message('Stalled'), /Pod orders-1-0: .*failed calling webhook/);
  world.kubernetes.admission = undefined;
  await world.run(60);
  assert.equal(world.inForce('num.partitions'), '3');
});
