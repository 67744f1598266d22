// A group of the classic protocol, as an immutable value. A change creates a new value that shares the unchanged parts.
//
//   Empty -> PreparingRebalance            a member joins
//   PreparingRebalance -> CompletingRebalance   all members have joined, or the timeout has passed
//   PreparingRebalance -> Empty            the same, and no member is left
//   CompletingRebalance -> Stable          the leader has sent the assignment; the group is written to the log
//   CompletingRebalance, Stable -> PreparingRebalance   a member joins again, leaves or expires
//
// Invariants: the leader is a member; `awaitingJoin` is the number of members with a join token; `staticMembers` has exactly the
// instance ids of the members. Join tokens exist only in PreparingRebalance, sync tokens only in CompletingRebalance.

import { wallMs, type WallMs } from '../../../../common/base/brand.ts';
import { SortedMap } from '../../../../common/base/sorted-map.ts';
import { errorCode, type ErrorCode } from '../../../../common/protocol/error-codes.ts';
import type { GroupMetadataValue } from '../../../../common/protocol/generated/record/group-metadata-value.ts';
import { metadataOf, type Member } from './member.ts';
import { principalFields, userIn } from '../principal-tag.ts';

export type ClassicState = 'Empty' | 'PreparingRebalance' | 'CompletingRebalance' | 'Stable';

/** The first rebalance of a group waits for more members, in steps of the configured delay, up to the rebalance timeout. */
export interface InitialDelay {
  readonly delayMs: number;
  readonly remainingMs: number;
}

export interface ClassicGroup {
  readonly groupId: string;
  readonly state: ClassicState;
  /** Start of the current state. Undefined for groups that exist only by their offsets, and in records of old Kafka brokers. */
  readonly stateTimestamp: WallMs | undefined;
  readonly generation: number;
  /** Undefined if no member has ever joined. */
  readonly protocolType: string | undefined;
  readonly protocolName: string | undefined;
  readonly leader: string | undefined;
  readonly members: SortedMap<Member>;
  /** Member ids by instance id. */
  readonly staticMembers: SortedMap<string>;
  /** Member ids that were assigned (KIP-394), but with which no member has joined yet. */
  readonly pendingMembers: SortedMap<true>;
  /** Members that have not sent SyncGroup in this generation. */
  readonly pendingSync: SortedMap<true>;
  readonly awaitingJoin: number;
  readonly initialDelay: InitialDelay | undefined;
  /** A member has joined since the initial delay began. */
  readonly newMemberAdded: boolean;
}

const nobody: Pick<ClassicGroup, 'members' | 'staticMembers' | 'pendingMembers' | 'pendingSync'> = {
  members: SortedMap.empty(),
  staticMembers: SortedMap.empty(),
  pendingMembers: SortedMap.empty(),
  pendingSync: SortedMap.empty(),
};

/** A group without members and protocol. Every new group is in this state, and a group that only has offsets stays in it. */
export function emptyGroup(groupId: string, stateTimestamp?: WallMs): ClassicGroup {
  return {
    groupId,
    state: 'Empty',
    stateTimestamp,
    generation: 0,
    protocolType: undefined,
    protocolName: undefined,
    leader: undefined,
    // With a spread, each group would need a second object for its fields.
    members: nobody.members,
    staticMembers: nobody.staticMembers,
    pendingMembers: nobody.pendingMembers,
    pendingSync: nobody.pendingSync,
    awaitingJoin: 0,
    initialDelay: undefined,
    newMemberAdded: false,
  };
}

