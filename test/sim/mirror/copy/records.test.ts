/** A mirror copies records with their offsets and transactions, through faults of both clusters, and within its limits. */
import assert from 'node:assert/strict';
import { orders } from '../../scenario/scripted-cluster.ts';
import { numberedRecords } from '../../../support/wire/fixed-records.ts';
import { copyStory } from './copy-story.ts';

const kilobytes = (count: number, mark = 'x'): string => mark.padEnd(count * 1024, '.');

copyStory(
  'records and transactions keep their offsets, and stop aborts the open transaction',
  async (story) => {
    const { source, target, writer } = story;
    await source.create(orders, 2, { 'retention.ms': '-1' });
    await story.write(['a', 'b']);
    await story.write(['other'], 1);
    await (await writer.begin('first', orders, numberedRecords(0, 2)))('abort');
    await story.create();
    await (await writer.begin('second', orders, numberedRecords(2, 4)))('commit');
    await story.assertCopied();
    assert.deepEqual(target.log(1).epochs.latest(), {
      epoch: target.partition().leaderEpoch,
      startOffset: 0,
    });

    await writer.begin('open', orders, numberedRecords(4, 5));
    await story.untilReported('the open transaction is reported', (report) => report.openTransactions === 1);
    await story.untilEnd(9);
    await story.steer('stop');
    await story.write(['late']);
    await target.eventually('the topic is stopped', () => story.state.phase === 'stopped');
    const { resetOffset, abortedTransactions } = story.state.partitions[0]!;
    assert.deepEqual([resetOffset, abortedTransactions.map(({ firstOffset }) => firstOffset)], [9, [8]]);
    await story.sleep(2_000);
    assert.equal(target.log(1).logEndOffset, 11, 'nothing is copied after the reset marker');
  },
);

copyStory(
  'the copy goes on after each cluster has lost its leader, and after a cut link',
  async (story) => {
    const { source, target, clusters } = story;
    await source.create(orders, 3);
    await story.create();
    let written = 0;
    const writeSome = async (): Promise<void> => {
      for (let partition = 0; partition < 3; partition++) await story.write([`${written++}`], partition);
    };
    for (const side of [source, target]) {
      await writeSome();
      const { leader } = side.partition();
      side.cutPower(leader);
      await writeSome();
      await side.start([leader]);
      await side.untilWhole();
      await story.assertCopied();
    }
    clusters.cutLink();
    await writeSome();
    await story.untilReported('the cut link is reported', ({ cause }) => cause === 'source-unreachable');
    const { sourceEndOffset, lagMs, quietMs } = await story.report();
    assert.deepEqual(
      [sourceEndOffset, lagMs >= 9_000, quietMs],
      [-1, true, -1],
      'the end of a silent source is unknown',
    );
    clusters.restoreLink();
    await story.assertCopied();
    await story.untilReported('the problem ends', (report) => report.cause === '' && report.lagMs === 0);
  },
  { source: { brokers: 3 }, target: { brokers: 3 } },
);

copyStory(
  'a leader whose unclean election has lost copied records copies them again',
  async (story) => {
    const { source, target } = story;
    await source.create(orders, 1);
    await story.write(['a']);
    await story.create();
    await target.admin.move([2, 3]);
    await story.untilEnd(1);
    await target.stop(3);
    await story.write(['b']);
    await story.untilEnd(2);
    target.cut(2, 3);
    await target.start([3]);
    target.kill(2);
    await target.eventually('the partition has no leader', () => target.partition().leader === -1);
    await target.admin.elect('unclean');
    await story.write(['c']);
    await story.assertCopied();
  },
  { target: { brokers: 3 } },
);

copyStory('a full disk is reported, and the copy goes on without a gap when it has space', async (story) => {
  const { source, target } = story;
  await source.create(orders, 1);
  await story.write(['a']);
  await story.create();
  await story.untilEnd(1);
  const { disk } = target.machine(1);
  disk.capacityBytes = disk.usedBytes + 100_000;
  for (const mark of 'bcd') await story.write([kilobytes(80, mark)]);
  await target.eventually('the disk is full', () => target.broker(1).replicas.store.state === 'full');
  await story.sleep(3_000);
  assert.ok(target.log(1).logEndOffset < 4);
  disk.capacityBytes = Infinity;
  await story.assertCopied();
  await story.untilReported('the problem ends', ({ cause }) => cause === '');
});

