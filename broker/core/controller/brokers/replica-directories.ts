// AssignReplicasToDirs (KIP-858): a broker tells in which of its log directories it keeps replicas. Only Apache Kafka's brokers have
// several.
//
// A Caudal broker uses this API to report damaged replicas: it assigns them to the lost directory. These replicas leave ISR and ELR, and
// other brokers lead. The broker then copies them again. A replica is given up only if another one is in sync, or is in the ELR and
// can lead at once. Each report begins a leader epoch: release 0.5.0 also reports open logs, which a leader may just be adding to the ISR.

import { brokerId, type BrokerId, type Uuid } from '../../../../common/base/brand.ts';
import type { Decision } from '../../../../common/base/machine.ts';
import { errorCode, type ErrorName } from '../../../../common/protocol/error-codes.ts';
import type {
  AssignReplicasToDirsRequest,
  AssignReplicasToDirsResponse,
} from '../../../../common/protocol/generated/assign-replicas-to-dirs.ts';
import { type BrokersImage, brokerStateOf } from '../../metadata/brokers.ts';
import type { MetadataRecord } from '../../metadata/metadata-record.ts';
import { storedTopic, type TopicImage } from '../../metadata/topics.ts';
import type { ControllerView } from '../controller-view.ts';
import { PartitionChanges } from '../partition-changes.ts';

/** Stands for a log directory that is lost. */
export const lostDirectoryId: Uuid = 'AAAAAAAAAAAAAAAAAAAAAQ' as Uuid;

export function decideReplicaDirectories(
  view: ControllerView,
  request: AssignReplicasToDirsRequest,
): Decision<MetadataRecord, AssignReplicasToDirsResponse> {
  const { brokers, topics } = view.image;
  const sender = brokerId(request.brokerId);
  if (brokers.get(sender)?.epoch !== request.brokerEpoch) {
    const response = { throttleTimeMs: 0, errorCode: errorCode.STALE_BROKER_EPOCH, directories: [] };
    return { records: [], response };
  }
  const changes = new PartitionChanges(view);
  const directories = request.directories.map(({ id, topics: assigned }) => ({
    id,
    topics: assigned.map(({ topicId, partitions }) => ({
      topicId,
      partitions: partitions.map(({ partitionIndex }) => {
        const topic = storedTopic(topics, topicId);
        const error =
          id === lostDirectoryId
            ? loseReplica(changes, topic, partitionIndex, { sender, brokers })
            : placeReplica(changes, topic, partitionIndex, { broker: sender, id });
        return { partitionIndex, errorCode: errorCode[error] };
      }),
    })),
  }));
  return {
    records: changes.records,
    response: { throttleTimeMs: 0, errorCode: errorCode.NONE, directories },
  };
}

function loseReplica(
  changes: PartitionChanges,
  topic: TopicImage | undefined,
  index: number,
  { sender, brokers }: { readonly sender: BrokerId; readonly brokers: BrokersImage },
): ErrorName {
  const before = topic && changes.current(topic, index);
  if (topic === undefined || before === undefined) return 'UNKNOWN_TOPIC_OR_PARTITION';
  const eligible = before.eligibleLeaderReplicas.filter((id) => brokerStateOf(brokers, id) === 'active');
  if ([...before.isr, ...eligible].every((id) => id === sender)) return 'ELIGIBLE_LEADERS_NOT_AVAILABLE';
  changes.change(topic, index, { lostReplica: sender, beginsEpoch: before.replicas.includes(sender) });
  return 'NONE';
}

function placeReplica(
  changes: PartitionChanges,
  topic: TopicImage | undefined,
  index: number,
  directory: { readonly broker: BrokerId; readonly id: Uuid },
): ErrorName {
  const before = topic && changes.current(topic, index);
  if (topic === undefined || before === undefined) return 'UNKNOWN_TOPIC_OR_PARTITION';
  if (!before.replicas.includes(directory.broker)) return 'NOT_LEADER_OR_FOLLOWER';
  changes.change(topic, index, { directory });
  return 'NONE';
}
