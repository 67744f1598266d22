// ShareGroupHeartbeat (key 76, KIP-932). With this single request, a member joins, extends its session, gets its assignment, and leaves.
//
// The member epoch of a request is `joinEpoch` (0) for a join, and `leaveEpoch` (-1) for a leave. The coordinator computes
// the target assignment of each member. A `ShareDraft` collects the records of one decision.

import type { WallMs } from '../../../../../common/base/brand.ts';
import {
  type ShareGroupHeartbeatRequest,
  type ShareGroupHeartbeatResponse,
  shareGroupHeartbeatResponse,
} from '../../../../../common/protocol/generated/share-group-heartbeat.ts';
import {
  inOrder,
  shortestHeartbeatMs,
  waitingHeartbeatMs,
} from '../../../../core/group/consumer/consumer-heartbeat.ts';
import { joinEpoch, leaveEpoch } from '../../../../core/group/consumer/consumer-member.ts';
import { GroupRefusal } from '../../../../core/group/consumer/group-refusal.ts';
import { invalid, isBlank } from '../../../../core/group/consumer/heartbeat-request.ts';
import { unknownMember } from '../../../../core/group/consumer/member-admission.ts';
import { sameList } from '../../../../core/group/consumer/member-progress.ts';
import {
  filtered,
  listed,
  noPartitions,
  samePartitions,
} from '../../../../core/group/consumer/partitions.ts';
import { answered, type GroupDecision } from '../../../../core/group/group-decision.ts';
import {
  isSameUser,
  type MemberUser,
  principalFields,
  userIn,
} from '../../../../core/group/principal-tag.ts';
import { maybeAssignShares, refreshShareSubscription, shareAssignmentWaitMs } from './share-assignment.ts';
import { type ShareDraft, shareDraftOf, shareDraftOrNew } from './share-draft.ts';
import { removeShareMember } from './share-expiry.ts';
import {
  currentRecord,
  metadataRecord,
  newShareMember,
  type ShareMember,
  type ShareView,
} from './share-group.ts';

export interface ShareHeartbeatCommand extends MemberUser {
  readonly request: ShareGroupHeartbeatRequest;
  readonly clientId: string;
  readonly clientHost: string;
  /** True for the first heartbeat on a connection. The response to the previous one may be lost. */
  readonly isFirstOnConnection?: boolean;
}

type Result = GroupDecision<ShareGroupHeartbeatResponse> | GroupRefusal;

/** The length of a UUID as text. */
const memberIdLengthMax = 36;

/** Validates the parts of a request that do not depend on the group. */
function requestError(request: ShareGroupHeartbeatRequest): GroupRefusal | undefined {
  const { groupId, memberId, memberEpoch, rackId, subscribedTopicNames } = request;
  if (memberId === '' || memberId.length > memberIdLengthMax)
    return invalid('Invalid member id in the request.');
  if (isBlank(memberId)) return invalid("MemberId can't be empty.");
  if (isBlank(groupId)) return invalid("GroupId can't be empty.");
  if (isBlank(rackId)) return invalid("RackId can't be empty.");
  if (memberEpoch === joinEpoch && (subscribedTopicNames ?? []).length === 0)
    return invalid('SubscribedTopicNames must be set in first request.');
  return memberEpoch < leaveEpoch ? invalid('MemberEpoch is invalid.') : undefined;
}

export function decideShareHeartbeat(
  view: ShareView,
  command: ShareHeartbeatCommand,
  now: WallMs,
): GroupDecision<ShareGroupHeartbeatResponse> {
  const { request } = command;
  const result =
    requestError(request) ??
    (request.memberEpoch === leaveEpoch ? leave(view, request, now) : stay(view, command, now));
  if (!(result instanceof GroupRefusal)) return result;
  return answered(shareGroupHeartbeatResponse({ errorCode: result.errorCode, errorMessage: result.message }));
}

function leave(view: ShareView, { groupId, memberId }: ShareGroupHeartbeatRequest, now: WallMs): Result {
  const draft = shareDraftOf(view, groupId, now);
  if (draft instanceof GroupRefusal) return draft;
  if (!draft.group.members.has(memberId)) return unknownMember(groupId, memberId);
  removeShareMember(draft, memberId);
  return draft.decision(shareGroupHeartbeatResponse({ memberId, memberEpoch: leaveEpoch }));
}

