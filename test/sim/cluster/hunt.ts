// Looks for a planted bug with whole clusters. The arguments may name the kinds of faults, if the bug needs a rare combination.

import { hunt } from '../hunt.ts';
import { run } from './run.ts';

await hunt(100, (seed) => run(seed, process.argv.slice(2)));
