// Looks for a planted bug of Raft, in the scenario whose title starts with the word (default: random faults).

import type { Simulation } from '../../support/hunt/simulation-process.ts';
import { play, scenarios } from './scenarios.ts';

export const run: Simulation = (seed, [start = 'random faults']) => {
  const scenario = scenarios.find(({ title }) => title.startsWith(start));
  if (scenario === undefined) throw new ReferenceError(`no scenario starts with "${start}"`);
  return play(scenario, seed);
};
