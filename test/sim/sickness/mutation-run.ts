// Looks for a planted bug. The words name a story, as in plan.ts.

import type { Simulation, StoryLookup } from '../../support/mutation/simulation-process.ts';
import { planOf } from './plan.ts';
import { run as runPlan } from './run.ts';

export const storyOf: StoryLookup = (words) => planOf(1, words);

export const run: Simulation = runPlan;
