// ListGroups (key 16), versions 0-5. Returns the groups that this broker coordinates. While any partition of `__consumer_offsets`
// is loading, the response is COORDINATOR_LOAD_IN_PROGRESS, because the list would be incomplete.
//
// Changes by version: v1 throttle time · v3 flexible · v4 state, and a filter for it · v5 type, and a filter for it

import { CoordinatorRefusal } from '../../../host/coordinator/held-answers.ts';
import { listGroupsApi, listGroupsResponse } from '../../../../common/protocol/generated/list-groups.ts';
import type { GroupDependencies } from './group-dependencies.ts';
import { route, type AnyRoute } from '../../route.ts';

export function listGroupsRoute({ groups }: GroupDependencies): AnyRoute {
  return route(listGroupsApi, {
    guard: (guards) => guards.listGroups,
    quota: { kind: 'request' },
    cost: { kind: 'listing', subjectOf: () => 'groups' },
    async handle({ statesFilter, typesFilter }) {
      const answers = await groups.askAll('list', { statesFilter, typesFilter });
      return answers instanceof CoordinatorRefusal
        ? listGroupsResponse({ errorCode: answers.errorCode })
        : listGroupsResponse({ groups: answers.flat() });
    },
    failure: (_request, code) => listGroupsResponse({ errorCode: code }),
  });
}
