// ShareGroupDescribe (key 77, KIP-932), version 1. Each group has its own error code: GROUP_ID_NOT_FOUND for an unknown group and for one of
// another type, UNSUPPORTED_VERSION for all groups while the level of `share.version` is 0.

import { errorCode } from '../../../../../common/protocol/error-codes.ts';
import {
  shareGroupDescribeApi,
  shareGroupDescribeResponse,
  type ShareGroupDescribeResponseGroup,
  shareGroupDescribeResponseGroup,
} from '../../../../../common/protocol/generated/share-group-describe.ts';
import { hasShareGroups } from '../../../../core/metadata/features.ts';
import { CoordinatorRefusal } from '../../../../host/coordinator/held-answers.ts';
import { type AnyRoute, route } from '../../../../server/route.ts';
import { groupOperations } from '../../../../server/api/authorized-operations.ts';
import type { ShareGroupDependencies } from './share-group-dependencies.ts';
import { shareGroupDescribeGuard } from '../guards.ts';

export function shareGroupDescribeRoute({ groups: host, image }: ShareGroupDependencies): AnyRoute {
  const describe = async (groupId: string): Promise<ShareGroupDescribeResponseGroup> => {
    if (!hasShareGroups(image().features)) return failed(groupId, errorCode.UNSUPPORTED_VERSION);
    if (groupId === '') return failed(groupId, errorCode.INVALID_GROUP_ID);
    const answer = await host.ask(groupId, 'describeShare', groupId);
    return answer instanceof CoordinatorRefusal ? failed(groupId, answer.errorCode) : answer;
  };
  return route(shareGroupDescribeApi, {
    guard: (guards) => shareGroupDescribeGuard(guards, failed),
    quota: { kind: 'request' },
    cost: { kind: 'listing', subjectOf: ({ groupIds }) => groupIds[0] },
    async handle({ groupIds, includeAuthorizedOperations }, { access }) {
      const groups = await host.inTurns(groupIds, describe);
      return shareGroupDescribeResponse({
        groups: groups.map((group) =>
          group.errorCode === errorCode.NONE && includeAuthorizedOperations
            ? { ...group, authorizedOperations: groupOperations(access, group.groupId) }
            : group,
        ),
      });
    },
    failure: ({ groupIds }, code) =>
      shareGroupDescribeResponse({ groups: groupIds.map((groupId) => failed(groupId, code)) }),
  });
}

const failed = (groupId: string, code: number): ShareGroupDescribeResponseGroup =>
  shareGroupDescribeResponseGroup({ groupId, errorCode: code });
