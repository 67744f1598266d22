// A restore point is one cut: each transaction is whole or absent, with its offsets, and no later record is in it.

import assert from 'node:assert/strict';
import { readers } from '../scenario/scenario-client.ts';
import { orders } from '../scenario/scripted-cluster.ts';
import { simProducer } from '../transactions/sim-producer.ts';
import { beginPoint, isNewestCut, takeUncutPoint, withAnswers } from './cut/steps.ts';
import { exported } from './invalid-fixture.ts';
import { commit, committed, keysIn, loseAll, restore, served, takePoint } from './restore-fixture.ts';
import { scenario, tiered, type TieredFixture } from './tiered-fixture.ts';
import { briefRecordsOf, restoreOrders } from './topic-restore-fixture.ts';

const topics = [orders, 'payments', 'invoices'];

async function createTopics({ cluster }: TieredFixture, configs = {}): Promise<void> {
  for (const [at, topic] of topics.entries())
    await cluster.create(topic, [at + 1, ((at + 1) % 3) + 1], { ...configs, 'min.insync.replicas': '1' });
}

/** Transaction N writes N to each topic, and commits the offset N + 1. The result stops them, and resolves to the longest commit. */
async function startTransactions(fixture: TieredFixture, pauseMs = 0): Promise<() => Promise<number>> {
  const { admin, cluster } = fixture;
  await commit(fixture, 0);
  const producer = simProducer(admin.client, 'ledger');
  let identity = await producer.init({ timeoutMs: 600_000 });
  const state = { isStopped: false, longestMs: 0 };
  const running = (async () => {
    for (let count = 0; !state.isStopped; count++) {
      for (const topic of topics) await producer.produce(identity, { topic, value: String(count) });
      await producer.commitOffset(identity, { groupId: readers, topic: orders, offset: count + 1 });
      const beganMs = cluster.nowMs;
      identity = await producer.end(identity, true);
      state.longestMs = Math.max(state.longestMs, cluster.nowMs - beganMs);
      await fixture.sleep(pauseMs);
    }
  })();
  cluster.world.watch(running);
  await fixture.sleep(300);
  return async () => {
    state.isStopped = true;
    await running;
    return state.longestMs;
  };
}

async function assertWholeAfterRestore(fixture: TieredFixture): Promise<void> {
  loseAll(fixture);
  await restore(fixture);
  const length = (await committed(fixture))!;
  assert.ok(length > 0);
  const values = Array.from({ length }, (_, count) => String(count));
  for (const topic of topics) assert.deepEqual(await served(fixture, topic), values, topic);
}

for (const [kind, configs] of Object.entries({ plain: {}, tiered }))
  scenario(`transactions in ${kind} topics are whole or absent, with their offsets`, async (fixture) => {
    await createTopics(fixture, configs);
    const stop = await startTransactions(fixture, 20);
    fixture.bucket.latencyMs = 50;
    await takePoint(fixture);
    await fixture.sleep(300);
    assert.ok((await stop()) < 100);
    // Newer objects then have more of one topic than the point has of the offsets.
    if (kind === 'tiered') await fixture.untilRemote(1, 2);
    assert.ok(isNewestCut(fixture));
    await assertWholeAfterRestore(fixture);
  });

for (const slowAttempts of [1, Infinity])
  scenario(
    `a commit waits half a second at most, and then spoils the cut: ${slowAttempts} slow attempts`,
    async (fixture) => {
      await createTopics(fixture);
      const stop = await startTransactions(fixture, 200);
      await withAnswers(
        async (request, usual) => {
          const isLate = request.round < slowAttempts && request.notes.length === 1;
          if (isLate) await fixture.sleep(800);
          return usual(request);
        },
        () => takePoint(fixture),
      );
      const longestMs = await stop();
      assert.ok(longestMs > 200 && longestMs < 500, `${longestMs} ms`);
      assert.equal(isNewestCut(fixture), slowAttempts === 1);
      if (slowAttempts === 1) await assertWholeAfterRestore(fixture);
      else assert.match(fixture.cluster.warnings.join('\n'), /the restore point is not one cut/);
    },
  );

