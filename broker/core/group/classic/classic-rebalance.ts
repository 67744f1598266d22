// The phases of a classic rebalance. In the join phase, all members join again; those that do not join in time are removed. Then
// the next generation begins. In the sync phase, members get the assignment from the leader.

import { errorCode } from '../../../../common/protocol/error-codes.ts';
import {
  joinGroupResponse,
  type JoinGroupResponse,
  type JoinGroupResponseMember,
} from '../../../../common/protocol/generated/join-group.ts';
import { syncGroupResponse } from '../../../../common/protocol/generated/sync-group.ts';
import type { ClassicDraft } from './classic-draft.ts';
import { haveAllJoined, inState, rebalanceTimeoutMs, withMember, withoutMember } from './classic-group.ts';
import type { ClassicGroup } from './classic-group.ts';
import { metadataOf, noBytes, type Member } from './member.ts';
import { chosenProtocol } from './protocol-choice.ts';

/** Begins a join phase. If one is in progress, ends it if all members have joined. */
export function rebalance(draft: ClassicDraft): void {
  if (draft.group.state === 'PreparingRebalance') maybeCompleteJoin(draft);
  else prepareRebalance(draft);
}

export function prepareRebalance(draft: ClassicDraft): void {
  const { group, config, now } = draft;
  const isInitial = group.state === 'Empty';
  if (group.state === 'CompletingRebalance') abandonSync(draft);
  draft.stopTimer();
  draft.group = inState(draft.group, 'PreparingRebalance', now);
  if (isInitial) {
    const delayMs = config.groupInitialRebalanceDelayMs;
    const remainingMs = Math.max(rebalanceTimeoutMs(group) - delayMs, 0);
    draft.group = { ...draft.group, initialDelay: { delayMs, remainingMs }, newMemberAdded: false };
    draft.startTimer(delayMs);
  } else if (haveAllJoined(draft.group)) {
    completeJoin(draft);
  } else {
    draft.startTimer(rebalanceTimeoutMs(draft.group));
  }
}

/** Ends a generation without an assignment. Pending sync requests get REBALANCE_IN_PROGRESS, so that the members join again. */
function abandonSync(draft: ClassicDraft): void {
  for (const member of draft.group.members.values()) {
    draft.group = withMember(draft.group, { ...member, assignment: noBytes });
    if (member.syncToken === undefined) continue;
    draft.releaseSync(member, syncGroupResponse({ errorCode: errorCode.REBALANCE_IN_PROGRESS }));
    draft.expectMember(member.memberId, member.sessionTimeoutMs);
  }
}

/** Ends the join phase if all members have joined. The initial delay always runs to its end. */
export function maybeCompleteJoin(draft: ClassicDraft): void {
  const { group } = draft;
  if (group.state !== 'PreparingRebalance' || group.initialDelay !== undefined) return;
  if (haveAllJoined(group)) completeJoin(draft);
}

/** The timer of a join phase has expired. */
export function onJoinTimeout(draft: ClassicDraft): void {
  const { initialDelay, newMemberAdded } = draft.group;
  if (initialDelay !== undefined && newMemberAdded && initialDelay.remainingMs > 0) {
    const delayMs = Math.min(draft.config.groupInitialRebalanceDelayMs, initialDelay.remainingMs);
    const remainingMs = Math.max(initialDelay.remainingMs - initialDelay.delayMs, 0);
    draft.group = { ...draft.group, initialDelay: { delayMs, remainingMs }, newMemberAdded: false };
    draft.startTimer(delayMs);
    return;
  }
  completeJoin(draft);
}

/** The timer of a sync phase has expired. Removes members that have not sent SyncGroup. */
export function onSyncTimeout(draft: ClassicDraft): void {
  if (draft.group.pendingSync.size === 0) return;
  for (const [memberId] of draft.group.pendingSync.entries()) {
    draft.group = withoutMember(draft.group, memberId);
    draft.forgetDeadline(memberId);
  }
  prepareRebalance(draft);
}

