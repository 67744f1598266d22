// Advances the local start of a log, whose older records are in the bucket. The new offset is durable before a segment is dropped. So a
// recovery can tell a dropped segment from a lost one.

import { assert } from '../../common/base/assert.ts';
import type { Offset } from '../../common/base/brand.ts';
import { createLocalStart, removeLocalStarts } from './files/local-start-file.ts';
import { nameLogStart } from './files/log-start-file.ts';
import { fileNames } from './files/snapshot-files.ts';
import type { LogStore } from './log-store.ts';
import type { StoredPartition } from './stored-partition.ts';

/** Drops the segments below `offset`, and frees their space at once. Verified objects must have their records. Rejects with DiskError. */
export async function dropUploaded(store: LogStore, stored: StoredPartition, offset: Offset): Promise<void> {
  const { log } = stored;
  assert(
    offset <= Math.max(stored.coveredOffset, log.localStartOffset),
    'a checkpoint covers the local start',
  );
  if (!log.hasRemoteRecords) nameLogStart(log.context, log.logStartOffset);
  createLocalStart(log.context, offset);
  log.advanceLocalStart(offset);
  // A truncation would continue such a snapshot without the dropped batches, and could miss the end of a transaction.
  for (const at of log.snapshots.offsets.filter((one) => one < offset)) log.snapshots.remove(at);
  const { truncations } = log;
  await log.context.disk.syncDirectory(log.directory);
  if (log.closed || log.truncations !== truncations || store.isClosed) return;
  store.deletions.addFiles(log.dropSegments(log.segmentIndexFor(offset)), 0);
  stored.checkpointDue = true;
  removeLocalStarts(log.context, fileNames(log.context), (at) => at < offset);
  await store.deletions.run(store.context.clock.wall());
}
