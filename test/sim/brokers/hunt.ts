// Looks for a planted bug with single brokers.

import type { Simulation } from '../../support/hunt/simulation-process.ts';
import { run as runSeed } from './run.ts';

export const run: Simulation = (seed) => runSeed(seed);
