/** A mirror never continues a copy with another log. It fails with the cause, and keeps its records. */
import assert from 'node:assert/strict';
import type { OffsetForLeaderEpochResponse } from '../../../../common/protocol/generated/offset-for-leader-epoch.ts';
import { batchOf } from '../../../support/wire/batch.ts';
import { fixedRecord } from '../../../support/wire/fixed-records.ts';
import { orders } from '../../scenario/scripted-cluster.ts';
import { grow } from '../cut/cut-steps.ts';
import { type CopyStory, copyStory } from './copy-story.ts';
import { batchAt, ScriptedPartition } from './scripted-partition.ts';

async function copyThenRecreate(story: CopyStory, values: readonly string[]): Promise<void> {
  const { source } = story;
  await source.create(orders, 1);
  await story.write(['a', 'b']);
  await story.create();
  await story.untilEnd(2);
  await source.admin.deleteTopic();
  await story.untilReported('the missing topic is reported', ({ cause }) => cause === 'topic-missing');
  await story.steer('pause');
  await source.create(orders, 1);
  for (const value of values) await story.write([value]);
  await story.steer('resume');
}

copyStory('a topic that was created again with the same records fails by its id', async (story) => {
  await copyThenRecreate(story, ['a', 'b', 'c']);
  await story.untilFailed('topic-recreated');
  assert.deepEqual(await story.target.client.read(orders), ['a', 'b']);
});

copyStory('without topic ids, a topic that was created again fails by its records', async (story) => {
  story.clusters.watchLink().release = 'Kafka 2.0';
  await copyThenRecreate(story, ['x', 'y', 'z']);
  assert.match(await story.untilFailed('diverged'), /another record at offset 0.* Either cluster .* restore/);
  assert.deepEqual(await story.target.client.read(orders), ['a', 'b']);
});

for (const values of [[], ['a']])
  copyStory(
    `without topic ids, a shorter topic of ${values.length} records fails as truncated`,
    async (story) => {
      story.clusters.watchLink().release = 'Kafka 2.0';
      await copyThenRecreate(story, values);
      await story.untilFailed('source-truncated');
      assert.deepEqual(await story.target.client.read(orders), ['a', 'b']);
    },
  );

copyStory(
  'an unclean election in the source cluster that replaces a copied record fails the partition',
  async (story) => {
    const { source, target } = story;
    await source.create(orders, [2, 3]);
    await story.write(['a']);
    await story.create();
    await source.stop(3);
    await story.write(['b']);
    await story.untilEnd(2);
    story.clusters.cutLink();
    source.cut(2, 3);
    await source.start([3]);
    source.kill(2);
    await source.eventually('the partition has no leader', () => source.partition().leader === -1);
    await source.admin.elect('unclean');
    await story.write(['x']);
    await story.write(['y']);
    story.clusters.restoreLink();
    await story.untilFailed('diverged');
    assert.deepEqual(await target.client.read(orders), ['a', 'b']);
  },
  { source: { brokers: 3 } },
);

async function scripted(
  story: CopyStory,
  configs: Readonly<Record<string, string>> = {},
): Promise<ScriptedPartition> {
  const link = story.clusters.watchLink();
  link.release = 'Kafka 2.0';
  const partition = new ScriptedPartition(link);
  await story.source.create(orders, 1, configs);
  partition.add(batchAt(0, 2), batchAt(2), batchAt(3));
  await story.create();
  await story.untilEnd(4);
  return partition;
}

copyStory(
  'a source leader that has the records, but has not committed them yet, causes no failure',
  async (story) => {
    const partition = await scripted(story);
    Object.assign(partition, { highWatermark: 2, uncommitted: 2 });
    await story.sleep(20_000);
    assert.match((await story.report()).message, /committed only up to offset 2/);
    partition.add(batchAt(4));
    await story.untilEnd(5);
  },
);

copyStory(
  'a deposed source leader with a shorter log causes no failure if it answers only for a moment',
  async (story) => {
    const partition = await scripted(story);
    partition.highWatermark = 2;
    await story.sleep(3_000);
    partition.add(batchAt(4));
    await story.untilEnd(5);
  },
);

copyStory('without epochs in the metadata, a batch of a new source epoch causes a check', async (story) => {
  const partition = await scripted(story);
  partition.add(batchAt(4, 1, { leaderEpoch: 1 }));
  await story.untilEnd(5);
  partition.batches.pop();
  partition.add(batchAt(4, 1, { leaderEpoch: 2, producerId: 7, baseSequence: 0, producerEpoch: 0 }));
  partition.add(batchAt(5, 1, { leaderEpoch: 2 }));
  assert.match(await story.untilFailed('diverged'), /offset 4 .* another producer/);
  assert.equal(story.target.log(1).logEndOffset, 5);
});

copyStory(
  'if compaction has removed the last copied batch, the earlier records are compared',
  async (story) => {
    const partition = await scripted(story, { 'cleanup.policy': 'compact' });
    await story.steer('pause');
    partition.batches = [batchAt(0, 1, { lastOffsetDelta: 1 })];
    partition.add(batchAt(4));
    await story.steer('resume');
    await story.untilEnd(5);

    await story.steer('pause');
    partition.batches = [batchAt(0, 1, { baseTimestamp: 5, maxTimestamp: 5 })];
    partition.add(batchAt(6));
    await story.steer('resume');
    assert.match(await story.untilFailed('diverged'), /offset 0 .* the timestamp is 5/);
  },
);

