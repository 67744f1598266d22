/** The lines with which kafka-topics describes a topic and a partition. Scripts parse them, so they are equal byte for byte. */
import { printable } from '../../common/base/printable.ts';
import type { ConfigEntry } from '../../client/admin/configs.ts';
import type { Reassignment } from '../../client/admin/moves.ts';
import type { PartitionDescription, TopicDescription } from '../../client/admin/topics.ts';

export function topicLine(
  topic: TopicDescription,
  configs: readonly ConfigEntry[],
  replicationFactor: number = topic.partitions[0]?.replicas.length ?? 0,
): string {
  const settings = configs.map(({ name, value }) => `${name}=${value ?? ''}`).join(',');
  const fields = [
    `Topic: ${topic.name}`,
    `TopicId: ${topic.topicId}`,
    `PartitionCount: ${topic.partitions.length}`,
    `ReplicationFactor: ${replicationFactor}`,
    `Configs: ${printable(settings)}`,
  ];
  return `${fields.join('\t')}\n`;
}

export function partitionLine(name: string, partition: PartitionDescription, move?: Reassignment): string {
  const fields = [
    `Topic: ${name}`,
    `Partition: ${partition.partition}`,
    `Leader: ${partition.leader < 0 ? 'none' : partition.leader}`,
    `Replicas: ${partition.replicas.join(',')}`,
    `Isr: ${partition.isr.join(',')}`,
    ...(move === undefined
      ? []
      : [
          `Adding Replicas: ${move.addingReplicas.join(',')}`,
          `Removing Replicas: ${move.removingReplicas.join(',')}`,
        ]),
    `Elr: ${partition.elr?.join(',') ?? 'N/A'}`,
    `LastKnownElr: ${partition.lastKnownElr?.join(',') ?? 'N/A'}`,
  ];
  return `\t${fields.join('\t')}\n`;
}
