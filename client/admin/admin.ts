/**
 * Creates and deletes topics, and adds partitions. Each function returns one result per topic, so that a caller can report the
 * failed topics and the successful ones.
 */
import type { TopicId } from '../../common/base/brand.ts';
import { zeroUuid } from '../../common/base/uuid.ts';
import { errorCode } from '../../common/protocol/error-codes.ts';
import {
  createPartitionsApi,
  createPartitionsRequest,
  createPartitionsRequestTopic,
} from '../../common/protocol/generated/create-partitions.ts';
import {
  createTopicsApi,
  createTopicsRequest,
  createTopicsRequestConfig,
  createTopicsRequestTopic,
} from '../../common/protocol/generated/create-topics.ts';
import {
  deleteTopicsApi,
  deleteTopicsRequest,
  deleteTopicsRequestTopic,
} from '../../common/protocol/generated/delete-topics.ts';
import type { Cluster } from '../cluster.ts';
import { ApiError } from '../errors.ts';
import { ChangedSincePlanError } from '../plan-check.ts';

/** Timeout in the request, for the brokers. */
const operationTimeoutMs = 30_000;
/** First version of DeleteTopics that has `topics`, a list of structures with an ID or a name, instead of `topicNames`. */
const deleteByStructureVersion = 6;

export interface NewTopic {
  readonly name: string;
  /** -1 for the default of the broker. */
  readonly partitions: number;
  readonly replicationFactor: number;
  readonly configs: ReadonlyMap<string, string>;
  /** The brokers of each partition. With it, both counts must be -1. */
  readonly assignments?: readonly number[][] | undefined;
}

export interface TopicResult {
  readonly name: string;
  readonly error: ApiError | undefined;
}

export interface CreatedTopic extends TopicResult {
  readonly topicId: string;
  /** -1 if the response does not contain it. */
  readonly partitions: number;
  readonly replicationFactor: number;
}

interface Answer {
  readonly name: string | null;
  readonly errorCode: number;
  readonly errorMessage: string | null;
}

/** Returns the results in the order of `names`. A topic that is missing in the response gets an error. */
function resultsOf<A extends Answer>(
  names: readonly string[],
  answers: readonly A[],
): { readonly name: string; readonly answer: A | undefined; readonly error: ApiError | undefined }[] {
  const byName = new Map(answers.map((answer) => [answer.name, answer]));
  return names.map((name) => {
    const answer = byName.get(name);
    if (answer === undefined) {
      const error = new ApiError(errorCode.UNKNOWN_SERVER_ERROR, name, 'no response for this topic');
      return { name, answer, error };
    }
    const failed = answer.errorCode !== errorCode.NONE;
    const error = failed ? new ApiError(answer.errorCode, name, answer.errorMessage) : undefined;
    return { name, answer, error };
  });
}

export async function createTopics(
  cluster: Cluster,
  topics: readonly NewTopic[],
  options: { readonly validateOnly?: boolean } = {},
): Promise<CreatedTopic[]> {
  const request = createTopicsRequest({
    topics: topics.map((topic) =>
      createTopicsRequestTopic({
        name: topic.name,
        numPartitions: topic.partitions,
        replicationFactor: topic.replicationFactor,
        assignments:
          topic.assignments?.map((brokerIds, partitionIndex) => ({ partitionIndex, brokerIds })) ?? [],
        configs: [...topic.configs].map(([name, value]) => createTopicsRequestConfig({ name, value })),
      }),
    ),
    timeoutMs: operationTimeoutMs,
    validateOnly: options.validateOnly ?? false,
  });
  const response = await cluster.askAdmin(createTopicsApi, request);
  const names = topics.map(({ name }) => name);
  return resultsOf(names, response.topics).map(({ name, answer, error }) => ({
    name,
    error,
    topicId: answer?.topicId ?? '',
    partitions: answer?.numPartitions ?? -1,
    replicationFactor: answer?.replicationFactor ?? -1,
  }));
}

export async function deleteTopics(cluster: Cluster, names: readonly string[]): Promise<TopicResult[]> {
  const connection = await cluster.admin();
  const byStructure = connection.version(deleteTopicsApi) >= deleteByStructureVersion;
  const request = deleteTopicsRequest({
    topics: byStructure ? names.map((name) => deleteTopicsRequestTopic({ name })) : [],
    topicNames: byStructure ? [] : [...names],
    timeoutMs: operationTimeoutMs,
  });
  const response = await connection.request(deleteTopicsApi, request);
  return resultsOf(names, response.responses).map(({ name, error }) => ({ name, error }));
}

/**
 * Deletes the topic that was shown with this id, and never another one that has got its name since. The zero id means a cluster without
 * topic ids, which cannot tell them apart.
 */
export async function deleteShownTopic(
  cluster: Cluster,
  name: string,
  topicId: string,
): Promise<TopicResult> {
  const connection = await cluster.admin();
  if (topicId === zeroUuid || connection.version(deleteTopicsApi) < deleteByStructureVersion)
    return (await deleteTopics(cluster, [name]))[0]!;
  const topics = [deleteTopicsRequestTopic({ name: null, topicId: topicId as TopicId })];
  const request = deleteTopicsRequest({ topics, timeoutMs: operationTimeoutMs });
  const { responses } = await connection.request(deleteTopicsApi, request);
  const { error } = resultsOf(
    [name],
    responses.map((answer) => ({ ...answer, name })),
  )[0]!;
  if (error?.code !== errorCode.UNKNOWN_TOPIC_ID) return { name, error };
  const [present] = (await cluster.metadata([name])).topics;
  const isGone = present?.errorCode !== errorCode.NONE || present.topicId === topicId;
  return {
    name,
    error: isGone
      ? new ApiError(errorCode.UNKNOWN_TOPIC_OR_PARTITION, name)
      : new ChangedSincePlanError(`topic ${name}`),
  };
}

/** Increases the number of partitions of each topic to its value in `counts`. `assignments` has the brokers of each new partition. */
export async function createPartitions(
  cluster: Cluster,
  counts: ReadonlyMap<string, number>,
  options: { readonly validateOnly?: boolean; readonly assignments?: readonly number[][] | undefined } = {},
): Promise<TopicResult[]> {
  const request = createPartitionsRequest({
    topics: [...counts].map(([name, count]) =>
      createPartitionsRequestTopic({
        name,
        count,
        assignments: options.assignments?.map((brokerIds) => ({ brokerIds })) ?? null,
      }),
    ),
    timeoutMs: operationTimeoutMs,
    validateOnly: options.validateOnly ?? false,
  });
  const response = await cluster.askAdmin(createPartitionsApi, request);
  return resultsOf([...counts.keys()], response.results).map(({ name, error }) => ({ name, error }));
}