/** Creates the group from its record. Its members have only the protocol that was chosen for the group. */
export function groupFromValue(groupId: string, value: GroupMetadataValue): ClassicGroup {
  const timestamp = value.currentStateTimestamp === -1 ? undefined : wallMs(value.currentStateTimestamp);
  let { members, staticMembers } = nobody;
  for (const stored of value.members) {
    const member: Member = {
      memberId: stored.memberId,
      groupInstanceId: stored.groupInstanceId,
      clientId: stored.clientId,
      clientHost: stored.clientHost,
      ...userIn(stored),
      rebalanceTimeoutMs: stored.rebalanceTimeout === -1 ? stored.sessionTimeout : stored.rebalanceTimeout,
      sessionTimeoutMs: stored.sessionTimeout,
      protocols: [{ name: value.protocol ?? '', metadata: stored.subscription }],
      assignment: stored.assignment,
      isNew: false,
      joinToken: undefined,
      syncToken: undefined,
    };
    members = members.with(member.memberId, member);
    if (member.groupInstanceId !== null) {
      staticMembers = staticMembers.with(member.groupInstanceId, member.memberId);
    }
  }
  return {
    ...emptyGroup(groupId, timestamp),
    state: members.size === 0 ? 'Empty' : 'Stable',
    generation: value.generation,
    protocolType: value.protocolType === '' ? undefined : value.protocolType,
    protocolName: value.protocol ?? undefined,
    leader: members.has(value.leader ?? '') ? (value.leader ?? undefined) : firstKey(members),
    members,
    staticMembers,
  };
}

/** Returns the record value of a group that is Stable or Empty. */
export function valueOf(group: ClassicGroup): GroupMetadataValue {
  return {
    protocolType: group.protocolType ?? '',
    generation: group.generation,
    protocol: group.protocolName ?? null,
    leader: group.leader ?? null,
    currentStateTimestamp: group.stateTimestamp ?? -1,
    members: [...group.members.values()].map((member) => ({
      memberId: member.memberId,
      groupInstanceId: member.groupInstanceId,
      clientId: member.clientId,
      clientHost: member.clientHost,
      rebalanceTimeout: member.rebalanceTimeoutMs,
      sessionTimeout: member.sessionTimeoutMs,
      subscription: metadataOf(member, group.protocolName),
      assignment: member.assignment,
      ...principalFields(member),
    })),
  };
}

export function inState(group: ClassicGroup, state: ClassicState, now: WallMs): ClassicGroup {
  return { ...group, state, stateTimestamp: now };
}

/** Adds the member, or replaces the one with the same id. */
export function withMember(group: ClassicGroup, member: Member): ClassicGroup {
  const before = group.members.get(member.memberId);
  const isFirst = group.members.size === 0;
  return {
    ...group,
    members: group.members.with(member.memberId, member),
    staticMembers:
      member.groupInstanceId === null
        ? group.staticMembers
        : group.staticMembers.with(member.groupInstanceId, member.memberId),
    pendingMembers: group.pendingMembers.without(member.memberId),
    awaitingJoin: group.awaitingJoin + waits(member) - waits(before),
    leader: isFirst ? member.memberId : group.leader,
  };
}

export function withoutMember(group: ClassicGroup, memberId: string): ClassicGroup {
  const member = group.members.get(memberId);
  if (member === undefined) return group;
  const members = group.members.without(memberId);
  const isNamed =
    member.groupInstanceId !== null && group.staticMembers.get(member.groupInstanceId) === memberId;
  return {
    ...group,
    members,
    staticMembers: isNamed ? group.staticMembers.without(member.groupInstanceId!) : group.staticMembers,
    pendingSync: group.pendingSync.without(memberId),
    awaitingJoin: group.awaitingJoin - waits(member),
    leader: group.leader === memberId ? firstKey(members) : group.leader,
  };
}

const waits = (member: Member | undefined): number => (member?.joinToken === undefined ? 0 : 1);

function firstKey(members: SortedMap<unknown>): string | undefined {
  for (const [key] of members.entries()) return key;
  return undefined;
}

export function haveAllJoined(group: ClassicGroup): boolean {
  return group.awaitingJoin === group.members.size && group.pendingMembers.size === 0;
}

/** Returns the longest rebalance timeout of all members. */
export function rebalanceTimeoutMs(group: ClassicGroup): number {
  let longest = 0;
  for (const member of group.members.values()) longest = Math.max(longest, member.rebalanceTimeoutMs);
  return longest;
}

/** Checks the member id and the instance id of a request against the group. */
export function memberError(
  group: ClassicGroup,
  memberId: string,
  groupInstanceId: string | null,
): ErrorCode {
  if (groupInstanceId !== null) {
    const known = group.staticMembers.get(groupInstanceId);
    if (known === undefined) return errorCode.UNKNOWN_MEMBER_ID;
    if (known !== memberId) return errorCode.FENCED_INSTANCE_ID;
  }
  return group.members.has(memberId) ? errorCode.NONE : errorCode.UNKNOWN_MEMBER_ID;
}
