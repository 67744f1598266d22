/** A log that was compacted elsewhere, or before a crash, keeps the old value of a key whose newer record is lost. */
import assert from 'node:assert/strict';
import { eachBatch } from '../../../../broker/features/mirror/rules/copy/source-batches.ts';
import { takeRestorePoint } from '../../../../client/admin/restore-points.ts';
import { brokerId } from '../../../../common/base/brand.ts';
import { designatedLeaderTags } from '../../../../common/protocol/designated-leader.ts';
import { electLeadersApi, electLeadersRequest } from '../../../../common/protocol/generated/elect-leaders.ts';
import type { FetchResponse } from '../../../../common/protocol/generated/fetch.ts';
import { joinBytes } from '../../../../common/protocol/old-formats/join-bytes.ts';
import { batchBaseOffset } from '../../../../common/protocol/record-batch.ts';
import { wholeRecordBytes } from '../../../../common/protocol/writer.ts';
import { restoring } from '../../remote/restore-fixture.ts';
import { orders } from '../../scenario/scripted-cluster.ts';
import type { MirrorSide } from '../mirror-side.ts';
import { mirrorStory, type TwoClusters } from '../two-clusters.ts';
import { createMirror, cut, failback, failOver, recovery, stateOf, untilCopied, write } from './cut-steps.ts';

const compacted = { 'cleanup.policy': 'compact', 'segment.ms': '1000', 'min.cleanable.dirty.ratio': '0' };
const common = ['k-old', 'other'];
const settings = ['log.cleaner.backoff.ms=3600000', 'min.insync.replicas=1'];
const threeBrokers = { brokers: 3, settings } as const;

/** Writes a newer value of the first key. Only the broker `id` compacts, and removes the old one. It leads afterwards. */
async function replaceOldValue(side: MirrorSide, id: number): Promise<void> {
  for (const value of ['k-lost', 'x', 'y']) {
    await write(side, [value]);
    await side.world.sleep(3_000);
  }
  await side.stop(id);
  await side.startWith(id, ['log.cleaner.backoff.ms=1000']);
  await side.eventually('the old value is compacted', () => side.log(id).cleanedOffset > common.length);
  await side.eventually('it is in sync', () => side.partition().isr.includes(brokerId(id)));
  if (side.partition().leader !== id) await side.admin.elect('preferred');
}

/** Broker 3 becomes a replica, and copies the log of its leader. */
async function copyAnew(side: MirrorSide): Promise<void> {
  await side.admin.move([...side.partition().replicas, 3]);
  await side.untilWhole();
  assert.deepEqual(await side.values(3), ['other', 'k-lost', 'x', 'y']);
}

const untilCommon = (side: MirrorSide, id: number): Promise<void> =>
  side.eventually(
    `replica ${id} has the old value`,
    async () => !side.replica(id).isRewriting && (await side.values(id)).join() === common.join(),
  );

async function beforeFailback({ source, target }: TwoClusters, replicas: number[]): Promise<void> {
  await source.create(orders, replicas, compacted);
  await write(source, common);
  await failOver(source, target, () => replaceOldValue(source, replicas[0]!));
}

async function assertFailback({ source, target }: TwoClusters): Promise<void> {
  await cut(source, failback);
  await untilCopied(source, target);
  assert.deepEqual(await source.client.read(orders), common);
}

/** The elected replica has only the common records. */
async function loseLeader(side: MirrorSide, leader: number, elected: number): Promise<void> {
  side.cut(leader, elected);
  await side.start([elected]);
  side.kill(leader);
  await side.eventually('the partition has no leader', () => side.partition().leader === -1);
  await side.admin.elect('unclean');
}

for (const end of ['runs on', 'restarts', 'crashes'] as const)
  mirrorStory(
    `a failback copies the log of a leader again that has copied a compacted log, and ${end}`,
    async (clusters) => {
      const { source: a } = clusters;
      await beforeFailback(clusters, [2]);
      await copyAnew(a);
      if (end === 'restarts') await a.stop(3);
      if (end === 'crashes') a.cutPower(3);
      if (end !== 'runs on') await a.start([3]);
      await a.untilWhole();
      await a.stop(2);
      await assertFailback(clusters);
    },
    { source: threeBrokers },
  );

mirrorStory(
  'a cut empties a follower that has copied a compacted log',
  async (clusters) => {
    const { source: a } = clusters;
    await beforeFailback(clusters, [2, 1]);
    await copyAnew(a);
    await a.stop(2);
    assert.equal(a.partition().leader, 1);
    await assertFailback(clusters);
    await untilCommon(a, 3);
  },
  { source: threeBrokers },
);

