// Heartbeat (key 12), versions 0-4. While the group is loading, the response has no error: after an error, the client would look
// for another coordinator.
//
// Changes by version: v1 throttle time · v3 static members · v4 flexible

import { CoordinatorRefusal } from '../../../host/coordinator/held-answers.ts';
import { errorCode } from '../../../../common/protocol/error-codes.ts';
import { heartbeatApi, heartbeatResponse } from '../../../../common/protocol/generated/heartbeat.ts';
import type { GroupDependencies } from './group-dependencies.ts';
import { route, type AnyRoute } from '../../route.ts';

export function heartbeatRoute({ groups }: GroupDependencies): AnyRoute {
  return route(heartbeatApi, {
    guard: (guards) => guards.onGroup('Read'),
    quota: { kind: 'request' },
    cost: { kind: 'urgent' },
    async handle(request) {
      if (request.groupId === '') return heartbeatResponse({ errorCode: errorCode.INVALID_GROUP_ID });
      const answer = await groups.ask(request.groupId, 'heartbeat', request);
      if (!(answer instanceof CoordinatorRefusal)) return answer;
      const loads = answer.errorCode === errorCode.COORDINATOR_LOAD_IN_PROGRESS;
      return heartbeatResponse({ errorCode: loads ? errorCode.NONE : answer.errorCode });
    },
    failure: (_request, code) => heartbeatResponse({ errorCode: code }),
  });
}
