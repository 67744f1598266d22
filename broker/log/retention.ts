// Determines which segments of a log have expired. The function is pure; the caller deletes the segments. Segments expire from the
// oldest on, and never the active one:
//
//   by start   all its records are below the log start offset
//   by time    its newest record is older than retention.ms
//   by size    the log without it still has at least retention.bytes
//
// Time and size apply only with cleanup.policy=delete. A segment with records at or above the high watermark never expires.

import type { LogConfig } from './log-config.ts';
import type { SealedSegment } from './segment/sealed-segments.ts';

/** A sealed segment. It does not expire by time while its newest timestamp is unknown. */
export type RetainedSegment = Omit<SealedSegment, 'firstTimestamp'> &
  Partial<SealedSegment> & {
    /** Only for records in the bucket: transaction markers follow this offset. */
    readonly dataEndOffset?: number;
  };

export interface RetentionFacts {
  /** All but the active segment, oldest first. */
  readonly sealed: readonly RetainedSegment[];
  readonly activeBytes: number;
  readonly logStartOffset: number;
  readonly highWatermark: number;
  readonly config: Pick<LogConfig, 'retentionMs' | 'retentionBytes' | 'cleanupPolicy'>;
}

/** Returns the number of segments, from the oldest on, that have expired at wall-clock time `now`. */
export function expiredSegments(facts: RetentionFacts, now: number): number {
  const { sealed, config } = facts;
  const deletes = config.cleanupPolicy.includes('delete');
  let total = facts.activeBytes;
  for (const segment of sealed) total += segment.bytes;
  let count = 0;
  for (const segment of sealed) {
    if (segment.nextBaseOffset > facts.highWatermark) break;
    const byStart = segment.nextBaseOffset <= facts.logStartOffset;
    const byTime =
      deletes &&
      config.retentionMs >= 0 &&
      segment.maxTimestamp !== undefined &&
      now - segment.maxTimestamp > config.retentionMs;
    const bySize = deletes && config.retentionBytes >= 0 && total - segment.bytes >= config.retentionBytes;
    if (!byStart && !byTime && !bySize) break;
    total -= segment.bytes;
    count++;
  }
  return count;
}
