// Truncates the logs of followers so that a crash at any step is safe. An entry in the write-ahead log must be durable first, and only
// then do the files change (`truncation.ts`). Until the truncation ends, no checkpoint covers the log or releases that entry.
//
// Records that the reason keeps are durable in `kept/kept-store.ts` before that entry is written.

import { assert } from '../../common/base/assert.ts';
import type { Offset } from '../../common/base/brand.ts';
import type { Clock } from '../../common/port/clock.ts';
import { DiskError, isOutOfFiles } from '../../common/port/disk.ts';
import { keptRanges, type RemovalReasons } from '../core/removal/reasons.ts';
import type { KeptStore } from './kept/kept-store.ts';
import { CorruptLogError } from './corrupt-log.ts';
import { ensureFolder, type FolderContext } from './files/folder-changes.ts';
import type { ScheduledDeletions } from './scheduled-deletions.ts';
import type { StoredPartition } from './stored-partition.ts';
import {
  type LogResumption,
  rebuildProducers,
  restartLog,
  resumeLog,
  planTruncation,
  truncateLog,
} from './truncation.ts';
import type { WalBypass } from './wal-bypass.ts';
import type { WriteAheadLog } from './wal/write-ahead-log.ts';
import type { WorkBudget } from '../../common/port/turn-budget.ts';

/** The parts of `LogStore` that a truncation uses. */
interface TruncatedStore {
  readonly context: FolderContext & { readonly clock: Clock; readonly budget: WorkBudget };
  readonly wal: WriteAheadLog;
  readonly deletions: ScheduledDeletions;
  readonly kept: KeptStore;
  readonly bypass: WalBypass;
  readonly isClosed: boolean;
  endOfTurn(): void;
  requireWal(): void;
  untilLogged(add: (onDurable: () => void) => void): Promise<void>;
  askForCheckpoint(): void;
  askForReturn(stored: StoredPartition): void;
  onWriteFailure(error: DiskError): void;
  goOffline(error: Error): void;
}

interface Truncation {
  /** The `mark` of the write-ahead log before the truncation entry. */
  readonly mark: number;
  readonly ended: Promise<void>;
  /** The log has been shortened. */
  isApplied: boolean;
}

export class LogTruncator {
  readonly #store: TruncatedStore;
  readonly #running = new Map<StoredPartition, Truncation>();

  constructor(store: TruncatedStore) {
    this.#store = store;
  }

