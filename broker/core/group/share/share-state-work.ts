// Decides which state of share partitions must be initialized or deleted. The host does this work at the share coordinators, and reports
// it. The work is in the log before it begins, so the next coordinator finishes it.
//
// A partition is assigned only when its initialization is in the log. So one that is still initializing has no progress to lose, and may be
// initialized again.

import type { TopicId, WallMs } from '../../../../common/base/brand.ts';
import type { AnnounceChangesRequestGrowth } from '../../../../common/protocol/generated/announce-changes.ts';
import type { TopicPartitions } from '../assignors/assignment.ts';
import { difference, filtered, hasPartition, merged, samePartitions } from '../consumer/partitions.ts';
import { answered, type GroupDecision } from '../group-decision.ts';
import type { GroupRecord } from '../group-records.ts';
import type { GroupView } from '../group-view.ts';
import type { TopicCatalog } from '../topic-catalog.ts';
import { ShareDraft } from './share-draft.ts';
import { type ShareGroup, shareGroupTombstones } from './share-group.ts';
import { topicIdsOf } from './share-topics.ts';

export interface StartOffsets {
  readonly topicId: TopicId;
  readonly partitions: readonly { readonly partition: number; readonly startOffset: number }[];
}

export interface StateWork {
  readonly stateEpoch: number;
  readonly initializing: readonly StartOffsets[];
  readonly deleting: readonly { readonly topicId: TopicId; readonly partitions: readonly number[] }[];
}

export interface StateWorkDone {
  readonly groupId: string;
  readonly initialized: TopicPartitions;
  readonly deleted: ReadonlySet<TopicId>;
  /** The epoch of a stored state that has refused its initialization or deletion. An earlier group with the same id has left it. */
  readonly fencingEpoch?: number | undefined;
  /** The id of the reset that this work has completed. */
  readonly resetId?: string | undefined;
}

/** With this start offset, the leader of the partition chooses one. */
const uninitializedOffset = -1;

export const partitionRange = (from: number, to: number): Set<number> =>
  new Set(Array.from({ length: to - from }, (_, at) => from + at));

/** Requests state for those of the partitions that have none. Returns true if there are any. */
export function requestState(draft: ShareDraft, partitions: TopicPartitions): boolean {
  const { initializing, initialized, deleting } = draft.group.topics;
  const missing = filtered(
    difference(partitions, initialized),
    (topicId, partition) => !deleting.has(topicId) && !hasPartition(initializing, topicId, partition),
  );
  if (missing.size > 0) draft.putTopics({ initializing: merged(initializing, missing) });
  return missing.size > 0;
}

export function requestDeletion(draft: ShareDraft, topicIds: ReadonlySet<TopicId>): void {
  const { initializing, initialized, deleting } = draft.group.topics;
  if (topicIds.isSubsetOf(deleting)) return;
  draft.putTopics({
    initializing: filtered(initializing, (topicId) => !topicIds.has(topicId)),
    initialized: filtered(initialized, (topicId) => !topicIds.has(topicId)),
    deleting: deleting.union(topicIds),
  });
}

/** Deletes a group without members. While it has state, this only requests the deletion of the state. */
export function shareGroupDeletion(draft: ShareDraft): {
  readonly isDone: boolean;
  readonly records: readonly GroupRecord[];
} {
  const topicIds = topicIdsOf(draft.group.topics);
  if (topicIds.size === 0) return { isDone: true, records: shareGroupTombstones(draft.group.groupId) };
  requestDeletion(draft, topicIds);
  return { isDone: false, records: draft.decision(undefined).records };
}

/** Forgets topics that are deleted for good, and partitions that a fold has hidden. The share coordinators delete their state by themselves. */
export function forgetGonePartitions(draft: ShareDraft): void {
  const { catalog } = draft.view;
  const { topics } = draft.group;
  const countOf = (topicId: TopicId): number => catalog.storedById(topicId)?.partitionCount ?? 0;
  const counts = new Map(Array.from(topicIdsOf(topics), (topicId) => [topicId, countOf(topicId)]));
  const exists = (topicId: TopicId, partition: number): boolean => partition < counts.get(topicId)!;
  const initializing = filtered(topics.initializing, exists);
  const initialized = filtered(topics.initialized, exists);
  if (!samePartitions(initializing, topics.initializing) || !samePartitions(initialized, topics.initialized))
    draft.putTopics({ initializing, initialized });
}

/**
 * Follows a change of topics in share groups. New partitions of a topic with state get state at once, also in a group without members. So
 * their records count as its backlog.
 */
export function followTopics(
  view: GroupView,
  now: WallMs,
  growths: readonly AnnounceChangesRequestGrowth[] = [],
): GroupRecord[] {
  return [...view.shares.values()].flatMap((group) => {
    const draft = new ShareDraft(view, group, now);
    forgetGonePartitions(draft);
    const added = new Map<TopicId, ReadonlySet<number>>();
    for (const { topicId, from } of growths)
      if (group.topics.initialized.has(topicId))
        added.set(topicId, partitionRange(from, view.catalog.storedById(topicId)?.partitionCount ?? 0));
    if (requestState(draft, added)) draft.raiseEpoch();
    return draft.decision(undefined).records;
  });
}

/** `share.auto.offset.reset` applies to a topic that is new to the group. A new partition of a known topic is read from its first record. */
function firstOffsets(catalog: TopicCatalog, { topics }: ShareGroup): StartOffsets[] {
  return Array.from(topics.initializing, ([topicId, partitions]) => {
    const history = catalog.storedById(topicId)?.history;
    const offsetOf = (partition: number): number =>
      topics.initialized.has(topicId) ? (history?.[partition]?.startOffset ?? 0) : uninitializedOffset;
    return {
      topicId,
      partitions: Array.from(partitions, (partition) => ({ partition, startOffset: offsetOf(partition) })),
    };
  });
}

export function decideStateWork({ shares, catalog }: GroupView, groupId: string): GroupDecision<StateWork> {
  const group = shares.get(groupId);
  if (group === undefined) return answered({ stateEpoch: 0, initializing: [], deleting: [] });
  const deleting = Array.from(group.topics.deleting, (topicId) => ({
    topicId,
    partitions: [...partitionRange(0, catalog.storedById(topicId)?.partitionCount ?? 0)],
  }));
  return answered({ stateEpoch: group.epoch, initializing: firstOffsets(catalog, group), deleting });
}

export function decideStateWorkDone(view: GroupView, done: StateWorkDone, now: WallMs): GroupDecision<void> {
  const group = view.shares.get(done.groupId);
  if (group === undefined) return answered(undefined);
  const draft = new ShareDraft(view, group, now);
  const { initializing, initialized, deleting } = group.topics;
  // The topic may have been deleted meanwhile, or its offsets.
  const added = filtered(done.initialized, (id, partition) => hasPartition(initializing, id, partition));
  if (added.size > 0 || !deleting.isDisjointFrom(done.deleted))
    draft.putTopics({
      initializing: difference(initializing, added),
      initialized: merged(initialized, added),
      deleting: deleting.difference(done.deleted),
    });
  const { fencingEpoch = -1, resetId } = done;
  if (resetId !== undefined) draft.putTopics({ lastResetId: resetId });
  if (fencingEpoch >= group.epoch) draft.raiseEpoch({ epoch: fencingEpoch + 1 });
  return draft.decision(undefined);
}
