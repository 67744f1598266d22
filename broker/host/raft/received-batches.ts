// Checks the batches that a follower gets from the leader before they are written.

import { leaderEpoch, type LeaderEpoch, type Offset, offset } from '../../../common/base/brand.ts';
import type { Crc32c } from '../../../common/port/checksum.ts';
import { ProtocolError } from '../../../common/protocol/protocol-error.ts';
import { batchBytes, batchLastOffset, batchLeaderEpoch } from '../../../common/protocol/record-batch.ts';
import { votersIn } from './control-records.ts';
import { isNextBatch } from '../metadata-log/metadata-batch.ts';

/** The end of the follower's log. */
interface LogEnd {
  readonly next: Offset;
  readonly epoch: LeaderEpoch;
  /** The present epoch. */
  readonly epochMax: LeaderEpoch;
}

/**
 * Returns the batches that continue the log: those before the first one that is damaged or incomplete. Kafka cuts the last batch of a
 * response at `maxBytes`.
 */
export function continuingBatches(records: Uint8Array, log: LogEnd, crc32c: Crc32c): Uint8Array {
  let place = log;
  let end = 0;
  while (end < records.length && continuesLog(records, end, place, crc32c)) {
    const next = offset(batchLastOffset(records, end) + 1);
    place = { ...place, next, epoch: leaderEpoch(batchLeaderEpoch(records, end)) };
    end += batchBytes(records, end);
  }
  return records.subarray(0, end);
}

/** A batch with voters that cannot be decoded must not get into the log: the next start would fail. */
function continuesLog(bytes: Uint8Array, start: number, log: LogEnd, crc32c: Crc32c): boolean {
  if (!isNextBatch(bytes, start, log, crc32c)) return false;
  if (batchLeaderEpoch(bytes, start) > log.epochMax || batchLastOffset(bytes, start) < log.next) return false;
  try {
    votersIn(bytes, start);
    return true;
  } catch (error) {
    if (!(error instanceof ProtocolError)) throw error;
    return false;
  }
}