  /**
   * Removes the records from `offset` on, because the leader's log differs there. The log then ends with the last batch before it. No
   * batches may be placed until the promise resolves. Rejects with DiskError and CorruptLogError.
   */
  async truncate(stored: StoredPartition, offset: Offset, reason: RemovalReasons): Promise<void> {
    const store = this.#store;
    const { log } = stored;
    // No segment would remain to rebuild the producers from. The leader tells the empty log where to continue.
    if (log.isRemote(offset))
      return this.restartAt(stored, Math.min(offset, log.logStartOffset) as Offset, reason);
    store.requireWal();
    store.endOfTurn();
    const { end, place } = await planTruncation(log, offset);
    if (log.closed || store.isClosed) return;
    if (end >= log.logEndOffset) return log.endEpochs();
    const ranges = keptRanges(reason, end, log.logEndOffset);
    if (ranges.length > 0) await store.kept.keep(log, ranges);
    const detaching = store.kept.detach(log, log.segments[log.segmentIndexFor(end)]!.baseOffset, end);
    if (detaching !== undefined) await detaching;
    if (log.closed || store.isClosed) return;
    await this.#run(stored, async () => {
      // The entry must be durable before the file is truncated. Otherwise records below the recovery point would seem to be lost.
      await store.untilLogged((onDurable) => store.wal.truncate(stored.walClient!, end, onDurable));
      await truncateLog(
        log,
        end,
        (files) => {
          const { logEndOffset } = log;
          stored.durableOffset = Math.min(stored.durableOffset, logEndOffset) as Offset;
          this.#onRemoved(stored, logEndOffset, files);
        },
        place,
      );
      // A checkpoint must not store a state that is half rebuilt.
      if (log.producers.isInUse && !log.closed) await this.#rebuildProducers(stored);
      // A recovery trusts all snapshots up to the log start, so a removed one must not return after the start has moved.
      if (!log.closed) await store.context.disk.syncDirectory(log.directory);
    });
  }

  async #rebuildProducers({ log, hadNoProducers }: StoredPartition): Promise<void> {
    const { producers } = log;
    const { evictedUpTo } = producers;
    const removesReset = (producers.reset?.markerOffset ?? -1) >= log.logEndOffset;
    // The others have expired, unless a reset marker had removed them.
    if (!removesReset) producers.retainsOnly = producers.known(log.logEndOffset);
    try {
      await rebuildProducers(log, hadNoProducers ? log.recoveryPoint : undefined, this.#store.context.budget);
    } finally {
      producers.retainsOnly = undefined;
    }
    if (!removesReset && evictedUpTo >= 0) producers.noteEviction(evictedUpTo);
  }

  /**
   * Removes all records, because the leader no longer has them. The log continues, empty, at `offset`, the start of the leader's log.
   * With `resumption`, it continues later. Until a checkpoint has stored that, a start after a crash finds the empty log.
   * No batches may be placed until the promise resolves. Rejects with DiskError.
   */
  async restartAt(
    stored: StoredPartition,
    offset: Offset,
    reason: RemovalReasons,
    resumption?: LogResumption,
  ): Promise<void> {
    const store = this.#store;
    const { log } = stored;
    store.requireWal();
    store.endOfTurn();
    const ranges = keptRanges(reason, log.localStartOffset, log.logEndOffset);
    if (ranges.length > 0) await store.kept.keep(log, ranges);
    if (ranges.length > 0 && (log.closed || store.isClosed)) return;
    // Without a folder, a start would not know the offset.
    try {
      ensureFolder(store.context, log);
    } catch (error) {
      if (error instanceof DiskError && !log.closed) store.onWriteFailure(error);
      throw error;
    }
    await this.#run(stored, async () => {
      // If only the first entry is durable, the log is empty and continues at 0.
      await store.untilLogged((onDurable) => {
        store.wal.truncate(stored.walClient!, 0 as Offset);
        store.wal.startOffset(stored.walClient!, offset, onDurable);
      });
      if (log.closed) return;
      const files = restartLog(log, offset);
      stored.hadNoProducers = false;
      stored.durableOffset = offset;
      this.#onRemoved(stored, 0 as Offset, files);
      if (resumption === undefined) return;
      resumeLog(log, resumption);
      stored.skipOffsets();
      store.askForReturn(stored);
    });
  }

  isTruncating(stored: StoredPartition): boolean {
    return this.#running.has(stored);
  }

  /** The `mark` of the write-ahead log for a checkpoint that begins now. It does not cover logs that are being truncated. */
  checkpointMark(): number {
    return Math.min(this.#store.wal.mark(), ...Array.from(this.#running.values(), ({ mark }) => mark));
  }

  /** Resolves when the truncations that are running now have ended. Never rejects. */
  async untilEnded(): Promise<void> {
    await Promise.all(Array.from(this.#running.values(), ({ ended }) => ended));
  }

  /** Checkpoints do not cover `stored` until `work` ends. */
  async #run(stored: StoredPartition, work: () => Promise<void>): Promise<void> {
    assert(!this.#running.has(stored), 'a log has one truncation at a time');
    const { promise: ended, resolve: onEnd } = Promise.withResolvers<void>();
    const truncation = { mark: this.#store.wal.mark(), ended, isApplied: false };
    this.#running.set(stored, truncation);
    try {
      // A sync that ends later would report the offsets of removed records as durable.
      const syncing = this.#store.bypass.untilEnded(stored);
      if (syncing !== undefined) {
        await syncing;
        if (stored.log.closed || this.#store.isClosed) return;
      }
      await work();
    } catch (error) {
      // The files of a dropped partition are gone.
      if (!stored.log.closed) this.#onFailure(stored, truncation, error);
      throw error;
    } finally {
      // A failure may have come after the log was shortened.
      stored.durableOffset = Math.min(stored.durableOffset, stored.log.logEndOffset) as Offset;
      this.#running.delete(stored);
      onEnd();
    }
  }

  /**
   * A recovery completes a truncation that has its entry. If the log went on without being shortened, that recovery would remove later
   * records too, or apply a later log start offset to other records. So the disk takes no more writes until then.
   */
  #onFailure({ log }: StoredPartition, { isApplied }: Truncation, error: unknown): void {
    const store = this.#store;
    if (!(error instanceof DiskError || error instanceof CorruptLogError)) return;
    // A file that was not read leaves the state of the producers incomplete.
    if (!isApplied || isOutOfFiles(error)) store.goOffline(error);
    else if (error instanceof DiskError) store.onWriteFailure(error);
    // The state of the producers is incomplete, so the replica must be copied again.
    else log.quarantine(error);
  }

  /** The records at and after `from` are gone. `files` are their renamed segments. */
  #onRemoved(stored: StoredPartition, from: Offset, files: readonly string[]): void {
    const { context, deletions } = this.#store;
    this.#running.get(stored)!.isApplied = true;
    if (from <= stored.log.logStartOffset) stored.compactionEnd = 0;
    stored.syncedOffset = Math.min(stored.syncedOffset, from);
    stored.coveredOffset = Math.min(stored.coveredOffset, from);
    stored.coveredEnd = Math.min(stored.coveredEnd, from);
    stored.coveredWithoutProducers = Math.min(stored.coveredWithoutProducers, from);
    stored.idleTimesStoredAt = undefined;
    deletions.addFiles(files, context.clock.wall() + stored.log.config.fileDeleteDelayMs);
    // Until the next checkpoint, a start after a crash scans the whole segment with the log end.
    stored.checkpointDue = true;
    this.#store.askForCheckpoint();
    stored.listener.onRefused(from);
  }
}
