/** The output of `kafka-topics --describe`. */
import { errorCode } from '../../common/protocol/error-codes.ts';
import type { Cluster } from '../../client/cluster.ts';
import { describeTopicConfigs } from '../../client/admin/configs.ts';
import { ApiError } from '../../client/errors.ts';
import { listReassignments, type Reassignment } from '../../client/admin/moves.ts';
import { describeTopics, type PartitionDescription } from '../../client/admin/topics.ts';
import { partitionLine, topicLine } from '../topic/kafka-lines.ts';
import { inHashOrder } from './hash-order.ts';

interface PartitionHealth extends PartitionDescription {
  readonly replicationFactor: number;
  readonly minIsr: number;
}

export type PartitionFilter =
  `${'under-replicated' | 'unavailable' | 'under-min-isr' | 'at-min-isr'}-partitions`;

export const partitionFilters: Readonly<Record<PartitionFilter, (partition: PartitionHealth) => boolean>> = {
  'under-replicated-partitions': ({ isr, replicationFactor }) => isr.length < replicationFactor,
  'unavailable-partitions': ({ leader }) => leader < 0,
  'under-min-isr-partitions': ({ leader, isr, minIsr }) => leader < 0 || isr.length < minIsr,
  'at-min-isr-partitions': ({ isr, minIsr }) => isr.length === minIsr,
};

export interface TopicReport {
  /** With filters, only the partitions that match one of them are printed. */
  readonly filters: readonly PartitionFilter[];
  readonly onlyOverrides: boolean;
}

/** A user who may describe a topic need not have the right to see its reassignments. */
function withoutRight(error: unknown): readonly Reassignment[] {
  if (error instanceof ApiError && error.code === errorCode.CLUSTER_AUTHORIZATION_FAILED) return [];
  throw error;
}

export async function printTopics(
  cluster: Cluster,
  names: readonly string[],
  { filters, onlyOverrides }: TopicReport,
): Promise<void> {
  if (names.length === 0) return;
  const allConfigs = await describeTopicConfigs(cluster, names, { rejectsErrors: true });
  const moves = await listReassignments(cluster).catch(withoutRight);
  const lines: string[] = [];
  for (const { name, topic, error } of await describeTopics(cluster, names)) {
    if (topic === undefined) throw error;
    const configs = inHashOrder(allConfigs.get(name) ?? [], (config) => config.name);
    const minIsr = Number(configs.find((config) => config.name === 'min.insync.replicas')?.value);
    const partitions = topic.partitions.map((one) => {
      const move = moves.find((other) => other.topic === name && other.partitionIndex === one.partition);
      const replicationFactor = one.replicas.length - (move?.addingReplicas.length ?? 0);
      return { ...one, move, minIsr, replicationFactor };
    });
    const overrides = configs.filter(({ source }) => source !== 'default');
    if (filters.length === 0 && (!onlyOverrides || overrides.length > 0))
      lines.push(topicLine(topic, overrides, partitions[0]?.replicationFactor));
    for (const partition of onlyOverrides ? [] : partitions)
      if (filters.length === 0 || filters.some((filter) => partitionFilters[filter](partition)))
        lines.push(partitionLine(name, partition, partition.move));
  }
  process.stdout.write(lines.join(''));
}
