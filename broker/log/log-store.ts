// All partition logs of one disk, and the write-ahead log that they share. One turn of the event loop:
//
//   1. Place batches in memory: `append` or `adopt`.
//   2. `endOfTurn` copies them into the open write-ahead group and commits it. Then it writes each dirty log into the page cache,
//      with one write for each log.
//   3. Later the group is durable, and the listeners are called.
//
// If a write fails because the disk is full, only those batches fail. The next turn tries again, so the disk recovers once it has
// space. Any other failed write, and every failed sync, takes the disk offline until a restart: after a failed sync, a later
// successful one proves nothing.
//
// Only `drop` removes folders, after the deletion of that topic id was committed.

import { assert } from '../../common/base/assert.ts';
import type { LeaderEpoch, Offset, PartitionId, TopicId } from '../../common/base/brand.ts';
import type { Chunk } from '../../common/base/chunk.ts';
import type { Crc32c } from '../../common/port/checksum.ts';
import type { Clock } from '../../common/port/clock.ts';
import { DiskError } from '../../common/port/disk.ts';
import { DirtyLogs } from './dirty-logs.ts';
import type { FilePool } from './segment/file-pool.ts';
import { ensureFolder, type FolderContext, markAsDeleted, setAside } from './files/folder-changes.ts';
import type { LogConfig } from './log-config.ts';
import { LogTruncator } from './log-truncator.ts';
import { partitionFolderName } from './files/partition-folder.ts';
import { PartitionLog, type PartitionLogState, type PlacedBatch } from './partition-log.ts';
import { ScheduledDeletions } from './scheduled-deletions.ts';
import { StoredPartition } from './stored-partition.ts';
import type { TailCache } from './read/tail-cache.ts';
import { WalOverflowError, type WriteAheadLog } from './wal/write-ahead-log.ts';

export interface LogStoreContext extends FolderContext {
  readonly files: FilePool;
  readonly tail: TailCache;
  readonly crc32c: Crc32c;
  readonly clock: Clock;
}

/** `full`: appends are rejected until the disk has space. `offline`: no writes until a restart. */
export type DiskState = 'online' | 'full' | 'offline';

export interface PartitionIdentity {
  readonly topic: string;
  readonly topicId: TopicId;
  readonly partition: number;
}

/** File that tests if a full disk has space again, and its size. */
const spaceTestName = '.space';
const spaceTestBytes = 4 << 20;

const noSpaceForWal = (directory: string): DiskError =>
  new DiskError('no-space', directory, 'ENOSPC: no space left on device for another write-ahead file');

const stopping = (directory: string): DiskError => new DiskError('io', directory, 'the broker stops');

export class LogStore {
  readonly context: LogStoreContext;
  readonly wal: WriteAheadLog;
  readonly #partitions = new Map<string, StoredPartition>();
  readonly #byTopicId = new Map<string, StoredPartition>();
  readonly #dirty = new DirtyLogs();
  /** Total bytes written to segments of partitions with `flush.mode=durable`. */
  durableBytes = 0;
  /** Requests a checkpoint soon, however little was written, because an operation waits for it. */
  checkpointAsked = false;
  #state: DiskState = 'online';
  readonly #offlineWaiters = new Set<() => void>();
  #isClosed = false;
  readonly truncator: LogTruncator = new LogTruncator(this);
  readonly deletions: ScheduledDeletions;
  /** Why the state last changed. */
  stateReason = '';
  /** Called when the disk goes offline, becomes full or has space again. */
  onStateChange: () => void = () => {};
  /** Called when a checkpoint may become due: after writes, and when an operation asks for one. */
  onActivity: () => void = () => {};

  constructor(context: LogStoreContext, wal: WriteAheadLog) {
    this.context = context;
    this.wal = wal;
    this.deletions = new ScheduledDeletions(context.disk);
  }

  get state(): DiskState {
    return this.#state;
  }

  get isClosed(): boolean {
    return this.#isClosed;
  }

  partitions(): IterableIterator<StoredPartition> {
    return this.#partitions.values();
  }

