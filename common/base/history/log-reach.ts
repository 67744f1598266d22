// Ranks the replicas of a partition for an unclean election. The replica with the highest leader epoch has the newest history, and among those
// the one with the highest end offset has the most records.

export interface LogReach {
  /** The epoch of the last record. It is -1 without a record. */
  readonly leaderEpoch: number;
  readonly endOffset: number;
}

export const furthestFirst = (left: LogReach, right: LogReach): number =>
  right.leaderEpoch - left.leaderEpoch || right.endOffset - left.endOffset;
