// The first steps of AlterShareGroupOffsets (key 91) and DeleteShareGroupOffsets (key 92), which accept only groups without members. The host
// then changes the state at the share coordinators.

import type { TopicId, WallMs } from '../../../../../common/base/brand.ts';
import { followsSource } from '../../../../core/metadata/feature-records/topic-mirror.ts';
import type { TopicPartitions } from '../../../../core/group/assignors/assignment.ts';
import { GroupRefusal } from '../../../../core/group/consumer/group-refusal.ts';
import { answered, type GroupDecision } from '../../../../core/group/group-decision.ts';
import { type ShareDraft, shareDraftOf, shareDraftOrNew } from './share-draft.ts';
import { requestDeletion, requestState } from './share-state-work.ts';
import { takesCopy, topicIdsOf } from './share-topics.ts';
import type { ShareView } from './share-group.ts';

export interface ResetSharesCommand {
  readonly groupId: string;
  readonly partitions: TopicPartitions;
  /** True if the offsets come from the source cluster of a mirror. */
  readonly isCopy?: boolean | undefined;
}

export interface DeleteSharesCommand {
  readonly groupId: string;
  readonly topicIds: ReadonlySet<TopicId>;
  /** True if a mirror asks. It deletes only offsets that it still copies. */
  readonly isCopy?: boolean;
}

const ifEmpty = (draft: ShareDraft | GroupRefusal): ShareDraft | GroupRefusal =>
  draft instanceof GroupRefusal || draft.group.members.size === 0
    ? draft
    : new GroupRefusal('NON_EMPTY_GROUP', 'The group is not empty.');

/**
 * Begins a reset, and creates the group if necessary. Returns the state epoch for the new start offsets. That epoch fences the
 * leaders that still have the old state.
 */
export function decideResetShares(
  view: ShareView,
  { groupId, partitions, isCopy = false }: ResetSharesCommand,
  now: WallMs,
): GroupDecision<number | GroupRefusal> {
  const draft = ifEmpty(shareDraftOrNew(view, groupId, now));
  if (draft instanceof GroupRefusal) return answered(draft);
  // `deleting` has the topics whose state the share coordinators must still delete. That deletion must end before a reset.
  if (!draft.group.topics.deleting.isDisjointFrom(partitions))
    return answered(new GroupRefusal('COORDINATOR_LOAD_IN_PROGRESS', 'The old offsets are being deleted.'));
  const topicIds = new Set(partitions.keys());
  const mayCopy = (topicId: TopicId): boolean => {
    const topic = view.catalog.visibleById(topicId);
    return topic !== undefined && followsSource(topic) && takesCopy(draft.group.topics, topic);
  };
  if (isCopy && !topicIds.values().every(mayCopy))
    return answered(new GroupRefusal('COORDINATOR_LOAD_IN_PROGRESS', 'The offsets are no longer copied.'));
  if (partitions.size > 0) draft.raiseEpoch({ targetTimestamp: now });
  // Partitions without state are marked as `initializing`, so that the group records the state that the host will create.
  requestState(draft, partitions);
  const { copied = new Set<TopicId>() } = draft.group.topics;
  if (!isCopy) draft.endCopy(topicIds);
  else if (!topicIds.isSubsetOf(copied)) draft.putTopics({ copied: copied.union(topicIds) });
  return draft.decision(draft.group.epoch);
}

/** Requests the deletion of the group's state for these topics. Returns those of them for which the group has state. */
export function decideDeleteShares(
  view: ShareView,
  { groupId, topicIds, isCopy = false }: DeleteSharesCommand,
  now: WallMs,
): GroupDecision<ReadonlySet<TopicId> | GroupRefusal> {
  const draft = ifEmpty(shareDraftOf(view, groupId, now));
  if (draft instanceof GroupRefusal) return answered(draft);
  const { topics } = draft.group;
  const copied = [...(topics.copied ?? [])].filter((id) => followsSource(view.catalog.visibleById(id) ?? {}));
  const known = topicIds.intersection(isCopy ? new Set(copied) : topicIdsOf(topics));
  requestDeletion(draft, known);
  return draft.decision(known);
}
