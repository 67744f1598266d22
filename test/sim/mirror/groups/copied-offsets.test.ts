/** A mirror copies the offsets of groups: within the local records, never over a local commit, and only until the promotion. */
import assert from 'node:assert/strict';
import { describeMirror } from '../../../../client/admin/mirrors.ts';
import { deleteGroup } from '../../../../client/groups/groups.ts';
import { resetShareOffsets, shareOffsets } from '../../../../client/share/share-offsets.ts';
import { deleteShareGroupOffsetsApi } from '../../../../common/protocol/generated/delete-share-group-offsets.ts';
import { readers } from '../../scenario/scenario-client.ts';
import { orders } from '../../scenario/scripted-cluster.ts';
import { mirrorStory } from '../two-clusters.ts';
import { simProducer } from '../../transactions/sim-producer.ts';
import {
  change,
  commit,
  expect,
  offsetOf,
  sides,
  startMirror,
  StoryMember,
  untilOffset,
  untilPhase,
  untilState,
  write,
} from './group-fixture.ts';

const offsetsTopic = '__consumer_offsets';
/** Longer than two rounds of the copy. */
const roundsMs = 12_000;

mirrorStory(
  'offsets of selected groups follow the source cluster, and stay within the local records',
  async (clusters) => {
    const { source, target, world } = clusters;
    await startMirror(clusters, { 'groups.exclude': 'private' });
    await world.sleep(roundsMs);
    assert.equal(await new StoryMember(target, 'classic', 'new').join(), 'NONE');
    assert.ok(
      !source.image.topics.visibleByName.has(offsetsTopic),
      'the mirror has changed its source cluster',
    );
    await commit(source, 4, 'private');
    await commit(source, 7);
    await untilOffset(target, 7);
    assert.deepEqual((await untilState(clusters, 'copied')).topics, [orders]);
    await commit(source, 3);
    await untilOffset(target, 3);
    await commit(source, 25);
    await world.sleep(roundsMs);
    await expect('a copied offset is not beyond the local end', await offsetOf(target), 10);
    const end = target.leader(offsetsTopic)!.highWatermark;
    await world.sleep(roundsMs);
    await expect('unchanged offsets write nothing', target.leader(offsetsTopic)!.highWatermark, end);
    await write(source, 20);
    await untilOffset(target, 25);
    assert.equal(await offsetOf(target, 'private'), -1);
  },
  sides(),
);

mirrorStory(
  'a local commit survives a new coordinator and a power cut, until its group is deleted',
  async (clusters) => {
    const { source, target, world } = clusters;
    await startMirror(clusters);
    for (const groupId of [readers, 'other']) await commit(source, 7, groupId);
    await untilOffset(target, 7);
    await commit(target, 2);
    target.kill(target.partition(offsetsTopic).leader);
    for (const groupId of [readers, 'other']) await commit(source, 8, groupId);
    await untilOffset(target, 8, 'other');
    target.cutPower(1, 2, 3);
    await target.start([1, 2, 3]);
    for (const groupId of [readers, 'other']) await commit(source, 9, groupId);
    await untilOffset(target, 9, 'other');
    await world.sleep(roundsMs);
    await expect('a copied offset does not replace a local commit', await offsetOf(target), 2);
    await deleteGroup(target.cluster, readers);
    await untilOffset(target, 9);
  },
  sides(3),
);

// The elected replica has missed a leader, so only its records below its last known high watermark are proven.
for (const { hasCheckpoint, where, offset } of [
  { hasCheckpoint: true, where: 'the new end', offset: 10 },
  { hasCheckpoint: false, where: 'the last checkpoint of a crashed replica', offset: 0 },
])
  mirrorStory(
    `after an unclean election, copied offsets go back to ${where} without the source cluster`,
    async (clusters) => {
      const { source, target } = clusters;
      await startMirror(clusters);
      await commit(source, 5);
      await untilOffset(target, 5);
      await target.admin.move([1], offsetsTopic);
      await target.admin.move([2, 3]);
      await target.admin.set('topic', 'min.insync.replicas', 1);
      if (hasCheckpoint) await target.broker(3).storage.checkpointer.run();
      target.kill(3);
      await write(source, 10);
      await commit(source, 20);
      await untilOffset(target, 20);
      clusters.cutLink();
      target.kill(2);
      await target.start([3]);
      await target.until(() => target.partition().leader < 0);
      await target.admin.elect('unclean');
      await untilOffset(target, offset);
    },
    { source: {}, target: { brokers: 3 } },
  );

