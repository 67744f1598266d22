// Looks for a planted bug with whole brokers. The words may name a story, `compacted`, `alone`, `resumption`, or the kinds of random faults.

import type { Simulation } from '../../support/mutation/simulation-process.ts';
import { play } from '../scenario/scenario.ts';
import { run as runFaults, runAlone, runCompacted } from './run.ts';
import { playResumption } from './resumption-story.ts';
import { settings, stories, withChecks } from './stories.ts';

export const run: Simulation = (seed, words) => {
  if (words[0] === 'compacted') return runCompacted(seed);
  if (words[0] === 'alone') return runAlone(seed);
  if (words[0] === 'resumption') return playResumption(seed);
  const story = Object.values(stories).find(({ name }) => name === words[0]);
  return story === undefined ? runFaults(seed, words) : play(seed, withChecks(story), settings);
};
