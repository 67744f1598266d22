// Finds the broker that takes a forwarded write in a Metadata response of the source cluster, or the reason why there is none.

import { zeroUuid } from '../../../../../common/base/uuid.ts';
import type { Endpoint } from '../../../../../common/port/network.ts';
import { errorCode, errorName } from '../../../../../common/protocol/error-codes.ts';
import type { MetadataResponse } from '../../../../../common/protocol/generated/metadata.ts';
import { missingPartition } from './write-failures.ts';

export interface SourcePartition {
  readonly topic: string;
  /** Zero if the source cluster has no topic ids. */
  readonly sourceTopicId: string;
  readonly partition: number;
}

export type SourceLeader =
  | { readonly kind: 'known'; readonly endpoint: Endpoint }
  | { readonly kind: 'missing'; readonly reason: string };

export interface TopicLeaders {
  readonly topicId: string;
  readonly endpoints: ReadonlyMap<number, Endpoint | undefined>;
  /** The reason why a partition has no endpoint. */
  readonly problem: string;
}

export const withoutLeaders = (problem: string): TopicLeaders => ({
  topicId: zeroUuid,
  endpoints: new Map(),
  problem,
});

export function leadersIn({ topics, brokers }: MetadataResponse, name: string): TopicLeaders {
  const topic = topics.find((one) => one.name === name);
  const code = topic?.errorCode ?? errorCode.UNKNOWN_TOPIC_OR_PARTITION;
  if (topic === undefined || code !== errorCode.NONE)
    return withoutLeaders(`it answered ${errorName(code)} for the topic`);
  const byId = new Map(brokers.map(({ nodeId, host, port }) => [nodeId, { host, port }]));
  return {
    topicId: topic.topicId,
    endpoints: new Map(
      topic.partitions.map(({ partitionIndex, leaderId }) => [partitionIndex, byId.get(leaderId)]),
    ),
    problem: 'the partition has no leader there',
  };
}

export function leaderAmong(
  known: TopicLeaders,
  { sourceTopicId, partition }: SourcePartition,
): SourceLeader {
  const hasIds = known.topicId !== zeroUuid && sourceTopicId !== zeroUuid;
  if (hasIds && known.topicId !== sourceTopicId)
    return { kind: 'missing', reason: 'the topic was created again there' };
  if (known.endpoints.size > 0 && !known.endpoints.has(partition))
    return { kind: 'missing', reason: missingPartition };
  const endpoint = known.endpoints.get(partition);
  return endpoint === undefined ? { kind: 'missing', reason: known.problem } : { kind: 'known', endpoint };
}
