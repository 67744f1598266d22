// Commits offset 0 for new partitions, in each group that has offsets or members for the topic. Without it, a consumer with
// `auto.offset.reset=latest` would skip the records that are written before it notices the partition. An existing offset stays.

import type { WallMs } from '../../base/brand.ts';
import type { AnnounceChangesRequestGrowth } from '../../protocol/generated/announce-changes.ts';
import { isOfTopic } from './committed-offsets.ts';
import { isSubscribedTo } from './consumer/subscription.ts';
import type { OffsetCommitRecord } from './group-records.ts';
import { subscribedTopics } from './group-subscription.ts';
import type { GroupView } from './group-view.ts';
import type { CatalogTopic } from './topic-catalog.ts';

function groupsReading(view: GroupView, { name, topicId }: CatalogTopic): ReadonlySet<string> {
  const found = new Set<string>();
  for (const groupId of view.offsets.groupIds()) {
    const offsets = view.offsets.topics(groupId).get(name)?.values();
    if (offsets?.some((value) => isOfTopic(value.topicId, topicId)) === true) found.add(groupId);
  }
  for (const [groupId, group] of view.groups)
    if (subscribedTopics(group)?.has(name) === true) found.add(groupId);
  for (const [groupId, group] of view.consumers) if (isSubscribedTo(group, name)) found.add(groupId);
  return found;
}

export function firstOffsets(
  view: GroupView,
  { topicId, from, to }: AnnounceChangesRequestGrowth,
  now: WallMs,
): OffsetCommitRecord[] {
  const topic = view.catalog.byId(topicId);
  if (topic === undefined) return [];
  const value = {
    offset: 0,
    leaderEpoch: -1,
    metadata: '',
    commitTimestamp: now,
    expireTimestamp: -1,
    topicId,
  };
  const records: OffsetCommitRecord[] = [];
  for (const group of groupsReading(view, topic))
    for (let partition = from; partition < to; partition++) {
      const key = { group, topic: topic.name, partition };
      const present = view.offsets.get(group, topic.name, partition);
      const hasOffset = present !== undefined && isOfTopic(present.topicId, topicId);
      if (!hasOffset && !view.pending.isPending(key)) records.push({ type: 'OffsetCommit', key, value });
    }
  return records;
}