mirrorStory(
  'a failback copies a log again whose broker has crashed directly after a compaction',
  async (clusters) => {
    const { source: a } = clusters;
    await beforeFailback(clusters, [1]);
    a.kill(1);
    await a.start([1]);
    await assertFailback(clusters);
  },
  { source: { settings } },
);

mirrorStory(
  'a failback copies a compacted log again that was restored',
  async (clusters) => {
    const { source: a } = clusters;
    await beforeFailback(clusters, [1]);
    await takeRestorePoint(a.cluster);
    a.erase(1);
    await a.startWith(1, [restoring]);
    await a.eventually('the restored broker leads', () => a.leader() !== undefined);
    await assertFailback(clusters);
  },
  { source: { settings, hasBucket: true } },
);

for (const end of ['runs on', 'crashes', 'gets another leader'] as const)
  mirrorStory(
    `a recovery copies a log again that the source had compacted, if the standby ${end}`,
    async ({ source, target }) => {
      await source.create(orders, [2, 3], compacted);
      await write(source, common);
      await source.stop(3);
      await replaceOldValue(source, 2);
      await createMirror(target, source);
      await untilCopied(target, source);
      const { leader } = target.partition();
      if (end === 'crashes') {
        target.kill(1, 2, 3);
        await target.start([1, 2, 3]);
      } else if (end === 'gets another leader') await target.stop(leader);
      await loseLeader(source, 2, 3);
      await target.eventually('the partition fails', () => stateOf(target)!.partitions[0]!.failure !== '');
      await cut(target, recovery);
      await untilCopied(target, source);
      assert.deepEqual(await target.client.read(orders), common);
    },
    { source: threeBrokers, target: threeBrokers },
  );

mirrorStory(
  'a copy fails if its source loses a record that is not copied yet, and that has replaced an older one',
  async (clusters) => {
    const { source, target } = clusters;
    const { changes } = clusters.watchLink();
    changes.set('Fetch', ({ responses }: FetchResponse) => {
      for (const answer of responses.flatMap(({ partitions }) => partitions)) {
        const batches = [...eachBatch(wholeRecordBytes(answer.records))];
        answer.records = joinBytes(batches.filter((batch) => batchBaseOffset(batch, 0) < common.length));
      }
    });
    await source.create(orders, [2, 3], compacted);
    await write(source, common);
    await source.stop(3);
    await replaceOldValue(source, 2);
    await createMirror(target, source);
    await target.eventually('a part is copied', () => target.leader()?.highWatermark === common.length);
    await loseLeader(source, 2, 3);
    await target.eventually('the partition fails', () => stateOf(target)!.partitions[0]!.failure !== '');
    await cut(target, recovery);
    await untilCopied(target, source);
    assert.deepEqual(await target.client.read(orders), common);
  },
  { source: threeBrokers, target: { settings } },
);

for (const part of ['all', 'a part'] as const)
  mirrorStory(
    `after an unclean election, a follower that has copied ${part} of a compacted log gets the old value`,
    async ({ source: a }) => {
      await a.create(orders, [2, 1, 3], compacted);
      await a.stop(3);
      await write(a, common);
      const election = Promise.withResolvers<void>();
      // A stalled replica copies nothing, but its broker still votes.
      const stall = (id: number): void => void a.replica(id).rewrite(() => election.promise);
      stall(1);
      await replaceOldValue(a, 2);
      const start = a.startWith(3, ['replica.fetch.max.bytes=1']);
      const copied = (): number | undefined =>
        a.brokers.get(3)?.replicas.visibleTopicByName(orders)?.replicas[0]?.stored.log.logEndOffset;
      await a.until(() => copied() === (part === 'all' ? a.log(2).logEndOffset : common.length));
      stall(3);
      await start;
      await write(a, ['z']);
      await a.stop(2);
      await a.eventually('the partition has no leader', () => a.partition().leader === -1);
      const topicPartitions = [{ topic: orders, partitions: [0], unknownTags: designatedLeaderTags(1) }];
      await a.cluster.askAdmin(electLeadersApi, electLeadersRequest({ electionType: 1, topicPartitions }));
      election.resolve();
      await untilCommon(a, 3);
    },
    { source: { brokers: 3, settings: [...settings, 'replica.lag.time.max.ms=2000'] } },
  );
