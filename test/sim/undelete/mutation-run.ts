// Looks for a planted bug of undelete in the story that the word names.

import type { Simulation } from '../../support/mutation/simulation-process.ts';
import { play } from '../scenario/scenario.ts';
import * as stories from './stories.ts';

export function storyOf([word]: readonly string[]): (seed: number) => unknown {
  const story = Object.values(stories).find((one) => typeof one === 'function' && one.name === word);
  if (typeof story !== 'function') throw new ReferenceError(`no story is called ${word}`);
  return (seed) => play(seed, story, stories.settings);
}

export const run: Simulation = (seed, words) => storyOf(words)(seed);
