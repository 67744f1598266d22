/** The reset marker of a failover: what it does to producers and transactions, and that every replica derives the same from it. */
import assert from 'node:assert/strict';
import {
  forwardedProducerId,
  resetProducerId,
} from '../../../../broker/core/partition/producer-id-ranges.ts';
import { resetLog } from '../../../../broker/features/mirror/leader/log-reset.ts';
import { orders } from '../../scenario/scripted-cluster.ts';
import type { MirrorSide } from '../mirror-side.ts';
import { mirrorStory } from '../two-clusters.ts';
import { simProducer } from '../../transactions/sim-producer.ts';
import { failOver, producersOn, startCopy, untilCopied, writeAs } from './steps.ts';

const resetOf = (side: MirrorSide, id: number) =>
  resetLog(side.broker(id).replicas, side.replica(id).leader!);

mirrorStory('a failover forgets the copied producers, and knows the forwarded ones', async (clusters) => {
  const { source, target } = clusters;
  await source.create(orders, 1);
  await writeAs(source, 7, 0);
  await writeAs(source, forwardedProducerId(8), 0);
  await startCopy(clusters);
  assert.equal(await failOver(clusters), 2);
  const expected = [`${resetProducerId}@2`, '8@1'];
  assert.deepEqual(producersOn(target, 1), expected);

  // The first start replays the write-ahead log. The second one loads a snapshot.
  target.cutPower(1);
  await target.start([1]);
  assert.deepEqual(producersOn(target, 1), expected);
  await target.stop(1);
  await target.start([1]);
  await target.eventually('the broker leads', () => target.leader() !== undefined);
  assert.equal(await writeAs(target, 8, 0), 1, 'the retry of a forwarded write is a duplicate');
  assert.equal(await writeAs(target, 7, 0), 3, 'a producer with a copied id is a new one');
});

mirrorStory(
  'a failover aborts the open transactions, and names them again after a restart',
  async (clusters) => {
    const { source, target } = clusters;
    await source.create(orders, 1);
    const open = [];
    for (const transactionalId of ['one', 'two']) {
      const producer = simProducer(source.cluster, transactionalId);
      const identity = await producer.init({ timeoutMs: 600_000 });
      await producer.produce(identity, { topic: orders, value: 'open' });
      open.push({ producerId: identity.producerId, firstOffset: open.length });
    }
    await source.client.produce(orders, ['plain']);
    await startCopy(clusters);
    assert.equal(target.replica(1).lastStableOffset, 0);
    assert.equal(await failOver(clusters), 3);
    assert.equal(target.replica(1).lastStableOffset, 6);

    target.cutPower(1);
    await target.start([1]);
    await target.eventually('the broker leads', () => target.leader() !== undefined);
    assert.deepEqual(await resetOf(target, 1), { offset: 3, aborted: open });
    assert.equal(await target.raw.write(1, 'local'), 6);
    assert.deepEqual(
      (await target.raw.served(1)).map(([, value]) => value),
      ['plain', 'local'],
    );
  },
);

mirrorStory('a log that ends with the reset marker of its source gets its own one', async (clusters) => {
  const { source, target } = clusters;
  await source.create(orders, 1);
  await writeAs(source, forwardedProducerId(8), 0);
  await resetOf(source, 1);
  await startCopy(clusters);
  assert.deepEqual(producersOn(target, 1), producersOn(source, 1));
  assert.equal(await failOver(clusters), 2);
  assert.deepEqual(producersOn(target, 1), [`${resetProducerId}@2`]);
});

mirrorStory(
  'a cluster with a mirror gives no producer an id that its source may have used',
  async (clusters) => {
    const { source, target } = clusters;
    const newId = async (side: MirrorSide): Promise<number> => (await side.raw.at(1).producerId()).producerId;
    assert.equal(await newId(target), await newId(source));
    await source.create(orders, 1);
    await startCopy(clusters);
    const id = await newId(target);
    assert.ok(id > 2 ** 32 && id < 3 * 2 ** 32, `${id} is among the high ids`);
    assert.equal(await newId(target), id + 1);
  },
);

