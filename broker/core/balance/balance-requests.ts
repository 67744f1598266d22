// Turns the planned changes into the requests that an administrator would send.

import type { BrokerId } from '../../../common/base/brand.ts';
import {
  alterPartitionReassignmentsRequest,
  type AlterPartitionReassignmentsRequest,
  alterPartitionReassignmentsRequestPartition,
  alterPartitionReassignmentsRequestTopic,
} from '../../../common/protocol/generated/alter-partition-reassignments.ts';
import {
  type ElectLeadersRequest,
  electLeadersRequest,
  electLeadersRequestTopicPartition,
} from '../../../common/protocol/generated/elect-leaders.ts';

export interface PartitionRef {
  readonly topic: string;
  readonly partition: number;
}

/** A new set of replicas for a partition. The first one is the preferred leader. */
export interface Move extends PartitionRef {
  readonly replicas: readonly BrokerId[];
}

export const preferredElectionRequest = (partitions: readonly PartitionRef[]): ElectLeadersRequest =>
  electLeadersRequest({
    electionType: 0,
    topicPartitions: Array.from(byTopic(partitions), ([topic, refs]) =>
      electLeadersRequestTopicPartition({ topic, partitions: refs.map(({ partition }) => partition) }),
    ),
  });

export const moveRequest = (moves: readonly Move[]): AlterPartitionReassignmentsRequest =>
  alterPartitionReassignmentsRequest({
    allowReplicationFactorChange: true,
    topics: Array.from(byTopic(moves), ([name, ofTopic]) =>
      alterPartitionReassignmentsRequestTopic({
        name,
        partitions: ofTopic.map(({ partition, replicas }) =>
          alterPartitionReassignmentsRequestPartition({
            partitionIndex: partition,
            replicas: [...replicas],
          }),
        ),
      }),
    ),
  });

function byTopic<Ref extends PartitionRef>(refs: readonly Ref[]): Map<string, Ref[]> {
  const topics = new Map<string, Ref[]>();
  for (const ref of refs) {
    const others = topics.get(ref.topic);
    if (others === undefined) topics.set(ref.topic, [ref]);
    else others.push(ref);
  }
  return topics;
}
