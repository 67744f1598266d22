/**
 * Chooses the partition for a record that is written again, such as an exported one. The record returns to the partition that it came from.
 * The hash of its key cannot find that partition, because clients hash keys differently.
 */
import { lastFolds } from './admin/folds.ts';
import type { Cluster } from './cluster.ts';

/** Returns undefined if the topic has never had this partition. */
export type HomePartition = (partition: number) => number | undefined;

/** `count` is the number of partitions that the producer sees. */
export async function homePartitions(cluster: Cluster, topic: string, count: number): Promise<HomePartition> {
  const fold = (await lastFolds(cluster, [topic])).get(topic);
  return (partition) => {
    if (partition < count) return partition;
    if (fold?.history[partition] === undefined) return undefined;
    // Each fold divides the count. A later growth may not, and the older records of the key are then in the target of the last fold.
    return partition % (fold.history.length % count === 0 ? count : fold.to);
  };
}
