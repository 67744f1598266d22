// Counts the records that expire before a share group has finished them, as `../../../../core/group/offsets/lost-records.ts` does for other groups.
// The count is an upper bound, because it includes finished records above the group's start offset.

import type { TopicId, WallMs } from '../../../../../common/base/brand.ts';
import type { AnnounceChangesRequestExpiry as Expiry } from '../../../../../common/protocol/generated/announce-changes.ts';
import { answered, type GroupDecision } from '../../../../core/group/group-decision.ts';
import { afterExpiry } from '../../../../core/group/offsets/lost-records.ts';
import { ShareDraft } from './share-draft.ts';
import type { ShareView } from './share-group.ts';

export interface ShareLossesCommand {
  readonly groupId: string;
  /** The ranges of offsets that expire, each with its partition. */
  readonly expiries: readonly Expiry[];
  /** The start offsets of the group, by topic and partition. The host has read them from the share coordinators. */
  readonly startOffsets: ReadonlyMap<TopicId, ReadonlyMap<number, number>>;
}

export function decideShareLosses(
  view: ShareView,
  { groupId, expiries, startOffsets }: ShareLossesCommand,
  now: WallMs,
): GroupDecision<void> {
  const group = view.shares.get(groupId);
  if (group === undefined) return answered(undefined);
  if (group.members.size === 0 && view.config.isMemoryShort?.() === true) return answered(undefined);
  const losses = new Map(Array.from(group.topics.losses, ([topicId, marks]) => [topicId, new Map(marks)]));
  let hasLost = false;
  for (const expiry of expiries) {
    const { topicId, partition } = expiry;
    const startOffset = startOffsets.get(topicId)?.get(partition) ?? -1;
    // Each partition has its total of lost records, and a list of the latest losses. `afterExpiry` adds the expired
    // offsets from the group's start offset on. It returns the same object if there are none that it has not counted.
    const before = losses.get(topicId)?.get(partition) ?? { topicId, records: 0, losses: [] };
    const after = startOffset < 0 ? before : afterExpiry(before, startOffset, expiry, now);
    if (after === before) continue;
    const marks = losses.get(topicId) ?? new Map();
    marks.set(partition, after);
    losses.set(topicId, marks);
    hasLost = true;
  }
  const draft = new ShareDraft(view, group, now);
  if (hasLost) draft.putTopics({ losses });
  return draft.decision(undefined);
}
