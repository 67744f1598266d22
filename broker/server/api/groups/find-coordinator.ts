// FindCoordinator (key 10), versions 0-6. Returns the coordinator of each group, transactional id or share partition: the leader of its
// partition of `__consumer_offsets`, `__transaction_state` or `__share_group_state`. Creates the topic first if it does not exist.
//
// Changes by version: v1 key type · v3 flexible · v4 several keys (KIP-699) · v6 share partitions (KIP-932)

import type { MetadataImage } from '../../../core/metadata/image.ts';
import { coordinatorPartition } from '../../../host/coordinator/coordinator-partition.ts';
import type { InternalTopic, InternalTopics } from '../../../host/coordinator/internal-topics.ts';
import { errorCode, type ErrorCode } from '../../../../common/protocol/error-codes.ts';
import {
  findCoordinatorApi,
  findCoordinatorResponse,
  findCoordinatorResponseCoordinator,
  type FindCoordinatorRequest,
  type FindCoordinatorResponse,
  type FindCoordinatorResponseCoordinator,
} from '../../../../common/protocol/generated/find-coordinator.ts';
import { brokersOn, leaderErrorCode } from '../topics/cluster-brokers.ts';
import { route, type AnyRoute } from '../../route.ts';

export interface FindCoordinatorDependencies {
  readonly topics: Pick<InternalTopics, 'ensure'>;
  /** The topic of the coordinators for each type of key. */
  readonly topicOfType: ReadonlyMap<number, InternalTopic>;
  readonly image: () => MetadataImage;
}

export const severalKeysVersion = 4;

const messageOf: Partial<Record<number, string>> = {
  [errorCode.COORDINATOR_NOT_AVAILABLE]: 'The coordinator is not available.',
  [errorCode.INVALID_REQUEST]: 'There are no coordinators for keys of this type or form.',
};

export function findCoordinatorRoute({ topics, topicOfType, image }: FindCoordinatorDependencies): AnyRoute {
  return route(findCoordinatorApi, {
    guard: (guards) => guards.findCoordinator(severalKeysVersion),
    quota: { kind: 'request' },
    cost: { kind: 'plain' },
    async handle(request, context) {
      const keys = keysOf(request, context.apiVersion);
      const topic = topicOfType.get(request.keyType);
      if (topic === undefined)
        return responseOf(
          keys.map((key) => failed(key, errorCode.INVALID_REQUEST)),
          context.apiVersion,
        );
      const isKey = (key: string): boolean => topic.isKey?.(key, context.apiVersion) !== false;
      if (keys.some(isKey)) await topics.ensure(topic);
      const coordinatorOf = coordinatorsOf(image(), topic.name, context.connection.listenerName);
      return responseOf(
        keys.map((key) => (isKey(key) ? coordinatorOf(key) : failed(key, errorCode.INVALID_REQUEST))),
        context.apiVersion,
      );
    },
    failure: (request, code, { apiVersion }) =>
      responseOf(
        keysOf(request, apiVersion).map((key) => failed(key, code as ErrorCode)),
        apiVersion,
      ),
  });
}

const keysOf = (request: FindCoordinatorRequest, version: number): readonly string[] =>
  version >= severalKeysVersion ? request.coordinatorKeys : [request.key];

function responseOf(
  coordinators: FindCoordinatorResponseCoordinator[],
  version: number,
): FindCoordinatorResponse {
  if (version >= severalKeysVersion) return findCoordinatorResponse({ coordinators });
  const [only] = coordinators;
  // Kafka sends this message in these versions, and test suites of clients compare it.
  return findCoordinatorResponse({
    ...only,
    ...(only?.errorCode === errorCode.NONE && { errorMessage: 'NONE' }),
  });
}

const failed = (key: string, code: ErrorCode): FindCoordinatorResponseCoordinator =>
  findCoordinatorResponseCoordinator({
    key,
    errorCode: code,
    errorMessage: messageOf[code] ?? '',
    nodeId: -1,
    port: -1,
  });

/** Returns a function from key to coordinator. It finds each partition leader only once, since a request may name very many keys. */
function coordinatorsOf(
  image: MetadataImage,
  topicName: string,
  listenerName: string,
): (key: string) => FindCoordinatorResponseCoordinator {
  const brokers = brokersOn(image, listenerName);
  const partitions = image.topics.visibleByName.get(topicName)?.partitions ?? [];
  const leaders = partitions.map((partition) =>
    leaderErrorCode(image, partition) === errorCode.NONE
      ? brokers.find(({ broker }) => broker.id === partition.leader)
      : undefined,
  );
  return (key) => {
    const leader = leaders[coordinatorPartition(key, Math.max(1, leaders.length))];
    if (leader === undefined) return failed(key, errorCode.COORDINATOR_NOT_AVAILABLE);
    const { broker, host, port } = leader;
    return findCoordinatorResponseCoordinator({ key, nodeId: broker.id, host, port });
  };
}
