// DeleteShareGroupState (key 86), version 0. The group coordinator deletes the state of share partitions. It is no error if there is none.

import type { AnyRoute } from '../../../../server/route.ts';
import { type StateDependencies, stateRoute } from './state-route.ts';

export const deleteShareGroupStateRoute = (host: StateDependencies): AnyRoute => stateRoute('delete', host);
