// Rebalances a group on request of an administrator. Members stay in the group. Classic members get REBALANCE_IN_PROGRESS for their
// next heartbeat and join again. For a consumer group, the epoch is raised and a new target assignment is computed, so that members
// revoke surplus partitions. A share group gets a new epoch too.

import type { WallMs } from '../../../common/base/brand.ts';
import { errorCode, type ErrorCode } from '../../../common/protocol/error-codes.ts';
import { ClassicDraft } from './classic/classic-draft.ts';
import { prepareRebalance } from './classic/classic-rebalance.ts';
import { ConsumerDraft } from './consumer/consumer-draft.ts';
import { refreshSubscription } from './consumer/subscription.ts';
import { answered, type GroupDecision } from './group-decision.ts';
import { type FullGroupView, featureKind } from './feature-rules.ts';

export interface RebalanceCommand {
  readonly groupId: string;
}

export interface RebalanceResult {
  readonly errorCode: ErrorCode;
  /** Number of members; 0 if there was nothing to rebalance. */
  readonly members: number;
}

export function decideRebalance(
  view: FullGroupView,
  { groupId }: RebalanceCommand,
  now: WallMs,
): GroupDecision<RebalanceResult> {
  const consumers = view.consumers.get(groupId);
  const shares = view.shares.get(groupId);
  const group = view.groups.get(groupId);
  const known = consumers ?? shares ?? group;
  if (known === undefined) return answered({ errorCode: errorCode.GROUP_ID_NOT_FOUND, members: 0 });
  const response = { errorCode: errorCode.NONE, members: known.members.size };
  if (response.members === 0) return answered(response);
  if (consumers !== undefined) {
    const draft = new ConsumerDraft(view, consumers, now);
    refreshSubscription(draft, true);
    return draft.decision(response);
  }
  if (shares !== undefined) return answered(response, featureKind.rebalance(view, shares, now));
  const draft = new ClassicDraft(group!, view.config, now);
  // If a rebalance is already in progress, it is sufficient.
  if (group!.state !== 'PreparingRebalance') prepareRebalance(draft);
  return draft.decision(response);
}
