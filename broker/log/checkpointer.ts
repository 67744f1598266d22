// Checkpoints: sync what the logs wrote since the last checkpoint, record that in the checkpoint files, then release space of the
// write-ahead log. They run in the background, one at a time, with few syncs in flight. So the write-ahead log keeps the device
// and the thread pool for itself.
//
// The order matters: segments and folders first, then the checkpoint files, then the release.

import { releaseChunks } from '../../common/base/chunk.ts';
import { assert } from '../../common/base/assert.ts';
import { offset as toOffset, type Offset, type PartitionId, type TopicId } from '../../common/base/brand.ts';
import { DiskError } from '../../common/port/disk.ts';
import { abortedChecksums } from './recovery/aborted-transactions.ts';
import { writeCheckedFile } from './files/atomic-file.ts';
import { encodeLeaderEpochs, leaderEpochCheckpointName } from './files/leader-epoch-checkpoint.ts';
import { nextOffsetOf, nothingRead, readTail } from './read/log-reader.ts';
import { remembersDeleted } from './local-start.ts';
import type { LogStore } from './log-store.ts';
import { type CheckpointEntry, writeOffsetCheckpoint } from './files/offset-checkpoint.ts';
import { processInParallel } from '../../common/flow/parallel-work.ts';
import type { PartitionLog } from './partition-log.ts';
import { partitionMetadataName } from './files/partition-metadata.ts';
import {
  type RecoveryPoint,
  recoveryCheckpointName,
  writeRecoveryCheckpoint,
} from './files/recovery-checkpoint.ts';
import {
  fileNames,
  hasSnapshot,
  removeSnapshots,
  snapshotOffsets,
  snapshotPath,
  writeSnapshot,
} from './files/snapshot-files.ts';
import type { StoredPartition } from './stored-partition.ts';
import { WalOverflowError } from './wal/write-ahead-log.ts';

export const recoveryPointCheckpointName = 'recovery-point-offset-checkpoint';
export const logStartCheckpointName = 'log-start-offset-checkpoint';
export const highWatermarkCheckpointName = 'replication-offset-checkpoint';
export const cleanerCheckpointName = 'cleaner-offset-checkpoint';

/** Maximum bytes written to a log during a checkpoint that can still be copied into the write-ahead log at once. */
const switchBytesMax = 16 << 20;

/** Partitions that are synced in parallel while the broker serves. More of them delay the write-ahead log. */
const backgroundSyncs = 1;
/** The same once the write-ahead log is so full that producers would soon wait for the checkpoint. */
const hurriedSyncs = 8;
const hurryShare = 0.4;

/** State of a log when its checkpoint began. */
interface Mark {
  readonly stored: StoredPartition;
  readonly offset: Offset;
  readonly segment: number;
  readonly position: number;
  readonly firstTimestamp: number;
  readonly epochs: RecoveryPoint['epochs'];
  readonly aborted: NonNullable<RecoveryPoint['aborted']>;
  readonly indexed?: RecoveryPoint['indexed'];
  readonly walGroup: number;
  /** A batch that is not durable may have a truncation after `walGroup`. */
  readonly syncedOffset: number;
}

/** A checkpoint that covers no records. */
const emptyPoint = ({
  topic,
  partition,
  topicId,
  logStartOffset,
  segments,
}: PartitionLog): RecoveryPoint => ({
  topic,
  partition,
  topicId,
  offset: 0,
  segment: segments[0]!.baseOffset,
  position: 0,
  firstTimestamp: -1,
  epochs: [],
  snapshot: -1,
  logStartOffset,
});

export class Checkpointer {
  readonly #store: LogStore;
  readonly #points = new Map<StoredPartition, RecoveryPoint>();
  /** Points of damaged partitions, by folder name. Each checkpoint writes them unchanged. */
  readonly kept: Map<string, RecoveryPoint> = new Map();
  #running: Promise<void> | undefined;
  #next: Promise<void> | undefined;
  completed = 0;

  constructor(store: LogStore) {
    this.#store = store;
  }

