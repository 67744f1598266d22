// Truncates the logs of followers so that a crash at any step is safe:
//
//   1. An entry in the write-ahead log becomes durable. From then on, a start completes the truncation.
//   2. The files change (`truncation.ts`), and the producers are rebuilt. Until then, no checkpoint syncs the log.
//   3. A checkpoint stores the shorter log. Until then, the log is held (`stored-partition.ts`), and the entry is not released.
//
// Records that the reason keeps are durable in `kept/kept-store.ts` before that entry is written.

import type { Offset } from '../../common/base/brand.ts';
import type { Clock } from '../../common/port/clock.ts';
import { DiskError, isOutOfFiles } from '../../common/port/disk.ts';
import { keptRanges, type RemovalReasons } from '../core/removal/reasons.ts';
import type { KeptStore } from './kept/kept-store.ts';
import { CorruptLogError } from './corrupt-log.ts';
import { noSpaceForRecords } from './disk-health.ts';
import type { FolderContext } from './files/folder-changes.ts';
import type { PartitionLog } from './partition-log.ts';
import type { ScheduledDeletions } from './scheduled-deletions.ts';
import type { StoredPartition } from './stored-partition.ts';
import {
  type LogResumption,
  rebuildProducers,
  requireRebuild,
  restartLog,
  resumeLog,
  planTruncation,
  truncateLog,
  type TruncationPlan,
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
  endHolds(): Promise<void>;
  onWriteFailure(error: DiskError): void;
  goOffline(error: Error): void;
}

/** The part of a truncation that a recovery completes. */
interface Removal {
  /** The records from this offset on are removed. */
  readonly from: Offset;
  readonly addEntries: (onDurable: () => void) => void;
  /** Returns the renamed files. */
  readonly changeFiles: () => readonly string[];
}

export class LogTruncator {
  readonly #store: TruncatedStore;
  readonly #running = new Set<Promise<void>>();

  constructor(store: TruncatedStore) {
    this.#store = store;
  }

  /**
   * Removes the records from `offset` on, because the leader's log differs there. The log then ends with the last batch before it. No
   * batches may be placed until the promise resolves. If the checkpoint has failed, the log is still held then. Rejects with DiskError
   * and CorruptLogError.
   */
  async truncate(stored: StoredPartition, offset: Offset, reason: RemovalReasons): Promise<void> {
    const store = this.#store;
    const { log } = stored;
    // No segment would remain to rebuild the producers from. The leader tells the empty log where to continue.
    if (log.isRemote(offset))
      return this.restartAt(stored, Math.min(offset, log.logStartOffset) as Offset, reason);
    store.requireWal();
    store.endOfTurn();
    if (log.closed || offset >= log.logEndOffset) return log.endEpochs();
    const plan = await planTruncation(log, offset);
    if (log.producers.isInUse) await requireRebuild(log, plan.end);
    if (log.closed || store.isClosed) return;
    const ranges = keptRanges(reason, plan.end, log.logEndOffset);
    if (ranges.length > 0) await store.kept.keep(log, ranges);
    const detaching = store.kept.detach(
      log,
      log.segments[log.segmentIndexFor(plan.end)]!.baseOffset,
      plan.end,
    );
    if (detaching !== undefined) await detaching;
    await this.#run(stored, () => this.#shorten(stored, plan));
  }

