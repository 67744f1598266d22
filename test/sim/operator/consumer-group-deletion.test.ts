// Deletion of ConsumerGroups: the effect of each deletionPolicy in the brokers, members that block a deletion, and finalizers. No
// finalizer is left over, in whatever order cluster, kind, namespace, operator and groups are deleted.

import assert from 'node:assert/strict';
import { test } from 'node:test';

import { Prng } from '../../../common/base/prng.ts';
import { finalizer } from '../../../operator/api/v1alpha1/group.ts';
import { KubeError, type KubeObject } from '../../../operator/runtime/kubernetes.ts';
import { type BrokerCluster, brokerClusters, consumerGroups } from '../../../operator/runtime/resources.ts';
import { seedCount } from '../../support/length.ts';
import { seedOfRun } from '../../support/seed.ts';
import { clusterKey, GroupFixture, namespace } from './consumer-group-fixture.ts';

const minute = 60_000;
const key = { namespace, name: 'g' };

async function withGroup(deletionPolicy: 'Delete' | 'Retain', members = 0): Promise<GroupFixture> {
  const fixture = new GroupFixture();
  fixture.createCluster();
  fixture.brokers.add(
    'g',
    [[5, 10]],
    Array.from({ length: members }, (_, index) => ({ memberId: `m${index}`, partitions: 1 })),
  );
  fixture.createGroup('g', { deletionPolicy, sessionTimeoutMs: 30_000 });
  await fixture.driver.settle();
  return fixture;
}

test('only deletionPolicy Delete sets a finalizer, and a change to Retain removes it', async () => {
  const fixture = await withGroup('Delete');
  assert.deepEqual(fixture.group('g')?.metadata.finalizers, [finalizer]);
  fixture.edit('g', { deletionPolicy: 'Retain' });
  await fixture.driver.settle();
  assert.deepEqual(fixture.group('g')?.metadata.finalizers ?? [], []);
  fixture.kubernetes.edit<KubeObject>(consumerGroups, key, (group) => ({
    ...group,
    metadata: { ...group.metadata, finalizers: ['theirs'] },
  }));
  fixture.edit('g', { deletionPolicy: 'Delete' });
  await fixture.driver.settle();
  assert.deepEqual(fixture.group('g')?.metadata.finalizers, ['theirs', finalizer]);
});

test('Retain keeps the group in the brokers, Delete deletes it with its settings', async () => {
  const retained = await withGroup('Retain');
  retained.kubernetes.remove(consumerGroups, key);
  await retained.driver.elapse(minute);
  assert.deepEqual([retained.group('g'), retained.brokers.groups.has('g')], [undefined, true]);
  const deleted = await withGroup('Delete');
  deleted.kubernetes.remove(consumerGroups, key);
  await deleted.driver.elapse(minute);
  assert.deepEqual([deleted.group('g'), deleted.brokers.groups.has('g')], [undefined, false]);
  assert.equal(deleted.brokers.configs.get('g')?.size, 0);
  assert.deepEqual(deleted.events.reasons, ['SettingsApplied', 'GroupDeleted']);
});

test('a paused ConsumerGroup blocks its deletion, but not beyond the deadline of ten minutes', async () => {
  const fixture = await withGroup('Delete');
  fixture.edit('g', { paused: true });
  fixture.kubernetes.remove(consumerGroups, key);
  await fixture.driver.elapse(2 * minute);
  assert.equal(fixture.condition('g', 'Stalled'), 'True DeletionBlocked');
  assert.ok(fixture.brokers.groups.has('g'));
  fixture.edit('g', { paused: false });
  await fixture.driver.elapse(minute);
  assert.deepEqual([fixture.group('g'), fixture.brokers.groups.has('g')], [undefined, false]);
  const forgotten = await withGroup('Delete');
  forgotten.edit('g', { paused: true });
  forgotten.kubernetes.remove(consumerGroups, key);
  await forgotten.driver.elapse(11 * minute);
  assert.deepEqual([forgotten.group('g'), forgotten.brokers.groups.has('g')], [undefined, true]);
  assert.equal(forgotten.events.reasons.at(-1), 'GroupLeft');
});

