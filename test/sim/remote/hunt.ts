// Looks for a planted bug in a cluster with a tiered topic. The words may name the kinds of random faults.

import type { Simulation } from '../../support/hunt/simulation-process.ts';
import { run as runFaults } from './run.ts';

export const run: Simulation = (seed, words) => runFaults(seed, words);
