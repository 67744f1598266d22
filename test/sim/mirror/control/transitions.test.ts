/** Promotions and failovers, also while brokers and the active controller fail. All times are simulated. */
import assert from 'node:assert/strict';
import { deleteTopics } from '../../../../client/admin/admin.ts';
import { isWritable } from '../../../../broker/core/metadata/feature-records/topic-mirror.ts';
import {
  createPartitionsApi,
  createPartitionsRequest,
} from '../../../../common/protocol/generated/create-partitions.ts';
import { orders } from '../../scenario/scripted-cluster.ts';
import { mirrorStory, type TwoClusters } from '../two-clusters.ts';
import { simProducer } from '../../transactions/sim-producer.ts';
import { Steering } from './steering.ts';

const threeBrokers = { target: { brokers: 3, settings: ['default.replication.factor=3'] } } as const;

/** Returns when the mirror has copied the record `a` of `orders`. */
async function mirrored(
  clusters: TwoClusters,
  partitions = 1,
  configs?: Record<string, string>,
): Promise<Steering> {
  const mirror = new Steering(clusters);
  await clusters.source.create(orders, partitions);
  await clusters.source.client.produce(orders, ['a']);
  await mirror.create(configs);
  await mirror.untilPromotable();
  return mirror;
}

mirrorStory(
  'a promotion holds writes for less than 2 s, and ends the copy of new topics',
  async (clusters) => {
    const { source, target, world } = clusters;
    const mirror = await mirrored(clusters, 6);
    const beganMs = target.nowMs;
    assert.deepEqual((await mirror.do('promote')).topics, [orders]);
    await target.client.produce(orders, ['b']);
    await mirror.untilPhase('promoted');
    assert.ok(target.nowMs - beganMs < 2_000, `the promotion took ${target.nowMs - beganMs} ms`);
    assert.deepEqual(await target.client.read(orders), ['a', 'b']);
    await source.client.produce('new', ['x']);
    await world.sleep(20_000);
    assert.deepEqual([mirror.phase('new'), (await mirror.describe()).state], [undefined, 'promoted']);
  },
  threeBrokers,
);

mirrorStory('a promotion includes a partition that the source cluster has just got', async (clusters) => {
  const { source, target } = clusters;
  const mirror = await mirrored(clusters, 1, { 'caudal.sync.interval.ms': '600000' });
  const topics = [{ name: orders, count: 2, assignments: null }];
  await source.cluster.askAdmin(createPartitionsApi, createPartitionsRequest({ topics }));
  await source.eventually('the new partition has a leader', () => source.leader(orders, 1) !== undefined);
  assert.equal(await source.raw.write(1, 'late', { partition: 1 }), 0);
  await mirror.do('promote');
  await mirror.untilPhase('promoted');
  assert.deepEqual(await target.values(1, 1), ['late']);
});

mirrorStory(
  'a promotion is abandoned when the source cluster stops answering, and can be repeated',
  async (clusters) => {
    const { source, target } = clusters;
    const mirror = await mirrored(clusters);
    clusters.cutLink();
    await mirror.do('promote');
    const beganMs = target.nowMs;
    await source.client.produce(orders, ['b']);
    await mirror.untilPhase('copying');
    assert.ok(target.nowMs - beganMs < 11_000);
    assert.match((await mirror.describe()).topics[0]!.promotionProblem ?? '', /did not end within 10 s/);
    clusters.restoreLink();
    await mirror.untilPromotable();
    await mirror.do('promote');
    await mirror.untilPhase('promoted');
    assert.deepEqual(await target.client.read(orders), ['a', 'b']);
  },
);

for (const [action, phase, end] of [
  ['promote', 'holding', 'promoted'],
  ['promote', 'promoting', 'promoted'],
  ['stop', 'stopping', 'stopped'],
] as const)
  mirrorStory(
    `the next active controller goes on with the phase ${phase}`,
    async (clusters) => {
      const { target } = clusters;
      const mirror = await mirrored(clusters, 3);
      const crash = target.until(() => mirror.phase() === phase).then(() => target.kill(target.controller));
      await Promise.all([crash, mirror.do(action)]);
      // The partitions of the dead broker may get their leaders later than a promotion waits.
      await target.eventually(
        'the transition has ended',
        () => mirror.phase() === end || mirror.phase() === 'copying',
      );
      if (phase === 'holding') {
        if (mirror.phase() === 'copying') await mirror.untilPromotable();
        await mirror.do(action);
      }
      await mirror.untilPhase(end);
      await target.client.produce(orders, ['b']);
      assert.deepEqual(await target.client.read(orders), ['a', 'b']);
    },
    threeBrokers,
  );

