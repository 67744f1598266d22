// ConsumerGroupDescribe (key 69, KIP-848), versions 0-1. Returns epochs, members and assignments of consumer groups. Each group has
// its own error code: GROUP_ID_NOT_FOUND for an unknown group and for a classic group, UNSUPPORTED_VERSION for all groups while the
// level of `group.version` is 0.
//
// Changes by version: v1 member type (classic or consumer protocol)

import { hasConsumerProtocol } from '../../../core/metadata/features.ts';
import { CoordinatorRefusal } from '../../../host/coordinator/held-answers.ts';
import { errorCode } from '../../../../common/protocol/error-codes.ts';
import {
  consumerGroupDescribeApi,
  consumerGroupDescribeResponse,
  consumerGroupDescribeResponseGroup,
  type ConsumerGroupDescribeResponseGroup,
} from '../../../../common/protocol/generated/consumer-group-describe.ts';
import { groupOperations } from '../authorized-operations.ts';
import type { GroupDependencies } from './group-dependencies.ts';
import { route, type AnyRoute } from '../../route.ts';

export function consumerGroupDescribeRoute({ groups: host, image }: GroupDependencies): AnyRoute {
  const describe = async (groupId: string): Promise<ConsumerGroupDescribeResponseGroup> => {
    if (!hasConsumerProtocol(image().features)) return failed(groupId, errorCode.UNSUPPORTED_VERSION);
    if (groupId === '') return failed(groupId, errorCode.INVALID_GROUP_ID);
    const answer = await host.ask(groupId, 'describeConsumers', { groupIds: [groupId] });
    return answer instanceof CoordinatorRefusal ? failed(groupId, answer.errorCode) : answer[0]!;
  };
  return route(consumerGroupDescribeApi, {
    guard: (guards) => guards.consumerGroupDescribe,
    quota: { kind: 'request' },
    cost: { kind: 'listing', subjectOf: ({ groupIds }) => groupIds[0] },
    async handle({ groupIds, includeAuthorizedOperations }, { access }) {
      const groups = await host.inTurns(groupIds, describe);
      return consumerGroupDescribeResponse({
        groups: groups.map((group) =>
          group.errorCode === errorCode.NONE && includeAuthorizedOperations
            ? { ...group, authorizedOperations: groupOperations(access, group.groupId) }
            : group,
        ),
      });
    },
    failure: ({ groupIds }, code) =>
      consumerGroupDescribeResponse({ groups: groupIds.map((groupId) => failed(groupId, code)) }),
  });
}

const failed = (groupId: string, code: number): ConsumerGroupDescribeResponseGroup =>
  consumerGroupDescribeResponseGroup({ groupId, errorCode: code });
