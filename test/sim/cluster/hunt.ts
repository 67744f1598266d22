// Looks for a planted bug with whole clusters. The words may name a story, `compacted`, or the kinds of random faults.

import type { Simulation } from '../../support/hunt/simulation-process.ts';
import { play } from '../scenario/scenario.ts';
import { run as runFaults, runCompacted } from './run.ts';
import * as stories from './stories.ts';

export const run: Simulation = (seed, words) => {
  if (words[0] === 'compacted') return runCompacted(seed);
  const story = Object.values(stories).find(({ name }) => name === words[0]);
  return story === undefined ? runFaults(seed, words) : play(seed, story);
};
