// The partition of an internal topic that stores a group, a transactional id or a share partition: Java's `String.hashCode`
// of its name, made positive, modulo the number of partitions. The leader of that partition is the coordinator.

export function coordinatorPartition(key: string, partitionCount: number): number {
  let hash = 0;
  for (let index = 0; index < key.length; index++) {
    hash = (Math.imul(hash, 31) + key.charCodeAt(index)) | 0;
  }
  // The smallest 32-bit integer has no positive counterpart. As in Kafka, it counts as 0.
  return (hash === -(2 ** 31) ? 0 : Math.abs(hash)) % partitionCount;
}
