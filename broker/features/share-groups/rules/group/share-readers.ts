// Finds the share groups that read a topic. Their offsets are at the share coordinators, so the host adds them.

import type { WallMs } from '../../../../../common/base/brand.ts';
import type { DescribeTopicReadersResponseGroup as TopicReader } from '../../../../../common/protocol/generated/describe-topic-readers.ts';
import { hasReader } from '../../../../core/group/member-topics.ts';
import type { ShareView } from './share-group.ts';

export interface ShareReader {
  readonly reader: TopicReader;
  readonly initialized: ReadonlySet<number>;
}

/** Returns the share groups that read the topic, without their offsets. `lastCommitMs` is the time at which the group was last active. */
export function shareReaders(view: ShareView, name: string, now: WallMs): ShareReader[] {
  const topic = view.catalog.visibleByName(name);
  if (topic === undefined) return [];
  return [...view.shares.values()].flatMap((group) => {
    const { groupId, topics, targetTimestamp } = group;
    const isSubscribed = hasReader(view, group, name);
    const initialized = topics.initialized.get(topic.topicId) ?? new Set();
    if (!isSubscribed && initialized.size === 0) return [];
    const lastCommitMs = isSubscribed ? now : group.members.size === 0 ? targetTimestamp : -1;
    const offsets = Array.from({ length: topic.partitionCount }, () => -1);
    return [{ reader: { groupId, isSubscribed, isStreams: false, lastCommitMs, offsets }, initialized }];
  });
}