test('members block a deletion until they leave, which is reported once', async () => {
  const fixture = await withGroup('Delete', 2);
  fixture.kubernetes.remove(consumerGroups, key);
  await fixture.driver.elapse(2 * minute);
  assert.equal(fixture.condition('g', 'Ready'), 'False DeletionBlocked');
  assert.equal(fixture.group('g')?.status?.memberCount, 2);
  assert.deepEqual(fixture.events.reasons, ['SettingsApplied', 'DeletionBlocked']);
  const writes = fixture.kubernetes.writes.length;
  await fixture.driver.elapse(2 * minute);
  assert.equal(fixture.kubernetes.writes.length, writes);
  fixture.brokers.groups.get('g')!.members = [];
  await fixture.driver.elapse(10_000);
  assert.deepEqual([fixture.group('g'), fixture.brokers.groups.has('g')], [undefined, false]);
});

test('a deletion that is still blocked after ten minutes is given up with a warning', async () => {
  for (const hinder of [(fixture: GroupFixture) => (fixture.brokers.down = true), () => undefined]) {
    const fixture = await withGroup('Delete', 1);
    hinder(fixture);
    fixture.kubernetes.remove(consumerGroups, key);
    await fixture.driver.elapse(9 * minute);
    assert.notEqual(fixture.group('g'), undefined);
    await fixture.driver.elapse(2 * minute);
    assert.equal(fixture.group('g'), undefined);
    assert.equal(fixture.brokers.groups.has('g'), true);
    assert.equal(fixture.events.recorded.at(-1)?.type, 'Warning');
    assert.match(fixture.events.recorded.at(-1)?.message ?? '', /within 600 s/);
  }
});

test('a deletion with an invalid time is not given up early', async () => {
  const fixture = await withGroup('Delete', 1);
  fixture.kubernetes.edit<KubeObject>(consumerGroups, key, (group) => ({
    ...group,
    metadata: { ...group.metadata, deletionTimestamp: 'yesterday' },
  }));
  await fixture.driver.elapse(minute);
  assert.equal(fixture.condition('g', 'Ready'), 'False DeletionBlocked');
  fixture.brokers.groups.get('g')!.members = [];
  await fixture.driver.elapse(minute);
  assert.deepEqual([fixture.group('g'), fixture.brokers.groups.has('g')], [undefined, false]);
});

test('the finalizer is removed at once, with a warning, when the cluster is deleted, terminating or unreadable', async () => {
  const ways: readonly (readonly [string, RegExp, (fixture: GroupFixture) => void])[] = [
    ['deleted', /is gone/, ({ kubernetes }) => kubernetes.remove(brokerClusters, clusterKey)],
    [
      'terminating',
      /being deleted/,
      ({ kubernetes }) => {
        kubernetes.edit<KubeObject>(brokerClusters, clusterKey, (cluster) => ({
          ...cluster,
          metadata: { ...cluster.metadata, finalizers: ['x'] },
        }));
        kubernetes.remove(brokerClusters, clusterKey);
      },
    ],
    ['its kind deleted', /cannot be read|is gone/, ({ kubernetes }) => kubernetes.removeKind(brokerClusters)],
    [
      'forbidden',
      /cannot be read/,
      ({ kubernetes }) => {
        kubernetes.remove(brokerClusters, clusterKey);
        kubernetes.intercept = ({ verb, type }) => {
          if (verb === 'get' && type === brokerClusters) throw new KubeError(403, 'Forbidden', 'no');
        };
      },
    ],
  ];
  for (const [name, message, happen] of ways) {
    const fixture = await withGroup('Delete');
    happen(fixture);
    fixture.kubernetes.remove(consumerGroups, key);
    await fixture.driver.elapse(1000);
    assert.equal(fixture.group('g'), undefined, name);
    assert.equal(fixture.brokers.groups.has('g'), true, name);
    const { type, reason, message: words = '' } = fixture.events.recorded.at(-1) ?? {};
    assert.deepEqual([type, reason], ['Warning', 'GroupLeft'], name);
    assert.match(words, message, name);
  }
});

