// The comparison of two clusters meets folds, order barriers, the bucket, undelete and corrupt batches.

// A simulation does not wait for files, so this module must be loaded before the first fold.
import '../../../../broker/features/folds/fold-work.ts';
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { deleteTopics } from '../../../../client/admin/admin.ts';
import { listDeletedTopics, undeleteTopic } from '../../../../client/admin/deleted-topics.ts';
import { foldPartitions } from '../../../../client/admin/folds.ts';
import { describeTiers } from '../../../../client/admin/tiers.ts';
import { commitOffsets } from '../../../../client/groups/group-offsets.ts';
import type { FoldPhase } from '../../../../common/protocol/fold.ts';
import type { Network } from '../../../../common/port/network.ts';
import { simEpochMs } from '../../world/sim-clock.ts';
import { fixedRecord, numberedRecords, unexpiring } from '../../../support/wire/fixed-records.ts';
import { linesOf, type TwoClusters, withTwoClusters } from './two-clusters.ts';

const untilPhase = ({ three }: TwoClusters, phase: FoldPhase): Promise<void> =>
  three.until(() =>
    three.brokers
      .values()
      .every(({ metadata }) => metadata.image().topics.visibleByName.get('orders')?.fold?.phase === phase),
  );

/** Folds `orders` in NEW from two partitions to one. Resolves when the drain has begun. */
async function foldInNew(fixture: TwoClusters, drainMs: number): Promise<void> {
  const drainUntilMs = Math.floor(simEpochMs + fixture.three.world.timers.nowMs + drainMs);
  await foldPartitions(fixture.inNew.cluster, { name: 'orders', count: 1, drainUntilMs });
  await untilPhase(fixture, 'drain');
}

test('a closed partition is compared during its drain, and a redirected write is a difference', () =>
  withTwoClusters(async (fixture) => {
    const { inBoth, compare } = fixture;
    await inBoth((writer) => writer.createTopic('orders', unexpiring({ partitions: 2 })));
    await inBoth((writer) => writer.append('orders', numberedRecords(0, 5), 1));
    await foldInNew(fixture, 30_000);
    const { result, areas } = await compare();
    assert.deepEqual([result, areas[2]!.compared], ['equal', 5]);
    await inBoth((writer) => writer.append('orders', numberedRecords(5, 6), 1));
    const ahead = 'difference orders-0: NEW is ahead: the log ends at offset 0 in OLD, and at 1 in NEW';
    assert.deepEqual(linesOf(await compare()), [
      'different',
      ahead,
      'lag orders-1: NEW is 1 behind: the log ends at offset 6 in OLD, and at 5 in NEW',
    ]);
    await untilPhase(fixture, 'gone');
    assert.deepEqual(linesOf(await compare()), [
      'different',
      'difference orders: the partition count is 2 in OLD, and 1 in NEW',
      ahead,
    ]);
  }));

test('records that an order barrier withholds from consumers are compared', () =>
  withTwoClusters(async (fixture) => {
    const { inOld, inNew, inBoth, compare } = fixture;
    await inBoth((writer) =>
      writer.createTopic('orders', unexpiring({ partitions: 2, configs: { 'caudal.ordering': 'strict' } })),
    );
    await inBoth((writer) => writer.append('orders', numberedRecords(0, 5), 1));
    const offsets = [{ topic: 'orders', partition: 1, offset: 1 }];
    await inBoth(({ cluster }) => commitOffsets(cluster, 'slow', offsets));
    await foldInNew(fixture, 3_600_000);
    await inNew.append('orders', [fixedRecord('k', 'new')]);
    assert.deepEqual(linesOf(await compare()), [
      'different',
      'difference orders-0: NEW is ahead: the log ends at offset 0 in OLD, and at 1 in NEW',
    ]);
    await inOld.append('orders', [fixedRecord('k', 'old')]);
    const [result, ...findings] = linesOf(await compare());
    assert.equal(result, 'different');
    assert.match(findings.join('\n'), /^difference orders-0: .*offset 0/);
  }));

