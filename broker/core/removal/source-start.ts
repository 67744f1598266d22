// Rules for the records that a mirror removes because the log start offset of its source has moved. Most such moves are routine: the
// source applies its retention, or a client such as Kafka Streams deletes what it has processed.

export interface RetentionSettings {
  readonly retentionMs: number;
  readonly retentionBytes: number;
  readonly cleanupPolicy: readonly string[];
}

export interface RemovedRecords {
  /** -1 if no record has a timestamp. */
  readonly maxTimestamp: number;
  /** The size of the log after these records. */
  readonly laterBytes: number;
}

/** Wall clock at which `retention.ms` deletes records with this newest timestamp. */
export const retentionEndOf = (config: RetentionSettings, maxTimestamp: number): number =>
  config.cleanupPolicy.includes('delete') && config.retentionMs >= 0 && maxTimestamp >= 0
    ? maxTimestamp + config.retentionMs
    : Infinity;

/** True if the records have used up this share of `retention.ms` or `retention.bytes`. With 1, retention would delete them. */
export function hasUsedRetention(
  config: RetentionSettings,
  { maxTimestamp, laterBytes }: RemovedRecords,
  now: number,
  share: number,
): boolean {
  const { cleanupPolicy, retentionMs, retentionBytes } = config;
  if (!cleanupPolicy.includes('delete')) return false;
  const isOld = retentionMs >= 0 && maxTimestamp >= 0 && now - maxTimestamp > retentionMs * share;
  return isOld || (retentionBytes >= 0 && laterBytes >= retentionBytes * share);
}

/** A move that removes only records beyond this share of their retention counts as the retention of the source. */
export const earlyRetentionShare = 0.5;

/** The moves that one entry of kept records has collected. */
export interface StartMoves {
  /** The bytes of the largest move that was not an early retention. */
  readonly largestBytes: number;
  /** The bytes of all moves, with those of the entry before. */
  readonly totalBytes: number;
}

/** True if one move has removed at least as much as all others together. So a steady client stops to stand out with its third deletion. */
export const standsOut = ({ largestBytes, totalBytes }: StartMoves): boolean =>
  largestBytes > 0 && 2 * largestBytes >= totalBytes;
