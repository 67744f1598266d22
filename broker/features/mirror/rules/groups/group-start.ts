// Decides when the members of a group may start to read mirrored topics in this cluster.
//
// A group that reads in both clusters processes records twice. So each join waits for a check of the source
// cluster. The check passes if the group has no members there, and its last offsets there are committed here.
// The last check gives the group its state:
//
//   unchecked    No check has ended yet. The members wait.
//   blocked      The source cluster has answered, but the group has members there, or its offsets are not copied yet. The members wait.
//   failed       The source cluster has not answered. The members wait, but not for ever: see `givesUpOnSource`.
//   passed       The members that have waited for this check may join. A later join needs a new check.
//   passed-late  The check has passed after a join had timed out. The retry of that join needs no new check, which would be too slow again.
//
// See `docs/internals/mirror.md#groups`.

import type { SourceContact } from './source-contact.ts';
import type { JoinVerdict } from '../../../../core/group/join-verdict.ts';

export type StartCheck =
  | { readonly kind: 'passed' }
  | { readonly kind: 'blocked'; readonly reason: string; readonly sourceMembers: number }
  | { readonly kind: 'failed'; readonly reason: string; readonly beganMs: number };

interface HeldBack {
  readonly reason: string;
  /** The last count that the source cluster has told, or -1. */
  readonly sourceMembers: number;
  readonly nextCheckMs: number;
}

export type GroupStart =
  | { readonly kind: 'unchecked' }
  | (HeldBack & { readonly kind: 'blocked' })
  | (HeldBack & { readonly kind: 'failed'; readonly sinceMs: number })
  | { readonly kind: 'passed' }
  | { readonly kind: 'passed-late'; readonly topics: ReadonlySet<string>; readonly untilMs: number };

export const mayJoin: JoinVerdict = { kind: 'join' };
export const awaitsCheck: JoinVerdict = {
  kind: 'wait',
  reason: 'The source cluster has not yet answered whether the group has members there.',
};

const passedLateMs = 3_000;
/** The time between two checks of a group. It grows with the number of waiting groups, to protect the source cluster. */
const checkPauseMs = 500;
const checkPauseMsPerGroup = 5;

export const isHeldBack = (state: GroupStart): state is Extract<GroupStart, HeldBack> =>
  state.kind === 'blocked' || state.kind === 'failed';

/** Returns -1 if the source cluster has never answered for the group. */
export function sourceMembersOf(state: GroupStart): number {
  if (state.kind === 'unchecked') return -1;
  return isHeldBack(state) ? state.sourceMembers : 0;
}

interface EndOfCheck {
  readonly now: number;
  /** The topics whose offsets the check has copied. */
  readonly topics: ReadonlySet<string>;
  /** True if a join that has waited for this check is answered already. */
  readonly isLate: boolean;
  readonly waitingGroups: number;
}

export function afterCheck(
  before: GroupStart,
  check: StartCheck,
  { now, topics, isLate, waitingGroups }: EndOfCheck,
): GroupStart {
  if (check.kind === 'passed')
    return isLate ? { kind: 'passed-late', topics, untilMs: now + passedLateMs } : check;
  const nextCheckMs = now + Math.max(checkPauseMs, checkPauseMsPerGroup * waitingGroups);
  if (check.kind === 'blocked') return { ...check, nextCheckMs };
  const sinceMs = before.kind === 'failed' ? before.sinceMs : check.beganMs;
  return {
    kind: 'failed',
    reason: check.reason,
    sourceMembers: sourceMembersOf(before),
    sinceMs,
    nextCheckMs,
  };
}

/** The answer for the joins that have waited for the last check. */
export function verdictOfCheck(state: GroupStart): JoinVerdict {
  if (state.kind === 'unchecked') return awaitsCheck;
  return isHeldBack(state) ? { kind: 'wait', reason: state.reason } : mayJoin;
}

/** The answer for a join whose own check has not ended in time. An earlier check that has passed does not admit it. */
export const verdictAtTimeout = (state: GroupStart): JoinVerdict =>
  isHeldBack(state) ? verdictOfCheck(state) : awaitsCheck;

/** True if a new join for these topics is admitted at once. */
export const needsNoCheck = (state: GroupStart, topics: readonly string[], now: number): boolean =>
  state.kind === 'passed-late' && now < state.untilMs && topics.every((name) => state.topics.has(name));

interface SilenceFacts {
  readonly groupId: string;
  readonly contact: SourceContact;
  readonly now: number;
  /** `caudal.groups.wait.ms` */
  readonly waitMs: number;
  readonly mayHaveCopiedOffsets: () => boolean;
}

/**
 * True if the members start at the copied offsets although the source cluster does not answer. A standby must be readable while its source
 * is down, so they do that after `waitMs`. They start at once if nothing shows that the group has ever run in the source cluster.
 */
export function givesUpOnSource(state: GroupStart, facts: SilenceFacts): boolean {
  const { reachability } = facts.contact;
  if (state.kind !== 'failed' && reachability.kind === 'answering') return false;
  if (state.kind === 'failed' && facts.now - state.sinceMs >= facts.waitMs) return true;
  if (reachability.kind === 'silent' && facts.now - reachability.sinceMs >= facts.waitMs) return true;
  return (
    facts.contact.lacksGroup(facts.groupId) && sourceMembersOf(state) <= 0 && !facts.mayHaveCopiedOffsets()
  );
}

/** True if the mirror follows none of a member's topics any more. A member without a subscription, as in Connect, may read any topic. */
export const haveLeftMirror = (topics: readonly string[], followed: ReadonlyMap<string, unknown>): boolean =>
  topics.length === 0 ? followed.size === 0 : !topics.some((name) => followed.has(name));
