// Heartbeat, SyncGroup and LeaveGroup of classic members in a consumer group. Their generation is their member epoch, and none of
// them is the leader, because the coordinator computes the assignment. LeaveGroup can also remove members of the consumer protocol,
// since administrators use it for that.

import type { WallMs } from '../../../../common/base/brand.ts';
import { errorCode, type ErrorCode } from '../../../../common/protocol/error-codes.ts';
import {
  heartbeatResponse,
  type HeartbeatRequest,
  type HeartbeatResponse,
} from '../../../../common/protocol/generated/heartbeat.ts';
import type {
  LeaveGroupRequestMember,
  LeaveGroupResponse,
} from '../../../../common/protocol/generated/leave-group.ts';
import {
  syncGroupResponse,
  type SyncGroupResponse,
} from '../../../../common/protocol/generated/sync-group.ts';
import { leaveAnswer, leavingMembers, type LeaveCommand } from '../classic/classic-leave.ts';
import type { SyncCommand } from '../classic/classic-sync.ts';
import { answered, type GroupDecision } from '../group-decision.ts';
import { consumerProtocolType } from '../classic/group-subscription.ts';
import type { GroupView } from '../group-view.ts';
import { ConsumerDraft } from './consumer-draft.ts';
import { partitionKey, type ConsumerGroup } from './consumer-group.ts';
import { classicTerms, type ClassicTerms, type ConsumerMember } from './consumer-member.ts';
import { assignmentFor } from './classic-consumer-data.ts';
import { afterLeaving, removeMember } from './consumer-leave.ts';
import { each, hasPartition, noPartitions } from './partitions.ts';

interface Identity {
  readonly memberId: string;
  readonly groupInstanceId: string | null;
}

interface ClassicMember {
  readonly member: ConsumerMember;
  readonly terms: ClassicTerms;
}

/** Returns the member, or the error code for an invalid identity. */
function memberOf(group: ConsumerGroup, { memberId, groupInstanceId }: Identity): ConsumerMember | ErrorCode {
  const owner = groupInstanceId === null ? memberId : group.staticMembers.get(groupInstanceId);
  if (owner === undefined) return errorCode.UNKNOWN_MEMBER_ID;
  if (owner !== memberId) return errorCode.FENCED_INSTANCE_ID;
  return group.members.get(owner) ?? errorCode.UNKNOWN_MEMBER_ID;
}

function classicMember(group: ConsumerGroup, identity: Identity): ClassicMember | ErrorCode {
  const member = memberOf(group, identity);
  if (typeof member === 'number') return member;
  const terms = classicTerms(member);
  return terms === undefined ? errorCode.UNKNOWN_MEMBER_ID : { member, terms };
}

export function decideClassicHeartbeat(
  view: GroupView,
  group: ConsumerGroup,
  request: HeartbeatRequest,
  now: WallMs,
): GroupDecision<HeartbeatResponse> {
  const found = classicMember(group, request);
  if (typeof found === 'number') return answered(heartbeatResponse({ errorCode: found }));
  const { member, terms } = found;
  const { memberId, current } = member;
  if (request.generationId !== current.memberEpoch) {
    return answered(heartbeatResponse({ errorCode: errorCode.ILLEGAL_GENERATION }));
  }
  const draft = new ConsumerDraft(view, group, now);
  draft.expect('session', memberId, terms.sessionTimeoutMs);
  if (!mustJoinAgain(group, member)) return draft.decision(heartbeatResponse());
  expectJoin(draft, member);
  return draft.decision(heartbeatResponse({ errorCode: errorCode.REBALANCE_IN_PROGRESS }));
}

/** A classic member confirms revoked partitions, and gets new ones, only by joining again. */
function mustJoinAgain(group: ConsumerGroup, { memberId, current }: ConsumerMember): boolean {
  if (current.memberEpoch < group.epoch || current.state === 'unrevoked') return true;
  if (current.state !== 'unreleased') return false;
  for (const [topicId, partition] of each(group.targets.get(memberId) ?? noPartitions)) {
    if (hasPartition(current.assigned, topicId, partition)) continue;
    if (group.owners.has(partitionKey(topicId, partition))) return false;
  }
  return true;
}

function expectJoin(draft: ConsumerDraft, { memberId, metadata }: ConsumerMember): void {
  if (!draft.isExpected('join', memberId)) draft.expect('join', memberId, metadata.rebalanceTimeoutMs);
}

export function decideClassicSync(
  view: GroupView,
  group: ConsumerGroup,
  { request }: SyncCommand,
  now: WallMs,
): GroupDecision<SyncGroupResponse | undefined> {
  const found = classicMember(group, request);
  if (typeof found === 'number') return answered(syncGroupResponse({ errorCode: found }));
  const { member, terms } = found;
  const { memberId, current } = member;
  const draft = new ConsumerDraft(view, group, now);
  const [protocol] = terms.supportedProtocols;
  const { protocolType, protocolName } = request;
  if (request.generationId !== current.memberEpoch) {
    return answered(syncGroupResponse({ errorCode: errorCode.ILLEGAL_GENERATION }));
  }
  if (
    (protocolType ?? consumerProtocolType) !== consumerProtocolType ||
    (protocolName ?? protocol?.name) !== protocol?.name
  ) {
    return answered(syncGroupResponse({ errorCode: errorCode.INCONSISTENT_GROUP_PROTOCOL }));
  }
  if (group.epoch > current.memberEpoch && current.state !== 'unrevoked') {
    expectJoin(draft, member);
    return draft.decision(syncGroupResponse({ errorCode: errorCode.REBALANCE_IN_PROGRESS }));
  }
  draft.forget('sync', memberId);
  draft.expect('session', memberId, terms.sessionTimeoutMs);
  const assignment = assignmentFor(protocol!.metadata, current.assigned, view.catalog);
  return draft.decision(syncGroupResponse({ protocolType, protocolName, assignment }));
}

export function decideClassicLeave(
  view: GroupView,
  group: ConsumerGroup,
  command: LeaveCommand,
  now: WallMs,
): GroupDecision<LeaveGroupResponse> {
  const draft = new ConsumerDraft(view, group, now);
  const leaving = leavingMembers(command);
  const errors = leaving.map((identity) => leave(draft, identity));
  const response = leaveAnswer(command.apiVersion, leaving, errors);
  return errors.includes(errorCode.NONE) ? afterLeaving(draft, response) : draft.decision(response);
}

function leave(draft: ConsumerDraft, { memberId, groupInstanceId }: LeaveGroupRequestMember): ErrorCode {
  // An administrator removes a static member by its instance id alone (KIP-345).
  const named = groupInstanceId === null ? undefined : draft.group.staticMembers.get(groupInstanceId);
  const found = memberOf(draft.group, {
    memberId: memberId === '' ? (named ?? '') : memberId,
    groupInstanceId,
  });
  if (typeof found === 'number') return found;
  removeMember(draft, found.memberId);
  return errorCode.NONE;
}
