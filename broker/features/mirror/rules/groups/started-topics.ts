// Finds the mirrored topics that a group has begun to read in this cluster. For these topics, no offsets are copied and no member waits.

import { consumerProtocolType, subscribedTopics } from '../../../../core/group/classic/group-subscription.ts';
import { isSubscribedTo } from '../../../../core/group/consumer/subscription.ts';
import { type CommittingGroup, isConsumerGroup } from '../../../../core/group/group-overview.ts';
import { memberAssignments } from '../../../../core/group/member-assignments.ts';
import { takesCopy } from '../../../share-groups/rules/group/share-topics.ts';
import type { CatalogTopic } from '../../../../core/group/topic-catalog.ts';
import { isCopied } from '../../../../core/group/offsets/copied-mark.ts';
import { isOfTopic } from '../../../../core/group/offsets/committed-offsets.ts';
import type { OffsetCommitValue } from '../../../../../common/protocol/generated/record/offset-commit-value.ts';
import type { ShareView } from '../../../share-groups/rules/group/share-group.ts';

/**
 * True for an offset that was committed or reset here, in the time of the topic's mirror. In a failback, the topic had readers before its
 * mirror began. They have continued in the other cluster since, so their old offsets do not count.
 */
export const isLocalCommit = (value: OffsetCommitValue, topic: CatalogTopic): boolean =>
  !isCopied(value) &&
  isOfTopic(value.topicId, topic.topicId) &&
  value.commitTimestamp >= (topic.mirror?.startedAtMs ?? -1);

/**
 * Returns the names of those `topics` that a member subscribes to, and that are assigned or have a local commit. A share group must
 * have its own state for them. A subscription alone is not enough, because it may be older than the topic.
 */
export function startedTopics(
  view: ShareView,
  groupId: string,
  topics: readonly CatalogTopic[],
): Set<string> {
  const shares = view.shares.get(groupId);
  if (shares !== undefined) {
    const own = topics.filter(
      (topic) => shares.subscribers.has(topic.name) && !takesCopy(shares.topics, topic),
    );
    return new Set(own.map(({ name }) => name));
  }
  const started = new Set<string>();
  const group = view.consumers.get(groupId) ?? view.groups.get(groupId);
  if (group === undefined || group.members.size === 0) return started;
  const offsets = view.offsets.topics(groupId);
  const uncommitted = new Set<CatalogTopic>();
  for (const topic of subscribedOf(group, topics)) {
    const values = offsets.get(topic.name)?.values();
    if (values?.some((value) => isLocalCommit(value, topic)) === true) started.add(topic.name);
    else uncommitted.add(topic);
  }
  for (const [, assigned] of memberAssignments(group, view.catalog)) {
    if (uncommitted.size === 0) break;
    for (const topic of uncommitted) {
      if ((assigned.get(topic.topicId)?.size ?? 0) === 0) continue;
      uncommitted.delete(topic);
      started.add(topic.name);
    }
  }
  return started;
}

function subscribedOf(group: CommittingGroup, topics: readonly CatalogTopic[]): CatalogTopic[] {
  if (isConsumerGroup(group)) return topics.filter(({ name }) => isSubscribedTo(group, name));
  const missing = new Set(topics.map(({ name }) => name));
  // Members usually have the same subscription, so the first one is enough.
  for (const member of group.members.values()) {
    for (const name of subscribedTopics(group, [member]) ?? []) missing.delete(name);
    if (missing.size === 0) break;
  }
  return topics.filter(({ name }) => !missing.has(name));
}

export interface LocalUse {
  readonly runsHere: boolean;
  readonly hasLocalCommits: boolean;
}

/** Tells how a group uses these mirrored topics here. Members without a subscription, as in Kafka Connect, may read any topic. */
export function localUse(view: ShareView, groupId: string, names: readonly string[]): LocalUse {
  const topics = names.flatMap((name) => view.catalog.visibleByName(name) ?? []);
  const classic = view.groups.get(groupId);
  const hasOtherMembers =
    classic !== undefined && classic.members.size > 0 && classic.protocolType !== consumerProtocolType;
  const shares = view.shares.get(groupId);
  const hasLocalCommit = (topic: CatalogTopic): boolean =>
    shares === undefined
      ? view.offsets
          .topics(groupId)
          .get(topic.name)
          ?.values()
          .some((value) => isLocalCommit(value, topic)) === true
      : !takesCopy(shares.topics, topic);
  return {
    runsHere: hasOtherMembers || startedTopics(view, groupId, topics).size > 0,
    hasLocalCommits: topics.some(hasLocalCommit),
  };
}
