// After an offset reset, commits without a member id are rejected for some time. Fenced clients still know the offsets of records
// that they read before, and some commit them without an epoch.
//
// The guard lasts for the longest session or rebalance timeout of the removed members. It is a deadline, which is not in the log: a
// coordinator that has just loaded the group has no guard.

import { wallMs, type WallMs } from '../../../../common/base/brand.ts';
import { isConsumerGroup, type CommittingGroup } from '../group-overview.ts';
import type { DeadlineChange } from '../group-records.ts';
import type { GroupView } from '../group-view.ts';

/** Replaces the member id in the deadline of the guard. No member has this id. */
export const resetGuard = '\u0000reset';

export function raisedGuard(view: GroupView, group: CommittingGroup, now: WallMs): DeadlineChange {
  const { groupId } = group;
  const { sessionTimeoutMs } = view.config.consumerSettings(groupId);
  let longestMs = 0;
  if (isConsumerGroup(group))
    for (const { metadata } of group.members.values())
      longestMs = Math.max(longestMs, sessionTimeoutMs, metadata.rebalanceTimeoutMs);
  else
    for (const member of group.members.values())
      longestMs = Math.max(longestMs, member.sessionTimeoutMs, member.rebalanceTimeoutMs);
  return { type: 'Deadline', groupId, memberId: resetGuard, at: wallMs(now + longestMs) };
}

export const loweredGuard = (groupId: string): DeadlineChange => ({
  type: 'Deadline',
  groupId,
  memberId: resetGuard,
  at: undefined,
});

export const isGuarded = (view: GroupView, groupId: string): boolean =>
  view.deadlines.get(groupId, resetGuard) !== undefined;
