// What one broker knows about damage on its disk: the checks of its scrubber, and the repairs.

export interface ScrubStatus {
  /** No stored batch has been without a check for longer. Null until a round of the scrubber has ended with intact batches. */
  readonly oldestCheckAgeMs: number | null;
  /** Since the start of the broker. */
  readonly repairedRanges: number;
  readonly repairedBytes: number;
  /** The first 100 partitions with damage that is not repaired, as TOPIC-PARTITION. */
  readonly quarantinedPartitions: readonly string[];
  /** Logs of moved partitions. Each waits until the replica that stays is read back. */
  readonly leavingLogs: number;
}
