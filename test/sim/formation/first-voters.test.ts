/** The wait for the voters of a new cluster always ends, so no order of starts can block itself. */
import assert from 'node:assert/strict';
import { test } from 'node:test';

import { seedOfRun } from '../../support/seed.ts';
import { ClusterOfThree } from '../world/cluster-of-three.ts';

/** Resolves to the time of the wait. */
async function waitOf(three: ClusterOfThree, ids: readonly number[]): Promise<number> {
  const beganMs = three.world.timers.nowMs;
  await Promise.all(ids.map((id) => three.broker(id).untilFormed()));
  return three.world.timers.nowMs - beganMs;
}

const votersOf = (three: ClusterOfThree, id: number): number =>
  three.broker(id).quorum!.node.raft.voters.size;

function play(settings: readonly string[], story: (three: ClusterOfThree) => Promise<void>): Promise<void> {
  const three = new ClusterOfThree(seedOfRun(1), settings);
  return three.world.run(async () => {
    await three.start([1, 2, 3]);
    await story(three);
  });
}

for (const id of [1, 2, 3])
  test(`when node ${id} of a new cluster is ready, the cluster survives its founder`, () =>
    play([], async (three) => {
      assert.ok((await waitOf(three, [id])) < 2_000);
      three.kill(1);
      await three.until(() => (three.broker(2).quorum!.node.raft.leaderId ?? 1) !== 1);
      assert.equal(votersOf(three, 2), 3);
    }));

test('with quorum.voters.max=1, a new cluster does not wait for more voters', () =>
  play(['quorum.voters.max=1'], async (three) => assert.equal(await waitOf(three, [1, 2, 3]), 0)));

test('if a node dies after the founding, the others are ready after half a minute, and at once after a restart', () =>
  play([], async (three) => {
    three.kill(3);
    assert.equal(Math.round((await waitOf(three, [1, 2])) / 1_000), 30);
    assert.equal(votersOf(three, 1), 1);
    three.kill(2);
    three.machines[1]!.replaceDisk();
    await three.start([2]);
    three.kill(1);
    await three.start([1]);
    assert.equal(await waitOf(three, [1, 2]), 0);
  }));
