// Reads from the source cluster what the search for cuts needs to know of its topics. All methods reject with a KafkaClientError.

import type { Cluster } from '../../../../client/cluster.ts';
import { ApiError, PartitionError } from '../../../../client/errors.ts';
import { earliestTimestamp, latestTimestamp, listOffsets } from '../../../../client/offsets.ts';
import { routeOf, type TopicRoute } from '../../../../client/route.ts';
import { errorCode } from '../../../../common/protocol/error-codes.ts';
import {
  describeMirrorsApi,
  describeMirrorsRequest,
  type DescribeMirrorsResponseTopic,
} from '../../../../common/protocol/generated/describe-mirrors.ts';
import type { MetadataResponse } from '../../../../common/protocol/generated/metadata.ts';
import { type ReachedPartition, SourceQuestions } from '../copy/source-questions.ts';

export interface SourceTopicFacts {
  readonly route: TopicRoute;
  readonly brokers: MetadataResponse['brokers'];
  /** Log start offsets and high watermarks, by partition. */
  readonly starts: ReadonlyMap<number, number>;
  readonly ends: ReadonlyMap<number, number>;
}

export async function readSourceTopic(source: Cluster, topic: string): Promise<SourceTopicFacts> {
  const metadata = await source.metadata([topic]);
  const route = routeOf(topic, metadata);
  const partitions = route.partitions.map(({ partition }) => partition);
  const starts = await listOffsets(source, { topic, partitions, timestamp: earliestTimestamp });
  const ends = await listOffsets(source, { topic, partitions, timestamp: latestTimestamp });
  return { route, brokers: metadata.brokers, starts, ends };
}

/**
 * Returns the topics that mirrors of the source cluster have copied from the cluster `clusterId`, by name. It is empty if the source cluster
 * is not Caudal, or if the user of the mirror may not describe its mirrors. The records alone then decide.
 */
export async function readCopiesAtSource(
  source: Cluster,
  clusterId: string,
): Promise<ReadonlyMap<string, DescribeMirrorsResponseTopic>> {
  const connection = await source.any();
  if (!connection.serves(describeMirrorsApi)) return new Map();
  const request = describeMirrorsRequest({ includesPartitions: true });
  const { errorCode: code, errorMessage, mirrors } = await connection.request(describeMirrorsApi, request);
  if (code === errorCode.CLUSTER_AUTHORIZATION_FAILED) return new Map();
  if (code !== errorCode.NONE) throw new ApiError(code, 'the mirrors of the source cluster', errorMessage);
  const copies = mirrors.filter(({ sourceClusterId }) => sourceClusterId === clusterId);
  return new Map(copies.flatMap(({ topics }) => topics.map((topic) => [topic.name, topic] as const)));
}

/** Throws a KafkaClientError if the partition has no leader. */
export function sourcePartitionOf(
  source: Cluster,
  { route, brokers }: SourceTopicFacts,
  partition: number,
): ReachedPartition {
  const { topic, topicId } = route;
  const place = { topic, topicId, ...route.partitions[partition]! };
  const leader = brokers.find(({ nodeId }) => nodeId === place.leaderId);
  if (leader === undefined) throw new PartitionError(errorCode.LEADER_NOT_AVAILABLE, topic, partition);
  return { place, questions: new SourceQuestions(source, { host: leader.host, port: leader.port }) };
}