for (const evasion of ['throttles', 'hides topics', 'denies access'] as const)
  copyStory(`a source that ${evasion} causes no gap and no failure`, async (story) => {
    const link = story.clusters.watchLink();
    await story.source.create(orders, 1, { 'cleanup.policy': 'compact' });
    await story.write(['a']);
    await story.create();
    await story.untilEnd(1);
    link.evasion = evasion;
    await story.write(['b']);
    await story.sleep(15_000);
    assert.equal(story.target.log(1).logEndOffset, 1, 'an empty answer has filled a gap');
    const cause = { throttles: '', 'hides topics': 'topic-missing', 'denies access': 'not-authorized' };
    assert.equal((await story.report()).cause, cause[evasion]);
    link.evasion = undefined;
    await story.assertCopied();
  });

copyStory('the rate limit holds, and the partitions share it', async (story) => {
  const { source, target } = story;
  await source.create(orders, 2);
  for (let batch = 0; batch < 40; batch++) await story.write([kilobytes(10)], batch % 2);
  await story.create({ 'caudal.rate.bytes': '20480' });
  await story.sleep(10_000);
  const ends = [0, 1].map((partition) => target.log(1, orders, partition).logEndOffset);
  for (const end of ends)
    assert.ok(end >= 8 && end <= 12, `the partitions have copied ${ends.join(' and ')} batches`);
  const { sourceEndOffset, lagMs } = await story.report();
  assert.deepEqual([sourceEndOffset, lagMs >= 9_000], [20, true]);
  await story.assertCopied();
});

copyStory(
  'a batch is copied although it exceeds the size of a fetch and max.message.bytes',
  async (story) => {
    const { source } = story;
    await source.create(orders, 2, { 'max.message.bytes': '4000000' });
    await story.write([kilobytes(2_200)], 1);
    await source.admin.set('topic', 'max.message.bytes', 1_000);
    await story.write(['a']);
    await story.create();
    await story.assertCopied();
  },
);

copyStory(
  'a leader whose follower is stuck stops fetching, and goes on when the follower does',
  async (story) => {
    const { source, target } = story;
    await source.create(orders, 1);
    await story.create();
    await target.admin.move([1, 2]);
    await story.steer('pause');
    for (let batch = 0; batch < 16; batch++) await story.write([kilobytes(900)]);
    target.machine(2).pause();
    await story.steer('resume');
    await story.sleep(2_000);
    const { logEndOffset } = target.log(1);
    assert.ok(logEndOffset > 0 && logEndOffset <= 11, `${logEndOffset} batches wait for the follower`);
    target.machine(2).resume();
    await story.untilEnd(16);
  },
  { target: { brokers: 3 } },
);

copyStory(
  'a record is copied within 100 ms, and the quiet time counts only what this leader has seen',
  async (story) => {
    const { source, target } = story;
    await source.create(orders, 1);
    await story.write(['old']);
    await story.create();
    await target.admin.move([1, 2]);
    await story.untilReported('the partition is quiet', ({ quietMs }) => quietMs > 5_000);
    await story.write(['new']);
    await story.sleep(100);
    const report = await story.report();
    assert.deepEqual([report.endOffset, report.lagMs, report.quietMs <= 100], [2, 0, true]);

    await story.sleep(5_000);
    await target.admin.move([2, 1]);
    await story.untilReported('the new leader has an answer', ({ quietMs }) => quietMs >= 0);
    assert.ok((await story.report()).quietMs < 1_000, 'a new leader claims a quiet that it has not seen');
  },
  { target: { brokers: 3 } },
);

copyStory(
  'records that are only in the bucket of the source cluster are copied',
  async (story) => {
    const { source } = story;
    const tiered = { 'remote.storage.enable': 'true', 'local.retention.ms': '1', 'segment.ms': '1000' };
    await source.create(orders, 2, tiered);
    await source.eventually(
      'records have left the disk',
      async () => {
        for (const partition of [0, 1]) await story.write([kilobytes(1)], partition);
        await story.sleep(5_000);
        return [0, 1].every((partition) => source.log(1, orders, partition).hasRemoteRecords);
      },
      900_000,
    );
    await story.create();
    await story.assertCopied();
  },
  { source: { hasBucket: true, settings: ['log.retention.check.interval.ms=1000'] } },
);

copyStory('a backlog is copied without a pause, also beside idle partitions', async (story) => {
  const { source } = story;
  await source.create(orders, 4);
  await story.create();
  await story.steer('pause');
  for (let batch = 0; batch < 32; batch++) await story.write([kilobytes(700)]);
  const resumed = story.steer('resume');
  await story.target.until(() => story.target.log(1).logEndOffset > 0);
  const beganAt = source.nowMs;
  await story.target.until(() => story.target.leader()!.highWatermark === 32);
  const tookMs = source.nowMs - beganAt;
  assert.ok(tookMs < 700, `22 MB have taken ${tookMs} ms`);
  await resumed;
});
