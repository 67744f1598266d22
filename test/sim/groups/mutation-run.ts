// Looks for a planted bug with simulated groups. The word names the protocols of the members (default: classic).

import type { Simulation } from '../../support/mutation/simulation-process.ts';
import { GroupRun } from './group-run.ts';
import type { ProtocolMix } from './protocol-mix.ts';

export const run: Simulation = (seed, [cast]) => new GroupRun(seed, cast as ProtocolMix | undefined).run();
