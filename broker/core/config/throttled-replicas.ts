// Replicas that catch up under a throttle (KIP-73): those in the lists of their topic, and those that a reassignment adds. A replica in
// the ISR is never throttled, since producers would wait for it.

import type { BrokerId, TopicId } from '../../../common/base/brand.ts';
import { topicOverridesOf } from './config-layers.ts';
import type { MetadataImage } from '../metadata/image.ts';
import { storedTopic } from '../metadata/topics.ts';

export interface CopiedPartition {
  readonly topicId: TopicId;
  readonly partition: number;
}

/** True if the throttle of broker `owner` applies to the replica on `follower`. `owner` is the leader or that follower. */
export function isThrottled(
  image: MetadataImage,
  { topicId, partition }: CopiedPartition,
  follower: BrokerId,
  owner: BrokerId,
): boolean {
  const topic = storedTopic(image.topics, topicId);
  const replicas = topic?.partitions[partition];
  if (topic === undefined || replicas === undefined || replicas.isr.includes(follower)) return false;
  if (replicas.addingReplicas.includes(follower)) return true;
  const side = owner === follower ? 'follower' : 'leader';
  const listed = topicOverridesOf(image, topic.name).get(`${side}.replication.throttled.replicas`);
  const items = listed?.split(',').map((item) => item.trim()) ?? [];
  return items.includes('*') || items.includes(`${partition}:${owner}`);
}
