// DescribeTopicPartitions (key 75, KIP-966), version 0. Returns topics sorted by name, with their partitions. A request without
// topic names gets all topics.
//
// The number of partitions in a response is limited by the request and by `max.request.partition.size.limit`, but at least one is
// returned. `nextCursor` is the start of the next page. If the topic of a cursor was deleted, the page starts at the next topic.

import { listedCount } from '../../../core/metadata/feature-records/fold.ts';
import { isInternalTopic, topicNameProblem } from '../../../core/metadata/topic-name.ts';
import type { MetadataImage } from '../../../core/metadata/image.ts';
import type { TopicImage } from '../../../core/metadata/topics.ts';
import { errorCode } from '../../../../common/protocol/error-codes.ts';
import {
  describeTopicPartitionsApi,
  describeTopicPartitionsResponse,
  describeTopicPartitionsResponsePartition,
  describeTopicPartitionsResponseTopic,
  type DescribeTopicPartitionsRequest,
  type DescribeTopicPartitionsResponse,
  type DescribeTopicPartitionsResponseTopic,
} from '../../../../common/protocol/generated/describe-topic-partitions.ts';
import type { Access } from '../../access/access.ts';
import type { AdminDependencies } from '../admin-dependencies.ts';
import { topicOperations } from '../authorized-operations.ts';
import { leaderErrorCode, offlineReplicas } from './cluster-brokers.ts';
import { route, type AnyRoute } from '../../route.ts';
import { inSlices, stepsAtOnce } from '../../request-slicer.ts';
import type { Steps } from '../../../../common/protocol/steps/steps.ts';

export function describeTopicPartitionsRoute(
  dependencies: Pick<AdminDependencies, 'metadata' | 'configs'>,
): AnyRoute {
  const { metadata, configs } = dependencies;
  return route(describeTopicPartitionsApi, {
    // The handler checks the rights while it selects the topics.
    guard: 'open',
    quota: { kind: 'request' },
    cost: {
      kind: 'listing',
      subjectOf: () => (metadata.image().topics.partitionCount > stepsAtOnce ? 'partitions' : undefined),
    },
    handle(request, context) {
      if (request.cursor !== null && (request.cursor.partitionIndex < 0 || request.cursor.topicName === '')) {
        return failure(request, errorCode.INVALID_REQUEST);
      }
      const image = metadata.image();
      const most = configs.brokerConfig(image).maxRequestPartitionSizeLimit;
      const limit = Math.max(1, Math.min(request.responsePartitionLimit, most));
      return inSlices(context, page(image, request, limit, context.access));
    },
    failure,
  });
}

function failure(request: DescribeTopicPartitionsRequest, code: number): DescribeTopicPartitionsResponse {
  const topics = request.topics.map(({ name }) =>
    describeTopicPartitionsResponseTopic({ name, errorCode: code }),
  );
  return describeTopicPartitionsResponse({ topics });
}

function* page(
  image: MetadataImage,
  request: DescribeTopicPartitionsRequest,
  limit: number,
  access: Access | undefined,
): Steps<DescribeTopicPartitionsResponse> {
  const { cursor } = request;
  const topics: DescribeTopicPartitionsResponseTopic[] = [];
  let left = limit;
  for (const [name, topic] of wantedTopics(image, request)) {
    yield;
    // A list of all topics, and its cursor, must not reveal names.
    if (request.topics.length === 0 && access?.allows('Describe', 'Topic', name) === false) continue;
    if (access?.check('Describe', 'Topic', name) === false) {
      topics.push(
        describeTopicPartitionsResponseTopic({ name, errorCode: errorCode.TOPIC_AUTHORIZATION_FAILED }),
      );
      continue;
    }
    if (topic === undefined) {
      topics.push(missingTopic(name));
      continue;
    }
    const first = cursor?.topicName === name ? cursor.partitionIndex : 0;
    if (left === 0) {
      return describeTopicPartitionsResponse({
        topics,
        nextCursor: { topicName: name, partitionIndex: first },
      });
    }
    const end = Math.min(listedCount(topic), first + left);
    topics.push(topicOf(image, topic, { first, end }, access));
    left -= Math.max(0, end - first);
    if (end < listedCount(topic)) {
      return describeTopicPartitionsResponse({
        topics,
        nextCursor: { topicName: name, partitionIndex: end },
      });
    }
  }
  return describeTopicPartitionsResponse({ topics });
}

function* wantedTopics(
  image: MetadataImage,
  { topics, cursor }: DescribeTopicPartitionsRequest,
): Generator<[string, TopicImage | undefined]> {
  const { visibleByName } = image.topics;
  if (topics.length === 0) {
    yield* visibleByName.entries(cursor?.topicName);
    return;
  }
  const names = [...new Set(topics.map((topic) => topic.name))].sort();
  for (const name of names) {
    if (cursor === null || name >= cursor.topicName) yield [name, visibleByName.get(name)];
  }
}

function missingTopic(name: string): DescribeTopicPartitionsResponseTopic {
  const bad = topicNameProblem(name) !== undefined;
  return describeTopicPartitionsResponseTopic({
    name,
    errorCode: bad ? errorCode.INVALID_TOPIC_EXCEPTION : errorCode.UNKNOWN_TOPIC_OR_PARTITION,
    isInternal: isInternalTopic(name),
  });
}

function topicOf(
  image: MetadataImage,
  topic: TopicImage,
  { first, end }: { readonly first: number; readonly end: number },
  access: Access | undefined,
): DescribeTopicPartitionsResponseTopic {
  return describeTopicPartitionsResponseTopic({
    name: topic.name,
    topicId: topic.id,
    isInternal: isInternalTopic(topic.name),
    topicAuthorizedOperations: topicOperations(access, topic.name),
    partitions: topic.partitions.slice(first, end).map((partition, index) =>
      describeTopicPartitionsResponsePartition({
        errorCode: leaderErrorCode(image, partition),
        partitionIndex: first + index,
        leaderId: partition.leader,
        leaderEpoch: partition.leaderEpoch,
        replicaNodes: [...partition.replicas],
        isrNodes: [...partition.isr],
        eligibleLeaderReplicas: [...partition.eligibleLeaderReplicas],
        lastKnownElr: [...partition.lastKnownElr],
        offlineReplicas: offlineReplicas(image, partition),
      }),
    ),
  });
}
