// A reset runs once for each id, also when Kubernetes has lost the status that says so. Brokers and Kubernetes are in memory.

import assert from 'node:assert/strict';
import { test } from 'node:test';

import { Prng } from '../../../common/base/prng.ts';
import type { ResetSpec } from '../../../operator/api/v1alpha1/consumer-group.ts';
import { BrokersUnavailableError } from '../../../operator/runtime/brokers.ts';
import { type ConsumerGroup, consumerGroups } from '../../../operator/runtime/resources.ts';
import { GroupWorld, namespace } from './consumer-group-world.ts';
import type { MemoryGroup } from './memory-groups.ts';

const minute = 60_000;
const key = { namespace, name: 'g' };
const skip = (id: string): ResetSpec => ({ id, to: 'Latest', dryRun: false });
const backlog = {
  ready: 0,
  locked: 0,
  waitingForBackoff: 0,
  waitingForKey: 0,
  waitingForDeadLetter: 0,
  usefulWorkers: 0,
  busyWorkers: 0,
};

function started(prng?: Prng): { readonly world: GroupWorld; readonly group: MemoryGroup } {
  const world = new GroupWorld(prng);
  world.createCluster();
  return { world, group: world.brokers.add('g', [[5, 10]]) };
}

async function applyAgain(world: GroupWorld, reset: ResetSpec): Promise<void> {
  world.kubernetes.remove(consumerGroups, key);
  await world.driver.settle();
  world.createGroup('g', { reset });
  await world.driver.elapse(minute);
}

for (const protocol of ['classic', 'share']) {
  test(`a ${protocol} group is not reset again when its resource is deleted and applied again`, async () => {
    const { world, group } = started();
    if (protocol === 'share') group.backlog = backlog;
    world.createGroup('g', { reset: skip('a') });
    await world.driver.elapse(minute);
    group.offsets[0]!.end = 60;
    group.members = [{ memberId: 'm', partitions: 1 }];
    // The coordinator forgets the id when it expires with the offsets, or when somebody else resets the group.
    group.lastResetId = undefined;
    await applyAgain(world, skip('a'));
    assert.equal(group.offsets[0]?.committed, 10);
    assert.equal(world.group('g')?.status?.reset?.state, 'Done');
    assert.equal(world.condition('g', 'Ready'), 'True Reconciled');
  });
}

test('an earlier id does not run again when a revert brings it back, whatever characters it has', async () => {
  const { world, group } = started();
  const first = skip(' a,b/c:ñ ');
  world.createGroup('g', { reset: first });
  await world.driver.elapse(minute);
  world.edit('g', { reset: skip('b') });
  await world.driver.elapse(minute);
  group.offsets[0]!.end = 60;
  world.edit('g', { reset: first });
  await world.driver.elapse(minute);
  assert.deepEqual([world.brokers.resets.length, group.offsets[0]?.committed], [2, 10]);
});

test('a reset that was refused on the first day does not run when the resource is applied again', async () => {
  const world = new GroupWorld();
  world.createCluster();
  world.createGroup('g', { reset: skip('a') });
  await world.driver.elapse(minute);
  const group = world.brokers.add('g', [[10, 60]]);
  await applyAgain(world, skip('a'));
  assert.deepEqual([group.offsets[0]?.committed, world.condition('g', 'Stalled')], [10, 'True ResetRefused']);
  await applyAgain(world, { ...skip('a'), to: 'Earliest' });
  assert.equal(group.offsets[0]?.committed, 0, 'a corrected request runs');
});

test('a reset of an older operator is known from the coordinator if its resource is lost', async () => {
  const { world, group } = started();
  group.lastResetId = 'uid-of-the-lost-resource/a';
  world.createGroup('g', { reset: skip('a') });
  await world.driver.elapse(minute);
  assert.deepEqual([world.brokers.resets, world.group('g')?.status?.reset?.state], [[], 'Done']);
});

test('a reset that only the status knows is recorded as soon as the brokers can store it', async () => {
  const { world, group } = started();
  world.brokers.refuseSettings = 'Unknown group config name: caudal.reset.history';
  world.createGroup('g', { reset: skip('a') });
  await world.driver.elapse(minute);
  assert.deepEqual([world.brokers.resets.length, world.condition('g', 'Ready')], [1, 'True Reconciled']);
  group.lastResetId = undefined;
  world.brokers.refuseSettings = undefined;
  await world.driver.elapse(minute);
  await applyAgain(world, skip('a'));
  assert.equal(world.brokers.resets.length, 1);
});

test('a group that is deleted with its resource takes its resets with it', async () => {
  const { world } = started();
  world.createGroup('g', { reset: skip('a'), deletionPolicy: 'Delete' });
  await world.driver.elapse(minute);
  world.kubernetes.remove(consumerGroups, key);
  await world.driver.settle();
  world.brokers.add('g', [[5, 10]]);
  world.createGroup('g', { reset: skip('a') });
  await world.driver.elapse(minute);
  assert.equal(world.brokers.resets.length, 2);
});

test('a full history drops its oldest entries, and keeps the newest', async () => {
  const { world } = started();
  const old = Array.from({ length: 3000 }, (_, at) => `done:${String(at).padStart(4, '0')}`).join();
  world.brokers.configs.set('g', new Map([['caudal.reset.history', old]]));
  world.createGroup('g', { reset: skip('newest') });
  await world.driver.elapse(minute);
  const history = world.brokers.configs.get('g')?.get('caudal.reset.history') ?? '';
  assert.match(history, /^done:0002,.*,done:2999,done:newest$/);
});

test('no id runs twice while the operator crashes, and resources and statuses are lost', async () => {
  let resets = 0;
  for (let seed = 0; seed < 150; seed++) {
    const prng = new Prng(seed);
    const { world } = started(prng);
    const anyReset = (): ResetSpec => skip(`id-${prng.below(4)}`);
    world.createGroup('g', { reset: anyReset() });
    world.brokers.intercept = () => {
      if (prng.below(4) === 0) throw new BrokersUnavailableError('a fault');
    };
    const actions: readonly (() => void)[] = [
      () => world.restart(),
      () => world.edit('g', { reset: anyReset() }),
      () => world.kubernetes.edit<ConsumerGroup>(consumerGroups, key, (one) => ({ ...one, status: {} })),
      () => {
        const { spec } = world.group('g')!;
        world.kubernetes.remove(consumerGroups, key);
        world.createGroup('g', spec);
      },
    ];
    for (let step = 0; step < 20; step++) {
      await world.driver.elapse(prng.below(6_000));
      actions[prng.below(actions.length)]!();
    }
    world.brokers.intercept = undefined;
    await world.driver.elapse(minute);
    const ids = world.brokers.resets.map(({ id }) => id.slice(id.indexOf('/') + 1));
    assert.deepEqual(ids, [...new Set(ids)], `seed ${seed}`);
    assert.ok(ids.includes(world.group('g')!.spec.reset!.id), `seed ${seed}: the last reset has run`);
    resets += ids.length;
  }
  assert.ok(resets > 300, `${resets} resets`);
});
