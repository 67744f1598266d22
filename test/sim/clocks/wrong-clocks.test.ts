/** Nothing expires by a clock that the other brokers contradict, and everything by clocks that agree. */
import assert from 'node:assert/strict';
import type { Broker } from '../../../broker/broker.ts';
import { electOther, withShortReplica } from '../readers/cut-log.ts';
import { listed, loseTail, oneInSync, withoutWait } from '../remote/kept-fixture.ts';
import { takePoint } from '../remote/restore-fixture.ts';
import { scenario as tieredScenario, type TieredFixture } from '../remote/tiered-fixture.ts';
import { scenario, scenarioWith } from '../scenario/scenario.ts';
import { orders } from '../scenario/scripted-cluster.ts';
import { memberSettings } from '../world/cluster-of-three.ts';
import { startBroker } from '../world/sim-broker.ts';
import { perishableSettings, monthMs, PerishableData } from './perishable-data.ts';

function story(title: string, play: (fixture: TieredFixture, data: PerishableData) => Promise<void>): void {
  tieredScenario(
    title,
    (fixture) => play(fixture, new PerishableData(fixture)),
    ({ cluster }) => cluster.settings.push(...perishableSettings),
  );
}

story(
  'nothing expires when the clock of the controller jumps, until all clocks do',
  async ({ cluster }, data) => {
    await data.create();
    assert.equal(cluster.controller, 1);
    cluster.machine(1).clock.skewMs = monthMs;
    assert.deepEqual((await data.afterSweeps()).expired, []);
    for (const { clock } of cluster.machines) clock.skewMs = monthMs;
    assert.deepEqual((await data.afterSweeps()).alive, []);
  },
);

story(
  'with caudal.health.enable=false, everything expires by one clock',
  async ({ cluster, admin }, data) => {
    await data.create();
    cluster.machine(1).clock.skewMs = monthMs;
    await admin.set('broker', 'caudal.health.enable', 'false');
    assert.deepEqual((await data.afterSweeps()).alive, []);
  },
);

story(
  'nothing expires when two brokers start, and one of their clocks is ahead',
  async ({ cluster }, data) => {
    await data.create();
    cluster.kill(1, 2, 3);
    cluster.machine(1).clock.skewMs = monthMs;
    await cluster.start([1, 2]);
    assert.deepEqual((await data.afterSweeps()).expired, []);
    await cluster.start([3]);
    assert.deepEqual((await data.afterSweeps()).expired, []);
  },
);

story(
  'a broker whose clock is behind takes writes, and dates nothing too early',
  async ({ cluster }, data) => {
    cluster.kill(1, 2, 3);
    cluster.machine(1).clock.skewMs = -monthMs;
    await cluster.start([1, 2, 3]);
    await data.create();
    cluster.machine(1).clock.skewMs = 0;
    assert.deepEqual((await data.afterSweeps()).expired, []);
  },
);

scenario('kept records have their whole period, although each start has a wrong clock', async (actors) => {
  const { cluster } = actors;
  await withShortReplica(actors);
  await electOther(actors);
  cluster.machine(1).clock.skewMs = -monthMs;
  // The broker hears no verdict until it has cut its log, as if its first heartbeats were slow.
  const onOpened = ({ clock, storage }: Broker): void => {
    const accept = clock.accept.bind(clock);
    clock.accept = (...answer) => (storage.store.kept.isEmpty ? undefined : accept(...answer));
  };
  await startBroker(cluster.machine(1), { settings: [...memberSettings(1), ...cluster.settings], onOpened });
  await cluster.world.sleep(5_000);
  cluster.kill(1);
  cluster.machine(1).clock.skewMs = monthMs;
  await cluster.start([1]);
  await cluster.world.sleep(5_000);
  const { kept } = cluster.broker(1).storage.store;
  assert.equal(kept.list().length, 1);
  for (const { clock } of cluster.machines) clock.skewMs = monthMs;
  await cluster.until(() => kept.isEmpty);
});

const withFrequentChecks = scenarioWith('log.retention.check.interval.ms=200');

withFrequentChecks(
  'the time of a file that a late clock has written expires no record',
  async ({ cluster, client }) => {
    await cluster.create(orders, [2], { 'retention.ms': '600000', 'segment.ms': '100' });
    cluster.machine(2).clock.skewMs = -1_800_000;
    for (const offset of [0, 1]) {
      assert.equal(await client.write(2, 'value', { timestamp: cluster.machine(1).clock.wall() }), offset);
      await cluster.world.sleep(200);
    }
    await cluster.stop(2);
    await cluster.start([2]);
    await cluster.world.sleep(5_000);
    assert.equal(cluster.log(2).logStartOffset, 0);
  },
);

scenario('a nearly full disk gives up kept records while two clocks disagree', async (actors) => {
  const { cluster } = actors;
  await withShortReplica(actors);
  await electOther(actors);
  await cluster.start([1]);
  await cluster.until(() => !cluster.broker(1).storage.store.kept.isEmpty);
  cluster.kill(1, 2, 3);
  const { clock, disk } = cluster.machine(1);
  clock.skewMs = monthMs;
  await cluster.start([1, 2]);
  await cluster.world.sleep(5_000);
  const { kept } = cluster.broker(1).storage.store;
  assert.equal(kept.isEmpty, false);
  disk.capacityBytes = Math.ceil(disk.usedBytes * 1.01);
  await cluster.until(() => kept.isEmpty);
});

withFrequentChecks('retention by size goes on while two clocks disagree', async ({ cluster, client }) => {
  await cluster.create(orders, [2], { 'retention.bytes': '1' });
  cluster.kill(1, 2, 3);
  cluster.machine(1).clock.skewMs = -monthMs;
  await cluster.start([1, 2]);
  for (const value of ['first', 'second']) {
    await cluster.world.sleep(1_000);
    await client.write(2, value);
  }
  await cluster.until(() => cluster.log(2).logStartOffset > 0);
});

tieredScenario(
  'kept objects outlast a wrong clock of the controller and of their leader, until all clocks jump',
  async (fixture) => {
    const { cluster } = fixture;
    await cluster.create(orders, [2, 3], { ...oneInSync, 'retention.ms': '-1' });
    await fixture.write(1);
    await loseTail(fixture, [2], () => fixture.write(1));
    const afterJumpOf = async (ids: readonly number[]): Promise<void> => {
      for (const id of ids) cluster.machine(id).clock.skewMs = monthMs;
      await fixture.sleep(3_000);
      for (let count = 0; count < 4; count++) await takePoint(fixture);
    };
    for (const id of new Set([cluster.controller!, 3])) {
      await afterJumpOf([id]);
      await listed(fixture, 'broker 2', 'bucket');
      cluster.machine(id).clock.skewMs = 0;
      await fixture.sleep(3_000);
    }
    await afterJumpOf([1, 2, 3]);
    await listed(fixture);
  },
  withoutWait,
);
