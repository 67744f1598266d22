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
import { askCoordinators, type CoordinatorUnavailable, leadsAll } from './all-coordinators.ts';
import type { ReaderDependencies } from './reader-dependencies.ts';
import { shareReadersOf } from './share-readers.ts';

type ReaderLookup = { readonly kind: 'found'; readonly readers: TopicReader[] } | CoordinatorUnavailable;

/** The readers are sorted by group id. */
export async function readersOf(dependencies: ReaderDependencies, topic: string): Promise<ReaderLookup> {
  const result = await askCoordinators(
    dependencies,
    describeTopicReadersApi,
    (shards) => ({ topic, shards }),
    (request) => describeTopicReaders(dependencies, request),
  );
  if (result.kind === 'unavailable') return result;
  const readers = result.responses.flatMap(({ groups }) => groups);
  return { kind: 'found', readers: readers.sort((a, b) => (a.groupId < b.groupId ? -1 : 1)) };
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
    const lookup = await readersOf(dependencies, topic);
    return lookup.kind === 'unavailable'
      ? response({ errorCode: errorCode.COORDINATOR_NOT_AVAILABLE, errorMessage: lookup.reason })
      : response({ groups: lookup.readers });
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
