// ShareGroupDescribe (key 77, KIP-932): state, epochs and members of a share group.

import { errorCode } from '../../../../../common/protocol/error-codes.ts';
import {
  type ShareGroupDescribeResponseGroup,
  shareGroupDescribeResponseGroup,
} from '../../../../../common/protocol/generated/share-group-describe.ts';
import { withTopicNames } from '../../../../core/group/consumer/consumer-describe.ts';
import { answered, type GroupDecision } from '../../../../core/group/group-decision.ts';
import { whyNotFound } from '../../../../core/group/group-view.ts';
import { shareGroupState } from '../../../../core/group/share-outline.ts';
import type { ShareView } from './share-group.ts';

export function decideDescribeShare(
  view: ShareView,
  groupId: string,
): GroupDecision<ShareGroupDescribeResponseGroup> {
  const group = view.shares.get(groupId);
  if (group === undefined) {
    const errorMessage = whyNotFound(view, groupId, 'share');
    return answered(
      shareGroupDescribeResponseGroup({ groupId, errorCode: errorCode.GROUP_ID_NOT_FOUND, errorMessage }),
    );
  }
  return answered(
    shareGroupDescribeResponseGroup({
      groupId,
      groupState: shareGroupState(group),
      groupEpoch: group.epoch,
      // The target epoch is the group epoch for which the last assignment was computed.
      assignmentEpoch: group.targetEpoch,
      assignorName: 'simple',
      members: Array.from(group.members.values(), ({ memberId, metadata, current }) => ({
        memberId,
        rackId: metadata.rackId,
        memberEpoch: current.memberEpoch,
        clientId: metadata.clientId,
        clientHost: metadata.clientHost,
        subscribedTopicNames: [...metadata.subscribedTopicNames],
        assignment: withTopicNames(view.catalog, current.assigned),
      })),
    }),
  );
}
