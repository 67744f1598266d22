// Looks for a planted bug with whole operators. With the word `lease`, only candidates for the lease run.

import type { Simulation } from '../../../support/hunt/simulation-process.ts';
import { LeaseWorld } from './lease-world.ts';
import { OperatorWorld } from './operator-world.ts';

export const run: Simulation = (seed, words) =>
  words.includes('lease') ? new LeaseWorld(seed).run() : new OperatorWorld(seed).run(2);
