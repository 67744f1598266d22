// Simulates groups until one fails: `node test/sim/groups/hunt.ts RUNS CAST`. Prints the seed and the failure, and exits with 9.

import { hunt } from '../hunt.ts';
import type { ProtocolMix } from './protocol-mix.ts';
import { GroupRun } from './group-run.ts';

const runs = Number(process.argv[2] ?? 100);
const cast = (process.argv[3] ?? 'classic') as ProtocolMix;
await hunt(runs, (seed) => new GroupRun(seed, cast).run());
