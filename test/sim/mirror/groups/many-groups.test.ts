/** A promotion holds writes while it copies the final offsets. With many groups, that must not take one round trip after the other. */
import { processInParallel } from '../../../../common/flow/parallel-work.ts';
import assert from 'node:assert/strict';
import { mirrorStory } from '../two-clusters.ts';
import { change, commit, offsetOf, sides, startMirror, untilOffset, untilPhase } from './group-fixture.ts';

const groupIds = Array.from({ length: 2_000 }, (_, number) => `group-${number}`);
const roundTripMs = 100;

mirrorStory(
  'a promotion of 2,000 groups takes less than 12 round trips to the source cluster',
  async (clusters) => {
    const { source, target } = clusters;
    await startMirror(clusters);
    await commit(source, 3);
    await untilOffset(target, 3);
    await processInParallel(groupIds, 100, (groupId) => commit(source, 7, groupId));
    clusters.delayLink(roundTripMs / 2);
    const startMs = target.nowMs;
    await change(clusters, 'promote');
    await untilPhase(clusters, 'promoted');
    const roundTrips = (target.nowMs - startMs) / roundTripMs;
    assert.ok(roundTrips < 12, `${roundTrips} round trips`);
    for (const groupId of groupIds.filter((_, at) => at % 50 === 0))
      assert.equal(await offsetOf(target, groupId), 7);
  },
  sides(),
);
