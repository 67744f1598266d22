// JoinGroup (key 11), versions 0-9. The response may wait until all other members have joined. `core/group/classic/classic-join.ts` has the
// rules.
//
// The leader of the group gets its response when this broker has caught up with the metadata. librdkafka rejoins when any broker shows it
// new partitions, but assigns only those that the coordinator knows. It does not rejoin for the same partitions again.
//
// Changes by version: v1 rebalance timeout · v2 throttle time · v4 MEMBER_ID_REQUIRED · v5 static members · v6 flexible · v7 protocol type
// · v8 reason · v9 skipAssignment

import { CoordinatorRefusal } from '../../../host/coordinator/held-answers.ts';
import type { ClusterLink } from '../../../host/cluster-link.ts';
import { errorCode } from '../../../../common/protocol/error-codes.ts';
import {
  joinGroupApi,
  joinGroupResponse,
  type JoinGroupRequest,
  type JoinGroupResponse,
} from '../../../../common/protocol/generated/join-group.ts';
import { rebalanceTimeoutOf } from '../../../../common/protocol/rebalance-timeout.ts';
import type { GroupDependencies } from './group-dependencies.ts';
import { route, type AnyRoute } from '../../route.ts';

export function joinGroupRoute(
  { groups, gate }: GroupDependencies,
  catchUp?: ClusterLink['catchUp'],
): AnyRoute {
  return route(joinGroupApi, {
    guard: (guards) => guards.onGroup('Read'),
    quota: { kind: 'request' },
    cost: { kind: 'urgent' },
    async handle(request, context) {
      if (request.groupId === '') return failure(request, errorCode.INVALID_GROUP_ID);
      const { apiVersion, clientId, connection, access } = context;
      const wait = gate.onJoin(request);
      if (wait !== undefined && (await wait).kind === 'wait')
        return failure(request, errorCode.COORDINATOR_LOAD_IN_PROGRESS);
      const answer = await groups.askAndWait(
        request.groupId,
        'join',
        (token) => ({
          apiVersion,
          request,
          clientId: clientId ?? '',
          clientHost: `/${connection.remoteAddress}`,
          principal: access?.principal,
          userGroups: access?.storedGroups,
          uniqueSuffix: groups.uniqueSuffix(),
          token,
        }),
        context,
      );
      if (answer instanceof CoordinatorRefusal) return failure(request, answer.errorCode);
      // Only the leader gets the list of members. Both of its timeouts run during the wait.
      if (answer.members.length > 0)
        await catchUp?.(Math.min(request.sessionTimeoutMs, rebalanceTimeoutOf(request)) / 3);
      return answer;
    },
    failure,
  });
}

function failure({ memberId }: JoinGroupRequest, code: number): JoinGroupResponse {
  return joinGroupResponse({ errorCode: code, memberId, protocolName: null });
}