mirrorStory(
  'a replica that copies a compacted log derives the producers of its leader',
  async (clusters) => {
    const { source, target, world } = clusters;
    await source.create(orders, 1, {
      'cleanup.policy': 'compact',
      'delete.retention.ms': '1000',
      'segment.ms': '1000',
      'min.cleanable.dirty.ratio': '0',
    });
    await writeAs(source, 7, 0, 'kept');
    await writeAs(source, forwardedProducerId(8), 0, 'replaced');
    await startCopy(clusters);
    await failOver(clusters);
    // A needless marker gets its deletion time in one cleaning, and is removed in a later one.
    for (let round = 0; round < 5; round++) {
      await world.sleep(2_000);
      await target.raw.write(target.partition().leader, 'replaced');
    }
    const { leader, replicas } = target.partition();
    assert.ok(target.log(leader).cleanedOffset > 4);
    const follower = replicas.find((id) => id !== leader)!;
    await target.admin.move(replicas.filter((id) => id !== follower));
    await target.admin.move([leader, follower]);
    await target.eventually('the new replica has all records', () => target.log(follower).logEndOffset === 8);
    assert.deepEqual(producersOn(target, follower), [`${resetProducerId}@2`, '8@1']);
  },
  { target: { brokers: 3, settings: ['log.cleaner.backoff.ms=500', 'default.replication.factor=3'] } },
);

mirrorStory(
  'a leader that has lost the reset marker in an unclean election writes it again, at the same offset',
  async (clusters) => {
    const { source, target } = clusters;
    await source.create(orders, 1);
    await writeAs(source, 7, 0);
    await startCopy(clusters);
    await target.admin.move([2, 3]);
    await target.stop(3);
    await source.client.produce(orders, ['lost', 'lost too']);
    await untilCopied(clusters);
    assert.equal(await failOver(clusters), 3);

    target.kill(2);
    await target.start([3]);
    await target.eventually('the partition is offline', () => target.partition().leader < 0);
    if (target.partition().leader < 0) await target.admin.elect('unclean');
    await target.eventually('broker 3 leads', () => target.leader() !== undefined);
    assert.deepEqual(producersOn(target, 3), [`${resetProducerId}@3`]);
    assert.equal(await writeAs(target, 7, 0), 4);
  },
  { target: { brokers: 3, settings: ['min.insync.replicas=1'] } },
);

mirrorStory(
  'a leader that began after the reset marker does not write another one',
  async (clusters) => {
    const { source, target } = clusters;
    await source.create(orders, 1);
    await writeAs(source, 7, 0);
    await startCopy(clusters);
    await target.admin.move([1]);
    await failOver(clusters);
    assert.equal(await writeAs(target, 9, 0), 2);
    await target
      .broker(1)
      .replicas.store.deleteRecordsBefore(
        target.replica(1).stored,
        target.log(1).producers.get(9)!.batches[0]!.baseOffset,
        'delete-records',
      );
    await target.admin.move([2]);
    assert.equal(target.log(2).producers.reset, undefined);
    assert.equal(await writeAs(target, 9, 0), 2);
    assert.equal(await writeAs(target, 9, 1), 3);
  },
  { target: { brokers: 3 } },
);

mirrorStory(
  'a deposed leader that truncates its reset marker gets the copied producers back',
  async (clusters) => {
    const { source, target } = clusters;
    await source.create(orders, 1);
    await writeAs(source, 7, 0);
    await startCopy(clusters);
    await target.admin.move([2, 1, 3]);
    await target.untilWhole();
    target.cut(2, 1, 3);
    const uncommitted = resetOf(target, 2);
    assert.deepEqual(producersOn(target, 2), [`${resetProducerId}@1`]);
    await target.eventually(
      'another broker leads',
      () => ![2, -1].includes(target.partition(orders, 1).leader),
    );
    await source.raw.write(1, 'later');
    await target.eventually('the new leader copies', () => target.log(1).logEndOffset === 2);
    target.heal();
    assert.equal(typeof (await uncommitted), 'number');
    await target.untilWhole();
    assert.deepEqual(producersOn(target, 2), ['7@0']);
  },
  { target: { brokers: 3 } },
);
