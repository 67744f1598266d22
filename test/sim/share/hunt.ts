// Looks for a planted bug of share groups. `run.ts` explains the words.

import type { Simulation } from '../../support/hunt/simulation-process.ts';
import { run as runFaults } from './run.ts';

export const run: Simulation = (seed, words) => runFaults(seed, words);
