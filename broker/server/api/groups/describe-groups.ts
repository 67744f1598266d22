// DescribeGroups (key 15), versions 0-6. Each group has its own error code. An unknown group has the state Dead, from version 6 on
// with GROUP_ID_NOT_FOUND.
//
// Changes by version: v1 throttle time · v3 authorized operations · v4 instance ids · v5 flexible · v6 error messages

import { CoordinatorRefusal } from '../../../host/coordinator/held-answers.ts';
import { errorCode } from '../../../../common/protocol/error-codes.ts';
import {
  describeGroupsApi,
  describeGroupsResponse,
  describeGroupsResponseGroup,
  type DescribeGroupsResponseGroup,
} from '../../../../common/protocol/generated/describe-groups.ts';
import { groupOperations } from '../authorized-operations.ts';
import type { GroupDependencies } from './group-dependencies.ts';
import { route, type AnyRoute } from '../../route.ts';

export function describeGroupsRoute({ groups: host }: GroupDependencies): AnyRoute {
  const describe = async (groupId: string, apiVersion: number): Promise<DescribeGroupsResponseGroup> => {
    const answer = await host.ask(groupId, 'describe', { apiVersion, groupIds: [groupId] });
    return answer instanceof CoordinatorRefusal ? failed(groupId, answer.errorCode) : answer[0]!;
  };
  return route(describeGroupsApi, {
    guard: (guards) => guards.describeGroups,
    quota: { kind: 'request' },
    cost: { kind: 'listing', subjectOf: ({ groups }) => groups[0] },
    async handle(request, { apiVersion, access }) {
      const groups = await host.inTurns(request.groups, (groupId) => describe(groupId, apiVersion));
      return describeGroupsResponse({
        groups: groups.map((group) =>
          group.errorCode === errorCode.NONE && request.includeAuthorizedOperations
            ? { ...group, authorizedOperations: groupOperations(access, group.groupId) }
            : group,
        ),
      });
    },
    failure: (request, code) =>
      describeGroupsResponse({ groups: request.groups.map((groupId) => failed(groupId, code)) }),
  });
}

const failed = (groupId: string, code: number): DescribeGroupsResponseGroup =>
  describeGroupsResponseGroup({ groupId, errorCode: code, groupState: '' });
