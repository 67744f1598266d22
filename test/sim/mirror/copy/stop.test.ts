/** The stop of a broker awaits the work of its mirrors, so that work must not wait for the source cluster. */
import assert from 'node:assert/strict';
import { orders } from '../../scenario/scripted-cluster.ts';
import { copyStory } from './copy-story.ts';
import { commit, startMirror, untilOffset } from '../groups/group-fixture.ts';

for (const [pending, cutMs] of [
  ['requests', 3_000],
  ['new connections', 25_000],
] as const)
  copyStory(
    `a broker stops at once while its ${pending} to the source cluster get no answer`,
    async (story) => {
      const { source, target, clusters } = story;
      await source.create(orders, 1);
      await story.write(['first']);
      await story.create();
      await story.assertCopied();
      clusters.cutLink();
      await story.sleep(cutMs);
      const beganMs = clusters.world.timers.nowMs;
      await target.stop(1);
      const stopMs = clusters.world.timers.nowMs - beganMs;
      assert.ok(stopMs < 1_000, `the stop took ${stopMs} ms`);
    },
  );

copyStory(
  'a broker stops while a copied offset waits for its followers',
  async ({ clusters, source, target }) => {
    await startMirror(clusters, { 'caudal.sync.interval.ms': '1000' });
    await commit(source, 5);
    await untilOffset(target, 5);
    await target.admin.move([1, 2, 3], '__consumer_offsets');
    await target.admin.move([target.partition('__consumer_offsets').leader]);
    const { leader } = target.partition('__consumer_offsets');
    const offsets = target.leader('__consumer_offsets')!;
    target.kill(...[1, 2, 3].filter((id) => id !== leader));
    await commit(source, 7);
    await target.until(() => offsets.stored.log.logEndOffset > offsets.highWatermark);
    await target.stop(leader);
  },
  { target: { brokers: 3 } },
);
