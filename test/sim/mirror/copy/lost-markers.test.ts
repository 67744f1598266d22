/**
 * A source that has continued after an object of release 0.2.0 can lack the marker of a transaction. Only its read_committed consumers learn
 * the outcome.
 */
import assert from 'node:assert/strict';
import { alterMirror, describeMirror } from '../../../../client/admin/mirrors.ts';
import { crc32c } from '../../../../common/base/hash/crc32c.ts';
import { attribute, placeBatch } from '../../../../common/protocol/record-batch.ts';
import { encodeMarker } from '../../../../common/protocol/transaction-marker.ts';
import { tiered } from '../../remote/tiered-fixture.ts';
import { orders } from '../../scenario/scripted-cluster.ts';
import { type CopyStory, copyStory } from './copy-story.ts';
import { batchAt, ScriptedPartition } from './scripted-partition.ts';

type Outcome = 'commit' | 'abort';

const producer = { producerId: 7, producerEpoch: 0 };

const recordAt = (offset: number, leaderEpoch: number): Uint8Array =>
  batchAt(offset, 1, { ...producer, baseSequence: offset, attributes: attribute.transactional, leaderEpoch });

function markerAt(offset: number, kind: Outcome): Uint8Array {
  const marker = encodeMarker({ ...producer, kind, coordinatorEpoch: 0 }, 1_000, crc32c);
  placeBatch(marker, 0, offset, 1);
  return marker;
}

/** The transaction at offset 0 has no marker. In the next epoch, its producer runs another one with the outcome `next`, or a plain record follows. */
async function copyWithoutMarker(
  story: CopyStory,
  first: Outcome,
  next?: Outcome,
): Promise<ScriptedPartition> {
  const partition = new ScriptedPartition(story.clusters.watchLink());
  await story.source.create(orders, 1);
  partition.add(recordAt(0, 0));
  if (next === undefined) partition.add(batchAt(1, 1, { leaderEpoch: 1 }));
  else partition.add(recordAt(1, 1), markerAt(2, next));
  partition.lastStableOffset = partition.highWatermark;
  for (const [firstOffset, outcome] of [first, next].entries())
    if (outcome === 'abort') partition.aborted.push({ producerId: 7, firstOffset });
  await story.create();
  return partition;
}

const servedBy = async ({ target }: CopyStory): Promise<unknown[]> =>
  (await target.raw.served(1)).map(([, value]) => value);

for (const outcome of ['commit', 'abort'] as const)
  copyStory(`a promotion writes the ${outcome} marker that the source has lost`, async (story) => {
    const { target } = story;
    await copyWithoutMarker(story, outcome);
    await target.eventually('nothing blocks the promotion', async () =>
      (await describeMirror(target.cluster, 'old')).topics.every(({ blockers }) => blockers.length === 0),
    );
    await story.steer('promote');
    await target.eventually('the topic is promoted', () => story.state.phase === 'promoted');
    assert.deepEqual(await servedBy(story), outcome === 'commit' ? ['0', '1'] : ['1']);
  });

copyStory(
  'a partition fails before a later marker changes the outcome of a transaction, and a failover keeps that outcome',
  async (story) => {
    const { target } = story;
    await copyWithoutMarker(story, 'commit', 'abort');
    assert.match(await story.untilFailed('invalid-records'), /lost the commit marker .* offset 0/);
    story.clusters.cutLink();
    await target.stop(1);
    await target.start([1]);
    await story.steer('stop');
    await target.eventually('the topic is stopped', () => story.state.phase === 'stopped');
    assert.deepEqual(await servedBy(story), ['0']);
  },
);

copyStory(
  'the next marker of a producer ends a transaction without a marker, if both commit',
  async (story) => {
    await copyWithoutMarker(story, 'commit', 'commit');
    await story.untilEnd(3);
    assert.deepEqual(await servedBy(story), ['0', '1']);
  },
);

const untilStored = (story: CopyStory): Promise<void> =>
  story.target.eventually(
    'the metadata has the outcome',
    () => story.state.partitions[0]!.unmarkedTransactions.length === 1,
  );

async function servedAfterFailover(story: CopyStory): Promise<unknown[]> {
  story.clusters.cutLink();
  await story.steer('stop');
  await story.target.eventually('the topic is stopped', () => story.state.phase === 'stopped');
  return servedBy(story);
}

for (const waitMs of [0, 20_000])
  copyStory(
    `the commit of a deleted transaction does not pass to the next one in a failover after ${waitMs} ms`,
    async (story) => {
      const partition = await copyWithoutMarker(story, 'commit');
      await untilStored(story);
      partition.start = 1;
      partition.add(recordAt(2, 1));
      await story.untilEnd(3);
      await story.sleep(waitMs);
      assert.deepEqual(await servedAfterFailover(story), ['1']);
    },
  );

