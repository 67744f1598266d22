// A reset runs once for each id, also when Kubernetes has lost the status that says so. Brokers and Kubernetes are in memory.

import assert from 'node:assert/strict';
import { test } from 'node:test';

import { Prng } from '../../../common/base/prng.ts';
import type { ResetSpec } from '../../../operator/api/v1alpha1/consumer-group.ts';
import { BrokersUnavailableError } from '../../../operator/runtime/brokers.ts';
import { type ConsumerGroup, consumerGroups } from '../../../operator/runtime/resources.ts';
import { inCi } from '../../support/length.ts';
import { GroupFixture, namespace } from './consumer-group-fixture.ts';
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

function started(prng?: Prng): { readonly fixture: GroupFixture; readonly group: MemoryGroup } {
  const fixture = new GroupFixture(prng);
  fixture.createCluster();
  return { fixture, group: fixture.brokers.add('g', [[5, 10]]) };
}

async function applyAgain(fixture: GroupFixture, reset: ResetSpec): Promise<void> {
  fixture.kubernetes.remove(consumerGroups, key);
  await fixture.driver.settle();
  fixture.createGroup('g', { reset });
  await fixture.driver.elapse(minute);
}

for (const protocol of ['classic', 'share']) {
  test(`a ${protocol} group is not reset again when its resource is deleted and applied again`, async () => {
    const { fixture, group } = started();
    if (protocol === 'share') group.backlog = backlog;
    fixture.createGroup('g', { reset: skip('a') });
    await fixture.driver.elapse(minute);
    group.offsets[0]!.end = 60;
    group.members = [{ memberId: 'm', partitions: 1 }];
    // The coordinator forgets the id when it expires with the offsets, or when somebody else resets the group.
    group.lastResetId = undefined;
    await applyAgain(fixture, skip('a'));
    assert.equal(group.offsets[0]?.committed, 10);
    assert.equal(fixture.group('g')?.status?.reset?.state, 'Done');
    assert.equal(fixture.condition('g', 'Ready'), 'True Reconciled');
  });
}

test('an earlier id does not run again when a revert brings it back, whatever characters it has', async () => {
  const { fixture, group } = started();
  const first = skip(' a,b/c:ñ ');
  fixture.createGroup('g', { reset: first });
  await fixture.driver.elapse(minute);
  fixture.edit('g', { reset: skip('b') });
  await fixture.driver.elapse(minute);
  group.offsets[0]!.end = 60;
  fixture.edit('g', { reset: first });
  await fixture.driver.elapse(minute);
  assert.deepEqual([fixture.brokers.resets.length, group.offsets[0]?.committed], [2, 10]);
});

test('a reset of the first day does not run when the resource is applied again', async () => {
  const fixture = new GroupFixture();
  fixture.createCluster();
  fixture.createGroup('g', { reset: skip('a') });
  await fixture.driver.elapse(minute);
  const group = fixture.brokers.add('g', [[10, 60]]);
  await applyAgain(fixture, skip('a'));
  assert.deepEqual([group.offsets[0]?.committed, fixture.condition('g', 'Ready')], [10, 'True Reconciled']);
});

test('a reset that was refused does not run when the resource is applied again', async () => {
  const fixture = new GroupFixture();
  fixture.createCluster();
  fixture.createGroup('g');
  await fixture.driver.settle();
  fixture.edit('g', { reset: skip('a') });
  await fixture.driver.elapse(minute);
  const group = fixture.brokers.add('g', [[10, 60]]);
  await applyAgain(fixture, skip('a'));
  assert.deepEqual(
    [group.offsets[0]?.committed, fixture.condition('g', 'Stalled')],
    [10, 'True ResetRefused'],
  );
  await applyAgain(fixture, { ...skip('a'), to: 'Earliest' });
  assert.equal(group.offsets[0]?.committed, 0, 'a corrected request runs');
});

test('a reset of an older operator is known from the coordinator if its resource is lost', async () => {
  const { fixture, group } = started();
  group.lastResetId = 'uid-of-the-lost-resource/a';
  fixture.createGroup('g', { reset: skip('a') });
  await fixture.driver.elapse(minute);
  assert.deepEqual([fixture.brokers.resets, fixture.group('g')?.status?.reset?.state], [[], 'Done']);
});

test('a reset that only the status knows is recorded as soon as the brokers can store it', async () => {
  const { fixture, group } = started();
  fixture.brokers.refuseSettings = 'Unknown group config name: caudal.reset.history';
  fixture.createGroup('g', { reset: skip('a') });
  await fixture.driver.elapse(minute);
  assert.deepEqual([fixture.brokers.resets.length, fixture.condition('g', 'Ready')], [1, 'True Reconciled']);
  group.lastResetId = undefined;
  fixture.brokers.refuseSettings = undefined;
  await fixture.driver.elapse(minute);
  await applyAgain(fixture, skip('a'));
  assert.equal(fixture.brokers.resets.length, 1);
});

