// Syncs what one log has written since its last checkpoint, and describes the result.

import { assert } from '../../../common/base/assert.ts';
import { isNoSpace } from '../../../common/port/disk.ts';
import { writeCheckedFile } from '../files/atomic-file.ts';
import { encodeLeaderEpochs, leaderEpochCheckpointName } from '../files/leader-epoch-checkpoint.ts';
import { nameLogStart } from '../files/log-start-file.ts';
import { partitionMetadataName } from '../files/partition-metadata.ts';
import type { RecoveryPoint } from '../files/recovery-checkpoint.ts';
import type { LogStore } from '../log-store.ts';
import type { PartitionLog } from '../partition-log.ts';
import type { SnapshotWrite } from '../producers/log-snapshots.ts';
import { planSnapshot } from '../producers/snapshot-rules.ts';
import { abortedChecksums } from '../recovery/aborted-transactions.ts';
import type { StoredPartition } from '../stored-partition.ts';

/** Syncs partition.metadata, once for each folder. */
async function syncMetadata(log: PartitionLog): Promise<void> {
  if (log.metadataSynced || !log.hasFolder || log.closed) return;
  const lease = log.context.files.lease(`${log.directory}/${partitionMetadataName}`);
  try {
    await lease.file.sync();
  } finally {
    lease.release();
    if (!log.closed) log.context.files.drop(lease.file.path);
  }
  log.metadataSynced = true;
}

/** Without this, a start could not tell whose folder it is, and would ignore the log start offset of the checkpoint. */
async function syncIdentity(log: PartitionLog): Promise<void> {
  if (log.metadataSynced || !log.hasFolder) return;
  await syncMetadata(log);
  if (!log.closed) await log.context.disk.syncDirectory(log.directory);
}

async function syncNames(log: PartitionLog): Promise<void> {
  if (!log.namesDirty || !log.hasFolder || log.closed) return;
  log.namesDirty = false;
  try {
    await log.context.disk.syncDirectory(log.directory);
  } catch (error) {
    log.namesDirty = true;
    throw error;
  }
}

async function syncSegments(
  { context: { budget } }: LogStore,
  stored: StoredPartition,
  from: number,
): Promise<void> {
  const { log } = stored;
  for (const [index, segment] of log.segments.slice(log.segmentIndexFor(from)).entries()) {
    if (index % 64 === 63 && budget.isSpent()) await budget.nextSlice();
    if (log.closed) return;
    const hasNewIndexes = segment.sealed && segment.indexes.isDue;
    // These files may be new.
    if (segment.transactions.isDue || hasNewIndexes || segment.proof.unsyncedWrites > 0)
      log.namesDirty = true;
    if (segment.proof.isIncomplete) stored.unprovenEnd = Math.max(stored.unprovenEnd, segment.nextOffset);
    await segment.sync();
    if (hasNewIndexes && !log.closed) await segment.indexes.sync();
  }
}

/** Only for Kafka's tools, moved folders and a lost checkpoint: a start reads the epochs and the log start from our own checkpoint. */
function writeEpochs(log: PartitionLog): void {
  if (!log.epochsDirty || !log.hasFolder || log.closed) return;
  const text = new TextEncoder().encode(encodeLeaderEpochs(log.epochs.starts));
  writeCheckedFile(log.context.disk, `${log.directory}/${leaderEpochCheckpointName}`, text);
  if (log.hasRemoteRecords && nameLogStart(log.context, log.logStartOffset)) log.namesDirty = true;
  log.epochsDirty = false;
}

async function writeSnapshots(log: PartitionLog, point: RecoveryPoint, write: SnapshotWrite): Promise<void> {
  for (const state of log.snapshots.notedUpTo(point.offset)) {
    try {
      await log.snapshots.write(state, write);
    } catch (error) {
      // The others only shorten a truncation. Retention on a full disk must not wait for them.
      if (!isNoSpace(error) || state.offset === point.snapshotAt?.[0]) throw error;
    }
  }
}

/**
 * Sets `stored.synced`, unless the log is truncated or closed meanwhile. `tailBytesMax` is that of `planSnapshot`. Rejects with
 * DiskError.
 */
export async function syncLog(store: LogStore, stored: StoredPartition, tailBytesMax: number): Promise<void> {
  const { log, synced: last } = stored;
  const { wal, context } = store;
  // The producer state includes batches that are not written yet; a snapshot must not.
  if (log.pendingBytes > 0) store.endOfTurn();
  if (store.truncator.isTruncating(stored)) return syncIdentity(log);
  stored.checkpointDue = false;
  const { active, truncations, segmentChanges, snapshots, writtenOffset: offset } = log;
  // The segments below this offset have not changed since the last sync.
  const from = last?.segmentChanges === segmentChanges ? last.point.segment : 0;
  const aborted = [
    ...(last?.point.aborted ?? []).filter(([base]) => base < from),
    ...abortedChecksums(log.segments.slice(log.segmentIndexFor(from))),
  ];
  const snapshotAt = planSnapshot(log, tailBytesMax);
  const point: RecoveryPoint = {
    topic: log.topic,
    partition: log.partition,
    topicId: log.topicId,
    offset,
    segment: active.baseOffset,
    position: active.size,
    firstTimestamp: active.firstTimestamp,
    epochs: log.epochs.pairs,
    walGroup: wal.durableGroup,
    snapshot: snapshotAt === undefined ? -1 : offset,
    logStartOffset: log.logStartOffset,
    ...(snapshotAt !== undefined && { snapshotAt }),
    ...(aborted.length > 0 && { aborted }),
  };
  // A batch that is not durable may have a truncation after `walGroup`.
  const syncedOffset = Math.min(active.baseOffset, stored.durableOffset);
  const logged = stored.walClient!.lastTruncation;
  const lastTruncation = logged <= wal.durableMark ? logged : undefined;
  const cover = stored.cover.mark(wal.durableMark);
  const hasSnapshots = snapshots.notedUpTo(offset).length > 0;
  // After a truncation the point may be in the middle of another batch. The next checkpoint covers the log.
  const isOutdated = (): boolean => log.closed || log.truncations !== truncations;
  await syncMetadata(log);
  await syncSegments(store, stored, from);
  const indexed = log.closed ? undefined : await active.indexes.syncBelow(offset);
  if (indexed !== undefined && (last?.point.indexed === undefined || last.point.segment !== point.segment))
    log.namesDirty = true;
  writeEpochs(log);
  await syncNames(log);
  if (hasSnapshots) {
    await writeSnapshots(log, point, { budget: context.budget, isOutdated });
    log.namesDirty = true;
    await syncNames(log);
  }
  if (isOutdated()) return;
  assert(offset <= log.writtenOffset, 'a checkpoint covers only written records');
  if (hasSnapshots || snapshotAt === undefined) snapshots.current = snapshotAt;
  stored.hadNoProducers = snapshotAt === undefined;
  stored.syncedOffset = syncedOffset;
  log.recoveryPoint = offset;
  stored.synced = { point: { ...point, indexed }, truncations, lastTruncation, segmentChanges };
  stored.cover.synced = cover;
}
