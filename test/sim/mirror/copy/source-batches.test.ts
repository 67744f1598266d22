/** A mirror copies whatever a valid source may send: gaps, regrouped batches and empty ends. Invalid batches fail only their partition. */
import assert from 'node:assert/strict';
import { resetMarker } from '../../../../broker/core/partition/reset-marker.ts';
import { resetLog } from '../../../../broker/features/mirror/leader/log-reset.ts';
import { crc32c } from '../../../../common/base/hash/crc32c.ts';
import { laneSize } from '../../../../common/protocol/fold.ts';
import { resetProducerId } from '../../../../broker/core/partition/producer-id-ranges.ts';
import { attribute, batchHeaderBytes, placeBatch } from '../../../../common/protocol/record-batch.ts';
import { encodeMarker, type TransactionMarker } from '../../../../common/protocol/transaction-marker.ts';
import type { BatchFields } from '../../../support/wire/batch.ts';
import { orders } from '../../scenario/scripted-cluster.ts';
import { type CopyStory, copyStory } from './copy-story.ts';
import { batchAt, ScriptedPartition } from './scripted-partition.ts';

const compacted = { 'cleanup.policy': 'compact', 'delete.retention.ms': '20000' };

async function scripted(
  story: CopyStory,
  batches: readonly Uint8Array[],
  configs: Readonly<Record<string, string>> = {},
): Promise<ScriptedPartition> {
  const partition = new ScriptedPartition(story.clusters.watchLink());
  await story.source.create(orders, 1, configs);
  partition.add(...batches);
  await story.create();
  await story.untilEnd(partition.highWatermark);
  return partition;
}

copyStory(
  'gaps keep the offsets on all replicas and after a restart, also beyond 2^31 offsets',
  async (story) => {
    const { target } = story;
    const far = 2 ** 35 + 7;
    const partition = await scripted(story, [batchAt(3)], compacted);
    await target.admin.move([1, 2, 3]);
    partition.add(batchAt(9, 2), batchAt(far));
    await story.untilEnd(far + 1);
    target.cutPower(1, 2, 3);
    await target.startAll();
    partition.add(batchAt(far + 1));
    await story.untilEnd(far + 2);
    await target.untilWhole();
    assert.deepEqual(await target.client.read(orders), ['3', '9', '10', `${far}`, `${far + 1}`]);
    for (const id of [1, 2, 3]) assert.equal(target.log(id).logEndOffset, far + 2);
  },
  { target: { brokers: 3 } },
);

copyStory('a source partition that begins at offset 10^11 is copied without a loss', async (story) => {
  const partition = new ScriptedPartition(story.clusters.watchLink());
  await story.source.create(orders, 1);
  partition.start = 1e11;
  partition.add(batchAt(1e11));
  await story.create();
  await story.untilEnd(1e11 + 1);
  await story.untilStart(1e11);
  assert.equal((await story.report()).lostOffsets, 0);
});

copyStory('a batch that begins before the local end adds only its new records', async (story) => {
  const partition = await scripted(story, [batchAt(0, 2)]);
  partition.batches = [];
  partition.add(batchAt(0, 4));
  await story.untilEnd(4);
  partition.batches = [];
  partition.add(
    batchAt(2, 1, { recordsCount: 0, payload: new Uint8Array(0), lastOffsetDelta: 3 }),
    batchAt(6),
  );
  await story.untilEnd(7);
  assert.deepEqual(await story.target.client.read(orders), ['0', '1', '2', '3', '6']);
});

copyStory(
  'the empty end of a compacted log is filled, but not while a lookup finds a record in it',
  async (story) => {
    const partition = await scripted(story, [batchAt(0)], { 'cleanup.policy': 'compact' });
    partition.withholds = true;
    partition.add(batchAt(1, 1, { baseTimestamp: 2_000, maxTimestamp: 2_000 }));
    await story.untilReported('the missing records are reported', ({ message }) =>
      /sends no records/.test(message),
    );
    assert.equal(story.target.log(1).logEndOffset, 1, 'an empty answer has filled a gap');
    partition.withholds = false;
    partition.highWatermark = 5;
    await story.untilEnd(5);
    assert.deepEqual(await story.target.client.read(orders), ['0', '1']);

    // The check after a new connection must get past a last batch that the source has removed.
    await story.steer('pause');
    partition.batches.pop();
    await story.steer('resume');
    await story.sleep(10_000);
    await story.steer('promote');
    await story.untilFinalEnd();
  },
);

