// ListPartitionReassignments: the partitions that are moved to other brokers at present.

import type {
  ListPartitionReassignmentsRequestTopic,
  ListPartitionReassignmentsResponseTopic,
} from '../../../common/protocol/generated/list-partition-reassignments.ts';
import { isReassigning } from './partition-image.ts';
import type { TopicImage, TopicsImage } from './topics.ts';

/** Null: of all topics. Topics and partitions that do not exist, or are not moved, are left out. */
export function currentReassignments(
  { visibleByName }: TopicsImage,
  asked: readonly ListPartitionReassignmentsRequestTopic[] | null,
): ListPartitionReassignmentsResponseTopic[] {
  const found =
    asked === null
      ? Array.from(visibleByName.values(), (topic) => reassignmentsOf(topic, topic.partitions.keys()))
      : asked.map(({ name, partitionIndexes }) => reassignmentsOf(visibleByName.get(name), partitionIndexes));
  return found.filter(({ partitions }) => partitions.length > 0);
}

function reassignmentsOf(
  topic: TopicImage | undefined,
  indexes: Iterable<number>,
): ListPartitionReassignmentsResponseTopic {
  const partitions: ListPartitionReassignmentsResponseTopic['partitions'] = [];
  for (const partitionIndex of indexes) {
    const partition = topic?.partitions[partitionIndex];
    if (partition === undefined || !isReassigning(partition)) continue;
    partitions.push({
      partitionIndex,
      replicas: [...partition.replicas],
      addingReplicas: [...partition.addingReplicas],
      removingReplicas: [...partition.removingReplicas],
    });
  }
  return { name: topic?.name ?? '', partitions };
}
