// Looks for a planted bug with brokers and their controller.

import type { Simulation } from '../../support/hunt/simulation-process.ts';
import { run as runSeed } from './life-under-faults.ts';

export const run: Simulation = (seed) => runSeed(seed);