mirrorStory(
  'stop needs no source cluster, and the description keeps the transactions that it has aborted',
  async (clusters) => {
    const { source, target } = clusters;
    const mirror = await mirrored(clusters);
    const producer = simProducer(source.cluster, 'app');
    const identity = await producer.init({ timeoutMs: 600_000 });
    await producer.produce(identity, { topic: orders, value: 'torn' });
    await mirror.untilDescribed(
      'the transaction blocks',
      ({ topics }) => topics[0]!.blockers[0]?.cause === 'open-transaction',
    );
    assert.match(
      await mirror.refusal('promote'),
      /^POLICY_VIOLATION.*orders: Partition 0: A transaction is open/,
    );
    const plan = await mirror.do('stop', { validateOnly: true });
    assert.deepEqual(
      [plan.warnings.map(({ cause }) => cause), mirror.phase()],
      [['open-transaction'], 'copying'],
    );
    source.kill(1);
    await mirror.do('stop');
    await mirror.untilPhase('stopped');
    await target.stop(1);
    await target.start([1]);
    assert.deepEqual((await mirror.describe()).abortedTransactions, [
      { topic: orders, partition: 0, producerId: identity.producerId, firstOffset: 1 },
    ]);
  },
);

mirrorStory(
  'a broker that does not answer, and its partitions without a leader, do not delay the failover of the others',
  async (clusters) => {
    const { target } = clusters;
    const mirror = await mirrored(clusters, 3);
    for (const [index, id] of [1, 2, 3].entries()) await target.admin.beginMove([id], orders, index);
    await target.eventually('each broker has one partition', () =>
      target.partitions().every(({ replicas }) => replicas.length === 1),
    );
    target.cut(3, 1, 2);
    const beganMs = target.nowMs;
    await mirror.do('stop');
    const writable = (): string =>
      [0, 1, 2].map((index) => isWritable(target.image.topics.visibleByName.get(orders)!, index)).join();
    await target.eventually('two partitions take writes', () => writable() === 'true,true,false');
    assert.ok(target.nowMs - beganMs < 2_000, `the failover took ${target.nowMs - beganMs} ms`);
    await mirror.untilDescribed('the cause is named', ({ problems }) =>
      problems.some(({ cause }) => cause === 'no-leader'),
    );
    assert.equal((await mirror.describe()).state, 'stopping');
    target.heal();
    await mirror.untilPhase('stopped');
  },
  threeBrokers,
);

mirrorStory('stop of 1,000 partitions is one decision, and takes less than 5 s', async (clusters) => {
  const { source, target } = clusters;
  const mirror = new Steering(clusters);
  const names = Array.from({ length: 20 }, (_, index) => `t${index}`);
  for (const name of names) await source.create(name, 50);
  await mirror.create();
  await target.eventually('all topics exist', () =>
    names.every((name) => target.leader(name, 49) !== undefined),
  );
  source.kill(1);
  const stopping = target.history(1, ({ topics }) =>
    String(names.filter((name) => topics.visibleByName.get(name)!.mirror!.phase !== 'copying').length),
  );
  const beganMs = target.nowMs;
  await mirror.do('stop');
  await target.eventually('all topics are stopped', () =>
    names.every((name) => mirror.phase(name) === 'stopped'),
  );
  assert.ok(target.nowMs - beganMs < 5_000, `the failover took ${target.nowMs - beganMs} ms`);
  assert.deepEqual(stopping, ['0', '20']);
});

mirrorStory('a topic that a person has stopped and deleted is not mirrored again', async (clusters) => {
  const { source, target, world } = clusters;
  await source.client.produce('other', ['x']);
  const mirror = await mirrored(clusters);
  await mirror.do('stop', { topics: [orders] });
  await deleteTopics(target.cluster, [orders]);
  await world.sleep(20_000);
  assert.deepEqual([mirror.phase(), mirror.phase('other')], [undefined, 'copying']);
  await mirror.do('start', { topics: [orders] });
  await mirror.untilPhase('copying');
  await mirror.untilPromotable();
  assert.deepEqual(await target.client.read(orders), ['a']);
});
