// Looks for a planted bug of transactions with whole clusters: under random faults, or in the scenario that the argument names.

import { run } from '../cluster/run.ts';
import { hunt } from '../hunt.ts';
import { scenarios } from './scenarios.ts';
import { Stage } from './stage.ts';

const scenario = Object.values(scenarios).find(({ name }) => name === process.argv[2]);

await (scenario === undefined ? hunt(100, run) : hunt(1, (seed) => Stage.play(seed, scenario)));
