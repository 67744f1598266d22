/** Requests moves of the partitions of one topic, and tells `damage/disk-damage.ts` which copies may go. */
import { errorCode } from '../../../common/protocol/error-codes.ts';
import {
  alterPartitionReassignmentsApi,
  alterPartitionReassignmentsRequest,
  alterPartitionReassignmentsRequestPartition,
  alterPartitionReassignmentsRequestTopic,
} from '../../../common/protocol/generated/alter-partition-reassignments.ts';
import type { Partition } from './damage/disk-damage.ts';
import type { FaultyCluster } from './faulty-cluster.ts';

interface Move {
  readonly partition: Partition;
  readonly target: readonly number[];
}

/** `moves` must not be empty. */
export async function requestMoves({ admin, damage }: FaultyCluster, moves: readonly Move[]): Promise<void> {
  const onAccepted = new Map(
    moves.map(({ partition, target }) => [partition.index, damage.onMoveRequest(partition, target)]),
  );
  const partitions = moves.map(({ partition, target }) =>
    alterPartitionReassignmentsRequestPartition({ partitionIndex: partition.index, replicas: [...target] }),
  );
  const topics = [
    alterPartitionReassignmentsRequestTopic({ name: moves[0]!.partition.topic.name, partitions }),
  ];
  const request = alterPartitionReassignmentsRequest({ topics });
  const { responses } = await admin.cluster.askAdmin(alterPartitionReassignmentsApi, request);
  for (const answer of responses[0]?.partitions ?? [])
    if (answer.errorCode === errorCode.NONE) onAccepted.get(answer.partitionIndex)!();
}
