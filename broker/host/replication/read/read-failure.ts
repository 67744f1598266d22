// Handles a failed read for a client, in the same way for Fetch and ShareFetch, and for the disk and the bucket.

import { DiskError } from '../../../../common/port/disk.ts';
import type { Logger } from '../../../../common/port/logger.ts';
import { CorruptLogError } from '../../../log/corrupt-log.ts';
import type { PartitionLog } from '../../../log/partition-log.ts';
import { ReadInterrupted, RemoteReadError } from '../../../log/read/read-result.ts';

export type ReadFailure =
  /** The log was truncated or closed during the read, for example because its topic was deleted. Nothing is wrong with the storage. */
  | 'interrupted'
  /** The disk or the bucket has failed, or the records are damaged. */
  | 'storage';

/** Logs an error of `ReadPath` if it is news, and returns its kind. Any other error is a bug, and is thrown again. */
export function reportReadFailure(log: PartitionLog, error: unknown, logger: Logger): ReadFailure {
  if (!(error instanceof DiskError) && !(error instanceof CorruptLogError)) throw error;
  if (log.closed || error instanceof ReadInterrupted) return 'interrupted';
  // The problems of the bucket have their own log lines.
  if (error instanceof RemoteReadError) return 'storage';
  // Clients read a damaged position again and again. One log line is enough.
  if (error instanceof CorruptLogError && !log.quarantine(error)) return 'storage';
  logger.error('read failed', { topic: log.topic, partition: log.partition, reason: error.message });
  return 'storage';
}
