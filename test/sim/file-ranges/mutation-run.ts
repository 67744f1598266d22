// Looks for a planted bug in the stories of ranges of files. It takes no words, and runs all stories.

import type { Simulation } from '../../support/mutation/simulation-process.ts';
import { SimWorld } from '../world/sim-world.ts';
import { stories } from './stories.contract.ts';

export const run: Simulation = async (seed) => {
  for (const story of Object.values(stories)) {
    const world = new SimWorld(seed);
    await world.run(() => story(world));
  }
};
