// Tests ranges of files, and the trust in their verification, on a simulated disk.

import { test } from 'node:test';
import { SimWorld } from '../world/sim-world.ts';
import { stories } from './stories.contract.ts';

for (const [title, story] of Object.entries(stories))
  test(`${title} (seeds 1 to 6)`, async () => {
    for (let seed = 1; seed <= 6; seed++) {
      const world = new SimWorld(seed);
      await world.run(() => story(world));
    }
  });