  byTopicId(topicId: TopicId, partition: number): StoredPartition | undefined {
    return this.#byTopicId.get(`${topicId}/${partition}`);
  }

  get(topic: string, partition: number): StoredPartition | undefined {
    return this.#partitions.get(partitionFolderName(topic, partition));
  }

  /** Adds a new partition, or one that was loaded from its folder. */
  add(identity: PartitionIdentity, config: LogConfig, state?: PartitionLogState): StoredPartition {
    const { topic, topicId, partition } = identity;
    const name = partitionFolderName(topic, partition);
    assert(!this.#partitions.has(name), 'a partition was added twice');
    const { disk, files, crc32c, tail } = this.context;
    const directory = `${this.context.directory}/${name}`;
    const log = new PartitionLog(
      {
        topic,
        topicId,
        partition,
        directory,
        config,
        context: { disk, files, crc32c, directory },
        crc32c,
        tail,
      },
      state,
    );
    const stored = new StoredPartition(log, config.flushMode === 'durable');
    stored.walClient = this.wal.client(topicId, partition as PartitionId, (offset) =>
      stored.advanceDurable(offset),
    );
    this.#partitions.set(name, stored);
    this.#byTopicId.set(`${topicId}/${partition}`, stored);
    return stored;
  }

  /** The first write to a log creates its folder, which is slow. Beyond `newFoldersMax`, such logs wait: the result is then false. */
  endOfTurn(newFoldersMax: number = Infinity): boolean {
    const dirty = this.#dirty.take(newFoldersMax);
    const isComplete = this.#dirty.size === 0;
    if (dirty.length === 0) return isComplete;
    this.onActivity();
    // All logs go into the write-ahead group first: the device then writes it while the segments are written.
    for (const stored of dirty) stored.logged = this.#logAhead(stored);
    this.wal.commit();
    for (const stored of dirty) {
      stored.dirty = false;
      this.#write(stored);
    }
    for (const stored of dirty) {
      if (stored.acksAfter === 'write') stored.listener.onProgress();
      stored.listener.onWritten();
    }
    return isComplete;
  }

  /** Copies the pending batches into the write-ahead group. Returns false when they do not fit. */
  #logAhead({ acksAfter, log, walClient }: StoredPartition): boolean {
    if (acksAfter === 'checkpoint') this.durableBytes += log.pendingBytes;
    if (acksAfter !== 'wal' || this.#state === 'offline' || this.#isClosed) return false;
    if (!this.wal.hasRoom(log.pendingBytes, log.pendingBatches)) {
      this.wal.growAgain();
      return false;
    }
    if (this.wal.needsRelease(log.pendingBytes)) this.askForCheckpoint();
    this.durableBytes += log.pendingBytes;
    for (const run of log.pendingRuns()) this.wal.append(walClient!, run);
    return true;
  }

  #write(stored: StoredPartition): void {
    const { log } = stored;
    const before = log.writtenOffset;
    try {
      if (this.#state === 'offline') throw new DiskError('io', log.directory, 'the disk is offline');
      if (this.#isClosed) throw stopping(log.directory);
      // Batches in a segment but not in the write-ahead log would leave a gap there.
      if (stored.acksAfter === 'wal' && !stored.logged)
        throw new WalOverflowError('too many bytes wait for the disk');
      ensureFolder(this.context, log);
      log.write();
      stored.checkpointDue = true;
      if (this.#state === 'full' && this.#hasSpace()) this.#setState('online', 'writes succeed again');
    } catch (error) {
      if (!(error instanceof DiskError) && !(error instanceof WalOverflowError)) throw error;
      if (log.writtenOffset === before && log.logEndOffset > before) log.rollBackUnwritten();
      if (error instanceof DiskError) this.onWriteFailure(error);
      else if (this.wal.isStalled) this.onWriteFailure(noSpaceForWal(this.context.directory));
      if (stored.logged) this.#truncateLogged(stored, before);
      stored.listener.onRefused(before);
    } finally {
      log.release();
    }
  }

  /** A write that succeeds proves little: on a full disk, small ones still fit into the last block of their file. */
  #hasSpace(): boolean {
    if (this.wal.isStalled) return false;
    try {
      const { freeBytes, totalBytes } = this.context.disk.space(this.context.directory);
      return freeBytes >= Math.min(spaceTestBytes, totalBytes / 16);
    } catch (error) {
      if (!(error instanceof DiskError)) throw error;
      return false;
    }
  }

  /**
   * The write to the segment failed, but the batches are in the write-ahead group. They are truncated there, so that they are
   * neither acknowledged nor replayed.
   */
  #truncateLogged(stored: StoredPartition, end: Offset): void {
    if (this.#state === 'offline') return;
    this.wal.truncate(stored.walClient!, end);
    this.wal.commit();
  }

  /** Changes the disk state after a failed write: `full` or `offline`. */
  onWriteFailure(error: DiskError): void {
    if (error.code === 'no-space') this.#setState('full', error.message);
    else this.goOffline(error);
  }

  /** Stops all writes to this disk until a restart. */
  goOffline(error: Error): void {
    if (this.#state === 'offline') return;
    this.#setState('offline', error.message);
    for (const rejectOffline of this.#offlineWaiters) rejectOffline();
    this.#offlineWaiters.clear();
    for (const stored of this.#partitions.values()) stored.listener.onOffline();
  }

  /**
   * Tests if a full disk has space again. A broker that leads no partitions might otherwise never write, and so never notice it. Never
   * rejects.
   */
  async findSpace(): Promise<void> {
    const { disk, directory } = this.context;
    const path = `${directory}/${spaceTestName}`;
    try {
      (await disk.preallocate(path, spaceTestBytes)).close();
      disk.remove(path);
    } catch (error) {
      if (!(error instanceof DiskError)) throw error;
      return this.onWriteFailure(error);
    }
    if (this.wal.isStalled) this.wal.growAgain();
    else this.#setState('online', 'there is space again');
  }

  #setState(state: DiskState, reason: string): void {
    if (this.#state === state || this.#state === 'offline') return;
    this.#state = state;
    this.context.logger[state === 'online' ? 'info' : 'error']('disk state changed', {
      directory: this.context.directory,
      state,
      reason,
    });
    this.stateReason = reason;
    this.onStateChange();
  }

  /** Rejects all further changes. Resolves when the write-ahead log is closed and all truncations have ended. */
  async close(): Promise<void> {
    this.endOfTurn();
    this.#isClosed = true;
    await this.wal.close();
    // These entries found no space. Their logs may be half changed, so the next start must recover.
    if (this.#offlineWaiters.size > 0) this.goOffline(noSpaceForWal(this.context.directory));
    await this.truncator.untilEnded();
  }

  /** Throws DiskError if the write-ahead log takes no entries. */
  requireWal(): void {
    if (this.#isClosed) throw stopping(this.context.directory);
    if (this.wal.isStalled) throw noSpaceForWal(this.context.directory);
  }

  /** Places a validated batch in memory. The caller has already checked the producer. */
  append(
    stored: StoredPartition,
    bytes: Uint8Array,
    owner: Chunk | undefined,
    epoch: LeaderEpoch,
  ): PlacedBatch {
    const placed = stored.log.append(bytes, owner, epoch, this.context.clock.wall());
    this.#dirty.add(stored);
    return placed;
  }

  /** Places a copy of the leader's batches in memory, with their offsets and leader epochs. */
  adopt(stored: StoredPartition, bytes: Uint8Array, owner: Chunk | undefined): void {
    const hasGap = stored.log.adopt(bytes, owner, this.context.clock.wall());
    this.#dirty.add(stored);
    if (!hasGap) return;
    stored.skipOffsets();
    this.askForReturn(stored);
  }

  /**
   * Call this before `adopt` copies many old records. The log then does not use the write-ahead log, and its records can be
   * acknowledged after the next checkpoint.
   */
  beginCopy(stored: StoredPartition): void {
    stored.setCopying(true);
  }

  /**
   * Ends the copy. The log returns to the write-ahead log at one of the next checkpoints; `acksAfter` is 'checkpoint' until then. A
   * checkpoint cannot do that if too many bytes or a gap have followed since it began.
   */
  endCopy(stored: StoredPartition): void {
    stored.setCopying(false);
    this.askForReturn(stored);
  }

  /** Applies the changed configuration of the topic. */
  configure(stored: StoredPartition, config: LogConfig): void {
    stored.configure(config);
    this.askForReturn(stored);
  }

  /** Only a checkpoint can bring a log back to the write-ahead log. */
  askForReturn(stored: StoredPartition): void {
    if (!stored.returnsToWal) return;
    // The checkpoint will read the batches that arrive while it runs.
    this.context.tail.raiseLimit();
    stored.checkpointDue = true;
    this.askForCheckpoint();
  }

  askForCheckpoint(): void {
    this.checkpointAsked = true;
    this.onActivity();
  }

  /** Advances the log start offset. Resolves once it is durable, even if another call has advanced it. Rejects with DiskError. */
  async deleteRecordsBefore(stored: StoredPartition, offset: Offset): Promise<void> {
    const { log } = stored;
    if (offset > log.logStartOffset) {
      this.requireWal();
      log.advanceStart(offset);
      stored.checkpointDue = true;
      stored.startLogged = this.untilLogged((onDurable) =>
        this.wal.startOffset(stored.walClient!, offset, onDurable),
      );
    }
    await stored.startLogged;
    stored.listener.onStartMoved();
  }

  /** Adds an entry to the write-ahead log and resolves once it is durable. Rejects with DiskError. */
  untilLogged(add: (onDurable: () => void) => void): Promise<void> {
    return new Promise<void>((resolve, reject) => {
      // The write-ahead log does not call back when the disk fails.
      const rejectOffline = (): void =>
        reject(new DiskError('io', this.context.directory, 'the disk is offline'));
      if (this.#state === 'offline') return rejectOffline();
      if (this.#isClosed) return reject(stopping(this.context.directory));
      this.#offlineWaiters.add(rejectOffline);
      add(() => {
        this.#offlineWaiters.delete(rejectOffline);
        resolve();
      });
      this.wal.commit();
    });
  }

  /**
   * Handles a partition that was deleted or has left this broker: its folder is renamed now and removed after a delay. It may return
   * with the same topic id after `onDurable`. With `keepsFolder`, the folder stays as a stray.
   */
  drop(stored: StoredPartition, onDurable?: () => void, keepsFolder = false): void {
    // The next start compares the folders with the metadata.
    if (this.#isClosed) return;
    const { log } = stored;
    this.takeOutOfService(stored);
    if (stored.dirty) {
      this.#dirty.remove(stored);
      log.release();
    }
    log.tail.clear();
    if (this.#state !== 'offline') {
      this.wal.drop(stored.walClient!, onDurable);
      this.wal.commit();
    }
    for (const segment of log.segments) segment.leave();
    if (log.hasFolder) this.#giveUpFolder(log, keepsFolder);
  }

  /** Records that this broker does not have the partition any more. Resolves once that is durable. Rejects with DiskError. */
  forget(topicId: TopicId, partition: number): Promise<void> {
    const client = this.wal.client(topicId, partition as PartitionId, () => undefined);
    return this.untilLogged((onDurable) => this.wal.drop(client, onDurable));
  }

  #giveUpFolder(log: PartitionLog, isKept: boolean): void {
    try {
      if (isKept) return setAside(this.context, log);
      const path = markAsDeleted(this.context, log);
      this.deletions.addFolders([path], this.context.clock.wall() + log.config.fileDeleteDelayMs);
    } catch (error) {
      // The deletion is committed: the next start finds the orphaned folder and deletes it.
      if (!(error instanceof DiskError)) throw error;
      this.onWriteFailure(error);
    }
  }

  /** Removes a partition from service and leaves its files unchanged. */
  takeOutOfService(stored: StoredPartition): void {
    const { log } = stored;
    this.#partitions.delete(log.name);
    this.#byTopicId.delete(`${log.topicId}/${log.partition}`);
    log.closed = true;
  }
}
