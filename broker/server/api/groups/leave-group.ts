// LeaveGroup (key 13), versions 0-5. Removes members from a group.
//
// Changes by version: v1 throttle time · v3 several members, also by instance id · v4 flexible · v5 reason

import { CoordinatorRefusal } from '../../../host/coordinator/held-answers.ts';
import { errorCode } from '../../../../common/protocol/error-codes.ts';
import { leaveGroupApi, leaveGroupResponse } from '../../../../common/protocol/generated/leave-group.ts';
import type { GroupDependencies } from './group-dependencies.ts';
import { route, type AnyRoute } from '../../route.ts';

export function leaveGroupRoute({ groups }: GroupDependencies): AnyRoute {
  return route(leaveGroupApi, {
    guard: (guards) => guards.onGroup('Read'),
    quota: { kind: 'request' },
    cost: { kind: 'urgent' },
    async handle(request, { apiVersion }) {
      if (request.groupId === '') return leaveGroupResponse({ errorCode: errorCode.INVALID_GROUP_ID });
      const answer = await groups.ask(request.groupId, 'leave', { apiVersion, request });
      return answer instanceof CoordinatorRefusal
        ? leaveGroupResponse({ errorCode: answer.errorCode })
        : answer;
    },
    failure: (_request, code) => leaveGroupResponse({ errorCode: code }),
  });
}
