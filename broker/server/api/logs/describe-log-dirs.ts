// DescribeLogDirs (key 35), versions 0-5. Returns the state of the log directory, its partitions with their sizes, and from version
// 4 on the size of its volume. This broker has one log directory. A null topic list means all topics.

import type { DiskSpace } from '../../../../common/port/disk.ts';
import type { ReplicaManager } from '../../../host/replication/replica-manager.ts';
import { errorCode } from '../../../../common/protocol/error-codes.ts';
import {
  type DescribeLogDirsRequest,
  type DescribeLogDirsResponse,
  type DescribeLogDirsResponseTopic,
  describeLogDirsApi,
  describeLogDirsResponse,
} from '../../../../common/protocol/generated/describe-log-dirs.ts';
import { type AnyRoute, route } from '../../route.ts';
import { inSlices } from '../../request-slicer.ts';
import type { Steps } from '../../../../common/protocol/steps/steps.ts';

export interface DescribeLogDirsDependencies {
  readonly replicas: ReplicaManager;
  /** Absolute path. */
  readonly logDir: string;
  readonly space: () => DiskSpace | undefined;
}

function* sizes(
  replicas: ReplicaManager,
  request: DescribeLogDirsRequest,
): Steps<DescribeLogDirsResponseTopic[]> {
  const asked =
    request.topics === null
      ? [...replicas.visibleTopics()].map((topic) => ({
          topic: topic.name,
          partitions: [...topic.replicas.keys()],
        }))
      : request.topics;
  const topics: DescribeLogDirsResponseTopic[] = [];
  for (const { topic, partitions } of asked) {
    const hosted = replicas.visibleTopicByName(topic);
    const described = partitions.flatMap((index) => {
      const replica = hosted?.replicas[index];
      if (replica === undefined) return [];
      const partitionSize = replica.stored.log.size;
      return [{ partitionIndex: index, partitionSize, offsetLag: 0, isFutureKey: false }];
    });
    if (described.length > 0) topics.push({ name: topic, partitions: described });
    yield;
  }
  return topics;
}

function* describe(
  { replicas, logDir, space }: DescribeLogDirsDependencies,
  request: DescribeLogDirsRequest,
): Steps<DescribeLogDirsResponse> {
  const offline = replicas.store.state === 'offline';
  const free = space();
  return describeLogDirsResponse({
    results: [
      {
        errorCode: offline ? errorCode.KAFKA_STORAGE_ERROR : errorCode.NONE,
        logDir,
        topics: offline ? [] : yield* sizes(replicas, request),
        totalBytes: free?.totalBytes ?? -1,
        usableBytes: free?.freeBytes ?? -1,
        isCordoned: false,
      },
    ],
  });
}

export function describeLogDirsRoute(dependencies: DescribeLogDirsDependencies): AnyRoute {
  return route(describeLogDirsApi, {
    guard: (guards) => guards.onCluster('Describe'),
    quota: { kind: 'request' },
    cost: { kind: 'listing', subjectOf: () => 'logs' },
    handle: (request, context) => inSlices(context, describe(dependencies, request)),
    failure: (_, code) => describeLogDirsResponse({ errorCode: code }),
  });
}
