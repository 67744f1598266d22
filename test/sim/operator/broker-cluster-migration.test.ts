// Volumes that change their class or shrink (`spec.storage.migrate`): brokers are replaced one after the other, and there are never
// fewer serving brokers than `spec.replicas`.

import assert from 'node:assert/strict';
import { test } from 'node:test';

import type { PersistentVolumeClaim } from '../../../operator/broker-cluster/objects/objects.ts';
import { volumeClaims } from '../../../operator/runtime/resources.ts';
import { type ClusterWorld, type Spec, started } from './cluster-world.ts';

const storage = (className: string, size = '10Gi', migrate = true): Pick<Spec, 'storage'> => ({
  storage: { size, className, migrate, deletionPolicy: 'Retain' },
});

const idsOf = (world: ClusterWorld): readonly number[] =>
  (world.cluster.status?.brokers ?? []).map(({ id }) => id);

/** Advances the time until `isOver`, or until nothing changes. Returns the lowest number of brokers that served meanwhile. */
async function leastServing(world: ClusterWorld, isOver = (): boolean => false): Promise<number> {
  let least = world.workloads.ready;
  for (let quiet = 0; quiet < 4 && !isOver(); ) {
    await world.driver.elapse(6_000);
    quiet = world.workloads.step() ? 0 : quiet + 1;
    least = Math.min(least, world.workloads.ready);
  }
  return least;
}

async function assertMigrated(world: ClusterWorld): Promise<void> {
  assert.equal(world.condition('Ready'), 'True Serving');
  assert.equal(world.condition('StorageMatches'), 'True AsAsked');
  assert.deepEqual([...world.brokers.registered].toSorted(), idsOf(world), 'the cluster forgets the others');
  await world.assertSteady();
}

test('three brokers get volumes of another class, and at least three serve at any time', async () => {
  const world = await started({ replicas: 3, ...storage('slow') });
  world.edit(() => storage('fast'));
  assert.equal(await leastServing(world), 3);
  assert.deepEqual(idsOf(world), [4, 5, 6]);
  assert.equal(world.brokers.starts, 6, 'no broker has restarted');
  await assertMigrated(world);
  world.edit(() => ({ replicas: 4 }));
  await world.settle();
  assert.deepEqual(idsOf(world), [4, 5, 6, 7], 'a volume of the old class is not used again');
});

test('brokers get smaller volumes', async () => {
  const world = await started({ replicas: 3, ...storage('fast', '100Gi') });
  world.edit(() => storage('fast', '10Gi'));
  assert.equal(await leastServing(world), 3);
  await assertMigrated(world);
  for (const { id, volumeSize } of world.cluster.status?.brokers ?? [])
    assert.equal(volumeSize, '10Gi', `broker ${id}`);
});

test('a single broker moves to a new one without a restart', async () => {
  const world = await started({ replicas: 1, ...storage('slow') });
  world.edit(() => storage('fast'));
  assert.equal(await leastServing(world), 1);
  assert.deepEqual(idsOf(world), [2]);
  assert.equal(world.brokers.starts, 2);
  assert.equal(world.inForce('default.replication.factor'), '1');
  await assertMigrated(world);
});

test('no broker leaves until the new one serves, and the conditions name the volumes that are left', async () => {
  const world = await started({ replicas: 3, ...storage('slow') });
  world.workloads.missingClasses.add('fast');
  world.edit(() => storage('fast'));
  await leastServing(world);
  assert.deepEqual(idsOf(world), [1, 2, 3, 4]);
  assert.deepEqual(world.brokers.alterations, []);
  assert.equal(world.condition('Ready'), 'False VolumePending');
  assert.equal(world.condition('StorageMatches'), 'False Migrating');
  const left =
    /Left to replace: data-orders-1-0 \(10Gi\), data-orders-2-0 \(10Gi\), data-orders-3-0 \(10Gi\)/;
  assert.match(world.message('StorageMatches'), left);
  assert.match(world.message('Ready'), left);
  world.workloads.missingClasses.clear();
  await leastServing(world);
  await assertMigrated(world);
});

for (const [when, isOver] of [
  ['before a broker leaves', (world: ClusterWorld) => idsOf(world).length === 4],
  ['while a broker leaves', (world: ClusterWorld) => world.brokers.alterations.length === 1],
  ['after one broker was replaced', (world: ClusterWorld) => idsOf(world).join() === '1,2,4'],
] as const)
  test(`a migration that is stopped ${when} leaves three brokers`, async () => {
    const world = await started({ replicas: 3, ...storage('slow') });
    world.edit(() => storage('fast'));
    await leastServing(world, () => isOver(world));
    world.edit(() => storage('fast', '10Gi', false));
    assert.ok((await leastServing(world)) >= 3);
    assert.equal(idsOf(world).length, 3);
    assert.equal(world.condition('Ready'), 'True Serving');
    assert.equal(world.condition('StorageMatches'), 'False ClassDiffers');
    await world.assertSteady();
    world.edit(() => storage('fast'));
    await leastServing(world);
    await assertMigrated(world);
  });

test('a migration and an update of the image end together', async () => {
  const world = await started({ replicas: 3, ...storage('slow') });
  world.edit(() => ({ ...storage('fast'), image: 'caudal:2' }));
  assert.ok((await leastServing(world)) >= 2);
  assert.deepEqual(idsOf(world), [4, 5, 6]);
  await assertMigrated(world);
});

test('a migration continues while the number of brokers changes, and brokers in `remove` leave first', async () => {
  const world = await started({ replicas: 4, ...storage('slow') });
  world.edit(() => ({ ...storage('fast'), remove: [1], replicas: 3 }));
  assert.ok((await leastServing(world)) >= 3);
  assert.equal(idsOf(world).length, 3);
  await assertMigrated(world);
});

test('a cluster that is off is not migrated until it is on again', async () => {
  const world = await started({ replicas: 3, ...storage('slow') });
  world.edit(() => ({ ...storage('fast'), replicas: 0 }));
  await world.settle();
  assert.equal(world.condition('Ready'), 'True Off');
  assert.equal(world.kubernetes.all<PersistentVolumeClaim>(volumeClaims).length, 3);
  await world.assertSteady();
  world.edit(() => ({ replicas: 3 }));
  await leastServing(world);
  await assertMigrated(world);
});