test('records in the bucket are compared, and an outage of the bucket leaves them unchecked', () =>
  withTwoClusters(
    async ({ inOld, inNew, inBoth, compare, three }) => {
      const bucket = three.world.bucket!;
      const tiered = { 'remote.storage.enable': 'true', 'local.retention.ms': '1000' };
      await inOld.createTopic('orders', unexpiring());
      await inNew.createTopic('orders', unexpiring({ configs: tiered }));
      await inBoth((writer) => writer.append('orders', numberedRecords(0, 5)));
      await inBoth(async (writer) => (await writer.begin('id', 'orders', numberedRecords(5, 7)))('abort'));
      await inOld.append('orders', [fixedRecord('k', 'old')]);
      await inNew.append('orders', [fixedRecord('k', 'new')]);
      const places = [{ partition: 0, leader: three.partition('orders').leader }];
      while ((await describeTiers(inNew.cluster, 'orders', places)).get(0)?.localStart !== 9)
        await three.world.sleep(1_000);
      bucket.refusal = 'unavailable';
      const [result, ...findings] = linesOf(await compare());
      assert.equal(result, 'incomplete');
      assert.match(findings.join('\n'), /^unchecked orders-0: NEW could not be read: .*$/);
      bucket.heal();
      const report = await compare();
      assert.deepEqual(linesOf(report), [
        'different',
        'difference orders-0: offset 8: the value differs at byte 0',
      ]);
      assert.equal(report.areas[2]!.compared, 9);
    },
    ['log.retention.check.interval.ms=1000'],
    { newHasBucket: true },
  ));

test('a deleted topic is absent until it is undeleted', () =>
  withTwoClusters(
    async ({ inNew, inBoth, compare }) => {
      await inBoth((writer) => writer.createTopic('orders', unexpiring()));
      await inBoth((writer) => writer.append('orders', numberedRecords(0, 5)));
      await deleteTopics(inNew.cluster, ['orders']);
      assert.deepEqual(linesOf(await compare()), ['different', 'difference orders: only OLD has it']);
      const [deleted] = await listDeletedTopics(inNew.cluster);
      await undeleteTopic(inNew.cluster, deleted!.topicId, 'orders');
      const { result, areas } = await compare();
      assert.deepEqual([result, areas[2]!.compared], ['equal', 5]);
    },
    ['caudal.topic.undelete.ms=3600000'],
  ));

/** Changes one byte of each received piece that has a run of `x`. */
const corrupting = (network: Network): Network => ({
  listen: (...args) => network.listen(...args),
  connect: (target, open) =>
    network.connect(target, (stream) => {
      const handler = open(stream);
      const onBytes = handler.onBytes.bind(handler);
      handler.onBytes = (bytes) => {
        const at = Buffer.from(bytes).indexOf('xxxxxxxx');
        if (at >= 0) bytes[at] = 0;
        onBytes(bytes);
      };
      return handler;
    }),
});

test('a corrupt batch leaves its partition unchecked, but hides no other difference', () =>
  withTwoClusters(async ({ inOld, inNew, inBoth, compare }) => {
    await inBoth((writer) => writer.createTopic('orders', unexpiring({ partitions: 2 })));
    await inBoth((writer) => writer.append('orders', [fixedRecord('k', 'x'.repeat(5_000))]));
    const corrupt =
      'unchecked orders-0: NEW could not be read: the batch at offset 0 of orders-0 is corrupt: wrong checksum';
    assert.deepEqual(linesOf(await compare({}, corrupting)), ['incomplete', corrupt]);
    await inNew.append('orders', numberedRecords(0, 1));
    await inOld.append('orders', [fixedRecord('k', 'old')], 1);
    await inNew.append('orders', [fixedRecord('k', 'new')], 1);
    assert.deepEqual(linesOf(await compare({}, corrupting)), [
      'different',
      'difference orders-0: NEW is ahead: the log ends at offset 1 in OLD, and at 2 in NEW',
      'difference orders-1: offset 0: the value differs at byte 0',
      corrupt,
    ]);
  }));
