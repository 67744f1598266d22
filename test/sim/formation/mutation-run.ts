// Looks for a planted bug with the formation of clusters.

import type { Simulation } from '../../support/mutation/simulation-process.ts';
import { run as runSeed } from './formation-under-faults.ts';

export const run: Simulation = (seed) => runSeed(seed);
