// Lag of a group in one partition, in records, bytes and seconds, computed from memory. An unknown value is undefined, never 0.
//
// Only records that a consumer can still read count: from the committed offset, or from the log start offset if that is higher, to
// the last stable offset. Transaction markers at the end do not count.

import type { Replica } from '../host/replication/replica.ts';
import { bytesFrom, dataEnd } from '../log/read/bytes-behind.ts';
import type { PartitionLog } from '../log/partition-log.ts';
import { timestampNear } from '../log/read/record-age.ts';
import type { GroupLag } from '../../common/admin-api/group-status.ts';
import type { LogEndReader } from './log-end-reader.ts';

const unknownLag: GroupLag = { records: undefined, bytes: undefined, seconds: undefined };
const noLag: GroupLag = { records: 0, bytes: 0, seconds: 0 };

/** `logEndReader` detects transaction markers at the end of a log that is not in memory. */
export function consumableLag(
  partition: Pick<Replica, 'stored' | 'lastStableOffset'>,
  committed: number,
  { nowMs, logEndReader }: { readonly nowMs: number; readonly logEndReader: LogEndReader },
): GroupLag {
  const { log } = partition.stored;
  const next = nextRead(log, committed);
  const endFromMemory = dataEnd(log, partition.lastStableOffset);
  if (endFromMemory <= next) return noLag;
  const end = logEndReader.dataEnd(log, next, endFromMemory);
  if (end === undefined) return unknownLag;
  const records = end - next;
  if (records <= 0) return noLag;
  return { records, bytes: bytesFrom(log, next), seconds: secondsBehind(log, committed, nowMs) };
}

/** Records below the log start offset are deleted, so a consumer skips them. */
const nextRead = (log: PartitionLog, committed: number): number => Math.max(committed, log.logStartOffset);

/** Returns the age of the next record that will be read. Undefined if it is not known from memory. */
export function secondsBehind(log: PartitionLog, committed: number, nowMs: number): number | undefined {
  const writtenMs = timestampNear(log, nextRead(log, committed));
  return writtenMs === undefined ? undefined : Math.max(0, nowMs - writtenMs) / 1000;
}
