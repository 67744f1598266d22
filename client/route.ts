/** The leaders of the partitions of a topic, from a Metadata response. */
import type { TopicId } from '../common/base/brand.ts';
import { zeroUuid } from '../common/base/uuid.ts';
import { errorCode } from '../common/protocol/error-codes.ts';
import type { MetadataResponse } from '../common/protocol/generated/metadata.ts';
import { ApiError } from './errors.ts';

export interface PartitionRoute {
  readonly partition: number;
  /** -1 without a leader. */
  readonly leaderId: number;
  readonly leaderEpoch: number;
}

export interface TopicRoute {
  readonly topic: string;
  readonly topicId: TopicId;
  /** By number, ascending. */
  readonly partitions: readonly PartitionRoute[];
}

/** Returns the route of `topic`. Throws ApiError if the metadata has an error for the topic. */
export function routeOf(topic: string, metadata: MetadataResponse): TopicRoute {
  const found = metadata.topics.find(({ name }) => name === topic);
  const code = found?.errorCode ?? errorCode.UNKNOWN_TOPIC_OR_PARTITION;
  if (found === undefined || code !== errorCode.NONE) throw new ApiError(code, topic);
  const partitions = found.partitions
    .map(({ partitionIndex, leaderId, leaderEpoch }) => ({
      partition: partitionIndex,
      leaderId,
      leaderEpoch,
    }))
    .sort((left, right) => left.partition - right.partition);
  return { topic, topicId: found.topicId, partitions };
}

/** Returns true if the metadata has a topic ID. Without it, the client must use request versions with topic names. */
export const hasTopicId = (route: TopicRoute): boolean => route.topicId !== zeroUuid;

/** Groups partitions by the broker ID of their leader. Partitions without a leader have the key -1. */
export function byLeader(route: TopicRoute, partitions: Iterable<number>): Map<number, number[]> {
  const leaders = new Map(route.partitions.map(({ partition, leaderId }) => [partition, leaderId]));
  const groups = new Map<number, number[]>();
  for (const partition of partitions) {
    const leaderId = leaders.get(partition) ?? -1;
    const group = groups.get(leaderId);
    if (group === undefined) groups.set(leaderId, [partition]);
    else group.push(partition);
  }
  return groups;
}
