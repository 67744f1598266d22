// The answer of ListOffsets 0, which knows only segments. It lists the offsets at which segments begin, and the end of the log, with the
// newest first:
//
//   -1 latest     the list begins at the high watermark
//   -2 earliest   the list has only the log start offset
//   a time        the list begins at the newest segment that had its last write at or before that time; it is empty if there is none
//
// So a consumer that starts at the first offset misses no record that was written after the time. All records in the bucket count as one
// segment that is older than every time. An empty log has its end for every time.

import type { Long } from '../../../../common/base/long.ts';
import { DiskError } from '../../../../common/port/disk.ts';
import { errorCode, type ErrorCode } from '../../../../common/protocol/error-codes.ts';
import type { PartitionLeader } from '../../../host/replication/partition-leader.ts';
import type { PartitionLog } from '../../../log/partition-log.ts';

const latest = -1;
const earliest = -2;

export interface SegmentQuestion {
  readonly timestamp: Long;
  readonly countMax: number;
  /** The wall clock. */
  readonly now: number;
}

export function segmentOffsets(partition: PartitionLeader, question: SegmentQuestion): number[] | ErrorCode {
  const { timestamp, countMax, now } = question;
  const { log } = partition.stored;
  if (timestamp < earliest) return errorCode.UNSUPPORTED_VERSION;
  // This is the error of Kafka.
  if (countMax < 0) return errorCode.UNKNOWN_SERVER_ERROR;
  if (timestamp === earliest) return [log.logStartOffset].slice(0, countMax);
  // Clients of version 0 retry after this error, and some of them give up after LEADER_NOT_AVAILABLE.
  if (!partition.knowsHighWatermark) return errorCode.NOT_LEADER_OR_FOLLOWER;
  const offsets: number[] = [];
  try {
    const time = timestamp === latest || timestamp >= now ? Infinity : Number(timestamp);
    for (const boundary of boundariesUntil(log, time)) {
      if (offsets.length === countMax) break;
      const offset = Math.max(log.logStartOffset, Math.min(boundary, partition.highWatermark));
      if (offset !== offsets.at(-1)) offsets.push(offset);
    }
  } catch (error) {
    if (!(error instanceof DiskError)) throw error;
    return errorCode.KAFKA_STORAGE_ERROR;
  }
  return offsets;
}

/** Yields the boundaries of segments, with the newest first. Throws DiskError. */
function* boundariesUntil(log: PartitionLog, time: number): Generator<number> {
  const { segments } = log;
  const isEmpty = log.logEndOffset === segments[0]!.baseOffset;
  if (time === Infinity || (isEmpty && !log.hasRemoteRecords)) yield log.logEndOffset;
  // An empty segment may have no file, and so no time.
  const newest = segments.findLastIndex(
    (segment) => time === Infinity || (segment.size > 0 && segment.lastWriteTime <= time),
  );
  for (let index = newest; index >= 0; index--) yield segments[index]!.baseOffset;
  if (log.hasRemoteRecords) yield log.logStartOffset;
}
