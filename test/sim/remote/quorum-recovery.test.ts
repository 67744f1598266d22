// A recovered quorum has forgotten the last elections. It must not use the leader epochs and producer ids of that time again.

import assert from 'node:assert/strict';
import { mock } from 'node:test';
import { LineageGate } from '../../../broker/host/metadata/lineage-gate.ts';
import { makeOnlyVoter, readQuorum } from '../../../broker/host/raft/quorum-recovery.ts';
import { orders } from '../scenario/scripted-cluster.ts';
import { exported } from './invalid-fixture.ts';
import { peersOf, takePoint } from './restore-fixture.ts';
import { scenario, tiered, type TieredFixture } from './tiered-fixture.ts';

/** Follows the runbook, with broker 1 as the only voter. */
async function recoverFirst({ cluster, bucket }: TieredFixture, others = [2, 3]): Promise<void> {
  const options = { ...cluster.machine(1).ports, logDirectory: '/data' };
  await makeOnlyVoter(readQuorum(options).voters.voters.find(({ id }) => id === 1)!, options);
  for (const key of bucket.keys()) if (key.includes('/points/term-')) bucket.objects.delete(key);
  await cluster.start([1]);
  await cluster.start(others);
}

/** Brokers of release 0.3.0 send no stamp, so they join although they know forgotten changes. */
async function recoverWithOlderRelease(fixture: TieredFixture): Promise<void> {
  const refusal = mock.method(LineageGate.prototype, 'refusal', () => undefined);
  await recoverFirst(fixture).finally(() => refusal.mock.restore());
}

for (const restarts of [1, 3])
  scenario(`a recovered quorum uses no leader epoch of ${restarts} forgotten restarts`, async (fixture) => {
    const { admin, cluster } = fixture;
    await cluster.create(orders, [1, 2], { ...tiered, 'min.insync.replicas': '1' });
    await fixture.writeObjects(1, 1, 2);
    await cluster.untilWhole();
    cluster.kill(1);
    await fixture.untilLeads(2);
    for (let left = restarts; left > 0; left--) {
      cluster.kill(2);
      await cluster.start([2]);
      await fixture.untilLeads(2);
    }
    await fixture.writeObjects(1, 2);
    const forgotten = fixture.values.splice(2);
    cluster.erase(2, 3);
    await recoverFirst(fixture);
    await cluster.until(() => cluster.partition().leader !== 2);
    if (fixture.leader !== 1) await admin.client.retry(() => admin.elect('unclean'));
    await fixture.untilLeads(1);
    await fixture.writeObjects(1, 1);
    const found = [...(await fixture.read()), ...(await exported(fixture))];
    assert.deepEqual(
      found.toSorted(),
      [...new Set([...fixture.values.filter(Boolean), ...forgotten])].toSorted(),
    );
  });

scenario('a recovered quorum gives no producer the id of a forgotten one', async (fixture) => {
  const { cluster } = fixture;
  await cluster.create(orders, [3], { 'min.insync.replicas': '1' });
  await cluster.untilWhole();
  cluster.kill(1);
  await fixture.sleep(20_000);
  await cluster.client.produce(orders, ['before']);
  cluster.erase(2);
  cluster.kill(3);
  await recoverWithOlderRelease(fixture);
  await fixture.untilLeads(3);
  await cluster.client.produce(orders, ['after']);
  assert.deepEqual(await fixture.read(), ['before', 'after']);
});

scenario(
  'a recovered quorum uses no leader epoch and no producer id of a forgotten reboot',
  async (fixture) => {
    const { cluster } = fixture;
    await cluster.create(orders, [3], { 'min.insync.replicas': '1' });
    await takePoint(fixture);
    await cluster.untilWhole();
    cluster.kill(1);
    cluster.cutPower(2, 3);
    await cluster.start([2, 3]);
    await fixture.untilLeads(3);
    await cluster.client.produce(orders, ['before']);
    const forgotten = cluster.partition().leaderEpoch;
    cluster.erase(2);
    cluster.kill(3);
    await recoverWithOlderRelease(fixture);
    await fixture.untilLeads(3);
    await cluster.client.produce(orders, ['after']);
    assert.deepEqual(await fixture.read(), ['before', 'after']);
    assert.ok(cluster.partition().leaderEpoch > forgotten + 100, 'the forgotten epochs are far below');
  },
);

