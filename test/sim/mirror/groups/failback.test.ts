/** A share group has state in the cluster that fails back, and has continued in the other cluster since. */
import assert from 'node:assert/strict';
import { resetShareOffsets, shareOffsets } from '../../../../client/share/share-offsets.ts';
import { readers } from '../../scenario/scenario-client.ts';
import { orders } from '../../scenario/scripted-cluster.ts';
import { cut, failback, failOver, leave, untilCopied } from '../cut/cut-steps.ts';
import type { MirrorSide } from '../mirror-side.ts';
import { mirrorStory } from '../two-clusters.ts';
import { held, sides, StoryMember, write } from './group-fixture.ts';

/** Longer than two rounds of the copy. */
const roundsMs = 12_000;

const startOffset = async (side: MirrorSide): Promise<number | undefined> =>
  (await shareOffsets(side.cluster, readers, { withLag: false }))[0]?.startOffset;

const untilStart = (side: MirrorSide, offset: number): Promise<void> =>
  side.eventually(`the start offset is ${offset}`, async () => (await startOffset(side)) === offset);

async function reset(side: MirrorSide, offset: number): Promise<void> {
  const offsets = [{ topic: orders, partition: 0, offset }];
  assert.deepEqual(await resetShareOffsets(side.cluster, readers, offsets), []);
}

/** The group starts at offset 2 in `first`, and at offset 5 in `standby`. */
async function divergeGroup(first: MirrorSide, standby: MirrorSide): Promise<void> {
  await first.create(orders, 1);
  await write(first, 10);
  await failOver(first, standby, () => reset(first, 2));
  await reset(standby, 5);
}

mirrorStory(
  'the start offsets of the standby replace those from before the failback, until a member starts here',
  async ({ source: a, target: b, world }) => {
    await divergeGroup(a, b);
    await cut(a, failback);
    await untilStart(a, 5);
    const old = new StoryMember(b, 'share');
    await old.untilJoined();
    const moved = new StoryMember(a, 'share');
    assert.equal(await moved.join(), held);
    await old.leave();
    await reset(b, 7);
    await moved.untilJoined();
    assert.equal(await startOffset(a), 7);
    await moved.leave();

    a.cutPower(1);
    await a.start([1]);
    await reset(b, 9);
    await world.sleep(roundsMs);
    assert.equal(await startOffset(a), 7, 'a copy does not replace what the group has done since');
  },
  sides(),
);

mirrorStory(
  'a share member that has stayed through a failback waits, and continues where the standby has ended',
  async ({ source: a, target: b }) => {
    await divergeGroup(a, b);
    const stayed = new StoryMember(a, 'share');
    await stayed.untilJoined();
    await cut(a, failback);
    await untilCopied(a, b);
    assert.equal(await stayed.heartbeat(), held);
    await a.eventually(
      'its session times out',
      async () => (await stayed.heartbeat()) === 'UNKNOWN_MEMBER_ID',
      120_000,
    );
    await stayed.untilJoined();
    assert.equal(await startOffset(a), 5);
    await leave(a, 'promote');
  },
  sides(),
);
