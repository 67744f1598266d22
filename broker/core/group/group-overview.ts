// Summary of a group for metrics and the admin endpoint: type, state, and number of members per member state.

import type { ClassicGroup, ClassicState } from './classic/classic-group.ts';
import {
  type ConsumerGroup,
  type ConsumerGroupState,
  consumerGroupState,
} from './consumer/consumer-group.ts';
import type { MemberState } from './consumer/current-assignment.ts';
import type { Member } from './classic/member.ts';
import { shareGroupState, type ShareGroupOutline } from './share-outline.ts';

/** A group that commits offsets. */
export type CommittingGroup = ClassicGroup | ConsumerGroup;
export type AnyGroup = CommittingGroup | ShareGroupOutline;
export type GroupType = 'classic' | 'consumer' | 'share';
export type GroupStateName = ClassicState | ConsumerGroupState;

export const isConsumerGroup = (group: AnyGroup): group is ConsumerGroup => 'owners' in group;
export const isShareGroup = (group: AnyGroup): group is ShareGroupOutline => 'topics' in group;
export const isClassicGroup = (group: AnyGroup): group is ClassicGroup => 'generation' in group;

/** The generation of a classic group, or the epoch of another one. */
export const epochOf = (group: AnyGroup): number => (isClassicGroup(group) ? group.generation : group.epoch);

/**
 * Classic protocol:
 * - stable: has its assignment
 * - awaited: has not joined or synced yet, so the others wait for it
 * - joining, syncing: has a pending request and waits for the others
 * - pending: has got a member id, but has not joined with it yet (KIP-394)
 *
 * Consumer protocol (KIP-848):
 * - stable: has its target assignment
 * - unrevoked: must revoke partitions
 * - unreleased: waits for partitions that other members must revoke
 *
 * Members of share groups are always stable.
 */
export type MemberStateName = 'awaited' | 'joining' | 'syncing' | 'pending' | MemberState;

export const groupStates: Readonly<Record<GroupType, readonly GroupStateName[]>> = {
  classic: ['Empty', 'PreparingRebalance', 'CompletingRebalance', 'Stable'],
  consumer: ['Empty', 'Assigning', 'Reconciling', 'Stable'],
  share: ['Empty', 'Stable'],
};

export const memberStates: Readonly<Record<GroupType, readonly MemberStateName[]>> = {
  classic: ['stable', 'awaited', 'joining', 'syncing', 'pending'],
  consumer: ['stable', 'unrevoked', 'unreleased'],
  share: ['stable'],
};

export interface GroupOverview {
  readonly groupId: string;
  readonly type: GroupType;
  readonly state: GroupStateName;
  readonly memberCount: number;
  /** Only states with at least one member. */
  readonly members: ReadonlyMap<MemberStateName, number>;
}

export function groupOverview(group: AnyGroup): GroupOverview {
  const { groupId, members } = group;
  const base = { groupId, memberCount: members.size };
  if (isShareGroup(group)) {
    const counts: Counts = new Map();
    add(counts, 'stable', members.size);
    return { ...base, type: 'share', state: shareGroupState(group), members: counts };
  }
  return isConsumerGroup(group)
    ? { ...base, type: 'consumer', state: consumerGroupState(group), members: consumerMembers(group) }
    : { ...base, type: 'classic', state: group.state, members: classicMembers(group) };
}

type Counts = Map<MemberStateName, number>;

function add(counts: Counts, state: MemberStateName, count = 1): void {
  if (count > 0) counts.set(state, (counts.get(state) ?? 0) + count);
}

function consumerMembers({ members }: ConsumerGroup): Counts {
  const counts: Counts = new Map();
  for (const { current } of members.values()) add(counts, current.state);
  return counts;
}

function classicMembers(group: ClassicGroup): Counts {
  const counts: Counts = new Map();
  if (group.state === 'Stable') add(counts, 'stable', group.members.size);
  else for (const member of group.members.values()) add(counts, classicMemberState(group, member));
  add(counts, 'pending', group.pendingMembers.size);
  return counts;
}

function classicMemberState({ state }: ClassicGroup, { joinToken, syncToken }: Member): MemberStateName {
  if (state === 'PreparingRebalance') return joinToken === undefined ? 'awaited' : 'joining';
  return syncToken === undefined ? 'awaited' : 'syncing';
}

/** Returns the ids of the members for which a running rebalance waits. */
export function awaitedMembers(group: AnyGroup): string[] {
  if (isShareGroup(group)) return [];
  if (isConsumerGroup(group)) {
    const revoking = [...group.members.entries()].filter(([, { current }]) => current.state === 'unrevoked');
    return revoking.map(([memberId]) => memberId);
  }
  if (group.state === 'Stable') return [];
  const awaited = [...group.members.entries()].filter(
    ([, one]) => classicMemberState(group, one) === 'awaited',
  );
  return awaited.map(([memberId]) => memberId);
}
