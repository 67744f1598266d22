// Handles expired deadlines of consumer groups. A member is removed if it sent no heartbeat, did not revoke partitions in time, or,
// as a classic member, did not join or sync in time. Also sets the deadlines of all members when a coordinator has loaded a group.

import type { WallMs } from '../../../../common/base/brand.ts';
import type { GroupDecision } from '../group-decision.ts';
import type { GroupView } from '../group-view.ts';
import { deadlineKinds, deadlineKey, memberOfDeadline } from './consumer-deadlines.ts';
import { ConsumerDraft } from './consumer-draft.ts';
import type { ConsumerGroup } from './consumer-group.ts';
import { classicTerms } from './consumer-member.ts';
import { removed } from './consumer-leave.ts';

/** Handles the earliest deadline of the group, which has expired. */
export function decideConsumerExpiry(
  view: GroupView,
  group: ConsumerGroup,
  now: WallMs,
): GroupDecision<void> {
  const draft = new ConsumerDraft(view, group, now);
  const [key] = view.deadlines.due(group.groupId, now);
  if (key === undefined) return draft.decision(undefined);
  const memberId = memberOfDeadline(key);
  const kind = deadlineKinds.find((one) => deadlineKey(one, memberId) === key)!;
  draft.forget(kind, memberId);
  const member = group.members.get(memberId);
  if (member === undefined) return draft.decision(undefined);
  return removed(draft, member, undefined);
}

/** The host must run this once, after it has applied the last record of the partition. */
export function consumerGroupLoaded(view: GroupView, group: ConsumerGroup, now: WallMs): GroupDecision<void> {
  const draft = new ConsumerDraft(view, group, now);
  const { sessionTimeoutMs } = view.config.consumerSettings(group.groupId);
  for (const member of group.members.values()) {
    const { memberId, metadata, current } = member;
    const terms = classicTerms(member);
    draft.expect('session', memberId, terms?.sessionTimeoutMs ?? sessionTimeoutMs);
    if (terms === undefined && current.state === 'unrevoked') {
      draft.expect('rebalance', memberId, metadata.rebalanceTimeoutMs);
    }
  }
  return draft.decision(undefined);
}
