// InitializeShareGroupState (key 83), version 0. The group coordinator creates the state of share partitions, or resets it. An older state
// epoch gets FENCED_STATE_EPOCH.

import type { AnyRoute } from '../../../../server/route.ts';
import { type StateDependencies, stateRoute } from './state-route.ts';

export const initializeShareGroupStateRoute = (host: StateDependencies): AnyRoute =>
  stateRoute('initialize', host);
