// AlterReplicaLogDirs (key 34, KIP-113), versions 0-2. This broker has one log directory, so no replica moves. A reassignment that names
// the present directory succeeds. As in Kafka, the path must be the text that DescribeLogDirs returns.
//
// Changes by version: v2 flexible

import type { MetadataView } from '../../../host/metadata/metadata-view.ts';
import type { ReplicaManager } from '../../../host/replication/replica-manager.ts';
import { errorCode } from '../../../../common/protocol/error-codes.ts';
import {
  alterReplicaLogDirsApi,
  type AlterReplicaLogDirsRequest,
  alterReplicaLogDirsResponse,
  type AlterReplicaLogDirsResponse,
} from '../../../../common/protocol/generated/alter-replica-log-dirs.ts';
import { type AnyRoute, route } from '../../route.ts';

export interface AlterReplicaLogDirsDependencies {
  readonly replicas: ReplicaManager;
  readonly metadata: Pick<MetadataView, 'image'>;
  /** Absolute path. */
  readonly logDir: string;
}

type CodeOf = (path: string, topic: string, partition: number) => number;

/** For a partition that is named twice, the last directory counts. */
function responseOf({ dirs }: AlterReplicaLogDirsRequest, codeOf: CodeOf): AlterReplicaLogDirsResponse {
  const topics = new Map<string, Map<number, number>>();
  for (const { path, topics: named } of dirs)
    for (const { name, partitions } of named) {
      const codes = topics.get(name) ?? new Map<number, number>();
      for (const partition of partitions) codes.set(partition, codeOf(path, name, partition));
      topics.set(name, codes);
    }
  return alterReplicaLogDirsResponse({
    results: [...topics].map(([topicName, codes]) => ({
      topicName,
      partitions: [...codes].map(([partitionIndex, code]) => ({ partitionIndex, errorCode: code })),
    })),
  });
}

export function alterReplicaLogDirsRoute({
  replicas,
  metadata,
  logDir,
}: AlterReplicaLogDirsDependencies): AnyRoute {
  const codeOf: CodeOf = (path, topic, partition) => {
    if (path !== logDir) return errorCode.LOG_DIR_NOT_FOUND;
    if (replicas.store.state === 'offline') return errorCode.KAFKA_STORAGE_ERROR;
    if (replicas.visibleTopicByName(topic)?.replicas[partition] !== undefined) return errorCode.NONE;
    // kafka-reassign-partitions retries after REPLICA_NOT_AVAILABLE, until the new replica exists.
    return metadata.image().topics.visibleByName.get(topic)?.partitions[partition] === undefined
      ? errorCode.UNKNOWN_TOPIC_OR_PARTITION
      : errorCode.REPLICA_NOT_AVAILABLE;
  };
  return route(alterReplicaLogDirsApi, {
    guard: (guards) => guards.onCluster('Alter'),
    quota: { kind: 'request' },
    cost: { kind: 'plain' },
    handle: (request) => responseOf(request, codeOf),
    failure: (request, code) => responseOf(request, () => code),
  });
}
