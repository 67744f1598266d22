// Moves one member of a consumer group (KIP-848) from its current assignment towards its target assignment.
//
//   stable       the member has all partitions of its target
//   unrevoked    the member must revoke partitions; it stays in its epoch until it confirms that
//   unreleased   the member is in the epoch of the target and waits for partitions that others still have
//
// Invariants:
// - a partition that is assigned or pending revocation is not given to another member
// - the member moves to the epoch of the target only when it has nothing left to revoke
// - if `owned` is unknown, no partition counts as revoked
// - a partition keeps the epoch of its assignment as long as the member has it

import type { TopicId } from '../../../../common/base/brand.ts';
import type { TopicPartitions } from '../assignors/assignment.ts';
import {
  each,
  hasPartition,
  nothingAssigned,
  samePartitions,
  type AnyPartitions,
  type AssignedPartitions,
} from './partitions.ts';

export type MemberState = 'stable' | 'unrevoked' | 'unreleased';

export interface CurrentAssignment {
  readonly state: MemberState;
  readonly memberEpoch: number;
  readonly previousMemberEpoch: number;
  readonly assigned: AssignedPartitions;
  readonly pendingRevocation: AssignedPartitions;
}

/** Assignment of a new member. */
export const initialAssignment: CurrentAssignment = {
  state: 'stable',
  memberEpoch: 0,
  previousMemberEpoch: -1,
  assigned: nothingAssigned,
  pendingRevocation: nothingAssigned,
};

export interface ReconciliationGoal {
  readonly targetEpoch: number;
  readonly target: TopicPartitions;
  /** Partitions that the member reports as its own. Undefined if the request does not include them. */
  readonly owned: TopicPartitions | undefined;
  /** True if the partition is neither assigned nor pending revocation. */
  readonly isFree: (topicId: TopicId, partition: number) => boolean;
}

export function isReconciledTo(current: CurrentAssignment, targetEpoch: number): boolean {
  return current.state === 'stable' && current.memberEpoch === targetEpoch;
}

/** Returns the same object if nothing changes. */
export function reconciled(current: CurrentAssignment, goal: ReconciliationGoal): CurrentAssignment {
  switch (current.state) {
    case 'stable':
      return current.memberEpoch === goal.targetEpoch ? current : next(current, goal);
    case 'unrevoked':
      return stillHas(goal.owned, current.pendingRevocation) ? current : next(current, goal);
    case 'unreleased':
      return next(current, goal);
  }
}

function next(current: CurrentAssignment, goal: ReconciliationGoal): CurrentAssignment {
  const { assigned } = current;
  const kept = filtered(assigned, (topicId, partition) => hasPartition(goal.target, topicId, partition));
  const toRevoke = filtered(assigned, (topicId, partition) => !hasPartition(goal.target, topicId, partition));
  if (toRevoke.size > 0 && stillHas(goal.owned, toRevoke)) {
    return changed(current, {
      state: 'unrevoked',
      memberEpoch: current.memberEpoch,
      assigned: kept,
      pendingRevocation: toRevoke,
    });
  }
  let isWaiting = false;
  for (const [topicId, partition] of each(goal.target)) {
    if (hasPartition(kept, topicId, partition)) continue;
    if (goal.isFree(topicId, partition)) give(kept, topicId, [partition, goal.targetEpoch]);
    else isWaiting = true;
  }
  return changed(current, {
    state: isWaiting ? 'unreleased' : 'stable',
    memberEpoch: goal.targetEpoch,
    assigned: kept,
    pendingRevocation: nothingAssigned,
  });
}

function changed(
  current: CurrentAssignment,
  to: Omit<CurrentAssignment, 'previousMemberEpoch'>,
): CurrentAssignment {
  const isSame =
    to.state === current.state &&
    to.memberEpoch === current.memberEpoch &&
    samePartitions(to.assigned, current.assigned) &&
    samePartitions(to.pendingRevocation, current.pendingRevocation);
  return isSame ? current : { ...to, previousMemberEpoch: current.memberEpoch };
}

function stillHas(owned: TopicPartitions | undefined, partitions: AnyPartitions): boolean {
  if (owned === undefined) return true;
  for (const [topicId, partition] of each(partitions)) {
    if (hasPartition(owned, topicId, partition)) return true;
  }
  return false;
}

function filtered(
  partitions: AssignedPartitions,
  holds: (topicId: TopicId, partition: number) => boolean,
): Map<TopicId, Map<number, number>> {
  const result = new Map<TopicId, Map<number, number>>();
  for (const [topicId, ofTopic] of partitions) {
    for (const entry of ofTopic) if (holds(topicId, entry[0])) give(result, topicId, entry);
  }
  return result;
}

function give(
  to: Map<TopicId, Map<number, number>>,
  topicId: TopicId,
  [partition, epoch]: readonly [number, number],
): void {
  const ofTopic = to.get(topicId);
  if (ofTopic === undefined) to.set(topicId, new Map([[partition, epoch]]));
  else ofTopic.set(partition, epoch);
}
