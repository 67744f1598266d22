/** The stop of a broker awaits the work of its mirrors, so that work must not wait for the source cluster. */
import assert from 'node:assert/strict';
import { orders } from '../../scenario/scripted-cluster.ts';
import { copyStory } from './copy-story.ts';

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