/** Handles a join, or a heartbeat of a member that stays in the group. */
function stay(view: ShareView, command: ShareHeartbeatCommand, now: WallMs): Result {
  const { request } = command;
  const { groupId, memberId, memberEpoch } = request;
  const draft = shareDraftOrNew(view, groupId, now);
  if (draft instanceof GroupRefusal) return draft;
  if (memberEpoch !== joinEpoch && !view.shares.has(groupId))
    return new GroupRefusal('GROUP_ID_NOT_FOUND', `Share group ${groupId} not found.`);
  const before = admit(draft, request);
  if (before instanceof GroupRefusal) return before;
  const hasOtherTopics = storeMetadata(draft, before, command);
  const topicNames = request.subscribedTopicNames ?? before.metadata.subscribedTopicNames;
  refreshShareSubscription(draft, hasOtherTopics, topicNames);
  maybeAssignShares(draft);
  reconcile(draft, memberId, hasOtherTopics);
  const { sessionTimeoutMs, heartbeatIntervalMs } = view.config.shareSettings(groupId);
  // This restarts the session timeout of the member.
  draft.expect('session', memberId, sessionTimeoutMs);
  const { current } = draft.group.members.get(memberId)!;
  const isFullRequest = request.subscribedTopicNames !== null;
  const mayHaveMissed = command.isFirstOnConnection === true || memberEpoch !== before.current.memberEpoch;
  const hasAssignment =
    isFullRequest || mayHaveMissed || !samePartitions(before.current.assigned, current.assigned);
  return draft.decision(
    shareGroupHeartbeatResponse({
      memberId,
      memberEpoch: current.memberEpoch,
      heartbeatIntervalMs: Math.min(
        heartbeatIntervalMs,
        nextNewsMs(draft, memberEpoch !== current.memberEpoch),
      ),
      assignment: hasAssignment ? { topicPartitions: listed(current.assigned) } : null,
    }),
  );
}

/** Checks the size of the group and the member epoch. Returns the member as it was before this request, or a new one. */
function admit({ group, view }: ShareDraft, request: ShareGroupHeartbeatRequest): ShareMember | GroupRefusal {
  const { memberId, memberEpoch } = request;
  const member = group.members.get(memberId);
  if (member === undefined) {
    const most = view.config.groupShareMaxSize;
    if (group.members.size >= most)
      return new GroupRefusal(
        'GROUP_MAX_SIZE_REACHED',
        `The share group has reached its maximum capacity of ${most} members.`,
      );
    return memberEpoch === joinEpoch ? newShareMember(memberId) : unknownMember(group.groupId, memberId);
  }
  const { memberEpoch: known, previousMemberEpoch: previous } = member.current;
  // The previous epoch is accepted, because the member may have missed the response with the new one.
  if ([joinEpoch, known, previous].includes(memberEpoch)) return member;
  const isAhead = memberEpoch > known;
  const size = isAhead ? 'greater' : 'smaller';
  const detail = isAhead ? '' : `, and it does not match the previous member epoch (${previous})`;
  return new GroupRefusal(
    'FENCED_MEMBER_EPOCH',
    `The share group member has a ${size} member epoch (${memberEpoch}) than the one known by the group coordinator (${known})${detail}. The member must abandon all its partitions and rejoin.`,
  );
}

/**
 * Stores the member's metadata if it has changed. Null fields of the request keep their value. Returns true if the subscription
 * has changed.
 */
function storeMetadata(draft: ShareDraft, member: ShareMember, command: ShareHeartbeatCommand): boolean {
  const { request, clientId, clientHost } = command;
  const before = member.metadata;
  const rackId = request.rackId ?? before.rackId;
  const subscribedTopicNames =
    request.subscribedTopicNames === null
      ? before.subscribedTopicNames
      : inOrder(request.subscribedTopicNames);
  const hasOtherTopics = !sameList(before.subscribedTopicNames, subscribedTopicNames);
  const isOtherClient =
    rackId !== before.rackId ||
    clientId !== before.clientId ||
    clientHost !== before.clientHost ||
    !isSameUser(command, userIn(before));
  if (hasOtherTopics || isOtherClient) {
    const metadata = { rackId, clientId, clientHost, subscribedTopicNames, ...principalFields(command) };
    draft.put(metadataRecord(request.groupId, { ...member, metadata }));
  }
  return hasOtherTopics;
}

/**
 * Makes the member's target its current assignment. The target may be outdated, so topics that were deleted or that the member no
 * longer subscribes to are left out.
 */
function reconcile(draft: ShareDraft, memberId: string, hasOtherTopics: boolean): void {
  const { groupId, members, targets, targetEpoch } = draft.group;
  const member = members.get(memberId)!;
  const { memberEpoch, previousMemberEpoch } = member.current;
  const isNewEpoch = memberEpoch !== targetEpoch;
  if (!isNewEpoch && !hasOtherTopics) return;
  const ids = new Set(
    member.metadata.subscribedTopicNames.map((name) => draft.view.catalog.visibleByName(name)?.topicId),
  );
  const current = {
    memberEpoch: targetEpoch,
    previousMemberEpoch: isNewEpoch ? memberEpoch : previousMemberEpoch,
    assigned: filtered(targets.get(memberId) ?? noPartitions, (topicId) => ids.has(topicId)),
  };
  draft.put(currentRecord(groupId, { ...member, current }));
}

/**
 * Returns the time after which the group may have a new assignment, or Infinity if none is pending. The response shortens the
 * heartbeat interval to it, so that the member gets its partitions early. An initialization takes milliseconds, unless a broker
 * is down.
 */
function nextNewsMs(draft: ShareDraft, isNewEpoch: boolean): number {
  const { epoch, targetEpoch, topics } = draft.group;
  if (epoch > targetEpoch) return Math.max(shareAssignmentWaitMs(draft), shortestHeartbeatMs);
  if (topics.initializing.size === 0) return Infinity;
  return isNewEpoch ? shortestHeartbeatMs : waitingHeartbeatMs;
}
