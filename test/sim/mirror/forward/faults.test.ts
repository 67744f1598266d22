/** Forwarded writes with five requests in flight lose no record, repeat none and keep their order, under each fault. */
import assert from 'node:assert/strict';
import { forwardedProducerId } from '../../../../broker/core/partition/producer-id-ranges.ts';
import { type BatchFields, batchOf, record } from '../../../support/wire/batch.ts';
import { orders } from '../../scenario/scripted-cluster.ts';
import { batchAt, ScriptedPartition } from '../copy/scripted-partition.ts';
import { mirrorStory, type TwoClusters } from '../two-clusters.ts';
import { Forwarding } from './forwarding.ts';

mirrorStory(
  'producers go on across a promotion without an error, also one without a producer id',
  async (clusters) => {
    const { source, target, world } = clusters;
    const forwarding = await Forwarding.begin(clusters, { partitions: 2 });
    // The source cluster's own producer has the id and the first sequence of a producer here.
    await source.raw.write(1, 'direct', { sequence: 0 });
    clusters.delayLink(30);
    await world.sleep(1_000);
    const producers = [{ producerId: 999_999 }, { partition: 1 }, { producerId: -1 }].map((one) =>
      forwarding.producer(one),
    );
    await forwarding.progress();
    await world.sleep(1_000);
    await forwarding.order('promote');
    await forwarding.untilPhase('promoted');
    const sourceEnd = source.leader()!.highWatermark;
    await forwarding.assertExact(target);
    assert.deepEqual(
      producers.flatMap(({ errors }) => errors),
      [],
    );
    assert.ok(target.leader()!.highWatermark > sourceEnd + 1);
    assert.equal(source.leader()!.highWatermark, sourceEnd);
  },
);

mirrorStory(
  'a cut link delays forwarded writes, and their retries create no duplicates',
  async (clusters) => {
    const { source, target, world } = clusters;
    const forwarding = await Forwarding.begin(clusters);
    const producer = forwarding.producer();
    forwarding.producer();
    for (const cutMs of [3_000, 40_000]) {
      await forwarding.progress();
      // Only the answers are lost, so the source cluster stores batches whose result is unknown here.
      world.network.cut(source.machine(1).address, target.machine(1).address);
      await world.sleep(cutMs);
      clusters.restoreLink();
    }
    await forwarding.assertExact(source, target);
    assert.ok(producer.errors.includes('NOT_ENOUGH_REPLICAS_AFTER_APPEND'));
    assert.ok(!producer.errors.includes('NOT_LEADER_OR_FOLLOWER'));
  },
);

mirrorStory(
  'forwarded writes follow the leader of the source cluster, and its errors send no producer to another broker',
  async (clusters) => {
    const { source, target } = clusters;
    const forwarding = await Forwarding.begin(clusters);
    const producer = forwarding.producer();
    await forwarding.progress();
    const first = source.partition().leader;
    await source.stop(first);
    await forwarding.progress();
    await source.start([first]);
    await source.untilWhole();
    forwarding.producer();
    await source.admin.elect('preferred');
    await forwarding.progress();
    source.cutPower(source.partition().leader);
    await forwarding.assertExact(source, target);
    assert.ok(producer.errors.length > 0 && !producer.errors.includes('NOT_LEADER_OR_FOLLOWER'));
  },
  { source: { brokers: 3 } },
);

mirrorStory(
  'a new leader here continues the forwarded writes, also in the middle of a promotion',
  async (clusters) => {
    const { source, target } = clusters;
    const forwarding = await Forwarding.begin(clusters);
    clusters.delayLink(30);
    forwarding.producer({ pauseMs: 50 });
    await forwarding.progress();
    const first = target.partition().leader;
    target.cutPower(first);
    await forwarding.progress();
    await target.start([first]);
    await target.untilWhole();
    await forwarding.untilPromotable();
    const promoted = forwarding.order('promote');
    await target.until(() => forwarding.phase === 'promoting');
    target.cutPower(target.partition().leader);
    await promoted;
    await forwarding.untilPhase('promoted');
    await forwarding.assertExact(target);
    assert.ok(source.leader()!.highWatermark < target.leader()!.highWatermark);
  },
  { target: { brokers: 3, settings: ['default.replication.factor=3'] } },
);

mirrorStory(
  'a failover loses no acknowledged write, and acknowledges none at an offset that it has reused',
  async (clusters) => {
    const { source, target, world } = clusters;
    const forwarding = await Forwarding.begin(clusters);
    forwarding.producer();
    forwarding.producer();
    await forwarding.progress();
    // The source cluster still answers writes, but the copy no longer gets their records.
    await forwarding.order('alter', { 'caudal.rate.bytes': '1024' });
    await target.until(() => source.leader()!.highWatermark >= target.leader()!.stored.log.logEndOffset + 10);
    await world.sleep(20);
    await forwarding.order('stop');
    await forwarding.untilPhase('stopped');
    const { resetOffset } = target.image.topics.visibleByName.get(orders)!.mirror!.partitions[0]!;
    assert.ok(
      resetOffset < source.leader()!.highWatermark,
      'the source cluster has writes that were not copied',
    );
    await forwarding.assertExact(target);
  },
);

mirrorStory('a retry after the promotion gets the offset of its forwarded attempt', async (clusters) => {
  const forwarding = await Forwarding.begin(clusters);
  const batch = (baseSequence: number): Uint8Array =>
    forwarding.batch(`${baseSequence}`, { producerId: 7, producerEpoch: 0, baseSequence });
  assert.equal(await forwarding.write(batch(0)), 'offset 0');
  assert.equal(await forwarding.write(batch(1)), 'offset 1');
  await clusters.world.sleep(2_000);
  await forwarding.order('promote');
  assert.equal(await forwarding.write(batch(1)), 'offset 1');
  assert.match(await forwarding.write(batch(3)), /^OUT_OF_ORDER_SEQUENCE_NUMBER/);
  assert.equal(await forwarding.write(batch(2)), 'offset 3');
  assert.deepEqual(await clusters.target.client.read(orders), ['0', '1', '2']);
});

