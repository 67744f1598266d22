/** Facts about the sealed segments of a log, for the plans of retention and compaction. */

import type { PartitionLog } from '../partition-log.ts';
import { retentionTime } from './segment-age.ts';

export interface SealedSegment {
  readonly baseOffset: number;
  /** Base offset of the next segment. */
  readonly nextBaseOffset: number;
  readonly bytes: number;
  /** Newest record timestamp, or the time of the last write if that was earlier. Undefined while unknown. */
  readonly maxTimestamp: number | undefined;
  /** Timestamp of its first batch; undefined while unknown. */
  readonly firstTimestamp: number | undefined;
}

/** All but the active segment, oldest first. */
export function sealedSegments({ segments, config }: PartitionLog): SealedSegment[] {
  return segments.slice(0, -1).map((segment, index) => ({
    baseOffset: segment.baseOffset,
    nextBaseOffset: segments[index + 1]!.baseOffset,
    bytes: segment.size,
    maxTimestamp: retentionTime(segment, config),
    firstTimestamp: segment.firstTimestamp < 0 ? undefined : segment.firstTimestamp,
  }));
}
