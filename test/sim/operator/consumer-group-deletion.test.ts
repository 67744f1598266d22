// Deletion of ConsumerGroups: the effect of each deletionPolicy in the brokers, members that block a deletion, and finalizers. No
// finalizer is left over, in whatever order cluster, kind, namespace, operator and groups are deleted.

import assert from 'node:assert/strict';
import { test } from 'node:test';

import { Prng } from '../../../common/base/prng.ts';
import { finalizer } from '../../../operator/api/v1alpha1/group.ts';
import { KubeError, type KubeObject } from '../../../operator/runtime/kubernetes.ts';
import { type BrokerCluster, brokerClusters, consumerGroups } from '../../../operator/runtime/resources.ts';
import { countOfRun, seedOfRun } from '../../support/seed.ts';
import { clusterKey, GroupWorld, namespace } from './consumer-group-world.ts';

const minute = 60_000;
const key = { namespace, name: 'g' };

async function withGroup(deletionPolicy: 'Delete' | 'Retain', members = 0): Promise<GroupWorld> {
  const world = new GroupWorld();
  world.createCluster();
  world.brokers.add(
    'g',
    [[5, 10]],
    Array.from({ length: members }, (_, index) => ({ memberId: `m${index}`, partitions: 1 })),
  );
  world.createGroup('g', { deletionPolicy, sessionTimeoutMs: 30_000 });
  await world.driver.settle();
  return world;
}

test('only deletionPolicy Delete sets a finalizer, and a change to Retain removes it', async () => {
  const world = await withGroup('Delete');
  assert.deepEqual(world.group('g')?.metadata.finalizers, [finalizer]);
  world.edit('g', { deletionPolicy: 'Retain' });
  await world.driver.settle();
  assert.deepEqual(world.group('g')?.metadata.finalizers ?? [], []);
  world.kubernetes.edit<KubeObject>(consumerGroups, key, (group) => ({
    ...group,
    metadata: { ...group.metadata, finalizers: ['theirs'] },
  }));
  world.edit('g', { deletionPolicy: 'Delete' });
  await world.driver.settle();
  assert.deepEqual(world.group('g')?.metadata.finalizers, ['theirs', finalizer]);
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
  const world = await withGroup('Delete');
  world.edit('g', { paused: true });
  world.kubernetes.remove(consumerGroups, key);
  await world.driver.elapse(2 * minute);
  assert.equal(world.condition('g', 'Stalled'), 'True DeletionBlocked');
  assert.ok(world.brokers.groups.has('g'));
  world.edit('g', { paused: false });
  await world.driver.elapse(minute);
  assert.deepEqual([world.group('g'), world.brokers.groups.has('g')], [undefined, false]);
  const forgotten = await withGroup('Delete');
  forgotten.edit('g', { paused: true });
  forgotten.kubernetes.remove(consumerGroups, key);
  await forgotten.driver.elapse(11 * minute);
  assert.deepEqual([forgotten.group('g'), forgotten.brokers.groups.has('g')], [undefined, true]);
  assert.equal(forgotten.events.reasons.at(-1), 'GroupLeft');
});

test('members block a deletion until they leave, which is reported once', async () => {
  const world = await withGroup('Delete', 2);
  world.kubernetes.remove(consumerGroups, key);
  await world.driver.elapse(2 * minute);
  assert.equal(world.condition('g', 'Ready'), 'False DeletionBlocked');
  assert.equal(world.group('g')?.status?.memberCount, 2);
  assert.deepEqual(world.events.reasons, ['SettingsApplied', 'DeletionBlocked']);
  const writes = world.kubernetes.writes.length;
  await world.driver.elapse(2 * minute);
  assert.equal(world.kubernetes.writes.length, writes);
  world.brokers.groups.get('g')!.members = [];
  await world.driver.elapse(10_000);
  assert.deepEqual([world.group('g'), world.brokers.groups.has('g')], [undefined, false]);
});

test('a deletion that is still blocked after ten minutes is given up with a warning', async () => {
  for (const hinder of [(world: GroupWorld) => (world.brokers.down = true), () => undefined]) {
    const world = await withGroup('Delete', 1);
    hinder(world);
    world.kubernetes.remove(consumerGroups, key);
    await world.driver.elapse(9 * minute);
    assert.notEqual(world.group('g'), undefined);
    await world.driver.elapse(2 * minute);
    assert.equal(world.group('g'), undefined);
    assert.equal(world.brokers.groups.has('g'), true);
    assert.equal(world.events.recorded.at(-1)?.type, 'Warning');
    assert.match(world.events.recorded.at(-1)?.message ?? '', /within 600 s/);
  }
});

