// ReadShareGroupStateSummary (key 87), versions 0-1. The group coordinator reads start offsets: -1 for a share partition without state.
//
// Changes by version: v1 number of finished records (KIP-1226)

import type { AnyRoute } from '../../../../server/route.ts';
import { type StateDependencies, stateRoute } from './state-route.ts';

export const readShareGroupStateSummaryRoute = (host: StateDependencies): AnyRoute =>
  stateRoute('readSummary', host);
