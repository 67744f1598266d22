/** A mirrored partition follows the log start of its source exactly, and counts the offsets that were deleted before it copied them. */
import assert from 'node:assert/strict';
import { orders } from '../../scenario/scripted-cluster.ts';
import { numberedRecords } from '../../../support/wire/fixed-records.ts';
import { copyStory } from './copy-story.ts';

copyStory(
  'all replicas follow the log start inside a batch, without new records and after a change of the leader',
  async (story) => {
    const { source, target } = story;
    await source.create(orders, 1);
    await story.write(['a', 'b']);
    await story.write(['c', 'd', 'e', 'f']);
    await story.deleteBefore(3);
    await story.create();
    await target.admin.move([1, 2, 3]);
    await story.untilStart(3);
    await story.assertCopied();

    await story.deleteBefore(4);
    await story.untilStart(4);
    await story.steer('pause');
    await story.deleteBefore(6);
    await target.admin.move([2, 3, 1]);
    await story.steer('resume');
    await story.untilStart(6);
    await story.write(['g']);
    await story.assertCopied();
    assert.equal(
      story.state.partitions[0]!.lostOffsets,
      0,
      'offsets that were deleted before the copy began count as lost',
    );
  },
  { target: { brokers: 3 } },
);

copyStory('an empty source partition that begins later gives an empty copy at that offset', async (story) => {
  await story.source.create(orders, 1);
  await story.write(['a', 'b', 'c']);
  await story.deleteBefore(3);
  await story.create();
  await story.untilEnd(3);
  await story.untilStart(3);
  await story.assertCopied();
  assert.equal((await story.report()).lostOffsets, 0);
});

copyStory(
  'offsets that the source deletes before their copy are counted before they are skipped',
  async (story) => {
    const { source, target, writer } = story;
    await source.create(orders, 1, { 'retention.ms': '-1' });
    await story.write(['a']);
    const end = await writer.begin('payments', orders, numberedRecords(0, 1));
    await story.create();
    await story.untilEnd(2);
    await story.steer('pause');
    await end('commit');
    await story.write(['b', 'c']);
    await story.write(['d']);
    await story.deleteBefore(5);
    const resumed = story.steer('resume');
    await target.until(() => target.log(1).logEndOffset > 2);
    assert.equal(
      story.state.partitions[0]!.lostOffsets,
      3,
      'offsets were skipped before the metadata had counted them',
    );
    await resumed;
    await story.untilStart(5);
    await story.assertCopied();
    assert.equal(target.leader()!.lastStableOffset, 6, 'a transaction whose marker was lost stays open');
    assert.equal((await story.report()).lostOffsets, 3);
  },
);

copyStory(
  'lost offsets count once if the leader changes between their report and their skip',
  async (story) => {
    const { source, target } = story;
    await source.create(orders, 1);
    await story.write(['a']);
    await story.create();
    await story.untilEnd(1);
    await story.steer('pause');
    await story.write(['b', 'c']);
    await story.deleteBefore(3);
    await story.steer('resume');
    await story.untilReported('the loss is reported', ({ lostOffsets }) => lostOffsets === 2);
    story.clusters.cutLink();
    await target.eventually('the metadata has the loss', () => story.state.partitions[0]!.lostOffsets === 2);
    await target.stop(1);
    story.clusters.restoreLink();
    await target.start([1]);
    await story.untilStart(3);
    assert.equal((await story.report()).lostOffsets, 2);
  },
);

copyStory(
  'a copy whose records are in the bucket goes on after a restart, and follows the log start',
  async (story) => {
    const { source, target } = story;
    await source.create(orders, 1, { 'segment.ms': '1000' });
    await story.write(['deleted']);
    await story.deleteBefore(1);
    await story.create();
    const hasLeftDisk = async (): Promise<boolean> => {
      await story.write(['a', 'b']);
      await story.sleep(5_000);
      return target.log(1).localStartOffset > 4;
    };
    await target.eventually('records have left the disk', hasLeftDisk, 900_000);
    await story.sleep(60_000);
    await target.stop(1);
    await story.write(['c']);
    await story.deleteBefore(4);
    await target.start([1]);
    await story.untilStart(4);
    await story.assertCopied();
  },
  {
    target: {
      hasBucket: true,
      settings: [
        'caudal.remote.all.topics=true',
        'log.local.retention.ms=1',
        'log.retention.check.interval.ms=1000',
      ],
    },
  },
);