  /** Runs a checkpoint that covers everything written so far. Rejects with DiskError; the disk is offline then. */
  run(syncsInFlight: number = backgroundSyncs): Promise<void> {
    if (this.#running === undefined) {
      this.#running = this.#checkpoint(syncsInFlight).finally(() => {
        this.#running = undefined;
      });
      return this.#running;
    }
    // The running checkpoint may have passed these writes already: the next one covers them.
    this.#next ??= this.#running
      .catch(() => undefined)
      .then(() => {
        this.#next = undefined;
        return this.run(syncsInFlight);
      });
    return this.#next;
  }

  async #checkpoint(syncsInFlight: number): Promise<void> {
    const store = this.#store;
    if (store.state === 'offline') throw new DiskError('io', store.context.directory, 'the disk is offline');
    try {
      const walMark = store.truncator.checkpointMark();
      const due = [...store.partitions()].filter(
        (stored) => stored.checkpointDue || !this.#points.has(stored),
      );
      await this.sync(due, syncsInFlight);
      await store.context.disk.syncDirectory(store.context.directory);
      await this.#writeFiles();
      for (const stored of due) this.#onCovered(stored);
      store.wal.release((topicId, partition) => this.#recoveryPointOf(topicId, partition), walMark);
      this.completed++;
    } catch (error) {
      if (!(error instanceof DiskError)) throw error;
      store.onWriteFailure(error);
      throw error;
    }
  }

  /** Syncs the logs without writing a checkpoint. Rejects with DiskError. */
  async sync(logs: readonly StoredPartition[], syncsInFlight: number): Promise<void> {
    let syncsMax = syncsInFlight;
    const sync = async (stored: StoredPartition): Promise<void> => {
      try {
        if (!stored.log.closed) await this.#sync(stored);
      } catch (error) {
        // A full disk is a temporary error: the log stays due for the next checkpoint.
        stored.checkpointDue = true;
        throw error;
      }
      if (this.#store.wal.usage().share > hurryShare) syncsMax = Math.max(syncsInFlight, hurriedSyncs);
    };
    await processInParallel(logs, () => syncsMax, sync);
  }

  async #sync(stored: StoredPartition): Promise<void> {
    const { log } = stored;
    const { disk, crc32c } = this.#store.context;
    // The producer state includes batches that are not written yet; a snapshot must not.
    if (log.pendingBytes > 0) this.#store.endOfTurn();
    if (this.#store.truncator.isTruncating(stored)) return this.#syncIdentity(stored);
    stored.checkpointDue = false;
    const { active } = log;
    const mark: Mark = {
      stored,
      offset: log.writtenOffset,
      segment: active.baseOffset,
      position: active.size,
      firstTimestamp: active.firstTimestamp,
      epochs: log.epochs.starts.map(({ epoch, startOffset }) => [epoch, startOffset] as const),
      aborted: abortedChecksums(log.segments, crc32c),
      walGroup: this.#store.wal.durableGroup,
      syncedOffset: Math.min(active.baseOffset, stored.durableOffset),
    };
    const { truncations } = log;
    const cover = stored.cover.mark(this.#store.wal.durableMark);
    const snapshot = this.#snapshotProducers(stored, mark.offset);
    const lacksBatches = log.hasRemoteRecords || log.recoveryPoint < log.segments[0]!.baseOffset;
    // Other logs can rebuild a lost snapshot from their segments.
    if (snapshot >= 0 && (lacksBatches || log.remote?.isTiered === true || remembersDeleted(stored))) {
      log.namesDirty = true;
      await this.#syncFile(log, snapshotPath(log.directory, snapshot));
    }
    await this.#syncMetadata(log);
    const segments = log.segments.slice();
    for (const segment of segments) {
      if (log.closed) return;
      const hasNewIndexes = segment.sealed && segment.indexes.isDue;
      // These files may be new.
      if (segment.transactions.isDue || hasNewIndexes) log.namesDirty = true;
      await segment.sync();
      if (hasNewIndexes && !log.closed) await segment.indexes.sync();
    }
    const indexed = log.closed ? undefined : await active.indexes.syncBelow(mark.offset);
    const former = this.#points.get(stored);
    if (indexed !== undefined && (former?.indexed === undefined || former.segment !== mark.segment))
      log.namesDirty = true;
    if (log.closed) return;
    if (log.epochsDirty && log.hasFolder) {
      // Only for Kafka's tools and for moved folders: a start reads the epochs from our own checkpoint.
      const text = new TextEncoder().encode(encodeLeaderEpochs(log.epochs.starts));
      writeCheckedFile(disk, `${log.directory}/${leaderEpochCheckpointName}`, text);
      log.epochsDirty = false;
    }
    if (log.namesDirty && log.hasFolder) {
      log.namesDirty = false;
      await disk.syncDirectory(log.directory);
    }
    // After a truncation the mark may be in the middle of another batch. The next checkpoint covers the log.
    if (log.closed || log.truncations !== truncations) return;
    this.#setRecoveryPoint({ ...mark, indexed }, snapshot);
    stored.cover.synced = cover;
  }

  /** Without this, a start could not tell whose folder it is, and would ignore the log start offset of the checkpoint. */
  async #syncIdentity({ log }: StoredPartition): Promise<void> {
    if (log.metadataSynced || !log.hasFolder) return;
    await this.#syncMetadata(log);
    if (!log.closed) await this.#store.context.disk.syncDirectory(log.directory);
  }

  async #syncFile({ context }: PartitionLog, path: string): Promise<void> {
    const file = context.disk.open(path, 'create');
    try {
      await file.sync();
    } finally {
      file.close();
    }
  }

  /** Syncs partition.metadata, once for each folder. */
  async #syncMetadata(log: PartitionLog): Promise<void> {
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

  /** Registers a log with its last checkpoint. It needs a new one only if it has changed since. */
  adopt(stored: StoredPartition, point: RecoveryPoint): void {
    this.#points.set(stored, point);
    stored.snapshotOffset = stored.coveredSnapshot = point.snapshot;
    stored.recoverySegment = point.segment;
    stored.durableCompactionEnd = point.compactionEnd ?? 0;
    stored.coveredOffset = stored.syncedOffset = point.segment;
  }

  #setRecoveryPoint({ stored, aborted, syncedOffset, ...mark }: Mark, snapshot: number): void {
    const { log } = stored;
    const { offset } = mark;
    assert(offset <= log.writtenOffset, 'a checkpoint covers only written records');
    stored.snapshotOffset = snapshot;
    stored.syncedOffset = syncedOffset;
    log.recoveryPoint = offset;
    this.#points.set(stored, {
      topic: log.topic,
      partition: log.partition,
      topicId: log.topicId,
      ...mark,
      snapshot,
      logStartOffset: log.logStartOffset,
      ...(aborted.length > 0 && { aborted }),
    });
  }

  /**
   * The checkpoint is complete. Its records can be acknowledged only now: until its files were written, a start after a crash could
   * have removed them because of an earlier truncation.
   */
  #onCovered(stored: StoredPartition): void {
    const { log } = stored;
    if (stored.acksAfter === 'wal' || log.closed) return;
    const hasReturned = stored.returnsToWal && this.#returnToWal(stored);
    if (stored.returnsToWal) stored.hasMissedReturn = true;
    stored.advanceDurable(log.recoveryPoint);
    if (hasReturned) stored.listener.onProgress();
    else this.#store.askForReturn(stored);
  }

  /**
   * The entries in the write-ahead log must not begin with a gap. So the batches written since the checkpoint began are copied into
   * it from memory. Returns false if there are too many of them, or a gap between them. The next checkpoint then tries again.
   */
  #returnToWal(stored: StoredPartition): boolean {
    const { log } = stored;
    // Otherwise the records to be removed would follow their truncation in the write-ahead log.
    if (this.#store.truncator.isTruncating(stored)) return false;
    if (log.pendingBytes > 0) this.#store.endOfTurn();
    const range = { limitOffset: log.writtenOffset, maxBytes: switchBytesMax, minOneBatch: true };
    const read = readTail(log, { offset: log.recoveryPoint, ...range });
    if (read === undefined && log.recoveryPoint < log.writtenOffset) return false;
    const { parts, chunks } = read ?? nothingRead;
    try {
      if (parts.length > 0 && nextOffsetOf(parts) < log.writtenOffset) return false;
      for (const part of parts) this.#store.wal.append(stored.walClient!, part);
      stored.acksAfter = 'wal';
      this.#store.wal.commit();
      return true;
    } catch (error) {
      if (!(error instanceof WalOverflowError)) throw error;
      return false;
    } finally {
      releaseChunks(chunks);
    }
  }

  /** Writes a snapshot of the producer state at `offset`. Returns -1 when there are no producers. */
  #snapshotProducers(stored: StoredPartition, offset: Offset): number {
    const { log } = stored;
    if (log.producers.size === 0) return -1;
    // After a start, the file that the last checkpoint names may be torn, or removed by a truncation.
    if (stored.snapshotOffset === offset && hasSnapshot(log.context, offset)) return offset;
    writeSnapshot(log.context, offset, log.producers);
    // A start removes the snapshots above the last complete checkpoint, and then needs the newest other one.
    const names = fileNames(log.context);
    const covered = Math.max(...snapshotOffsets(names).filter((at) => at <= stored.coveredSnapshot));
    const former = stored.snapshotOffset;
    removeSnapshots(log.context, names, (at) => at < offset && at !== former && at !== covered);
    return offset;
  }

  async #writeFiles(): Promise<void> {
    const { disk, directory, crc32c } = this.#store.context;
    const points = [...this.kept.values()];
    const starts: CheckpointEntry[] = [];
    const ends: CheckpointEntry[] = [];
    const committed: CheckpointEntry[] = [];
    const cleaned: CheckpointEntry[] = [];
    const segments: (readonly [stored: StoredPartition, point: RecoveryPoint, compactionEnd: number])[] = [];
    for (const stored of this.#store.partitions()) {
      // A log that is being truncated may not have a point yet. Its start must be kept: the write-ahead log may release it now.
      const point = this.#points.get(stored) ?? emptyPoint(stored.log);
      const { topic, partition, logStartOffset, cleanedOffset } = stored.log;
      // A later truncation lowers both.
      const highWatermark = Math.min(stored.highWatermark, point.offset) as Offset;
      const { compactionEnd } = stored;
      points.push({ ...point, topic, logStartOffset, cleanedOffset, compactionEnd, highWatermark });
      committed.push({ topic, partition, offset: highWatermark });
      segments.push([stored, point, compactionEnd]);
      if (cleanedOffset > 0) cleaned.push({ topic, partition, offset: cleanedOffset });
      starts.push({ topic, partition, offset: logStartOffset });
      ends.push({ topic, partition, offset: toOffset(point.offset) });
    }
    for (const stored of this.#points.keys()) if (stored.log.closed) this.#points.delete(stored);
    // Our own file first: once it exists, a start ignores the others, which identify topics by name alone.
    await writeRecoveryCheckpoint(disk, `${directory}/${recoveryCheckpointName}`, points, crc32c);
    for (const [stored, { segment, snapshot }, compactionEnd] of segments) {
      stored.durableCompactionEnd = compactionEnd;
      stored.recoverySegment = segment;
      stored.coveredSnapshot = snapshot;
      stored.coveredOffset = stored.syncedOffset;
      stored.cover.onCheckpointDurable();
    }
    await writeOffsetCheckpoint(disk, `${directory}/${logStartCheckpointName}`, starts);
    await writeOffsetCheckpoint(disk, `${directory}/${recoveryPointCheckpointName}`, ends);
    await writeOffsetCheckpoint(disk, `${directory}/${highWatermarkCheckpointName}`, committed);
    if (cleaned.length > 0)
      await writeOffsetCheckpoint(disk, `${directory}/${cleanerCheckpointName}`, cleaned);
  }

  #recoveryPointOf(topicId: TopicId, partition: PartitionId): Offset | undefined {
    const stored = this.#byId(topicId, partition);
    if (stored === undefined) return undefined;
    // A truncation lowers the recovery point of the log at once, and the checkpoint only later.
    return toOffset(Math.min(this.#points.get(stored)?.offset ?? 0, stored.log.recoveryPoint));
  }

  #byId(topicId: TopicId, partition: PartitionId): StoredPartition | undefined {
    return this.#store.byTopicId(topicId, partition);
  }
}