copyStory(
  'a compacted partition that lags for delete.retention.ms fails at the first removed record',
  async (story) => {
    const partition = await scripted(story, [batchAt(0), batchAt(2)], compacted);
    const addAfterPause = async (pauseMs: number, batch: Uint8Array): Promise<void> => {
      await story.steer('pause');
      partition.add(batch);
      await story.sleep(pauseMs);
      await story.steer('resume');
    };
    await addAfterPause(25_000, batchAt(3));
    await story.untilEnd(4);
    await addAfterPause(10_000, batchAt(5));
    await story.untilEnd(6);
    await addAfterPause(25_000, batchAt(7));
    assert.match(await story.untilFailed('missed-deletions'), /from offset 6 on/);
    assert.equal(story.target.log(1).logEndOffset, 6);
  },
);

for (const [setting, ownValue] of [
  ['delete.retention.ms', '86400000'],
  ['cleanup.policy', 'delete'],
] as const)
  copyStory(`a copy with its own ${setting} notices that it may have missed tombstones`, async (story) => {
    const partition = new ScriptedPartition(story.clusters.watchLink());
    await story.source.create(orders, 1, compacted);
    partition.add(batchAt(0));
    await story.create({ 'topic.properties.exclude': setting });
    await story.target.admin.set('topic', setting, ownValue);
    await story.untilEnd(1);
    partition.add(batchAt(2));
    await story.untilEnd(3);
    await story.steer('pause');
    partition.add(batchAt(4));
    await story.sleep(25_000);
    await story.steer('resume');
    assert.match(await story.untilFailed('missed-deletions'), /\(20000\).* from offset 3 on/);
  });

copyStory(
  'a lower delete.retention.ms of the source counts before the mirror has copied it',
  async (story) => {
    const partition = new ScriptedPartition(story.clusters.watchLink());
    await story.source.create(orders, 1, { 'cleanup.policy': 'compact' });
    partition.add(batchAt(0));
    await story.create({ 'caudal.sync.interval.ms': '300000' });
    await story.untilEnd(1);
    await story.sleep(5_000);
    await story.source.admin.set('topic', 'delete.retention.ms', '20000');
    partition.withholds = true;
    partition.add(batchAt(2, 1, { baseTimestamp: 2_000, maxTimestamp: 2_000 }));
    await story.sleep(25_000);
    partition.withholds = false;
    await story.untilFailed('missed-deletions');
    assert.equal(story.target.log(1).config.deleteRetentionMs, 86_400_000);
  },
);

copyStory('a new leader of a compacted partition knows that the copy has lagged', async (story) => {
  const { target } = story;
  const partition = await scripted(story, [batchAt(0)], compacted);
  await target.stop(1);
  partition.add(batchAt(2));
  await story.sleep(25_000);
  await target.start([1]);
  await story.untilFailed('missed-deletions');
});

copyStory(
  'a new leader counts the lag of a backlog from the last batch that it has copied',
  async (story) => {
    const { target } = story;
    const partition = await scripted(story, [batchAt(0)], compacted);
    await target.stop(1);
    await story.sleep(25_000);
    const now = Math.floor(target.machine(1).clock.wall());
    // The leader gets the batch after the hole in a later answer.
    partition.add(
      batchAt(1, 1, { baseTimestamp: now, maxTimestamp: now }),
      batchAt(3).subarray(0, batchHeaderBytes),
    );
    await target.start([1]);
    await story.untilEnd(2);
    partition.batches.pop();
    partition.add(batchAt(3));
    await story.untilEnd(4);
  },
);

copyStory('a timestamp from the future does not hide the lag of a backlog', async (story) => {
  const { target } = story;
  const partition = await scripted(story, [batchAt(0)], compacted);
  await target.stop(1);
  const later = Math.floor(target.machine(1).clock.wall()) + 20_000;
  partition.add(
    batchAt(1, 1, { baseTimestamp: later, maxTimestamp: later }),
    batchAt(3).subarray(0, batchHeaderBytes),
  );
  partition.withholds = true;
  await target.start([1]);
  await story.untilReported('the source has answered', ({ sourceEndOffset }) => sourceEndOffset === 4);
  await story.steer('pause');
  await story.sleep(25_000);
  partition.withholds = false;
  await story.steer('resume');
  await story.untilEnd(2);
  partition.batches.pop();
  partition.add(batchAt(3));
  await story.untilFailed('missed-deletions');
});

