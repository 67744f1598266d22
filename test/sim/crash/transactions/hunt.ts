// Looks for a planted bug in random transactional logs.

import type { Simulation } from '../../../support/hunt/simulation-process.ts';
import { runTransactions } from './transactional-log.ts';

export const run: Simulation = (seed) => runTransactions(seed, 120);