  async #shorten(stored: StoredPartition, first: TruncationPlan): Promise<void> {
    const { wal } = this.#store;
    const { log } = stored;
    const isCurrent = log.segmentChanges === first.segmentChanges;
    const plan = isCurrent ? first : await log.steps.wait(planTruncation(log, first.end));
    await this.#remove(stored, {
      from: plan.end,
      addEntries: (onDurable) => wal.truncate(stored.walClient!, plan.end, onDurable),
      changeFiles: () => truncateLog(log, plan),
    });
    // A checkpoint must not store a state that is half rebuilt.
    if (log.producers.isInUse) await this.#finish(log, () => log.steps.wait(this.#rebuildProducers(log)));
  }

  async #rebuildProducers(log: PartitionLog): Promise<void> {
    const { producers } = log;
    const { evictedUpTo } = producers;
    const removesReset = (producers.reset?.markerOffset ?? -1) >= log.logEndOffset;
    // The others have expired, unless a reset marker had removed them.
    if (!removesReset) producers.retainsOnly = producers.known(log.logEndOffset);
    try {
      await rebuildProducers(log, this.#store.context.budget);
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
    if (stored.isHeld && !log.hasFolder) await store.endHolds();
    if (log.closed || store.isClosed) return;
    if (stored.isHeld && !log.hasFolder) throw noSpaceForRecords(log.directory);
    // Without a folder, a start would not know the offset.
    try {
      log.folder.ensure(store.context);
    } catch (error) {
      if (error instanceof DiskError && !log.closed) store.onWriteFailure(error);
      throw error;
    }
    await this.#run(stored, async () => {
      await this.#remove(stored, {
        from: 0 as Offset,
        // If only the first entry is durable, the log is empty and continues at 0.
        addEntries: (onDurable) => {
          store.wal.truncate(stored.walClient!, 0 as Offset);
          store.wal.startOffset(stored.walClient!, offset, onDurable);
        },
        changeFiles: () => restartLog(log, offset),
      });
      stored.advanceDurable(offset);
      if (resumption === undefined) return;
      await this.#finish(log, () => resumeLog(log, resumption));
      stored.skipOffsets();
      try {
        for (const marker of resumption.markers ?? [])
          log.pending.adopt(marker, undefined, store.context.clock.wall());
        log.pending.write();
      } catch (error) {
        // No checkpoint may store the log without them.
        if (error instanceof DiskError) store.goOffline(error);
        throw error;
      } finally {
        log.pending.release();
      }
    });
  }

  /** Resolves when the truncations that are running now have ended. Never rejects. */
  async untilEnded(): Promise<void> {
    await Promise.all(this.#running);
  }

  /** Runs `work` as a step of the log, and then waits for the checkpoint that ends its hold. */
  async #run(stored: StoredPartition, work: () => Promise<void>): Promise<void> {
    const store = this.#store;
    // A stop waits only for the truncations that have begun, and its checkpoint would skip this log.
    if (store.isClosed) return;
    const { steps } = stored.log;
    const { promise: ended, resolve: onEnd } = Promise.withResolvers<void>();
    this.#running.add(ended);
    try {
      await steps.truncate(async () => {
        // A sync that ends later would report the offsets of removed records as durable.
        const syncing = store.bypass.untilEnded(stored);
        if (syncing !== undefined) await steps.wait(syncing);
        if (!store.isClosed) await work();
      });
    } finally {
      this.#running.delete(ended);
      onEnd();
      if (stored.isHeld) await store.endHolds();
    }
  }

  /**
   * The entries are durable before a file changes. Otherwise records below the recovery point would seem to be lost.
   *
   * A recovery completes a truncation that has its entry. If the log went on without being shortened, that recovery would remove later
   * records too, or apply a later log start offset to other records. So after a failure, the disk takes no more writes until then.
   */
  async #remove(stored: StoredPartition, { from, addEntries, changeFiles }: Removal): Promise<void> {
    const store = this.#store;
    const { log } = stored;
    store.requireWal();
    // No checkpoint covers the log while its entry waits. So its older entries could keep a full write-ahead log from ever making room.
    if ((log.recoveryPoint < from || stored.walMark < Infinity) && !store.wal.hasPlaceForEntry) {
      store.askForCheckpoint();
      throw new DiskError('no-space', log.directory, 'the write-ahead log is full until the next checkpoint');
    }
    stored.hold(store.wal.mark());
    try {
      await log.steps.wait(store.untilLogged(addEntries));
      store.deletions.addFiles(changeFiles(), store.context.clock.wall() + log.config.fileDeleteDelayMs);
    } catch (error) {
      if (error instanceof DiskError && !log.closed) store.goOffline(error);
      throw error;
    } finally {
      stored.onTruncated(from);
    }
    stored.listener.onRefused(from);
  }

  /** Runs the work that follows the removal. After a failure, the state of the producers may be incomplete. */
  async #finish(log: PartitionLog, work: () => Promise<void> | void): Promise<void> {
    try {
      await work();
    } catch (error) {
      if (log.closed) throw error;
      if (isOutOfFiles(error) || error instanceof CorruptLogError) this.#store.goOffline(error);
      else if (error instanceof DiskError) this.#store.onWriteFailure(error);
      throw error;
    }
  }
}
