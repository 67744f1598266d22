// Decides for which share partitions the state must be initialized or deleted. The host (`StateWorker`) does this work at the
// share coordinators, and reports the result. The request for the work is committed before the work begins, so the next group
// coordinator can finish it after a failover.
//
// A partition is assigned only after its initialization is recorded in the group. So a partition that is still `initializing` has
// no progress to lose, and may be initialized again.
//
// A fold hides its closed partitions from groups before it removes them (`docs/internals/folds.md#phases`).
// `catalog.storedById` finds a deleted topic until it is purged.

import { assert } from '../../../../../common/base/assert.ts';
import type { TopicId, WallMs } from '../../../../../common/base/brand.ts';
import type { AnnounceChangesRequestGrowth } from '../../../../../common/protocol/generated/announce-changes.ts';
import type { TopicPartitions } from '../../../../core/group/assignors/assignment.ts';
import {
  difference,
  filtered,
  hasPartition,
  merged,
  samePartitions,
} from '../../../../core/group/consumer/partitions.ts';
import { answered, type GroupDecision } from '../../../../core/group/group-decision.ts';
import type { GroupRecord } from '../../../../core/group/group-records.ts';
import type { TopicCatalog } from '../../../../core/group/topic-catalog.ts';
import { ShareDraft } from './share-draft.ts';
import { type ShareGroup, shareGroupTombstones, type ShareView } from './share-group.ts';
import { topicIdsOf } from './share-topics.ts';
import type { GroupDeletion } from '../../../../core/group/group-kind.ts';

export interface StartOffsets {
  readonly topicId: TopicId;
  readonly partitions: readonly { readonly partition: number; readonly startOffset: number }[];
}

/** The calls to share coordinators that one group waits for. */
export interface StateWork {
  readonly stateEpoch: number;
  readonly initializing: readonly StartOffsets[];
  readonly deleting: readonly { readonly topicId: TopicId; readonly partitions: readonly number[] }[];
}

/** The host's report of the calls that have succeeded. The rest stays pending. */
export interface StateWorkDone {
  readonly groupId: string;
  readonly initialized: TopicPartitions;
  readonly deleted: ReadonlySet<TopicId>;
  /**
   * The highest state epoch that has fenced one of the calls. An earlier group with the same id has left that state behind. The
   * group raises its epoch above it, so that the retry succeeds.
   */
  readonly fencingEpoch?: number | undefined;
  /** The id of the reset that this work has completed. */
  readonly resetId?: string | undefined;
}

/** With this start offset, the leader of the partition selects one by `share.auto.offset.reset`. */
const uninitializedOffset = -1;

export const partitionRange = (from: number, to: number): Set<number> =>
  new Set(Array.from({ length: to - from }, (_, at) => from + at));

/** Marks the partitions that have no state as `initializing`, unless their topic is `deleting`. Returns true if it has marked any. */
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
  assert(draft.group.members.size === 0, 'the state of a share group with members is deleted');
  const { initializing, initialized, deleting } = draft.group.topics;
  if (topicIds.isSubsetOf(deleting)) return;
  draft.putTopics({
    initializing: filtered(initializing, (topicId) => !topicIds.has(topicId)),
    initialized: filtered(initialized, (topicId) => !topicIds.has(topicId)),
    deleting: deleting.union(topicIds),
  });
}

/**
 * Deletes a group without members. If the group still has state, this only requests the deletion of that state, and `isDone` is
 * false.
 */
export function shareGroupDeletion(draft: ShareDraft): GroupDeletion {
  const topicIds = topicIdsOf(draft.group.topics);
  if (topicIds.size === 0) return { isDone: true, records: shareGroupTombstones(draft.group.groupId) };
  requestDeletion(draft, topicIds);
  return { isDone: false, records: draft.decision(undefined).records };
}

/**
 * Removes purged topics from the group, and partitions that a fold has hidden. It requests no deletion, because the share
 * coordinators delete the state of such partitions by themselves.
 */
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
 * Updates all share groups after topics have changed. If a topic with state has grown, its new partitions get state at once, also
 * in a group without members. So their records count as the backlog of the group.
 * Each of `growths` names a topic that has grown, and its earlier partition count as `from`.
 */
export function followTopics(
  view: ShareView,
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
    // Only a topic that has folded has a `history`. A partition that was removed and added again may begin above offset 0.
    const history = catalog.storedById(topicId)?.history;
    const offsetOf = (partition: number): number =>
      topics.initialized.has(topicId) ? (history?.[partition]?.startOffset ?? 0) : uninitializedOffset;
    return {
      topicId,
      partitions: Array.from(partitions, (partition) => ({ partition, startOffset: offsetOf(partition) })),
    };
  });
}

export function decideStateWork({ shares, catalog }: ShareView, groupId: string): GroupDecision<StateWork> {
  const group = shares.get(groupId);
  if (group === undefined) return answered({ stateEpoch: 0, initializing: [], deleting: [] });
  const deleting = Array.from(group.topics.deleting, (topicId) => ({
    topicId,
    partitions: [...partitionRange(0, catalog.storedById(topicId)?.partitionCount ?? 0)],
  }));
  return answered({ stateEpoch: group.epoch, initializing: firstOffsets(catalog, group), deleting });
}

export function decideStateWorkDone(view: ShareView, done: StateWorkDone, now: WallMs): GroupDecision<void> {
  const group = view.shares.get(done.groupId);
  if (group === undefined) return answered(undefined);
  const draft = new ShareDraft(view, group, now);
  const { initializing, initialized, deleting } = group.topics;
  // Only partitions that are still `initializing` count. The topic, or the group's offsets for it, may have been deleted
  // meanwhile.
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
