// Collects the groups that read a topic from all coordinators.

import { errorCode } from '../../../common/protocol/error-codes.ts';
import {
  describeTopicReadersApi,
  type DescribeTopicReadersRequest,
  type DescribeTopicReadersResponse,
  describeTopicReadersResponse as response,
  type DescribeTopicReadersResponseGroup as TopicReader,
} from '../../../common/protocol/generated/describe-topic-readers.ts';
import { CoordinatorRefusal } from '../../host/coordinator/held-answers.ts';
import { askCoordinators, leadsAll } from './all-coordinators.ts';
import type { ReaderDependencies } from './reader-dependencies.ts';
import { shareReadersOf } from './share-readers.ts';

/** Sorted by group id. A text names a coordinator that is not available. */
export async function readersOf(
  dependencies: ReaderDependencies,
  topic: string,
): Promise<TopicReader[] | string> {
  const responses = await askCoordinators(
    dependencies,
    describeTopicReadersApi,
    (shards) => ({ topic, shards }),
    (request) => describeTopicReaders(dependencies, request),
  );
  if (typeof responses === 'string') return responses;
  return responses.flatMap(({ groups }) => groups).sort((a, b) => (a.groupId < b.groupId ? -1 : 1));
}

/**
 * Without `shards`, it asks all coordinators. With them, it answers for this broker, which must lead those partitions of
 * `__consumer_offsets`.
 */
export async function describeTopicReaders(
  dependencies: ReaderDependencies,
  { topic, shards }: DescribeTopicReadersRequest,
): Promise<DescribeTopicReadersResponse> {
  if (!dependencies.metadata.image().topics.visibleByName.has(topic))
    return response({ errorCode: errorCode.UNKNOWN_TOPIC_OR_PARTITION });
  if (shards.length === 0) {
    const groups = await readersOf(dependencies, topic);
    return typeof groups === 'string'
      ? response({ errorCode: errorCode.COORDINATOR_NOT_AVAILABLE, errorMessage: groups })
      : response({ groups });
  }
  if (!leadsAll(dependencies, shards)) return response({ errorCode: errorCode.NOT_COORDINATOR });
  const [answers, shares] = await Promise.all([
    dependencies.groups.askAll('topicReaders', topic),
    shareReadersOf(dependencies, topic),
  ]);
  if (answers instanceof CoordinatorRefusal) return response({ errorCode: answers.errorCode });
  if (shares instanceof CoordinatorRefusal) return response({ errorCode: shares.errorCode });
  return response({ groups: [...answers.flat(), ...shares] });
}
