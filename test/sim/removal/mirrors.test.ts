/** Each replica keeps the records that a mirror removes: by a cut, by the replacement of a topic, or by following the start of its source. */
import assert from 'node:assert/strict';
import { selectKept } from '../../../cli/kept/selection.ts';
import { applyCuts, fenceTopics, planCuts } from '../../../client/admin/cuts/mirror-cuts.ts';
import { deleteTopics } from '../../../client/admin/admin.ts';
import { describeMirror } from '../../../client/admin/mirrors.ts';
import { listKept } from '../../../client/kept/kept-list.ts';
import { undeleteTopicsApi } from '../../../common/protocol/generated/undelete-topics.ts';
import { type CopyStory, copyStory } from '../mirror/copy/copy-story.ts';
import { cut, failback, failOver, recovery, untilCopied, write } from '../mirror/cut/cut-steps.ts';
import { mirrorStory } from '../mirror/two-clusters.ts';
import { orders } from '../scenario/scripted-cluster.ts';
import { assertNothingKept, keptOn } from './kept-values.ts';

mirrorStory(
  'each replica keeps the records of a cut, also one that was down',
  async ({ source: a, target: b }) => {
    await a.create(orders, [1, 2, 3]);
    await write(a, ['common']);
    await failOver(a, b, () => write(a, ['lost1', 'lost2']));
    await a.stop(3);
    await cut(a, failback);
    await write(b, ['new']);
    await untilCopied(a, b);
    await a.start([3]);
    await a.untilWhole();
    for (const id of [1, 2, 3]) assert.deepEqual(await keptOn(a, id), ['mirror-cut: lost1,lost2']);
  },
  { source: { brokers: 3 } },
);

mirrorStory(
  'a cut that empties a compacted log keeps the records below it apart, and without an alert',
  async ({ source: a, target: b, world }) => {
    await a.create(orders, 1, {
      'cleanup.policy': 'compact',
      'segment.ms': '1000',
      'min.cleanable.dirty.ratio': '0',
    });
    await write(a, ['k-old', 'other']);
    await failOver(a, b, async () => {
      for (const value of ['k-lost', 'x', 'y']) {
        await write(a, [value]);
        await world.sleep(3_000);
      }
    });
    await cut(a, failback);
    assert.deepEqual(await keptOn(a, 1), ['mirror-recopy: other', 'mirror-cut: k-lost,x,y']);
    const alerts = a
      .broker(1)
      .storage.store.kept.list()
      .map(({ deservesAlert }) => deservesAlert);
    assert.deepEqual(alerts, [false, true]);
  },
  { source: { settings: ['log.cleaner.backoff.ms=1000'] } },
);

mirrorStory(
  'no compaction passes the cut of a failback while a person reads its plan',
  async ({ source: a, target: b, world }) => {
    await a.create(orders, 1, {
      'cleanup.policy': 'compact',
      'segment.ms': '1000',
      'min.cleanable.dirty.ratio': '0',
      'min.compaction.lag.ms': '10000',
    });
    await write(a, ['k-old', 'other']);
    await failOver(a, b, async () => {
      await write(a, ['k-lost']);
      await world.sleep(2_000);
      await write(a, ['x']);
    });
    const plan = await fenceTopics(a.cluster, failback);
    assert.equal(plan.cuts[0]!.kind, 'cut');
    await world.sleep(20_000);
    await applyCuts(a.cluster, failback, plan);
    await untilCopied(a, b);
    assert.deepEqual(await keptOn(a, 1), ['mirror-cut: k-lost,x']);
  },
  { source: { settings: ['log.cleaner.backoff.ms=1000'] } },
);

/** The source has deleted its topic with `a` and `b`, and created it again. `beforeCut` runs just before the recovery. */
async function replace(story: CopyStory, beforeCut: () => unknown = () => undefined): Promise<void> {
  const { source, target } = story;
  await source.create(orders, 1);
  await story.create();
  if (target.brokers.size > 1) await target.admin.move([1, 2, 3]);
  await story.write(['a', 'b']);
  await story.untilEnd(2);
  await story.steer('pause');
  await source.admin.deleteTopic();
  await source.create(orders, 1);
  await story.write(['x']);
  await story.steer('resume');
  await target.eventually(
    'the partition fails',
    async () => (await describeMirror(target.cluster, 'old')).problems.length > 0,
  );
  await story.untilFailed('topic-recreated');
  const order = { ...recovery, name: 'old' };
  const plan = await planCuts(target.cluster, order);
  await beforeCut();
  await applyCuts(target.cluster, order, plan);
}

