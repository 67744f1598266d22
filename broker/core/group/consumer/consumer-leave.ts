// Removes members of a consumer group:
// - a member leaves for good (epoch -1)
// - a static member leaves temporarily (epoch -2): its partitions are kept for the next member with its instance id, until the
//   session expires
// - a deadline of the member has expired
//
// Removing a member raises the epoch. If only classic members remain, the group becomes a classic group.

import type { WallMs } from '../../../../common/base/brand.ts';
import {
  consumerGroupHeartbeatResponse,
  type ConsumerGroupHeartbeatRequest,
  type ConsumerGroupHeartbeatResponse,
} from '../../../../common/protocol/generated/consumer-group-heartbeat.ts';
import type { GroupDecision } from '../group-decision.ts';
import { type GroupView, whyNotFound } from '../group-view.ts';
import { ConsumerDraft } from './consumer-draft.ts';
import { currentRecord, joinEpoch, leaveForAWhileEpoch, type ConsumerMember } from './consumer-member.ts';
import { memberTombstones, targetEpochRecord } from './group-record-list.ts';
import { fencedInstance, unknownInstance, unknownMember } from './member-admission.ts';
import { convertToClassicGroup, canConvertToClassicGroup } from './migration-down.ts';
import { assignedSince, nothingAssigned } from './partitions.ts';
import { GroupRefusal } from './group-refusal.ts';
import { refreshSubscription } from './subscription.ts';

export function decideConsumerLeave(
  view: GroupView,
  request: ConsumerGroupHeartbeatRequest,
  now: WallMs,
): GroupDecision<ConsumerGroupHeartbeatResponse> | GroupRefusal {
  const { groupId, memberId, memberEpoch } = request;
  const group = view.consumers.get(groupId);
  if (group === undefined)
    return new GroupRefusal('GROUP_ID_NOT_FOUND', whyNotFound(view, groupId, 'consumer'));
  const draft = new ConsumerDraft(view, group, now);
  const member = leavingMember(draft, request);
  if (member instanceof GroupRefusal) return member;
  const response = consumerGroupHeartbeatResponse({ memberId, memberEpoch });
  if (memberEpoch !== leaveForAWhileEpoch) return removed(draft, member, response);
  // The next member with this instance id starts at epoch 0, so assignment epochs start there too.
  const assigned = assignedSince(member.current.assigned, joinEpoch);
  const current = { ...member.current, memberEpoch, assigned, pendingRevocation: nothingAssigned };
  draft.put(currentRecord(groupId, { ...member, current }));
  draft.forget('rebalance', memberId);
  return draft.decision(response);
}

function leavingMember(
  { group }: ConsumerDraft,
  { memberId, instanceId }: ConsumerGroupHeartbeatRequest,
): ConsumerMember | GroupRefusal {
  if (instanceId === null) return group.members.get(memberId) ?? unknownMember(group.groupId, memberId);
  const owner = group.staticMembers.get(instanceId);
  if (owner === undefined) return unknownInstance(instanceId);
  return owner === memberId ? group.members.get(owner)! : fencedInstance({ memberId, instanceId }, owner);
}

/** Removes a member that has left or was fenced. */
export function removed<Response>(
  draft: ConsumerDraft,
  member: ConsumerMember,
  response: Response,
): GroupDecision<Response> {
  removeMember(draft, member.memberId);
  return afterLeaving(draft, response);
}

/** Follow-up after members were removed. A group without members needs no assignment, so its target is marked as up to date. */
export function afterLeaving<Response>(draft: ConsumerDraft, response: Response): GroupDecision<Response> {
  if (canConvertToClassicGroup(draft)) return convertToClassicGroup(draft, response);
  refreshSubscription(draft, true);
  if (draft.group.members.size === 0) {
    draft.put(targetEpochRecord({ ...draft.group, targetEpoch: draft.group.epoch, targetTimestamp: 0 }));
  }
  return draft.decision(response);
}

export function removeMember(draft: ConsumerDraft, memberId: string): void {
  draft.put(...memberTombstones(draft.group.groupId, memberId));
  draft.forgetAll(memberId);
}
