// Looks for a planted bug of folds: under random faults, or in the story that the word names.

import type { Simulation } from '../../support/mutation/simulation-process.ts';
import { play } from '../scenario/scenario.ts';
import { run as runFaults } from './run.ts';
import { quickCleanup, stories } from './stories.ts';

export function storyOf([word]: readonly string[]): (seed: number) => unknown {
  if (word === undefined) return runFaults;
  const story = Object.values(stories).find(({ name }) => name === word);
  if (story === undefined) throw new ReferenceError(`no story is called ${word}`);
  return (seed) => play(seed, story, quickCleanup);
}

export const run: Simulation = (seed, words) => storyOf(words)(seed);
