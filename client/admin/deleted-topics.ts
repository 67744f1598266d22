/** Lists, undeletes and purges the topics that a cluster keeps after their deletion (`caudal.topic.undelete.ms`). */
import type { Uuid } from '../../common/base/brand.ts';
import { errorCode } from '../../common/protocol/error-codes.ts';
import {
  describeDeletedTopicsApi,
  type DescribeDeletedTopicsResponse,
} from '../../common/protocol/generated/describe-deleted-topics.ts';
import { purgeTopicsApi } from '../../common/protocol/generated/purge-topics.ts';
import { undeleteTopicsApi } from '../../common/protocol/generated/undelete-topics.ts';
import type { Cluster } from '../cluster.ts';
import type { Connection } from '../connection.ts';
import { ApiError, KafkaClientError } from '../errors.ts';

export interface DeletedTopic {
  /** The name before the deletion. Several deleted topics may have the same. */
  readonly name: string;
  readonly topicId: string;
  readonly deletedAtMs: number;
  /** The topic is purged at this time, or earlier if a disk is nearly full. */
  readonly expiresAtMs: number;
  readonly partitions: number;
  readonly replicationFactor: number;
  /** Partitions whose replicas with all records are unavailable or lost. They would have no leader after an undelete either. */
  readonly offlinePartitions: number;
  /** The size of one replica of each partition. Brokers that do not respond are left out. */
  readonly bytes: number;
}

/** One broker's view. Undefined if it does not have the API, as Apache Kafka. */
export async function deletedTopicsOn(
  connection: Connection,
): Promise<DescribeDeletedTopicsResponse | undefined> {
  if (!connection.serves(describeDeletedTopicsApi)) return undefined;
  const response = await connection.request(describeDeletedTopicsApi, {});
  if (response.errorCode !== errorCode.NONE) throw new ApiError(response.errorCode, 'the cluster');
  return response;
}

/** The time for which the cluster keeps a topic that is deleted now. 0: a deletion is final. */
export async function undeleteMs(cluster: Cluster): Promise<number> {
  return (await deletedTopicsOn(await cluster.admin()))?.undeleteMs ?? 0;
}

/** The deleted topics that the client may describe, newest deletion first. Asks all brokers for their sizes. */
export async function listDeletedTopics(cluster: Cluster): Promise<DeletedTopic[]> {
  const { topics = [] } = (await deletedTopicsOn(await cluster.admin())) ?? {};
  if (topics.length === 0) return [];
  const sizes = await largestReplicas(cluster);
  return topics
    .toReversed()
    .map(({ name, topicId, deletedAtMs, expiresAtMs, replicationFactor, partitions }) => ({
      name,
      topicId,
      deletedAtMs,
      expiresAtMs,
      partitions: partitions.length,
      replicationFactor,
      offlinePartitions: partitions.filter(({ leaderId }) => leaderId < 0).length,
      bytes: (sizes.get(topicId) ?? []).reduce((sum, bytes) => sum + bytes, 0),
    }));
}

/** Returns the size of the largest replica of each partition, by topic id and partition. */
async function largestReplicas(cluster: Cluster): Promise<ReadonlyMap<string, readonly number[]>> {
  const { brokers } = await cluster.metadata([]);
  const sizes = new Map<string, number[]>();
  const add = async (id: number): Promise<void> => {
    try {
      for (const { topicId, partitions } of (await deletedTopicsOn(await cluster.node(id)))?.topics ?? []) {
        const known = sizes.get(topicId);
        sizes.set(
          topicId,
          partitions.map(({ bytes }, index) => Math.max(bytes, known?.[index] ?? 0)),
        );
      }
    } catch (error) {
      if (!(error instanceof KafkaClientError) || !error.retriable) throw error;
    }
  };
  await Promise.all(brokers.map(({ nodeId }) => add(nodeId)));
  return sizes;
}

/**
 * Brings a deleted topic back under `name`. A repeated call succeeds too. Rejects with ApiError: TOPIC_ALREADY_EXISTS if the name is in use,
 * and UNKNOWN_TOPIC_ID if the topic is purged.
 */
export async function undeleteTopic(cluster: Cluster, topicId: string, name: string): Promise<void> {
  const request = { topics: [{ topicId: topicId as Uuid, name }] };
  const error = await retried(cluster, async () => {
    const [result] = (await cluster.askAdmin(undeleteTopicsApi, request)).topics;
    return errorOf(result?.errorCode, name, result?.errorMessage);
  });
  if (error !== undefined) throw error;
}

/** Removes a deleted topic with its records now. Rejects with ApiError: UNKNOWN_TOPIC_ID if no deleted topic has this id. */
export async function purgeTopic(cluster: Cluster, topicId: string): Promise<void> {
  const error = await retried(cluster, async () => {
    const response = await cluster.askAdmin(purgeTopicsApi, { topicIds: [topicId as Uuid] });
    return errorOf(response.topics[0]?.errorCode, topicId);
  });
  if (error !== undefined) throw error;
}

const errorOf = (code: number | undefined, resource: string, detail?: string | null): ApiError | undefined =>
  code === errorCode.NONE
    ? undefined
    : new ApiError(code ?? errorCode.UNKNOWN_SERVER_ERROR, resource, detail);

/** UNKNOWN_TOPIC_ID is retriable for other APIs, but here it is the final answer of the controller. */
const retried = (cluster: Cluster, ask: () => Promise<ApiError | undefined>): Promise<ApiError | undefined> =>
  cluster.retry(async () => {
    const error = await ask();
    if (error?.retriable === true && error.code !== errorCode.UNKNOWN_TOPIC_ID) throw error;
    return error;
  });