test('a group that is deleted with its resource takes its resets with it', async () => {
  const { fixture } = started();
  fixture.createGroup('g', { reset: skip('a'), deletionPolicy: 'Delete' });
  await fixture.driver.elapse(minute);
  fixture.kubernetes.remove(consumerGroups, key);
  await fixture.driver.settle();
  fixture.brokers.add('g', [[5, 10]]);
  fixture.createGroup('g', { reset: skip('a') });
  await fixture.driver.elapse(minute);
  assert.equal(fixture.brokers.resets.length, 2);
});

/** As after the restore of a point from before the reset, or in a standby, which copies only the offsets. */
async function forgetful(): Promise<ReturnType<typeof started>> {
  const { fixture, group } = started();
  fixture.createGroup('g', { reset: skip('a') });
  await fixture.driver.elapse(minute);
  fixture.brokers.configs.clear();
  fixture.brokers.isRestoredOrMirrored = true;
  group.lastResetId = undefined;
  group.offsets[0] = { committed: 5, end: 60, known: true };
  return { fixture, group };
}

const losses: Readonly<Record<string, (fixture: GroupFixture) => unknown>> = {
  'is applied again': (fixture) => applyAgain(fixture, skip('a')),
  'has lost its status': (fixture) =>
    fixture.kubernetes.edit<ConsumerGroup>(consumerGroups, key, (one) => ({ ...one, status: {} })),
  'is applied while the brokers are away, and edited': async (fixture) => {
    fixture.brokers.intercept = () => {
      throw new BrokersUnavailableError('restoring');
    };
    await applyAgain(fixture, skip('a'));
    fixture.edit('g', { maxLag: 1_000 });
    fixture.restart();
    fixture.brokers.intercept = undefined;
  },
};

for (const [what, lose] of Object.entries(losses))
  test(`a reset that the cluster may have forgotten waits for a new id if its resource ${what}`, async () => {
    const { fixture, group } = await forgetful();
    await lose(fixture);
    await fixture.driver.elapse(2 * minute);
    assert.equal(group.offsets[0]?.committed, 5);
    assert.equal(fixture.condition('g', 'Stalled'), 'True ResetUnconfirmed');
    assert.equal(fixture.group('g')?.status?.reset?.state, 'Planned');
    assert.equal(fixture.events.reasons.filter((reason) => reason === 'ResetUnconfirmed').length, 1);
    fixture.edit('g', { reset: skip('b') });
    await fixture.driver.elapse(minute);
    assert.deepEqual([group.offsets[0]?.committed, fixture.condition('g', 'Ready')], [60, 'True Reconciled']);
  });

test('in a restored cluster, a new resource with a dry run is reset when the dry run ends', async () => {
  const { fixture, group } = await forgetful();
  await applyAgain(fixture, { ...skip('b'), dryRun: true });
  fixture.edit('g', { reset: skip('b') });
  await fixture.driver.elapse(minute);
  assert.equal(group.offsets[0]?.committed, 60);
});

test('a full history drops its oldest entries, and keeps the newest', async () => {
  const { fixture } = started();
  const old = Array.from({ length: 3000 }, (_, at) => `done:${String(at).padStart(4, '0')}`).join();
  fixture.brokers.configs.set('g', new Map([['caudal.reset.history', old]]));
  fixture.createGroup('g', { reset: skip('newest') });
  await fixture.driver.elapse(minute);
  const history = fixture.brokers.configs.get('g')?.get('caudal.reset.history') ?? '';
  assert.match(history, /^done:0002,.*,done:2999,done:newest$/);
});

test('no id runs twice while the operator crashes, and resources and statuses are lost', async () => {
  let resets = 0;
  const seeds = inCi(50, 150);
  for (let seed = 0; seed < seeds; seed++) {
    const prng = new Prng(seed);
    const { fixture } = started(prng);
    const anyReset = (): ResetSpec => skip(`id-${prng.below(4)}`);
    fixture.createGroup('g', { reset: anyReset() });
    fixture.brokers.intercept = () => {
      if (prng.below(4) === 0) throw new BrokersUnavailableError('a fault');
    };
    const actions: readonly (() => void)[] = [
      () => fixture.restart(),
      () => fixture.edit('g', { reset: anyReset() }),
      () => fixture.kubernetes.edit<ConsumerGroup>(consumerGroups, key, (one) => ({ ...one, status: {} })),
      () => {
        const { spec } = fixture.group('g')!;
        fixture.kubernetes.remove(consumerGroups, key);
        fixture.createGroup('g', spec);
      },
    ];
    for (let step = 0; step < 20; step++) {
      await fixture.driver.elapse(prng.below(6_000));
      actions[prng.below(actions.length)]!();
    }
    fixture.brokers.intercept = undefined;
    await fixture.driver.elapse(minute);
    const ids = fixture.brokers.resets.map(({ id }) => id.slice(id.indexOf('/') + 1));
    assert.deepEqual(ids, [...new Set(ids)], `seed ${seed}`);
    assert.ok(ids.includes(fixture.group('g')!.spec.reset!.id), `seed ${seed}: the last reset has run`);
    resets += ids.length;
  }
  assert.ok(resets > 2 * seeds, `${resets} resets`);
});
