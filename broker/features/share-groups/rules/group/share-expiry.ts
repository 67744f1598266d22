// Removes members of share groups that leave or whose session expires, and resumes a group after the coordinator has loaded it.
//
// A `ShareDraft` collects the records of one decision. Its `expect` starts the session timeout of a member, and its `forget`
// cancels that timeout. `hasStateWork` is true while the group waits for a share coordinator to initialize or delete state.

import type { WallMs } from '../../../../../common/base/brand.ts';
import { memberOfDeadline } from '../../../../core/group/consumer/consumer-deadlines.ts';
import type { GroupDecision } from '../../../../core/group/group-decision.ts';
import { refreshShareSubscription } from './share-assignment.ts';
import { ShareDraft } from './share-draft.ts';
import { memberTombstones, type ShareGroup, type ShareView } from './share-group.ts';
import { forgetGonePartitions } from './share-state-work.ts';
import { hasStateWork } from './share-topics.ts';

export function removeShareMember(draft: ShareDraft, memberId: string): void {
  draft.put(...memberTombstones(draft.group.groupId, memberId));
  draft.forget('session', memberId);
  refreshShareSubscription(draft, true);
}

/** Removes the member whose session has expired first. */
export function decideShareExpiry(view: ShareView, group: ShareGroup, now: WallMs): GroupDecision<void> {
  const draft = new ShareDraft(view, group, now);
  removeShareMember(draft, memberOfDeadline(view.deadlines.due(group.groupId, now)[0]!));
  return draft.decision(undefined);
}

/** Resumes a group after a load. Deadlines are not stored, so each member gets a whole session timeout. */
export function shareGroupLoaded(view: ShareView, group: ShareGroup, now: WallMs): GroupDecision<void> {
  const draft = new ShareDraft(view, group, now);
  const { sessionTimeoutMs } = view.config.shareSettings(group.groupId);
  for (const [memberId] of group.members.entries()) draft.expect('session', memberId, sessionTimeoutMs);
  forgetGonePartitions(draft);
  // An initialization by the previous coordinator may still be in flight. The higher epoch fences it.
  if (hasStateWork(draft.group.topics)) draft.raiseEpoch();
  return draft.decision(undefined);
}
