// Looks for a planted bug in the whole product. The words name the features, faults and actions of the run, and rules of the share group.

import type { Simulation } from '../../support/mutation/simulation-process.ts';
import { run as runProduct } from './run.ts';

export const run: Simulation = (seed, words) => runProduct(seed, words);