for (const points of ['with', 'without'])
  scenario(
    `a broker that returns keeps the log of a forgotten move, ${points} restore points`,
    async (fixture) => {
      const { admin, cluster } = fixture;
      await cluster.create(orders, [2], { 'min.insync.replicas': '1' });
      await fixture.write(1);
      if (points === 'with') await takePoint(fixture);
      cluster.kill(1);
      await fixture.sleep(20_000);
      await admin.move([3]);
      await fixture.untilLeads(3);
      await fixture.write(1);
      cluster.erase(2);
      cluster.kill(3);
      await recoverWithOlderRelease(fixture);
      await fixture.sleep(20_000);
      await cluster.stop(3);
      await cluster.start([3]);
      await fixture.sleep(120_000);
      assert.deepEqual(cluster.partition(orders, 3), cluster.partition(orders, 1));
      assert.deepEqual(
        cluster.folders(3).filter((name) => name.startsWith(orders)),
        [`${orders}-0`],
      );
    },
  );

scenario(
  'lost voters that return with forgotten changes are refused, and keep their records',
  async (fixture) => {
    const { cluster, client } = fixture;
    await cluster.create(orders, [1, 2, 3], { 'min.insync.replicas': '1' });
    await client.write(1, 'shared');
    cluster.kill(1);
    await fixture.untilLeads(2);
    await client.write(2, 'forgotten');
    cluster.kill(2, 3);
    await recoverFirst(fixture);
    await fixture.sleep(20_000);
    assert.equal(await client.write(1, 'new'), 1);
    assert.deepEqual(await cluster.values(2), ['shared', 'forgotten']);
    assert.deepEqual(cluster.partition(orders, 1).isr, [1]);
    assert.match(cluster.warnings.join('\n'), /^[23]: .*from before a recovery of the quorum/m);
  },
);

scenario('a remaining broker that has missed two recoveries joins with its records', async (fixture) => {
  const { cluster, client } = fixture;
  await cluster.create(orders, [3], { 'min.insync.replicas': '1' });
  await client.write(3, 'only here');
  cluster.kill(1, 3);
  cluster.erase(2);
  await recoverFirst(fixture, []);
  cluster.kill(1);
  await recoverFirst(fixture);
  await fixture.untilLeads(3);
  assert.deepEqual(await fixture.read(), ['only here']);
  await cluster.until(() => cluster.voters.length === 3);
  assert.doesNotMatch(cluster.warnings.join('\n'), /from before/);
});

const onlyBroker = ['process.roles=broker', 'listeners=PLAINTEXT://10.0.0.4:9092'];

scenario('a lagging observer that runs through a recovery joins with its records', async (fixture) => {
  const { cluster, client } = fixture;
  await cluster.startWith(4, onlyBroker);
  await cluster.create(orders, [4], { 'min.insync.replicas': '1' });
  await client.write(4, 'only here');
  cluster.cut(4, 1, 2, 3);
  await cluster.until(() => cluster.isFenced(4));
  cluster.kill(1);
  cluster.erase(2, 3);
  cluster.heal();
  await recoverFirst(fixture);
  await fixture.untilLeads(4);
  assert.deepEqual(await fixture.read(), ['only here']);
  assert.doesNotMatch(cluster.warnings.join('\n'), /from before/);
});

scenario('an observer that knows more than the last voter recovers as a controller', async (fixture) => {
  const { cluster, client } = fixture;
  await cluster.startWith(4, onlyBroker);
  await cluster.create(orders, [4, 1], { 'min.insync.replicas': '1' });
  await cluster.stop(1);
  await cluster.create('later', [4]);
  await client.write(4, 'only here');
  const { self } = cluster.broker(4).quorum!.node;
  cluster.kill(4);
  cluster.erase(2, 3);
  await makeOnlyVoter(self, { ...cluster.machine(4).ports, logDirectory: '/data' });
  for (const id of [4, 1, 2, 3]) await cluster.startWith(id, [peersOf(1, 2, 3, 4)]);
  await cluster.untilWhole();
  assert.deepEqual(await cluster.values(1), ['only here']);
  assert.doesNotMatch(cluster.warnings.join('\n'), /from before/);
});
