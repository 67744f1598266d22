// Looks for a planted bug of Raft, in the scenario whose title starts with the word (default: random faults).

import type { Simulation } from '../../support/mutation/simulation-process.ts';
import { play, scenarios } from './scenarios.ts';

export function storyOf([start = 'random faults']: readonly string[]): (seed: number) => unknown {
  const found = scenarios.filter(({ title }) => title.startsWith(start));
  if (found.length !== 1) throw new ReferenceError(`${found.length} scenarios start with "${start}"`);
  return (seed) => play(found[0]!, seed);
}

export const run: Simulation = (seed, words) => storyOf(words)(seed);
