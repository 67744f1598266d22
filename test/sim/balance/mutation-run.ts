// Looks for a planted bug with the planner on random clusters.

import type { Simulation } from '../../support/mutation/simulation-process.ts';
import { RandomCluster } from './random-cluster.ts';

export const run: Simulation = (seed) => new RandomCluster(seed).run();