test('a deletion waits until the deadline for a cluster that is scaled to 0', async () => {
  const off = (fixture: GroupFixture, replicas: number): void => {
    fixture.kubernetes.edit<BrokerCluster>(brokerClusters, clusterKey, (cluster) => ({
      ...cluster,
      spec: { ...cluster.spec, replicas },
    }));
  };
  const fixture = await withGroup('Delete');
  off(fixture, 0);
  fixture.kubernetes.remove(consumerGroups, key);
  await fixture.driver.elapse(5 * minute);
  assert.equal(fixture.condition('g', 'Ready'), 'False ClusterOff');
  off(fixture, 1);
  await fixture.driver.elapse(10_000);
  assert.deepEqual([fixture.group('g'), fixture.brokers.groups.has('g')], [undefined, false]);
  const never = await withGroup('Delete');
  off(never, 0);
  never.kubernetes.remove(consumerGroups, key);
  await never.driver.elapse(11 * minute);
  assert.deepEqual([never.group('g'), never.brokers.groups.has('g')], [undefined, true]);
});

test('a group that another ConsumerGroup manages too is not deleted', async () => {
  const fixture = await withGroup('Delete');
  fixture.createGroup('also', { groupId: 'g' });
  await fixture.driver.settle();
  fixture.kubernetes.remove(consumerGroups, key);
  await fixture.driver.elapse(minute);
  assert.deepEqual([fixture.group('g'), fixture.brokers.groups.has('g')], [undefined, true]);
});

type Act = (fixture: GroupFixture, prng: Prng) => void;

const names = ['g0', 'g1', 'g2', 'g3'];

/** Deletes cluster and groups in a random order while the operator restarts and the brokers stop. `kept`: groups to be retained. */
async function takenApart(
  seed: number,
): Promise<{ readonly fixture: GroupFixture; readonly kept: readonly string[] }> {
  const prng = new Prng(seed);
  const fixture = new GroupFixture(prng);
  const present = (name: string): boolean => fixture.group(name) !== undefined;
  const kept: string[] = [];
  const acts: Act[] = [
    ({ kubernetes }) =>
      kubernetes.find(brokerClusters, clusterKey) && kubernetes.remove(brokerClusters, clusterKey),
    ({ brokers }) => (brokers.down = true),
    ...names.map(
      (name): Act =>
        ({ kubernetes }) =>
          present(name) && kubernetes.remove(consumerGroups, { namespace, name }),
    ),
    () => fixture.restart(),
    () => fixture.restart(),
  ];
  fixture.createCluster();
  for (const name of names) {
    fixture.brokers.add(name, [[0, 5]], prng.below(2) === 0 ? [] : [{ memberId: 'm', partitions: 1 }]);
    const deletionPolicy = prng.below(2) === 0 ? 'Delete' : 'Retain';
    if (deletionPolicy === 'Retain') kept.push(name);
    fixture.createGroup(name, { deletionPolicy });
    if (prng.below(2) === 0) await fixture.driver.elapse(prng.below(20_000));
  }
  while (acts.length > 0) {
    acts.splice(prng.below(acts.length), 1)[0]?.(fixture, prng);
    if (prng.below(2) === 0) await fixture.driver.elapse(prng.below(90_000));
  }
  if (prng.below(2) === 0) fixture.kubernetes.deleteNamespace(namespace);
  await fixture.driver.elapse(15 * minute);
  return { fixture, kept };
}

test('after deletion in any order, no ConsumerGroup is left and no retained group is deleted from the brokers', async () => {
  const first = seedOfRun(1);
  const count = seedCount(100);
  for (let seed = first; seed < first + count; seed++) {
    const { fixture, kept } = await takenApart(seed);
    assert.deepEqual(fixture.kubernetes.all(consumerGroups), [], `seed ${seed}`);
    const deleted = fixture.events.recorded.filter(({ reason }) => reason === 'GroupDeleted');
    for (const name of kept) assert.ok(fixture.brokers.groups.has(name), `seed ${seed} deleted ${name}`);
    assert.equal(names.length - fixture.brokers.groups.size, deleted.length, `seed ${seed}`);
  }
});