function completeJoin(draft: ClassicDraft): void {
  draft.stopTimer();
  for (const member of draft.group.members.values()) {
    // A static member stays in the group until its session expires (KIP-345).
    if (member.joinToken !== undefined || member.groupInstanceId !== null) continue;
    draft.group = withoutMember(draft.group, member.memberId);
    draft.forgetDeadline(member.memberId);
  }
  draft.group = withLeaderThatJoined(draft.group);
  if (draft.group.members.size > 0 && draft.group.awaitingJoin === 0) {
    // Only static members are left, and none has joined again: wait until one does, or until their sessions expire.
    draft.group = { ...draft.group, initialDelay: undefined };
    draft.startTimer(Math.max(rebalanceTimeoutMs(draft.group), 1));
    return;
  }
  beginGeneration(draft);
}

function withLeaderThatJoined(group: ClassicGroup): ClassicGroup {
  if (group.leader !== undefined && group.members.get(group.leader)?.joinToken !== undefined) return group;
  for (const member of group.members.values()) {
    if (member.joinToken !== undefined) return { ...group, leader: member.memberId };
  }
  return group;
}

function beginGeneration(draft: ClassicDraft): void {
  const next = { generation: draft.group.generation + 1, initialDelay: undefined, newMemberAdded: false };
  if (draft.group.members.size === 0) {
    const empty = { ...draft.group, ...next, protocolName: undefined, leader: undefined };
    draft.group = inState(empty, 'Empty', draft.now);
    draft.store();
    return;
  }
  let { pendingSync } = draft.group;
  for (const [memberId] of draft.group.members.entries()) pendingSync = pendingSync.with(memberId, true);
  const protocolName = chosenProtocol(draft.group);
  draft.group = inState(
    { ...draft.group, ...next, protocolName, pendingSync },
    'CompletingRebalance',
    draft.now,
  );
  const started = draft.group;
  const everybody = membersForLeader(started);
  for (const member of started.members.values()) {
    draft.releaseJoin(member, joinAnswer(started, member.memberId, everybody));
    const joined = draft.group.members.get(member.memberId)!;
    if (joined.isNew) draft.group = withMember(draft.group, { ...joined, isNew: false });
    draft.expectMember(member.memberId, member.sessionTimeoutMs);
  }
  draft.startTimer(rebalanceTimeoutMs(draft.group));
}

/** Creates the join response of a member. Only the leader gets `everybody`, the list of all members. */
export function joinAnswer(
  group: ClassicGroup,
  memberId: string,
  everybody: JoinGroupResponseMember[],
): JoinGroupResponse {
  return joinGroupResponse({
    generationId: group.generation,
    protocolType: group.protocolType ?? null,
    protocolName: group.protocolName ?? null,
    leader: group.leader ?? '',
    memberId,
    members: group.leader === memberId ? everybody : [],
  });
}

export function membersForLeader(group: ClassicGroup): JoinGroupResponseMember[] {
  return [...group.members.values()].map((member) => ({
    memberId: member.memberId,
    groupInstanceId: member.groupInstanceId,
    metadata: metadataOf(member, group.protocolName),
  }));
}

/** Removes a member and answers its pending requests. The caller must then start or complete a rebalance. */
export function removeMember(draft: ClassicDraft, member: Member): void {
  draft.refuse(member, errorCode.UNKNOWN_MEMBER_ID);
  draft.group = withoutMember(draft.group, member.memberId);
  draft.forgetDeadline(member.memberId);
}

/** Removes all members and begins the next, empty generation. Member ids and the old generation are invalid from then on. */
export function dissolve(draft: ClassicDraft): void {
  for (const member of draft.group.members.values()) removeMember(draft, member);
  draft.stopTimer();
  beginGeneration(draft);
}

export function removePendingMember(draft: ClassicDraft, memberId: string): void {
  draft.group = { ...draft.group, pendingMembers: draft.group.pendingMembers.without(memberId) };
  draft.forgetDeadline(memberId);
}