scenario('beside a frozen broker, the point is cut after the failover', async (fixture) => {
  const { cluster } = fixture;
  await createTopics(fixture);
  await (await startTransactions(fixture, 20))();
  await takePoint(fixture);
  const frozen = [1, 2, 3].find((id) => id !== cluster.controller)!;
  await fixture.admin.set('broker', 'caudal.remote.interval.ms', 1_000);
  const before = keysIn(fixture, 'points').at(-1);
  cluster.machine(frozen).pause();
  await cluster.until(() => keysIn(fixture, 'points').at(-1) !== before);
  assert.ok(cluster.isFenced(frozen) && isNewestCut(fixture));
});

scenario(
  'with brokers that know no cut, a point is written at once, and its restore warns',
  async (fixture) => {
    const { cluster } = fixture;
    await createTopics(fixture);
    await fixture.write(2);
    await takeUncutPoint(fixture);
    assert.equal(
      cluster.warnings.filter((line) => line.includes('the restore point is not one cut')).length,
      1,
    );
    assert.equal((await restoreOrders(fixture, { as: 'copy' })).isCut, false);
    loseAll(fixture);
    await restore(fixture);
    assert.deepEqual(await served(fixture), fixture.values);
    assert.match(cluster.warnings.join('\n'), /not one cut, so it can have parts of transactions/);
    assert.equal(cluster.broker(1).bucketStatus().restoredFrom?.isCut, false);
  },
);

scenario('a leader that changes before its save makes the controller cut again', async (fixture) => {
  await createTopics(fixture);
  await fixture.write(1);
  const { cluster } = fixture;
  const finish = await beginPoint(fixture);
  const moved = [1, 2, 3].find((id) => id !== cluster.controller)!;
  await cluster.stop(moved);
  await cluster.start([moved]);
  await finish();
  assert.ok(isNewestCut(fixture));
});

scenario(
  'a transaction that commits after the cut stays aborted, although an object has it',
  async (fixture) => {
    const { cluster, admin } = fixture;
    await cluster.create(orders, [2, 3], tiered);
    await fixture.write(1);
    const producer = simProducer(admin.client, 'late');
    const identity = await producer.init({ timeoutMs: 600_000 });
    await producer.produce(identity, { topic: orders, value: 'open' });
    await fixture.write(1);
    const good = ['value-0', 'value-1'];
    const finish = await beginPoint(fixture);
    await producer.end(identity, true);
    await fixture.write(1);
    await fixture.sleep(4_000);
    assert.ok(fixture.keys.length > 0, 'objects reach beyond the cut before the save');
    await finish();
    await fixture.untilRemote(2, 3);
    assert.equal((await restoreOrders(fixture, { as: 'copy' })).isCut, true);
    assert.deepEqual(await briefRecordsOf(fixture, 'copy'), ['0 value-0', '2 value-1']);
    for (const origin of ['the point', 'a second restore']) {
      loseAll(fixture);
      await restore(fixture);
      assert.deepEqual(await served(fixture), good, origin);
      await fixture.untilRemote(...cluster.partition().replicas);
      assert.deepEqual(await fixture.read(), good, `objects after ${origin}`);
      if (origin === 'the point') assert.deepEqual(await exported(fixture), ['open', 'value-1', 'value-2']);
    }
  },
);

scenario(
  'compaction replaces no record of the cut before the save, and goes on afterwards',
  async (fixture) => {
    const { cluster, client, admin } = fixture;
    await cluster.create(orders, [3], { 'cleanup.policy': 'compact', 'max.compaction.lag.ms': '200' });
    await client.write(3, 'old', { key: 'price' });
    const producer = simProducer(admin.client, 'late');
    const identity = await producer.init({ timeoutMs: 600_000 });
    await producer.produce(identity, { topic: orders, key: 'price', value: 'open' });
    const finish = await beginPoint(fixture);
    await producer.end(identity, true);
    await client.write(3, 'new', { key: 'price' });
    await fixture.sleep(4_000);
    await finish();
    await cluster.until(() => cluster.log(3).cleanedOffset > 2);
    loseAll(fixture);
    await restore(fixture);
    assert.deepEqual(await served(fixture), ['old']);
  },
  ({ cluster }) => cluster.settings.push('log.cleaner.backoff.ms=200'),
);
