// Looks for a planted bug with whole operators. With the word `lease`, only candidates for the lease run.

import type { Simulation } from '../../../support/mutation/simulation-process.ts';
import { LeaseFixture } from './lease-fixture.ts';
import { OperatorFixture } from './operator-fixture.ts';

export const run: Simulation = (seed, words) =>
  words.includes('lease') ? new LeaseFixture(seed).run() : new OperatorFixture(seed).run(2);
