/** Members that have joined before their topic was mirrored wait like later ones. Otherwise they would start at its end, and skip records. */
import assert from 'node:assert/strict';
import { resetShareOffsets, shareOffsets } from '../../../../client/share/share-offsets.ts';
import { readers } from '../../scenario/scenario-client.ts';
import { orders } from '../../scenario/scripted-cluster.ts';
import { mirrorStory } from '../two-clusters.ts';
import { expect, held, offsetOf, sides, startMirror, StoryMember } from './group-fixture.ts';

const waits = 'a member waits for the old members';
const hasFinalOffsets = 'a group starts at its final offsets';

mirrorStory(
  'members of the consumer protocol wait when their topic appears, and get it at the last commit of the old members',
  async (clusters) => {
    const { source, target } = clusters;
    const kinds = ['consumer', 'pattern'] as const;
    const early = kinds.map((kind) => new StoryMember(target, kind, kind));
    for (const member of early) await member.untilJoined();
    await startMirror(clusters, { 'caudal.sync.interval.ms': '600000' });
    for (const [at, kind] of kinds.entries()) {
      const member = early[at]!;
      const old = new StoryMember(source, kind, kind);
      await old.untilJoined();
      await expect(waits, await member.heartbeat(), held);
      await old.commit(8);
      await old.leave();
      assert.equal(await member.heartbeat(), 'NONE');
      await expect(hasFinalOffsets, await offsetOf(target, kind), 8);
      // The coordinator assigns at most once a second.
      await clusters.world.sleep(2_000);
      assert.equal(await member.heartbeat(), 'NONE');
      clusters.cutLink();
      assert.equal(await member.heartbeat(), 'NONE', 'a member that has its topic needs no source cluster');
      clusters.restoreLink();
    }
  },
  sides(),
);

mirrorStory(
  'the members of a share group wait when their topic appears, lose their sessions, and join again at the copied start offset',
  async (clusters) => {
    const { source, target, world } = clusters;
    const first = new StoryMember(target, 'share');
    const second = new StoryMember(target, 'share');
    await first.untilJoined();
    await second.untilJoined();
    await startMirror(clusters);
    await resetShareOffsets(source.cluster, readers, [{ topic: orders, partition: 0, offset: 3 }]);
    const old = new StoryMember(source, 'share');
    await old.untilJoined();
    await expect(waits, await first.heartbeat(), held);
    // The group assigns its topics again when a member leaves.
    await second.leave();
    await world.sleep(1_000);
    await old.leave();
    await target.eventually('the member is told to join again', async () => {
      const error = await first.heartbeat();
      await expect(hasFinalOffsets, error === 'NONE', false);
      return error === 'UNKNOWN_MEMBER_ID';
    });
    await first.untilJoined();
    const [position] = await shareOffsets(target.cluster, readers, { withLag: false });
    await expect(hasFinalOffsets, position?.startOffset, 3);
    clusters.cutLink();
    assert.equal(await first.heartbeat(), 'NONE');
  },
  sides(),
);

mirrorStory(
  'a share group that the source cluster does not have keeps its session when its topic appears',
  async (clusters) => {
    const member = new StoryMember(clusters.target, 'share');
    await member.untilJoined();
    await startMirror(clusters);
    assert.equal(await member.heartbeat(), 'NONE');
    clusters.cutLink();
    assert.equal(await member.heartbeat(), 'NONE');
  },
  sides(),
);
