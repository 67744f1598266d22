// ReadShareGroupState (key 84), version 0. A partition leader reads the state of share partitions. From then on, older leader epochs get
// FENCED_LEADER_EPOCH. A share partition without state gets INVALID_REQUEST.

import type { AnyRoute } from '../../../../server/route.ts';
import { type StateDependencies, stateRoute } from './state-route.ts';

export const readShareGroupStateRoute = (host: StateDependencies): AnyRoute => stateRoute('read', host);
