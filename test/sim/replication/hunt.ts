// Looks for a planted bug with replicated partitions: under random faults, or in the story that the word names.

import type { Simulation } from '../../support/hunt/simulation-process.ts';
import { play } from '../scenario/scenario.ts';
import { run as runFaults } from './run.ts';
import { stories } from './stories.ts';

export const run: Simulation = (seed, [word]) => {
  if (word === undefined) return runFaults(seed);
  const story = Object.values(stories).find(({ name }) => name === word);
  if (story === undefined) throw new ReferenceError(`no story is called ${word}`);
  return play(seed, story);
};
