/** Rows 1 to 4: many small clients. Rows on the shared clusters that follow rows 1 and 2 get their warm JVMs. */
import type { Experiment } from '../experiment.ts';
import { plainFleet, secureFleet } from './beside-kafka.ts';
import { fleetOnLimitedVolumes } from './limited-volumes.ts';
import { wideFleet } from './wide.ts';

export const fleetOnSharedClusters: readonly Experiment[] = [plainFleet, secureFleet];
export const fleetOnOwnClusters: readonly Experiment[] = [fleetOnLimitedVolumes, wideFleet];