test('a deletion with an invalid time is not given up early', async () => {
  const world = await withGroup('Delete', 1);
  world.kubernetes.edit<KubeObject>(consumerGroups, key, (group) => ({
    ...group,
    metadata: { ...group.metadata, deletionTimestamp: 'yesterday' },
  }));
  await world.driver.elapse(minute);
  assert.equal(world.condition('g', 'Ready'), 'False DeletionBlocked');
  world.brokers.groups.get('g')!.members = [];
  await world.driver.elapse(minute);
  assert.deepEqual([world.group('g'), world.brokers.groups.has('g')], [undefined, false]);
});

test('the finalizer is removed at once, with a warning, when the cluster is deleted, terminating or unreadable', async () => {
  const ways: readonly (readonly [string, RegExp, (world: GroupWorld) => void])[] = [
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
    const world = await withGroup('Delete');
    happen(world);
    world.kubernetes.remove(consumerGroups, key);
    await world.driver.elapse(1000);
    assert.equal(world.group('g'), undefined, name);
    assert.equal(world.brokers.groups.has('g'), true, name);
    const { type, reason, message: words = '' } = world.events.recorded.at(-1) ?? {};
    assert.deepEqual([type, reason], ['Warning', 'GroupLeft'], name);
    assert.match(words, message, name);
  }
});

test('a deletion waits until the deadline for a cluster that is scaled to 0', async () => {
  const off = (world: GroupWorld, replicas: number): void => {
    world.kubernetes.edit<BrokerCluster>(brokerClusters, clusterKey, (cluster) => ({
      ...cluster,
      spec: { ...cluster.spec, replicas },
    }));
  };
  const world = await withGroup('Delete');
  off(world, 0);
  world.kubernetes.remove(consumerGroups, key);
  await world.driver.elapse(5 * minute);
  assert.equal(world.condition('g', 'Ready'), 'False ClusterOff');
  off(world, 1);
  await world.driver.elapse(10_000);
  assert.deepEqual([world.group('g'), world.brokers.groups.has('g')], [undefined, false]);
  const never = await withGroup('Delete');
  off(never, 0);
  never.kubernetes.remove(consumerGroups, key);
  await never.driver.elapse(11 * minute);
  assert.deepEqual([never.group('g'), never.brokers.groups.has('g')], [undefined, true]);
});

test('a group that another ConsumerGroup manages too is not deleted', async () => {
  const world = await withGroup('Delete');
  world.createGroup('also', { groupId: 'g' });
  await world.driver.settle();
  world.kubernetes.remove(consumerGroups, key);
  await world.driver.elapse(minute);
  assert.deepEqual([world.group('g'), world.brokers.groups.has('g')], [undefined, true]);
});

type Act = (world: GroupWorld, prng: Prng) => void;

const names = ['g0', 'g1', 'g2', 'g3'];

/** Deletes cluster and groups in a random order while the operator restarts and the brokers stop. `kept`: groups to be retained. */
async function takenApart(
  seed: number,
): Promise<{ readonly world: GroupWorld; readonly kept: readonly string[] }> {
  const prng = new Prng(seed);
  const world = new GroupWorld(prng);
  const present = (name: string): boolean => world.group(name) !== undefined;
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
    () => world.restart(),
    () => world.restart(),
  ];
  world.createCluster();
  for (const name of names) {
    world.brokers.add(name, [[0, 5]], prng.below(2) === 0 ? [] : [{ memberId: 'm', partitions: 1 }]);
    const deletionPolicy = prng.below(2) === 0 ? 'Delete' : 'Retain';
    if (deletionPolicy === 'Retain') kept.push(name);
    world.createGroup(name, { deletionPolicy });
    if (prng.below(2) === 0) await world.driver.elapse(prng.below(20_000));
  }
  while (acts.length > 0) {
    acts.splice(prng.below(acts.length), 1)[0]?.(world, prng);
    if (prng.below(2) === 0) await world.driver.elapse(prng.below(90_000));
  }
  if (prng.below(2) === 0) world.kubernetes.deleteNamespace(namespace);
  await world.driver.elapse(15 * minute);
  return { world, kept };
}

test('after deletion in any order, no ConsumerGroup is left and no retained group is deleted from the brokers', async () => {
  const first = seedOfRun(1);
  const count = countOfRun('CAUDAL_SEEDS', 100);
  for (let seed = first; seed < first + count; seed++) {
    const { world, kept } = await takenApart(seed);
    assert.deepEqual(world.kubernetes.all(consumerGroups), [], `seed ${seed}`);
    const deleted = world.events.recorded.filter(({ reason }) => reason === 'GroupDeleted');
    for (const name of kept) assert.ok(world.brokers.groups.has(name), `seed ${seed} deleted ${name}`);
    assert.equal(names.length - world.brokers.groups.size, deleted.length, `seed ${seed}`);
  }
});
