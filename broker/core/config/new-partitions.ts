// Counts and limits the partitions that one request creates.

/** Maximum number of partitions that one request may create. It limits the size of the record batch. */
export const partitionsPerRequestMax = 10_000;

interface WantedPartitions {
  /** -1: use the default. */
  readonly numPartitions: number;
  readonly assignments: readonly unknown[];
}

export function partitionsWanted(topics: readonly WantedPartitions[], defaultPartitions: number): number {
  let wanted = 0;
  for (const { assignments, numPartitions } of topics) {
    if (assignments.length > 0) wanted += assignments.length;
    else wanted += numPartitions === -1 ? defaultPartitions : Math.max(0, numPartitions);
  }
  return wanted;
}
