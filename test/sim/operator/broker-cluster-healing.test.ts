// A corrected spec reaches each broker that does not serve: one without a pod, one that waits for its quorum, and one that cannot catch
// up. A broker that serves is not stopped for a pod that cannot run. On Kubernetes in memory; broker-cluster-policies.long.test.ts has the
// real quotas and LimitRanges.

import assert from 'node:assert/strict';
import { test } from 'node:test';

import { leaderProblem } from '../../../broker/host/raft/quorum-status.ts';
import type { PersistentVolumeClaim, Pod } from '../../../operator/broker-cluster/objects/objects.ts';
import { KubeError } from '../../../operator/runtime/kubernetes.ts';
import { pods } from '../../../operator/runtime/resources.ts';
import { bytesOf } from './api-rules.ts';
import { ClusterFixture, key, type Spec, started } from './cluster-fixture.ts';

const noLeader = leaderProblem({ raft: { voters: { voters: [] } } } as never);
const noQuorum = `broker: the broker is starting: ${noLeader}`;

const memory = (amount: string): Partial<Spec> => ({ resources: { requests: { memory: amount } } });
const requestOf = ({ spec }: Pod): string => String(spec?.containers[0]?.resources?.requests?.['memory']);
const uidsOf = (fixture: ClusterFixture): readonly unknown[] =>
  fixture.brokerPods.map((pod) => pod.metadata.uid);
const removePod = (fixture: ClusterFixture, id: number): void =>
  fixture.kubernetes.remove(pods, { ...key, name: `orders-${id}-0` });

/** Brokers become ready only while two of them run. */
function needQuorum(fixture: ClusterFixture): void {
  const isAlone = (): boolean => fixture.brokerPods.length < 2;
  fixture.workloads.staysUnready = isAlone;
  fixture.brokers.unreadiness = () => (isAlone() ? noQuorum : '');
}

/** Limits the sum of the memory requests of all pods that have not ended. */
function setQuota(fixture: ClusterFixture, amount: string): void {
  fixture.kubernetes.admission = (object) => {
    if (object.kind !== 'Pod') return object;
    const running = fixture.kubernetes.all<Pod>(pods).filter(({ status }) => status?.phase !== 'Succeeded');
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
    const fixture = new ClusterFixture();
    needQuorum(fixture);
    setQuota(fixture, '4Gi');
    fixture.create({ replicas: 3, ...memory(request) });
    await fixture.run(30);
    assert.equal(fixture.condition('Stalled'), 'True ObjectRefused');
    fixture.edit(() => memory('1Gi'));
    await fixture.run(180);
    assert.equal(fixture.condition('Ready'), 'True Serving');
    assert.deepEqual(fixture.brokerPods.map(requestOf), ['1Gi', '1Gi', '1Gi']);
    await fixture.assertSteady();
  });

test('a running cluster whose pods are refused comes back with a corrected spec, without an approval', async () => {
  const fixture = await started({ replicas: 3, updateApproval: 'Manual', ...memory('8Gi') });
  needQuorum(fixture);
  setQuota(fixture, '4Gi');
  for (const id of [1, 2, 3]) removePod(fixture, id);
  await fixture.run(30);
  assert.equal(fixture.workloads.ready, 0);
  fixture.edit(() => memory('1Gi'));
  await fixture.run(60);
  assert.equal(fixture.condition('Ready'), 'True Serving');
});

test('a claim that a quota refuses is reported, and a corrected size and template are enough', async () => {
  const fixture = new ClusterFixture();
  fixture.kubernetes.admission = (object) => {
    const { spec } = object as Partial<PersistentVolumeClaim>;
    if (spec?.resources?.requests?.['storage'] === '10Gi') throw new KubeError(403, 'Forbidden', 'too large');
    return object;
  };
  fixture.create({ replicas: 3 });
  await fixture.run(30);
  assert.match(
    fixture.message('Stalled'),
    /^Kubernetes rejects PersistentVolumeClaim data-orders-1-0: too large/,
  );
  fixture.edit(({ storage }) => ({ storage: { ...storage, size: '1Gi' }, ...memory('1Gi') }));
  await fixture.run(60);
  assert.equal(fixture.condition('Ready'), 'True Serving');
});

/** Brokers do not become ready while their pod matches `mistake`. */
function hinder(fixture: ClusterFixture, mistake: (pod: Pod) => boolean, health: string): void {
  fixture.workloads.staysUnready = mistake;
  fixture.brokers.unreadiness = (id) =>
    fixture.brokerPods.some((pod) => pod.metadata.name === `orders-${id}-0` && mistake(pod)) ? health : '';
}

const withoutDns = { template: { spec: { dnsPolicy: 'Default' } } };
const lacksDns = ({ spec }: Pod): boolean => spec !== undefined && 'dnsPolicy' in spec;