copyStory(
  'each replica keeps a replaced topic, also one whose records were only in its write-ahead log',
  async (story) => {
    const { target } = story;
    await replace(story, () => target.cutPower(3));
    await story.untilEnd(1);
    for (let starts = 0; starts < 2; starts++) {
      await target.start([3]);
      await story.sleep(1_000);
      for (const id of [1, 2, 3]) assert.deepEqual(await keptOn(target, id), ['topic-replaced: a,b']);
      const { store, damaged } = target.broker(3).storage;
      assert.deepEqual([store.kept.list()[0]!.topic, damaged.size], [orders, 0]);
      target.cutPower(3);
    }
    await story.assertCopied();
  },
  { target: { brokers: 3 } },
);

for (const isUndeleted of [false, true])
  copyStory(
    isUndeleted
      ? 'a replaced topic that was undeleted is destroyed by its next deletion'
      : 'a replaced topic that could be undeleted is kept when it is purged',
    async (story) => {
      const { target } = story;
      await replace(story);
      await target.until(() => target.image.topics.deleted.size === 1);
      const [topicId] = Array.from(target.image.topics.deleted.values(), ({ id }) => id);
      const { gaps } = await selectKept(target.cluster, undefined, {});
      assert.match(gaps[0]?.problem ?? '', new RegExp(`caudal topic undelete orders --id=${topicId} --as`));
      assert.deepEqual((await selectKept(target.cluster, 'other', {})).gaps, []);
      if (isUndeleted) {
        await target.cluster.askAdmin(undeleteTopicsApi, { topics: [{ topicId: topicId!, name: 'back' }] });
        await target.eventually(
          'the topic is writable',
          () => target.leader('back')?.leader?.topicImage.mirror?.phase === 'stopped',
        );
        await deleteTopics(target.cluster, ['back']);
      }
      await story.sleep(25_000);
      assert.equal(target.image.topics.deleted.size, 0);
      assert.deepEqual(await keptOn(target, 1), isUndeleted ? [] : ['topic-replaced: a,b']);
    },
    { target: { settings: ['caudal.topic.undelete.ms=20000'] } },
  );

copyStory(
  'each replica keeps the records below the start of the source, also after a change of the leader and after an outage',
  async (story) => {
    const { source, target } = story;
    await source.create(orders, 1);
    await story.create();
    await target.admin.move([1, 2, 3]);
    await story.write(['a', 'b', 'c']);
    await story.untilEnd(3);
    await story.deleteBefore(1);
    await story.untilStart(1);
    await target.admin.move([2, 1, 3]);
    target.cutPower(3);
    await story.write(['d', 'e']);
    await story.untilEnd(5);
    await story.deleteBefore(4);
    await story.untilStart(4);
    await target.start([3]);
    await story.untilStart(4);
    const kept = await Promise.all([1, 2, 3].map((id) => keptOn(target, id)));
    assert.deepEqual(kept, [['source-start: a,b,c,d'], ['source-start: a,b,c,d'], ['source-start: a,b,c']]);
  },
  { target: { brokers: 3 } },
);

copyStory(
  'a mirror keeps nothing for offsets that it never had, or for records that its own retention would delete',
  async (story) => {
    const { source, target } = story;
    await source.create(orders, 1, { 'retention.ms': '10000', 'segment.ms': '1000' });
    await story.write(['never copied']);
    await story.deleteBefore(1);
    await story.create();
    await story.write(['a']);
    await story.untilEnd(2);
    await story.untilStart(2);
    assertNothingKept(target);
  },
  { source: { settings: ['log.retention.check.interval.ms=1000'] } },
);

copyStory(
  'the bucket keeps the objects of a replaced topic for the period, and the list has them at once',
  async (story) => {
    const { target } = story;
    let topicId = '';
    await replace(story, async () => {
      ({ topicId } = target.log(1));
      await target.eventually('the disk has no record', () => target.log(1).localStartOffset === 2, 900_000);
    });
    const bucketEntries = async (): Promise<unknown[]> =>
      (await listKept(target.cluster, {})).entries.map((one) => [
        one.place,
        one.topic,
        one.topicId,
        one.reason,
        one.startOffset,
        one.endOffset,
      ]);
    for (const pauseMs of [0, 30_000]) {
      await story.sleep(pauseMs);
      assert.deepEqual(await bucketEntries(), [['bucket', orders, topicId, 'topic-replaced', 0, 2]]);
    }
    await story.sleep(70_000);
    assert.deepEqual(await bucketEntries(), []);
  },
  {
    target: {
      hasBucket: true,
      settings: [
        'caudal.remote.all.topics=true',
        'caudal.remote.deleted.topics.ms=0',
        'caudal.remote.interval.ms=10000',
        'caudal.kept.records.ms=40000',
        'log.local.retention.ms=1',
        'log.retention.check.interval.ms=1000',
        'log.segment.delete.delay.ms=1000',
      ],
    },
  },
);
