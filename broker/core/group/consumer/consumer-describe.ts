// ConsumerGroupDescribe (key 69, KIP-848): state, epochs and members of consumer groups. An unknown group and a group of another type get
// GROUP_ID_NOT_FOUND. The assignment of a member includes partitions that it must still revoke. Deleted topics are left out,
// because their names are unknown.

import { errorCode } from '../../../../common/protocol/error-codes.ts';
import {
  consumerGroupDescribeResponseGroup,
  consumerGroupDescribeResponseMember,
  type ConsumerGroupDescribeResponseGroup,
  type ConsumerGroupDescribeResponseMember,
} from '../../../../common/protocol/generated/consumer-group-describe.ts';
import { answered, type GroupDecision } from '../group-decision.ts';
import { type GroupView, whyNotFound } from '../group-view.ts';
import { consumerGroupState, type ConsumerGroup } from './consumer-group.ts';
import { classicTerms, type ConsumerMember } from './consumer-member.ts';
import { listed, noPartitions, union, type AnyPartitions } from './partitions.ts';
import { preferredAssignor } from './target-assignment.ts';
import type { TopicCatalog } from '../topic-catalog.ts';

export interface DescribeConsumersCommand {
  readonly groupIds: readonly string[];
}

const memberType = { classic: 0, consumer: 1 } as const;

export function decideDescribeConsumers(
  view: GroupView,
  { groupIds }: DescribeConsumersCommand,
): GroupDecision<readonly ConsumerGroupDescribeResponseGroup[]> {
  return answered(
    groupIds.map((groupId) => {
      const group = view.consumers.get(groupId);
      if (group !== undefined) return described(group, view);
      return consumerGroupDescribeResponseGroup({
        groupId,
        errorCode: errorCode.GROUP_ID_NOT_FOUND,
        errorMessage: whyNotFound(view, groupId, 'consumer'),
      });
    }),
  );
}

function described(group: ConsumerGroup, view: GroupView): ConsumerGroupDescribeResponseGroup {
  return consumerGroupDescribeResponseGroup({
    groupId: group.groupId,
    groupState: consumerGroupState(group),
    groupEpoch: group.epoch,
    assignmentEpoch: group.targetEpoch,
    assignorName: preferredAssignor(group, view.config),
    members: [...group.members.values()].map((member) => describedMember(group, member, view)),
  });
}

function describedMember(
  group: ConsumerGroup,
  member: ConsumerMember,
  { catalog }: GroupView,
): ConsumerGroupDescribeResponseMember {
  const { memberId, metadata, current } = member;
  return consumerGroupDescribeResponseMember({
    memberId,
    instanceId: metadata.instanceId,
    rackId: metadata.rackId,
    memberEpoch: current.memberEpoch,
    clientId: metadata.clientId,
    clientHost: metadata.clientHost,
    subscribedTopicNames: [...metadata.subscribedTopicNames],
    subscribedTopicRegex: metadata.subscribedTopicRegex,
    assignment: withTopicNames(catalog, union(current.assigned, current.pendingRevocation)),
    targetAssignment: withTopicNames(catalog, group.targets.get(memberId) ?? noPartitions),
    memberType: classicTerms(member) === undefined ? memberType.consumer : memberType.classic,
  });
}

export function withTopicNames(
  catalog: TopicCatalog,
  partitions: AnyPartitions,
): ConsumerGroupDescribeResponseMember['assignment'] {
  return {
    topicPartitions: listed(partitions).flatMap((one) => {
      const topicName = catalog.visibleById(one.topicId)?.name;
      return topicName === undefined ? [] : [{ ...one, topicName }];
    }),
  };
}
