// The age of a segment. Timestamps of records decide it, as in Kafka. But producers set them, so the clock of the broker is a bound: a
// segment is never younger than the writes to it. Otherwise one record that is dated ahead would delay retention and compaction.

import type { LogConfig } from '../log-config.ts';
import type { Segment } from './segment.ts';

/**
 * Returns the time from the first batch of the active segment until `time`, or until `now` by the broker's clock, whichever is longer.
 * Returns 0 if neither is known. Throws DiskError.
 */
export function activeAge(segment: Segment, time: number, now: number | undefined): number {
  const first = firstTime(segment, now ?? Infinity);
  const byRecords = first < 0 ? 0 : time - first;
  if (now === undefined) return byRecords;
  segment.firstWriteTime = Math.min(segment.firstWriteTime ?? now, now);
  return Math.max(byRecords, now - segment.firstWriteTime);
}

/**
 * Returns the time from which retention counts: the newest timestamp, or the last write if that was earlier. Undefined while the
 * timestamp is unknown. Throws DiskError.
 */
export function retentionTime(
  segment: Segment,
  { messageTimestampAfterMaxMs }: LogConfig,
): number | undefined {
  const newest = segment.newestTime;
  if (newest === undefined || segment.size === 0) return newest;
  // The leader has accepted the timestamp, so an even earlier write means that the clock of this broker was wrong.
  return Math.min(newest, Math.max(segment.lastWriteTime, newest - messageTimestampAfterMaxMs));
}

/**
 * Returns the timestamp of the first batch; -1 if it is unknown. One that is after `now` is replaced by the last write: it was read from
 * the file, or the clock has gone back. Throws DiskError.
 */
export function firstTime(segment: Segment, now: number): number {
  if (segment.firstTimestamp > now) segment.firstTimestamp = Math.min(segment.lastWriteTime, now);
  return segment.firstTimestamp;
}
