/** A source cluster that runs Caudal can be a mirror itself, and can fold a topic. */
import assert from 'node:assert/strict';
import { listedCount } from '../../../../broker/core/metadata/feature-records/fold.ts';
import { foldPartitions } from '../../../../client/admin/folds.ts';
import { alterMirror, describeMirror } from '../../../../client/admin/mirrors.ts';
import { orders } from '../../scenario/scripted-cluster.ts';
import { MirrorSide } from '../mirror-side.ts';
import { numberedRecords } from '../../../support/wire/fixed-records.ts';
import { copyStory } from './copy-story.ts';

copyStory(
  'a mirror of a mirror follows its source through a failover, and then has its own',
  async (story) => {
    const { source, target: middle, writer } = story;
    const last = new MirrorSide(story.clusters.world, '10.0.3', {});
    await last.startAll();
    await source.create(orders, 1);
    await story.write(['first']);
    await writer.begin('payments', orders, numberedRecords(0, 1));
    await story.create();
    const configs = { 'bootstrap.servers': middle.bootstrapServers };
    await alterMirror(last.cluster, { name: 'middle', action: 'create', configs });
    const untilEnd = (end: number): Promise<void> =>
      last.eventually('the last cluster has all records', () => last.leader()?.highWatermark === end);
    const untilStopped = (side: MirrorSide): Promise<void> =>
      side.eventually(
        'the topic is stopped',
        () => side.leader()?.leader?.topicImage.mirror?.phase === 'stopped',
      );
    await untilEnd(2);
    assert.equal(last.replica(1).lastStableOffset, 1);

    await story.steer('stop');
    await untilStopped(middle);
    assert.equal(await middle.raw.write(1, 'middle'), 4);
    await untilEnd(5);
    // The next leader must not take the copied reset marker for its own.
    last.cutPower(1);
    await last.start([1]);
    assert.equal(await middle.raw.write(1, 'later'), 5);
    await untilEnd(6);

    await last.cluster.retry(() => alterMirror(last.cluster, { name: 'middle', action: 'stop' }));
    await untilStopped(last);
    assert.equal(await last.raw.write(1, 'last'), 7);
    assert.deepEqual(
      (await last.raw.served(1)).map(([, value]) => value),
      ['first', 'middle', 'later', 'last'],
    );
  },
);

copyStory(
  'after a fold in the source cluster, the remaining partition goes on, and the topic can be promoted',
  async (story) => {
    const { source, target } = story;
    await source.create(orders, 2);
    await story.write(['kept'], 0);
    await story.write(['folded'], 1);
    await story.create();
    await story.assertCopied();
    await foldPartitions(source.cluster, {
      name: orders,
      count: 1,
      drainUntilMs: Math.floor(source.machine(1).clock.wall()) + 10_000,
    });
    await source.eventually(
      'the fold has removed the partition',
      () => listedCount(source.image.topics.visibleByName.get(orders)!) === 1,
    );
    await story.write(['later']);
    await target.eventually(
      'the copy goes on',
      () => target.log(1).logEndOffset === source.log(1).logEndOffset,
    );
    await target.eventually('the copy has followed the fold', () => story.state.fold?.phase === 'gone');
    await target.eventually('nothing blocks a promotion', async () => {
      const { topics } = await describeMirror(target.cluster, 'old');
      return topics[0]!.blockers.length === 0;
    });
    await story.steer('promote');
    await target.eventually('the topic is promoted', () => story.state.phase === 'promoted');
    assert.deepEqual(
      story.state.partitions.map(({ resetOffset }) => resetOffset),
      [source.log(1).logEndOffset, 1],
    );
    assert.deepEqual(await target.raw.read(1), ['kept', 'later']);
  },
  { source: { settings: ['log.retention.check.interval.ms=1000'] } },
);