mirrorStory(
  'a promotion waits for a pending offset, copies the final ones, and ends the copy of its topics',
  async (clusters) => {
    const { source, target, world } = clusters;
    await startMirror(clusters, { 'caudal.sync.interval.ms': '60000' }, [orders, 'clicks']);
    await commit(source, 1);
    const producer = simProducer(source.cluster, 'app');
    const identity = await producer.init({ timeoutMs: 60_000 });
    await producer.commitOffset(identity, { groupId: readers, topic: orders, offset: 6 });
    await commit(source, 4, 'late');
    await change(clusters, 'promote', [orders]);
    await untilPhase(clusters, 'holding');
    await world.sleep(2_000);
    assert.match(
      JSON.stringify((await describeMirror(target.cluster, 'old')).problems),
      /pending offset for orders-0/,
    );
    await producer.end(identity, true);
    await untilPhase(clusters, 'promoted');
    await expect(
      'groups have their final offsets',
      [await offsetOf(target), await offsetOf(target, 'late')],
      [6, 4],
    );
    await commit(source, 9);
    await commit(source, 9, readers, 'clicks');
    await world.sleep(60_000);
    await untilOffset(target, 9, readers, 'clicks');
    await expect('no offset is copied after the promotion', await offsetOf(target), 6);
  },
  sides(3, ['offsets.topic.num.partitions=3']),
);

mirrorStory(
  'copied offsets outlive the retention time and a cut link, and go when the source cluster has lost them',
  async (clusters) => {
    const { source, target, world } = clusters;
    await startMirror(clusters);
    for (const groupId of [readers, 'deleted']) await commit(source, 7, groupId);
    await untilOffset(target, 7, 'deleted');
    clusters.cutLink();
    await deleteGroup(source.cluster, 'deleted');
    assert.equal((await untilState(clusters, 'unknown')).sourceMembers, null);
    await world.sleep(80_000);
    await expect(
      'silence removes no offset',
      [await offsetOf(target), await offsetOf(target, 'deleted')],
      [7, 7],
    );
    clusters.restoreLink();
    await untilOffset(target, -1, 'deleted');
    assert.equal(await offsetOf(target), 7);
  },
  sides(1, ['offsets.retention.minutes=1', 'offsets.retention.check.interval.ms=5000']),
);

mirrorStory(
  'a share group gets its start offset, waits for its old member, and then keeps its own state',
  async (clusters) => {
    const { source, target, world } = clusters;
    const startOffset = async (): Promise<number | undefined> =>
      (await shareOffsets(target.cluster, readers, { withLag: false }))[0]?.startOffset;
    const reset = async (offset: number): Promise<void> =>
      assert.deepEqual(
        await resetShareOffsets(source.cluster, readers, [{ topic: orders, partition: 0, offset }]),
        [],
      );
    await startMirror(clusters);
    await reset(3);
    await target.eventually('the start offset is copied', async () => (await startOffset()) === 3);
    const old = new StoryMember(source, 'share');
    await old.untilJoined();
    const moved = new StoryMember(target, 'share');
    await expect('a member waits for the old members', await moved.join(), 'COORDINATOR_LOAD_IN_PROGRESS');
    await old.leave();
    await reset(6);
    await moved.untilJoined();
    assert.equal(await startOffset(), 6);
    await moved.leave();
    await reset(9);
    await world.sleep(roundsMs);
    await expect('a copy does not replace the state of a share group', await startOffset(), 6);
  },
  sides(),
);