test('brokers that run but cannot find each other get a corrected template', async () => {
  const fixture = new ClusterFixture();
  hinder(fixture, lacksDns, noQuorum);
  fixture.create({ replicas: 3, ...withoutDns });
  await fixture.run(120);
  assert.equal(fixture.brokers.starts, 3, 'no broker restarts without a change');
  fixture.edit(() => ({ template: {} }));
  await fixture.run(120);
  assert.equal(fixture.condition('Ready'), 'True Serving');
  assert.equal(fixture.brokers.starts, 6);
});

test('brokers that run but cannot find each other get corrected settings', async () => {
  const fixture = new ClusterFixture();
  fixture.create({ replicas: 3, config: { 'num.partitions': 2 } });
  await fixture.run(6);
  const first = uidsOf(fixture);
  hinder(fixture, ({ metadata }) => first.includes(metadata.uid), noQuorum);
  await fixture.run(120);
  fixture.edit(() => ({ config: {} }));
  await fixture.run(120);
  assert.equal(fixture.condition('Ready'), 'True Serving');
});

for (const [state, health] of [
  ['cannot join', noQuorum],
  ['cannot catch up', 'replicas: 3 replicas are not in sync yet'],
] as const)
  test(`a broker that ${state} after an update gets its old template back when the spec is reverted`, async () => {
    const fixture = await started({ replicas: 3 });
    hinder(fixture, lacksDns, health);
    fixture.edit(() => withoutDns);
    await fixture.run(120);
    assert.equal(fixture.workloads.ready, 2);
    fixture.edit(() => ({ template: {} }));
    await fixture.run(120);
    assert.equal(fixture.condition('Ready'), 'True Serving');
    assert.equal(fixture.brokers.starts, 5, 'the other brokers keep running');
  });

test('a broker that catches up is not stopped while the others need it, and one that recovers is never stopped', async () => {
  for (const [health, losses] of [
    ['replicas: 3 replicas are not in sync yet', 'offline-partitions (orders-0)'],
    ['broker: the broker is starting: opening the logs: 1 of about 9 are checked', ''],
  ] as const) {
    const fixture = await started({ replicas: 3 });
    hinder(fixture, lacksDns, health);
    fixture.edit(() => withoutDns);
    await fixture.run(60);
    const uids = uidsOf(fixture);
    fixture.brokers.losses = losses;
    fixture.edit(() => ({ template: {} }));
    await fixture.run(300);
    assert.deepEqual(uidsOf(fixture), uids, health);
  }
});

for (const limit of ['512m', '48Mi']) {
  test(`no broker is stopped for a memory limit of ${limit}, and reverting the spec is enough`, async () => {
    const fixture = await started();
    fixture.edit(() => ({ resources: { limits: { memory: limit } } }));
    await fixture.run(60);
    assert.equal(fixture.condition('Stalled'), 'True TooLittleMemory');
    assert.match(fixture.message('Stalled'), new RegExp(`memory limit of ${limit}\\b.*at least 96Mi`));
    assert.equal(/512Mi\?/.test(fixture.message('Stalled')), limit === '512m');
    fixture.edit(() => ({ resources: {} }));
    await fixture.run(60);
    assert.equal(fixture.condition('Ready'), 'True Serving');
    assert.equal(fixture.brokers.starts, 1);
  });

  test(`a new broker that does not start with a memory limit of ${limit} is reported with this limit`, async () => {
    const fixture = new ClusterFixture();
    fixture.brokers.passing = { words: 'killed', starts: 9 };
    fixture.create({ resources: { limits: { memory: limit } } });
    await fixture.run(30);
    assert.equal(fixture.condition('Stalled'), 'True TooLittleMemory');
  });
}

test('a broker that already serves with very little memory is still updated', async () => {
  const fixture = await started({ resources: { limits: { memory: '80Mi' } } });
  fixture.edit(() => ({ image: 'caudal:2' }));
  await fixture.run(60);
  assert.equal(fixture.condition('Ready'), 'True Serving');
  assert.equal(fixture.brokers.starts, 2);
});

test('no broker is stopped for a setting while a webhook does not answer', async () => {
  const fixture = await started();
  fixture.kubernetes.admission = (object) => {
    if (object.kind !== 'Pod') return object;
    throw new KubeError(
      500,
      'InternalError',
      'Internal error occurred: failed calling webhook "a.example.com"',
    );
  };
  fixture.edit(() => ({ config: { 'num.partitions': 3 } }));
  await fixture.run(60);
  assert.equal(fixture.workloads.ready, 1);
  assert.match(fixture.message('Stalled'), /Pod orders-1-0: .*failed calling webhook/);
  fixture.kubernetes.admission = undefined;
  await fixture.run(60);
  assert.equal(fixture.inForce('num.partitions'), '3');
});
