// Writes the batches that the logs of one disk have in memory. One turn of the event loop:
//
//   1. `LogStore` places batches in memory, and adds their logs to `dirty`.
//   2. `endOfTurn` copies the batches into the open write-ahead group and commits it. Then it writes each dirty log into the page
//      cache, with one write for each log.
//   3. Later the group is durable, and the listeners are called.
//
// Large runs are not copied in step 2. Their segments are synced after it (wal-bypass.ts).
//
// If the write of a log fails, its batches of this turn are rolled back (rollbacks.ts). Other logs are not affected.

import { DiskError, isOutOfFiles } from '../../common/port/disk.ts';
import { EarlySyncs } from './checkpoint/early-syncs.ts';
import { DirtyLogs } from './dirty-logs.ts';
import type { DiskBacklog } from './disk-backlog.ts';
import { type DiskHealth, noSpaceForRecords, noSpaceForWal } from './disk-health.ts';
import { ensureFolder, type FolderContext } from './files/folder-changes.ts';
import { Rollbacks } from './rollbacks.ts';
import type { StoredPartition, WritePath } from './stored-partition.ts';
import type { WalBypass } from './wal-bypass.ts';
import { WalOverflowError, type WriteAheadLog } from './wal/write-ahead-log.ts';

/** The parts of `LogStore` that the writer uses. */
interface WrittenStore {
  readonly context: FolderContext;
  readonly wal: WriteAheadLog;
  readonly bypass: WalBypass;
  readonly backlog: DiskBacklog;
  onActivity(): void;
  askForCheckpoint(): void;
}

export class LogWriter {
  readonly #store: WrittenStore;
  readonly #wal: WriteAheadLog;
  readonly #health: DiskHealth;
  readonly #rollbacks: Rollbacks;
  readonly #earlySyncs: EarlySyncs;
  readonly dirty: DirtyLogs = new DirtyLogs();
  durableBytes = 0;
  /** The logs of this turn whose batches would take the last space of the disk, or come too soon after a rollback. */
  readonly #refused = new Map<StoredPartition, DiskError>();
  /** The logs whose last rollback came from a lack of descriptors. Their refusals do not mean a full disk. */
  readonly #failedOpens = new WeakMap<StoredPartition, DiskError>();

  constructor(store: WrittenStore, health: DiskHealth) {
    this.#store = store;
    this.#wal = store.wal;
    this.#health = health;
    this.#rollbacks = new Rollbacks(store.wal, health);
    this.#earlySyncs = new EarlySyncs(store.backlog, health);
  }

  /** Returns false if logs still wait, because more than `newFoldersMax` of them need a folder. */
  endOfTurn(newFoldersMax: number): boolean {
    const dirty = this.dirty.take(newFoldersMax);
    const isComplete = this.dirty.size === 0;
    if (dirty.length === 0) return isComplete;
    this.#store.onActivity();
    this.#store.backlog.measure(() => this.#writeAll(dirty));
    for (const stored of dirty) {
      if (stored.path === 'wal') this.#earlySyncs.onWritten(stored.log);
      if (stored.acksAfter === 'write') stored.listener.onProgress();
      stored.listener.onWritten();
    }
    return isComplete;
  }

  /** Returns the size of the batches. */
  #writeAll(dirty: readonly StoredPartition[]): number {
    let bytes = 0;
    // All logs go into the write-ahead group first: the device then writes it while the segments are written.
    for (const stored of dirty) {
      bytes += stored.log.pendingBytes;
      stored.path = this.#logAhead(stored);
    }
    this.#wal.commit();
    for (const stored of dirty) {
      stored.dirty = false;
      this.#write(stored);
    }
    this.#store.bypass.startSyncs();
    return bytes;
  }

  /** Copies the pending batches into the write-ahead group, unless they bypass it. Returns `none` when they do not fit. */
  #logAhead(stored: StoredPartition): WritePath {
    const { acksAfter, log, walClient } = stored;
    stored.cover.noteEpoch();
    const isRollingBack = !this.#rollbacks.admitsWrite(stored);
    if (isRollingBack || !this.#health.margin.admits(log)) {
      const cause = isRollingBack ? this.#failedOpens.get(stored) : undefined;
      this.#refused.set(stored, cause ?? noSpaceForRecords(log.directory));
      return 'none';
    }
    if (acksAfter === 'checkpoint') this.durableBytes += log.pendingBytes;
    if (acksAfter !== 'wal' || this.#health.state === 'offline' || this.#health.isClosed) return 'none';
    const path = this.#store.bypass.pathOf(stored);
    if (path === 'bypass') this.durableBytes += log.pendingBytes;
    if (path !== 'wal') return path;
    if (!this.#wal.hasRoom(log.pendingBytes, log.pendingBatches)) {
      this.#wal.growAgain();
      return 'none';
    }
    if (this.#wal.needsRelease(log.pendingBytes)) this.#store.askForCheckpoint();
    this.durableBytes += log.pendingBytes;
    for (const run of log.pendingRuns()) this.#wal.append(walClient!, run);
    return 'wal';
  }

  #write(stored: StoredPartition): void {
    const { log } = stored;
    const before = log.writtenOffset;
    let triedWrite = false;
    try {
      const refusal = this.#refused.get(stored);
      if (refusal !== undefined) {
        this.#refused.delete(stored);
        throw refusal;
      }
      this.#health.requireWritable(log.directory);
      // Batches in a segment but not in the write-ahead log would leave a gap there.
      if (stored.acksAfter === 'wal' && stored.path === 'none')
        throw new WalOverflowError('too many bytes wait for the disk');
      ensureFolder(this.#store.context, log);
      triedWrite = true;
      log.write();
      if (stored.path === 'bypass') this.#store.bypass.add(stored);
      stored.checkpointDue = true;
      this.#health.onWriteSuccess();
    } catch (error) {
      if (!(error instanceof DiskError) && !(error instanceof WalOverflowError)) throw error;
      if (log.writtenOffset === before && log.logEndOffset > before) log.rollBackUnwritten();
      if (error instanceof DiskError) this.#health.onWriteFailure(error);
      else if (this.#wal.isStalled) this.#health.onWriteFailure(noSpaceForWal(this.#store.context.directory));
      if (error instanceof DiskError) stored.cover.onFailedWrite();
      if (stored.path !== 'none') this.#rollbacks.logTruncation(stored);
      else if (triedWrite) this.#rollbacks.syncSegment(stored);
      if (isOutOfFiles(error)) this.#failedOpens.set(stored, error);
      else this.#failedOpens.delete(stored);
      stored.listener.onRefused(before);
    } finally {
      log.release();
    }
  }
}
