// Looks for a planted bug with the controller.

import type { Simulation } from '../../support/mutation/simulation-process.ts';
import { ControllerRun } from './run.ts';

export const run: Simulation = (seed) => new ControllerRun(seed).run();
