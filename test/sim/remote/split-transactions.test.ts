/** A loss removes the marker of a transaction, but not its first records. The export then has the whole transaction. */
import assert from 'node:assert/strict';
import { listKept } from '../../../client/kept/kept-list.ts';
import { produceKept } from '../../../client/kept/kept-produce.ts';
import { orders } from '../scenario/scripted-cluster.ts';
import { simProducer } from '../transactions/sim-producer.ts';
import { startLeaderless } from './election-fixture.ts';
import { exported as exportedOffline } from './invalid-fixture.ts';
import { exported, listed, loseTail, oneInSync, readerOf, withoutWait } from './kept-fixture.ts';
import { loseAll, restore, served, takePoint } from './restore-fixture.ts';
import { scenario, tiered, type TieredFixture } from './tiered-fixture.ts';

/** A producer whose transactions follow each other. */
async function producerOf({ admin }: TieredFixture, id: string) {
  const producer = simProducer(admin.client, id);
  let identity = await producer.init({ timeoutMs: 600_000 });
  let sequence = 0;
  return {
    async write(value: string): Promise<void> {
      const record = { topic: orders, key: value, value, baseSequence: sequence++ };
      assert.equal(await producer.produce(identity, record), 'NONE');
    },
    async end(commits: boolean): Promise<void> {
      identity = await producer.end(identity, commits);
      sequence = 0;
    },
  };
}

for (const [outcome, commitsNext] of [
  ['aborted', false],
  ['committed again', true],
] as const)
  scenario(
    `the export has the first records of a transaction only if the log hides them: ${outcome}`,
    async (fixture) => {
      await fixture.cluster.create(orders, [2, 3], oneInSync);
      const payments = await producerOf(fixture, 'payments');
      await payments.write('earlier');
      await payments.end(true);
      await payments.write('first');
      await fixture.write(1);
      await takePoint(fixture);
      await loseTail(fixture, [2], async () => {
        await payments.write('last');
        await payments.end(true);
        await fixture.sleep(500);
      });
      await payments.write('next');
      await payments.end(commitsNext);
      await fixture.sleep(1_000);
      const entries = await listed(fixture, 'broker 2', 'bucket');
      const expected = commitsNext ? ['4 last'] : ['2 first', '4 last'];
      for (const places of [['disk'], ['bucket'], ['disk', 'bucket']]) {
        const chosen = entries.filter(({ place }) => places.includes(place));
        assert.deepEqual(await exported(fixture, chosen), expected, places.join());
      }
      await produceKept(readerOf(fixture), entries, ['committed']);
      const values = await served(fixture);
      assert.deepEqual(
        values.filter((value) => value === 'first' || value === 'last'),
        ['first', 'last'],
      );
    },
    withoutWait,
  );

scenario(
  'a restore that leaves out only the commit marker keeps the records of its transaction',
  async (fixture) => {
    await fixture.cluster.create(orders, [2, 3]);
    const payments = await producerOf(fixture, 'payments');
    const refunds = await producerOf(fixture, 'refunds');
    await payments.write('first');
    await takePoint(fixture);
    await refunds.write('refused');
    await payments.write('second');
    const { number } = await takePoint(fixture);
    await payments.end(true);
    await refunds.end(false);
    await fixture.sleep(500);
    await takePoint(fixture);
    const clusterId = fixture.bucket.keys()[0]!.split('/')[0]!;
    loseAll(fixture);
    await restore(fixture, [1, 2, 3], `caudal.remote.restore=${clusterId}@${number}`);
    assert.deepEqual(await served(fixture), []);
    assert.deepEqual(await exportedOffline(fixture), ['first', 'second']);
    const { entries } = await listKept(fixture.admin.client, { topic: orders });
    assert.deepEqual(await exported(fixture, entries), ['0 first', '2 second']);
  },
);

for (const commits of [true, false])
  scenario(
    `an elected replica ends a transaction as the newest object says: ${commits ? 'commit' : 'abort'}`,
    async (fixture) => {
      const { cluster, admin } = fixture;
      await cluster.create(orders, [2, 3], { ...tiered, ...oneInSync, 'local.retention.ms': '-2' });
      const payments = await producerOf(fixture, 'payments');
      const refunds = await producerOf(fixture, 'refunds');
      await payments.write('first');
      // This transaction stays open, so the object ends before the marker of the first one.
      await refunds.write('open');
      await cluster.stop(3);
      await payments.end(commits);
      await fixture.sleep(500);
      await takePoint(fixture);
      assert.equal(fixture.keys.length, 1);
      await cluster.stop(2);
      await startLeaderless(fixture, 3);
      await admin.client.retry(() => admin.elect('unclean'));
      await fixture.untilLeads(3);
      await cluster.start([2]);
      await cluster.untilWhole();
      await payments.write('second');
      await payments.end(!commits);
      await refunds.end(false);
      await fixture.sleep(1_000);
      assert.deepEqual(await served(fixture), [commits ? 'first' : 'second']);
    },
  );

for (const way of ['the bucket returns', 'a setting allows it'] as const)
  scenario(
    `an elected replica with an open transaction waits beyond its limit until ${way}`,
    async (fixture) => {
      const { cluster, admin, bucket } = fixture;
      await cluster.create(orders, [2, 3], { ...tiered, ...oneInSync, 'local.retention.ms': '-2' });
      const payments = await producerOf(fixture, 'payments');
      await payments.write('first');
      await cluster.stop(3);
      await payments.end(true);
      await fixture.sleep(500);
      await takePoint(fixture);
      await cluster.stop(2);
      bucket.refusal = 'unavailable';
      await startLeaderless(fixture, 3);
      await admin.client.retry(() => admin.elect('unclean'));
      await fixture.sleep(10_000);
      assert.equal(cluster.replica(3).leader === undefined, true);
      assert.equal(cluster.warnings.filter((line) => line.includes('open transaction')).length, 1);
      if (way === 'the bucket returns') bucket.heal();
      else await admin.set('broker', 'caudal.remote.election.open.transactions.enable', 'true');
      await fixture.untilLeads(3);
      if (way === 'the bucket returns') assert.deepEqual(await fixture.read(3), ['first']);
    },
    withoutWait,
  );
