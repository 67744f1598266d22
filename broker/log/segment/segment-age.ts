// The age of a segment. Timestamps of records decide it, as in Kafka. But producers set them, so the clock of the broker is a bound: a
// segment is never younger than the writes to it. Otherwise one record that is dated ahead would delay retention and compaction.

import type { LogConfig } from '../log-config.ts';
import type { Segment } from './segment.ts';

/**
 * Replaces a first timestamp that is after `now` by the last write: it was read from the file, or the clock has gone back. Call it before
 * `firstTimestamp` is used. The segment keeps the result, so that it ages from then on. Throws DiskError.
 */
export function boundFirstTimestamp(segment: Segment, now: number): void {
  if (segment.firstTimestamp > now) segment.firstTimestamp = Math.min(segment.lastWriteTime, now);
}

/** Bounds both times from which `activeAge` counts. Throws DiskError. */
export function boundFirstTimes(segment: Segment, now: number): void {
  boundFirstTimestamp(segment, now);
  segment.firstWriteTime = Math.min(segment.firstWriteTime ?? now, now);
}

/**
 * Returns the time from the first batch of the active segment until `time`, or until `now` by the broker's clock, whichever is longer.
 * Returns 0 if neither is known.
 */
export function activeAge(
  { firstTimestamp, firstWriteTime }: Segment,
  time: number,
  now: number | undefined,
): number {
  const byRecords = firstTimestamp < 0 ? 0 : time - firstTimestamp;
  return now === undefined ? byRecords : Math.max(byRecords, now - (firstWriteTime ?? now));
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
  const { lastWriteTime } = segment;
  return lastWriteTime < newest - messageTimestampAfterMaxMs ? newest : Math.min(newest, lastWriteTime);
}

/** A record without a timestamp may expire earlier by this share of `retention.ms`. */
const earlyShareMax = 0.1;

/**
 * True if a record without a timestamp needs a new segment at `now`. It would expire with the newest timestamp of the active segment,
 * which may be almost at once. A young segment is kept, so that backdated records between such records do not cause a roll each.
 * Throws DiskError.
 */
export function expiresTooEarly(
  segments: readonly Segment[],
  { retentionMs, cleanupPolicy }: LogConfig,
  now: number | undefined,
): boolean {
  if (now === undefined || retentionMs < 0 || !cleanupPolicy.includes('delete')) return false;
  const active = segments.at(-1)!;
  const newest = active.knownMaxTimestamp ?? active.firstTimestamp;
  const recently = now - retentionMs * earlyShareMax;
  if (newest < 0 || newest >= recently) return false;
  const previous = segments.at(-2);
  return previous === undefined || previous.size === 0 || previous.lastWriteTime < recently;
}