copyStory(
  'a partition fails if nothing shows that the source has only compacted all copied records',
  async (story) => {
    const partition = await scripted(story, { 'cleanup.policy': 'compact' });
    await story.steer('pause');
    partition.batches = [];
    partition.add(batchAt(4));
    await story.steer('resume');
    await story.untilEnd(5);

    await story.steer('pause');
    partition.batches = [];
    partition.add(batchAt(6, 1, { leaderEpoch: 1 }));
    await story.steer('resume');
    assert.match(await story.untilFailed('diverged'), /none of the copied records from offset 0 on/);
  },
);

copyStory(
  'a copy goes on if its leader died before it stored a new epoch, and the source has compacted the records of that epoch',
  async (story) => {
    const { source, target } = story;
    const eager = { 'cleanup.policy': 'compact', 'segment.ms': '1000', 'min.cleanable.dirty.ratio': '0' };
    await source.create(orders, 1, eager);
    await story.write(['a']);
    await story.create();
    await story.untilEnd(1);
    await source.stop(1);
    await source.start([1]);
    await target.eventually(
      'the metadata has the check of the new leader',
      () => story.state.partitions[0]!.checkedLeaderEpoch > 0,
    );
    await story.write(['b']);
    await story.untilEnd(2);
    assert.equal(story.state.partitions[0]!.sourceEpochs.length, 1);
    target.kill(1);
    while (source.log(1).cleanedOffset < 3) {
      await story.write(['b']);
      await story.sleep(1_500);
    }
    await target.start([1]);
    await story.untilEnd(source.log(1).logEndOffset);
  },
  { source: { settings: ['log.cleaner.backoff.ms=1000'] } },
);

copyStory(
  'without epochs, a partition fails if the source has a record where the copy has none',
  async (story) => {
    const partition = await scripted(story, { 'cleanup.policy': 'compact' });
    partition.add(batchAt(5));
    await story.untilEnd(6);
    await story.steer('pause');
    partition.batches.pop();
    partition.add(batchAt(4, 1, { leaderEpoch: 1 }), batchAt(6, 1, { leaderEpoch: 1 }));
    await story.steer('resume');
    assert.match(await story.untilFailed('diverged'), /a record at offset 4 that the copy lacks/);
  },
);

for (const isReplaced of [true, false])
  copyStory(
    isReplaced
      ? 'a partition fails if the source has replaced a record, and has the last copied batch again in a new epoch'
      : 'a copy goes on if the source has the same records in a new epoch, as a mirror that has copied them again',
    async (story) => {
      const link = story.clusters.watchLink();
      const partition = new ScriptedPartition(link);
      await story.source.create(orders, 1);
      partition.add(batchAt(0), batchAt(1), batchAt(2));
      await story.create();
      await story.untilEnd(3);
      await story.steer('pause');
      link.changes.set('OffsetForLeaderEpoch', ({ topics }: OffsetForLeaderEpochResponse) => {
        Object.assign(topics[0]!.partitions[0]!, { leaderEpoch: 0, endOffset: 1 });
      });
      const other = isReplaced ? { baseTimestamp: 5, maxTimestamp: 5 } : {};
      partition.batches.splice(1);
      partition.add(
        ...[1, 2, 3].map((offset) => batchAt(offset, 1, { leaderEpoch: 1, ...(offset === 1 && other) })),
      );
      await story.steer('resume');
      if (isReplaced) assert.match(await story.untilFailed('diverged'), /another record at offset 1 /);
      else await story.untilEnd(4);
    },
  );

for (const hasNewRecord of [true, false])
  copyStory(
    hasNewRecord
      ? 'a partition fails if the source has a new tombstone in the empty end of the copy'
      : 'a copy goes on if an epoch of the source has begun in the empty end of the copy',
    async (story) => {
      const link = story.clusters.watchLink();
      const partition = new ScriptedPartition(link);
      await story.source.create(orders, 1, { 'cleanup.policy': 'compact' });
      partition.add(batchAt(0));
      partition.highWatermark = 5;
      await story.create();
      await story.untilEnd(5);
      await story.steer('pause');
      link.changes.set('OffsetForLeaderEpoch', ({ topics }: OffsetForLeaderEpochResponse) => {
        Object.assign(topics[0]!.partitions[0]!, { leaderEpoch: 0, endOffset: 3 });
      });
      if (hasNewRecord)
        partition.add(batchOf([fixedRecord('key-0', null)], { baseOffset: 3, leaderEpoch: 1 }));
      partition.add(batchAt(5, 1, { leaderEpoch: 1 }));
      await story.steer('resume');
      if (hasNewRecord) assert.match(await story.untilFailed('diverged'), /offset 3 that the copy lacks/);
      else await story.untilEnd(6);
    },
  );

copyStory('the epochs of a large topic are not stored after each survey', async (story) => {
  await story.source.create(orders, 1);
  await grow(story.source, 800);
  await story.create();
  await story.untilReported('the copy runs', ({ isChecked }) => isChecked);
  const states = new Set<unknown>();
  for (let partition = 0; partition < 8; partition++) {
    await story.write(['a'], partition);
    await story.sleep(1_000);
    states.add(story.state);
  }
  assert.ok(states.size <= 3, `the state of the topic was written ${states.size} times`);
  await story.target.eventually('the metadata has each epoch', () =>
    story.state.partitions.slice(0, 8).every(({ sourceEpochs }) => sourceEpochs.length === 1),
  );
});