copyStory(
  'the abort of a deleted transaction does not pass to the next one without a marker',
  async (story) => {
    const partition = await copyWithoutMarker(story, 'abort');
    await untilStored(story);
    partition.start = 1;
    partition.add(recordAt(2, 1), batchAt(3, 1, { leaderEpoch: 2 }));
    partition.lastStableOffset = 4;
    await story.untilEnd(4);
    await untilStored(story);
    assert.deepEqual(await servedAfterFailover(story), ['1', '2', '3']);
  },
);

copyStory(
  'an open transaction after a deleted one without a marker does not count as committed',
  async (story) => {
    const partition = new ScriptedPartition(story.clusters.watchLink());
    await story.source.create(orders, 1);
    partition.add(recordAt(0, 0));
    partition.lastStableOffset = 0;
    await story.create();
    await story.untilEnd(1);
    partition.start = 1;
    partition.add(batchAt(1), recordAt(2, 0));
    partition.lastStableOffset = 2;
    await story.untilEnd(3);
    await story.sleep(20_000);
    assert.deepEqual(await servedAfterFailover(story), ['1']);
  },
);

/** The copy gets the first record of the next transaction. The source has committed that one too, and ends at 5. */
async function copyPartOfNext(story: CopyStory): Promise<ScriptedPartition> {
  const partition = await copyWithoutMarker(story, 'commit');
  await untilStored(story);
  partition.add(recordAt(2, 1));
  partition.highWatermark = 5;
  partition.lastStableOffset = 5;
  await story.untilEnd(3);
  return partition;
}

copyStory(
  'a failover within the next committed transaction needs consent, and then shows no part of it',
  async (story) => {
    const { target } = story;
    await copyPartOfNext(story);
    story.clusters.cutLink();
    const refusal = { message: /transaction at offset 0 has lost its marker.*--abort-committed/ };
    await assert.rejects(story.steer('stop'), refusal);
    await target.stop(1);
    await target.start([1]);
    await assert.rejects(story.steer('stop'), refusal);
    assert.equal(story.state.phase, 'copying');
    const { warnings } = await alterMirror(target.cluster, {
      name: 'old',
      action: 'stop',
      abortsCommitted: true,
    });
    assert.match(warnings[0]!.message, /--abort-committed/);
    await target.eventually('the topic is stopped', () => story.state.phase === 'stopped');
    assert.deepEqual(await servedBy(story), ['1']);
    assert.deepEqual(
      story.state.partitions[0]!.abortedTransactions.map(({ firstOffset }) => firstOffset),
      [0],
    );
  },
);

for (const end of ['has its marker', 'has lost its marker too'])
  copyStory(`a failover keeps both transactions once the next one is whole, and ${end}`, async (story) => {
    const partition = await copyPartOfNext(story);
    partition.add(
      recordAt(3, 1),
      end === 'has its marker' ? markerAt(4, 'commit') : batchAt(4, 1, { leaderEpoch: 2 }),
    );
    await story.untilEnd(5);
    await story.untilReported('no transaction is open', ({ openTransactions }) => openTransactions === 0);
    const later = end === 'has its marker' ? [] : ['4'];
    assert.deepEqual(await servedAfterFailover(story), ['0', '1', '2', '3', ...later]);
  });

for (const outcome of ['stored', 'unknown'])
  copyStory(
    `the next marker does not commit deleted records while the bucket delays the start, if their abort is ${outcome}`,
    async (story) => {
      const { target } = story;
      const partition = new ScriptedPartition(story.clusters.watchLink());
      await story.source.create(orders, 1, { ...tiered, 'retention.ms': '-1' });
      partition.add(batchAt(0));
      await story.create();
      await target.eventually('only the bucket has offset 0', () => target.log(1).localStartOffset === 1);
      partition.add(recordAt(1, 0));
      partition.aborted.push({ producerId: 7, firstOffset: 1 });
      partition.lastStableOffset = outcome === 'stored' ? 2 : 1;
      await (outcome === 'stored' ? untilStored(story) : story.untilEnd(2));

      target.bucket!.refusal = 'unavailable';
      partition.start = 2;
      partition.add(recordAt(2, 1), markerAt(3, 'commit'));
      partition.lastStableOffset = 4;
      await story.sleep(60_000);
      assert.equal(target.log(1).logStartOffset, 0);
      assert.equal(target.leader()!.lastStableOffset, 1, 'no consumer gets the aborted record');
      assert.match((await story.report()).message, /The bucket must keep/);

      target.bucket!.refusal = undefined;
      await story.untilEnd(4);
      assert.deepEqual(await servedBy(story), ['2']);
    },
    {
      source: { hasBucket: true },
      target: { hasBucket: true, settings: ['log.retention.check.interval.ms=1000'] },
    },
  );
