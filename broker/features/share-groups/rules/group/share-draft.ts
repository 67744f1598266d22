// Collects the records of one decision about a share group. Each record is applied to the draft's `group` at once, so later steps
// of the decision see it. The coordinator's own state changes only when it applies the decision.

import { assert } from '../../../../../common/base/assert.ts';
import type { TopicId, WallMs } from '../../../../../common/base/brand.ts';
import { EpochDraft } from '../../../../core/group/consumer/consumer-draft.ts';
import { GroupRefusal } from '../../../../core/group/consumer/group-refusal.ts';
import { whyNotFound } from '../../../../core/group/group-view.ts';
import {
  emptyShareGroup,
  epochRecord,
  type ShareGroup,
  targetEpochRecord,
  withShareRecord,
  type ShareView,
} from './share-group.ts';
import type { ShareRecord } from './share-records.ts';
import { predatesFailback, type ShareTopics, topicIdsOf, topicsRecord } from './share-topics.ts';

export class ShareDraft extends EpochDraft<ShareGroup, ShareRecord> {
  protected override after(record: ShareRecord): ShareGroup | undefined {
    return withShareRecord(this.group, record);
  }

  /**
   * Adds the record that stores the changed `topics`, with the current names of the topics. `topics` lists the partitions for
   * which the group has or awaits state at the share coordinators.
   */
  putTopics(changes: Partial<ShareTopics>): void {
    const topics = { ...this.group.topics, ...changes };
    const names = new Map(topics.names);
    for (const topicId of topicIdsOf(topics)) {
      const name = this.view.catalog.visibleById(topicId)?.name;
      if (name !== undefined) names.set(topicId, name);
    }
    this.put(topicsRecord(this.group.groupId, { ...topics, names }));
  }

  /** Marks the start offsets of these topics as the group's own, so that no mirror replaces them. Their state must be requested already. */
  endCopy(topicIds: ReadonlySet<TopicId>): void {
    const { copied, usedAfterFailback = [] } = this.group.topics;
    const rest = copied?.difference(topicIds);
    if (rest !== undefined && rest.size !== copied?.size) this.putTopics({ copied: rest });
    const firstUses = [...topicIds]
      .flatMap((topicId) => this.view.catalog.visibleById(topicId) ?? [])
      .filter((topic) => predatesFailback(this.group.topics, topic))
      .map(({ topicId, mirror }) => [topicId, mirror!.startedAtMs] as const);
    if (firstUses.length > 0)
      this.putTopics({ usedAfterFailback: new Map([...usedAfterFailback, ...firstUses]) });
  }

  /**
   * Raises the group epoch. A group without members needs no assignment, so its target epoch follows at once. The target epoch
   * is the group epoch of the last assignment.
   */
  raiseEpoch(changes: Partial<Pick<ShareGroup, 'epoch' | 'metadataHash' | 'targetTimestamp'>> = {}): void {
    const group = { ...this.group, epoch: this.group.epoch + 1, ...changes };
    // The group epoch becomes the state epoch, which must fence the leaders that have an older state.
    assert(group.epoch > this.group.epoch, 'the epoch of a share group does not rise');
    this.put(epochRecord(group));
    if (group.members.size === 0) this.put(targetEpochRecord({ ...group, targetEpoch: group.epoch }));
  }
}

export function shareDraftOf(view: ShareView, groupId: string, now: WallMs): ShareDraft | GroupRefusal {
  const group = view.shares.get(groupId);
  if (group !== undefined) return new ShareDraft(view, group, now);
  return new GroupRefusal('GROUP_ID_NOT_FOUND', whyNotFound(view, groupId, 'share'));
}

/** Like `shareDraftOf`, with a new group if no group has the id. An empty group of another type is not converted. */
export function shareDraftOrNew(view: ShareView, groupId: string, now: WallMs): ShareDraft | GroupRefusal {
  const isFree = !view.shares.has(groupId) && !view.consumers.has(groupId) && !view.groups.has(groupId);
  if (!isFree) return shareDraftOf(view, groupId, now);
  const group = emptyShareGroup(groupId);
  // A group with the id of a deleted one continues from its last epoch, so that writes of the old state are fenced.
  return new ShareDraft(view, { ...group, epoch: view.deletedShares.get(groupId) ?? group.epoch }, now);
}
