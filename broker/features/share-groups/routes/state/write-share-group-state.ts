// WriteShareGroupState (key 85), versions 0-1. A partition leader stores start offsets and the states of records. Older epochs get
// FENCED_LEADER_EPOCH or FENCED_STATE_EPOCH. A share partition without state gets INVALID_REQUEST.
//
// Changes by version: v1 number of finished records (KIP-1226)

import type { AnyRoute } from '../../../../server/route.ts';
import { type StateDependencies, stateRoute } from './state-route.ts';

export const writeShareGroupStateRoute = (host: StateDependencies): AnyRoute => stateRoute('write', host);
