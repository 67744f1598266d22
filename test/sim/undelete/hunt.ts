// Looks for a planted bug of undelete. The words may name a story, or the kinds of random faults.

import type { Simulation } from '../../support/hunt/simulation-process.ts';
import { play } from '../scenario/scenario.ts';
import { run as runFaults } from './run.ts';
import * as stories from './stories.ts';

export const run: Simulation = (seed, words) => {
  const story = Object.values(stories).find((one) => typeof one === 'function' && one.name === words[0]);
  return typeof story === 'function' ? play(seed, story, stories.settings) : runFaults(seed, words);
};
