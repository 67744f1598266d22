// ShareGroupHeartbeat (key 76, KIP-932), version 1. `broker/features/share-groups/rules/group/share-heartbeat.ts` has the rules. While the level of `share.version`
// is 0, the response is UNSUPPORTED_VERSION.

import { errorCode } from '../../../../../common/protocol/error-codes.ts';
import {
  shareGroupHeartbeatApi,
  shareGroupHeartbeatResponse as response,
} from '../../../../../common/protocol/generated/share-group-heartbeat.ts';
import { hasShareGroups } from '../../../../core/metadata/features.ts';
import { CoordinatorRefusal } from '../../../../host/coordinator/held-answers.ts';
import type { ConnectionInfo } from '../../../../server/request-context.ts';
import { type AnyRoute, route } from '../../../../server/route.ts';
import type { ShareGroupDependencies } from './share-group-dependencies.ts';

export function shareGroupHeartbeatRoute({
  groups,
  gate,
  stateWorker,
  image,
}: ShareGroupDependencies): AnyRoute {
  /** Connections that have had a successful heartbeat. The first one gets the assignment again, because a response may be lost. */
  const known = new WeakSet<ConnectionInfo>();
  return route(shareGroupHeartbeatApi, {
    guard: (guards) => guards.groupHeartbeat(),
    quota: { kind: 'request' },
    cost: { kind: 'urgent' },
    async handle(request, { clientId, connection, access }) {
      if (!hasShareGroups(image().features)) return response({ errorCode: errorCode.UNSUPPORTED_VERSION });
      if (request.groupId === '')
        return response({ errorCode: errorCode.INVALID_REQUEST, errorMessage: "GroupId can't be empty." });
      // Another feature may hold the member back, and gives its reason. Clients retry after this error.
      const wait = gate.onHeartbeat(request);
      const verdict = wait && (await wait);
      if (verdict?.kind === 'wait')
        return response({ errorCode: errorCode.COORDINATOR_LOAD_IN_PROGRESS, errorMessage: verdict.reason });
      // During a reset of the offsets, a member would get records by the old state.
      if (stateWorker.isResetting(request.groupId))
        return response({ errorCode: errorCode.COORDINATOR_LOAD_IN_PROGRESS });
      const answer = await groups.ask(
        request.groupId,
        'shareHeartbeat',
        {
          request,
          clientId: clientId ?? '',
          clientHost: `/${connection.remoteAddress}`,
          principal: access?.principal,
          userGroups: access?.storedGroups,
          isFirstOnConnection: !known.has(connection),
        },
        { clientId, connection },
      );
      if (answer instanceof CoordinatorRefusal) return response({ errorCode: answer.errorCode });
      if (answer.errorCode === errorCode.NONE) known.add(connection);
      return answer;
    },
    failure: (_request, code) => response({ errorCode: code }),
  });
}