mirrorStory(
  'an old source cluster gets a limited number of requests for many groups, and a promotion covers them all',
  async (clusters) => {
    const { source, target, world } = clusters;
    const link = clusters.watchLink();
    link.release = 'Kafka 2.0';
    await startMirror(clusters, { 'caudal.sync.interval.ms': '1000' });
    const groupIds = Array.from({ length: 500 }, (_, index) => `group-${index}`);
    for (const groupId of groupIds) await commit(source, 5, groupId);
    const before = link.requests.get('OffsetFetch') ?? 0;
    await world.sleep(4_000);
    assert.ok(link.requests.get('OffsetFetch')! - before <= 5 * 200);
    for (const groupId of groupIds.slice(0, 250)) await commit(source, 6, groupId);
    // One request after the other would take longer than a promotion may.
    clusters.delayLink(100);
    await change(clusters, 'promote');
    await untilPhase(clusters, 'promoted');
    for (const [at, groupId] of groupIds.entries())
      assert.equal(await offsetOf(target, groupId), at < 250 ? 6 : 5);
  },
  sides(),
);

mirrorStory(
  'with the old format of offset records, a restarted coordinator still tells copied offsets from local commits',
  async (clusters) => {
    const { source, target } = clusters;
    await startMirror(clusters);
    for (const groupId of [readers, 'other']) await commit(source, 7, groupId);
    await untilOffset(target, 7, 'other');
    await commit(target, 2);
    await target.stop(1);
    await target.start([1]);
    for (const groupId of [readers, 'other']) await commit(source, 9, groupId);
    await untilOffset(target, 9, 'other');
    await clusters.world.sleep(roundsMs);
    await expect('a copied offset does not replace a local commit', await offsetOf(target), 2);
  },
  sides(1, ['caudal.old.offset.records.enable=true']),
);

for (const end of ['a promotion', 'its first member here'] as const)
  mirrorStory(
    `a group that was deleted in the source cluster loses its copied offsets with ${end}`,
    async (clusters) => {
      const { source, target } = clusters;
      await startMirror(clusters);
      for (const groupId of ['other', readers]) await commit(source, 7, groupId);
      await untilOffset(target, 7);
      await deleteGroup(source.cluster, readers);
      if (end === 'a promotion') {
        await change(clusters, 'promote');
        await untilPhase(clusters, 'promoted');
      } else await new StoryMember(target, 'classic').untilJoined();
      assert.deepEqual([await offsetOf(target), await offsetOf(target, 'other')], [-1, 7]);
    },
    sides(),
  );

for (const deleted of ['group', 'offsets'] as const)
  for (const end of ['a promotion', 'its first member here'] as const)
    mirrorStory(
      `after the source has deleted the ${deleted}, a share group loses its copied offsets with ${end}`,
      async (clusters) => {
        const { source, target, world } = clusters;
        const startOf = async (groupId: string): Promise<number | undefined> =>
          (await shareOffsets(target.cluster, groupId, { withLag: false }))[0]?.startOffset;
        await startMirror(clusters);
        for (const groupId of ['other', readers])
          await resetShareOffsets(source.cluster, groupId, [{ topic: orders, partition: 0, offset: 7 }]);
        await target.eventually('the start offset is copied', async () => (await startOf(readers)) === 7);
        const request = { groupId: readers, topics: [{ topicName: orders }] };
        if (deleted === 'group') await deleteGroup(source.cluster, readers);
        else await (await source.cluster.any()).request(deleteShareGroupOffsetsApi, request);
        await world.sleep(roundsMs);
        assert.equal(await startOf(readers), 7, 'the copy stays for a failover');
        if (end === 'a promotion') {
          await change(clusters, 'promote');
          await untilPhase(clusters, 'promoted');
        } else await new StoryMember(target, 'share').untilJoined();
        assert.deepEqual([await startOf(readers), await startOf('other')], [undefined, 7]);
      },
      sides(),
    );

mirrorStory(
  'a share group that has started here keeps its offsets when the source deletes it',
  async (clusters) => {
    const { source, target } = clusters;
    await startMirror(clusters);
    await resetShareOffsets(source.cluster, readers, [{ topic: orders, partition: 0, offset: 7 }]);
    const moved = new StoryMember(target, 'share');
    await moved.untilJoined();
    await moved.leave();
    await deleteGroup(source.cluster, readers);
    await change(clusters, 'promote');
    await untilPhase(clusters, 'promoted');
    assert.equal((await shareOffsets(target.cluster, readers))[0]?.startOffset, 7);
  },
  sides(),
);
