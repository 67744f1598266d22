// Finds out if a decision has started a rebalance and for which reason, by comparing the group before and after it. In the classic
// protocol, a rebalance is a join phase with the generation that follows. In other groups, it is a new group epoch.

import type { ClassicGroup } from './classic/classic-group.ts';
import { type AnyGroup, epochOf, isClassicGroup } from './group-overview.ts';

export const rebalanceReasons = [
  'member_joined',
  'member_left',
  'member_expired',
  'sync_timeout',
  'subscription_changed',
  'coordinator_loaded',
  'requested',
] as const;
export type RebalanceReason = (typeof rebalanceReasons)[number];

/** Returns undefined if no rebalance has begun. `command` is the name of the executed command. */
export function rebalanceReason(
  command: string,
  before: AnyGroup | undefined,
  after: AnyGroup,
): RebalanceReason | undefined {
  if (!hasBegun(before, after)) return undefined;
  switch (command) {
    case 'loaded':
      return 'coordinator_loaded';
    case 'rebalance':
      return 'requested';
    case 'expire':
      return isSyncTimeout(before, after) ? 'sync_timeout' : 'member_expired';
    default:
      if (hasExtraMember(after, before)) return 'member_joined';
      // A member that joins again may have changed its subscription, or may be a leader that requests a new assignment.
      return hasExtraMember(before, after) ? 'member_left' : 'subscription_changed';
  }
}

/**
 * The join phase may end within the same decision, so the generations are compared too. A group without members is not rebalanced.
 */
function hasBegun(before: AnyGroup | undefined, after: AnyGroup): boolean {
  if (after.members.size === 0) return false;
  const isNewEpoch = epochOf(after) > (before === undefined ? 0 : epochOf(before));
  if (!isClassicGroup(after)) return isNewEpoch;
  if (before !== undefined && isClassicGroup(before) && before.state === 'PreparingRebalance') return false;
  return after.state === 'PreparingRebalance' || (after.state === 'CompletingRebalance' && isNewEpoch);
}

/** True if `group` has a member that `other` does not have. */
function hasExtraMember(group: AnyGroup | undefined, other: AnyGroup | undefined): boolean {
  if (group === undefined) return false;
  for (const [memberId] of group.members.entries()) if (other?.members.has(memberId) !== true) return true;
  return false;
}

/** True if no removed member had sent SyncGroup. */
function isSyncTimeout(before: AnyGroup | undefined, after: AnyGroup): boolean {
  if (before === undefined || !isClassicGroup(before) || before.state !== 'CompletingRebalance') return false;
  const { pendingSync, members }: ClassicGroup = before;
  for (const [memberId] of members.entries())
    if (!after.members.has(memberId) && !pendingSync.has(memberId)) return false;
  return true;
}
