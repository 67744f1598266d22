// Looks for a planted bug with the metadata quorum. With the word `joining`, its nodes join and leave.

import type { Simulation } from '../../support/mutation/simulation-process.ts';
import { runJoining } from './joining-under-faults.ts';
import { run as runFixed } from './quorum-under-faults.ts';

export const run: Simulation = (seed, words) =>
  words.includes('joining') ? runJoining(seed) : runFixed(seed);