mirrorStory('a slow link carries many batches in each round trip', async (clusters) => {
  const { source, target, world } = clusters;
  const forwarding = await Forwarding.begin(clusters, { partitions: 4 });
  clusters.delayLink(100);
  const producers = Array.from({ length: 8 }, (_, index) =>
    forwarding.producer({ partition: index % 4, pauseMs: 1 }),
  );
  await forwarding.progress();
  const count = (): number => producers.reduce((sum, { offsets }) => sum + offsets.length, 0);
  const before = count();
  await world.sleep(2_000);
  // 40 batches can be in flight. Each needs one round trip to the source cluster, and up to one more for its copy.
  assert.ok(count() - before >= 160, `${count() - before} batches in ten round trips`);
  await forwarding.assertExact(source, target);
});

mirrorStory('a promotion waits for a write in flight, and copies it', async (clusters) => {
  const { source, target, world } = clusters;
  const forwarding = await Forwarding.begin(clusters);
  assert.equal(await forwarding.write(forwarding.batch('a')), 'offset 0');
  await target.raw.keepConnection(1);
  assert.equal(await forwarding.write(forwarding.batch('b')), 'offset 1');
  await world.sleep(2_000);
  // Only this write is slow, because the link is fast again for the promotion.
  clusters.delayLink(2_000);
  const written = forwarding.write(forwarding.batch('c'));
  await world.sleep(10);
  clusters.restoreLink();
  await forwarding.order('promote');
  assert.equal(await written, 'offset 2');
  await forwarding.untilPhase('promoted');
  assert.deepEqual(await source.client.read(orders), await target.client.read(orders));
});

mirrorStory(
  'a write that the source compacts before its copy is acknowledged only with the later value of its key',
  async (clusters) => {
    const { source, target, world } = clusters;
    const forwarding = await Forwarding.begin(clusters, { topicConfigs: { 'cleanup.policy': 'compact' } });
    const compacted = new ScriptedPartition(forwarding.link);
    await world.sleep(1_000);
    let answer: string | undefined;
    const timestamp = target.machine(1).clock.wall();
    const batch = batchOf([record('replaced', { key: Buffer.from('key-2'), timestamp })]);
    const written = forwarding.write(batch).then((text) => (answer = text));
    await source.until(() => source.leader()!.highWatermark === 1);
    compacted.add(batchAt(1));
    compacted.highWatermark = 3;
    await target.until(() => target.leader()!.highWatermark === 2);
    await world.sleep(1_000);
    assert.equal(answer, undefined, 'a failover would now lose both values of the key');
    compacted.add(batchAt(2));
    assert.equal(await written, 'offset 0');
  },
);

const sequenced = (baseSequence: number): BatchFields => ({ producerId: 7, producerEpoch: 0, baseSequence });
const forwarded = (offset: number, fields: BatchFields = {}): Uint8Array =>
  batchAt(offset, 1, { ...sequenced(offset), producerId: forwardedProducerId(7), ...fields });

/** The source cluster had three batches of producer 7. It has compacted the first one to its header, and has removed the second one. */
async function withCompactedWrites(clusters: TwoClusters, laterValues: number): Promise<Forwarding> {
  const forwarding = await Forwarding.begin(clusters, { topicConfigs: { 'cleanup.policy': 'compact' } });
  const compacted = new ScriptedPartition(forwarding.link);
  compacted.add(forwarded(0, { recordsCount: 0, payload: new Uint8Array(0) }), forwarded(2));
  compacted.highWatermark += laterValues;
  await clusters.target.until(() => clusters.target.leader()!.highWatermark === 3);
  return forwarding;
}

async function retriesOf(forwarding: Forwarding, sequences: readonly number[]): Promise<string[]> {
  const answers: string[] = [];
  for (const sequence of sequences) {
    const timestamp = forwarding.nowMs;
    const batch = batchOf([record('retried', { key: Buffer.from('key'), timestamp })], sequenced(sequence));
    answers.push((await forwarding.write(batch)).split(':')[0]!);
  }
  return answers;
}

mirrorStory(
  'a failover neither acknowledges nor repeats a write that the source has compacted',
  async (clusters) => {
    const { target } = clusters;
    const forwarding = await withCompactedWrites(clusters, 2);
    await forwarding.order('stop');
    await forwarding.untilPhase('stopped');
    const expected = ['POLICY_VIOLATION', 'POLICY_VIOLATION', 'offset 2', 'OUT_OF_ORDER_SEQUENCE_NUMBER'];
    assert.deepEqual(await retriesOf(forwarding, [0, 1, 2, 4]), expected);
    await target.stop(1);
    await target.start([1]);
    await target.until(() => target.leader() !== undefined);
    assert.deepEqual(await retriesOf(forwarding, [0, 1, 2, 4, 3]), [...expected, 'offset 4']);
  },
);

mirrorStory('a promotion acknowledges a compacted write whose header it has', async (clusters) => {
  const forwarding = await withCompactedWrites(clusters, 0);
  await clusters.world.sleep(2_000);
  await forwarding.order('promote');
  await forwarding.untilPhase('promoted');
  assert.deepEqual(await retriesOf(forwarding, [0, 1, 2]), ['offset 0', 'POLICY_VIOLATION', 'offset 2']);
});
