// SyncGroup (key 14), versions 0-5. The response waits for the assignment from the group leader.
// `core/group/classic/classic-sync.ts` has the rules.
//
// Changes by version: v1 throttle time · v3 static members · v4 flexible · v5 check of protocol type and name

import { CoordinatorRefusal } from '../../../host/coordinator/held-answers.ts';
import { errorCode } from '../../../../common/protocol/error-codes.ts';
import { syncGroupApi, syncGroupResponse } from '../../../../common/protocol/generated/sync-group.ts';
import type { GroupDependencies } from './group-dependencies.ts';
import { route, type AnyRoute } from '../../route.ts';

export function syncGroupRoute({ groups }: GroupDependencies): AnyRoute {
  return route(syncGroupApi, {
    guard: (guards) => guards.onGroup('Read'),
    quota: { kind: 'request' },
    cost: { kind: 'urgent' },
    async handle(request, context) {
      if (request.groupId === '') return syncGroupResponse({ errorCode: errorCode.INVALID_GROUP_ID });
      const { apiVersion } = context;
      const answer = await groups.askAndWait(
        request.groupId,
        'sync',
        (token) => ({ apiVersion, request, token }),
        context,
      );
      return answer instanceof CoordinatorRefusal
        ? syncGroupResponse({ errorCode: answer.errorCode })
        : answer;
    },
    failure: (_request, code) => syncGroupResponse({ errorCode: code }),
  });
}