copyStory(
  'a damaged batch is fetched again, and fails the partition only if it stays damaged',
  async (story) => {
    const partition = await scripted(story, [batchAt(0)]);
    partition.add(batchAt(1, 1, { crc: 1 }));
    await story.sleep(3_000);
    partition.batches.pop();
    partition.add(batchAt(1), batchAt(2), batchAt(3).subarray(0, batchHeaderBytes + 2));
    await story.untilEnd(3);
    partition.batches.pop();
    partition.add(batchAt(3), batchAt(4, 1, { crc: 1 }), batchAt(5));
    assert.match(await story.untilFailed('invalid-records'), /offset 4: its checksum is wrong/);
    assert.deepEqual(await story.target.client.read(orders), ['0', '1', '2', '3']);
  },
);

copyStory('a promotion waits for records that the source has not committed yet', async (story) => {
  const partition = await scripted(story, [batchAt(0)]);
  partition.uncommitted = 1;
  await story.untilReported('the source has answered', ({ quietMs }) => quietMs > 0);
  await story.steer('promote');
  await story.sleep(3_000);
  const { isAtFinalEnd } = await story.report();
  assert.deepEqual(
    [story.state.phase, isAtFinalEnd],
    ['holding', false],
    'the promotion leaves a record behind',
  );
  partition.uncommitted = 0;
  partition.add(batchAt(1));
  await story.untilFinalEnd();
  assert.deepEqual(await story.target.client.read(orders), ['0', '1']);
});

copyStory('batches with unusual headers are stored, and survive a restart and a failover', async (story) => {
  const { target } = story;
  const { transactional, control, logAppendTime, deleteHorizon } = attribute;
  const headers: BatchFields[] = [];
  for (const attributes of [0, transactional, control, control | transactional, logAppendTime, deleteHorizon])
    for (const producerId of [-7, 0, resetProducerId, Number.MAX_SAFE_INTEGER])
      for (const small of [-32_768, -1, 32_767])
        for (const time of [-(2n ** 63n), 0, 2n ** 63n - 1n])
          headers.push({
            attributes,
            producerId,
            producerEpoch: small,
            baseSequence: small * 65_536,
            baseTimestamp: time,
            maxTimestamp: time,
          });
  const partition = await scripted(
    story,
    headers.map((fields, index) => batchAt(2 * index, 1, fields)),
  );
  await target.stop(1);
  partition.add(batchAt(partition.highWatermark));
  await target.start([1]);
  await story.untilEnd(partition.highWatermark);
  await story.steer('stop');
  await target.eventually('the topic is stopped', () => story.state.phase === 'stopped');
  assert.equal(story.state.partitions[0]!.resetOffset, partition.highWatermark);
});

copyStory(
  "a source's own reset marker and the lanes of its folds are copied like other batches",
  async (story) => {
    const { target } = story;
    const placed = (marker: TransactionMarker, offset: number): Uint8Array => {
      const batch = encodeMarker(marker, 1_000, crc32c);
      placeBatch(batch, 0, offset, 0);
      return batch;
    };
    const inLane = { producerId: laneSize + 5, producerEpoch: 0 };
    const partition = await scripted(story, [
      batchAt(0, 1, { ...inLane, baseSequence: 0, attributes: attribute.transactional }),
      placed({ ...inLane, kind: 'commit', coordinatorEpoch: 0 }, 1),
      placed(resetMarker(0, 0), 2),
    ]);
    await target.stop(1);
    partition.add(batchAt(3));
    await target.start([1]);
    await story.untilEnd(4);
    await story.steer('stop');
    await target.eventually('the topic is stopped', () => story.state.phase === 'stopped');
    assert.deepEqual([story.state.partitions[0]!.resetOffset, target.leader()!.lastStableOffset], [4, 5]);
  },
);

copyStory(
  'a log that has its own reset marker is not continued, as after a restore of older metadata',
  async (story) => {
    const { target } = story;
    const partition = await scripted(story, [batchAt(0)]);
    await story.steer('pause');
    await resetLog(target.broker(1).replicas, target.leader()!.leader!);
    partition.add(batchAt(1), batchAt(2));
    await story.steer('resume');
    assert.match(await story.untilFailed('diverged'), /has ended at offset 1/);
  },
);
