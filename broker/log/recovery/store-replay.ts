// Replays the write-ahead log onto the logs that recovery has scanned. The entries of a partition are applied in order:
//
//   append        Below the log's end: compared. At it: appended. Above it: durable records are missing, so the partition is damaged.
//   start-offset  Advances the log start offset.
//   truncate      Recovery has already truncated the log (logged-changes.ts). The batches that it has removed are skipped.
//   drop          The same. If the cluster no longer has the partition, its directory is removed.
//   synced        Recovery has already checked the log up to this offset.
//
// Appends of deleted records only change the state of their producers. All entries of partitions that the cluster no longer has are skipped.

import type { Offset } from '../../../common/base/brand.ts';
import {
  batchBaseOffset,
  batchBytes,
  batchLastOffset,
  batchLeaderEpoch,
  firstHole,
} from '../../../common/protocol/record-batch.ts';
import { isCompacted } from '../log-config.ts';
import type { LogStore } from '../log-store.ts';
import type { PartitionLog } from '../partition-log.ts';
import type { StoredPartition } from '../stored-partition.ts';
import type { RecoveryPoint } from '../files/recovery-checkpoint.ts';
import type { WalAppendEntry, WalEntry } from '../wal/wal-format.ts';
import { DeletedProducers } from './deleted-producers.ts';
import type { LoggedChanges } from './logged-changes.ts';
import type { OlderEntries } from './older-wal.ts';
import type { OpenedPartition } from './partition-recovery.ts';

/** A log during its recovery. */
export interface ReplayTarget {
  readonly stored: StoredPartition;
  /** The part of the last checkpoint that is still valid. */
  readonly point?: RecoveryPoint | undefined;
  readonly changes: Readonly<LoggedChanges>;
  readonly older: OlderEntries | undefined;
  deleted?: DeletedProducers | undefined;
  /** An offset after the checkpoint has no record. */
  hasHole?: boolean;
  /** If it is defined, the replay compares the scanned batches with its own. It has `OpenedPartition.lastGap`, or -1. */
  readonly comparedGap?: number | undefined;
  /** Defined once the replay has found a gap or a difference. The log then gets no more batches. */
  gap?: Shortfall | undefined;
}

/** The log ends too early, or has a wrong batch. Records below `end` were durable. */
export interface Shortfall {
  readonly reason: string;
  readonly end: number;
}

export function beginReplay(
  store: LogStore,
  stored: StoredPartition,
  opened: OpenedPartition,
  entries: Pick<ReplayTarget, 'changes' | 'older'>,
): ReplayTarget {
  const { point, deleted, hasHole } = opened;
  stored.raiseCompactionEnd(point?.compactionEnd ?? 0);
  stored.setUnprovenEnd(point?.unprovenEnd ?? stored.log.logEndOffset);
  stored.setHighWatermark((point?.highWatermark ?? 0) as Offset);
  const { needsMark } = stored.log.active.indexes;
  if (opened.changed || needsMark) stored.log.checkpoints.request();
  if (needsMark) store.checkpointAsked = true;
  store.deletions.addFiles(opened.removedFiles, 0);
  if (opened.truncatedBytes > 0)
    store.context.logger.warn('log tail truncated', {
      partition: stored.log.name,
      bytes: opened.truncatedBytes,
      logEndOffset: stored.log.logEndOffset,
    });
  return { stored, point, deleted, hasHole, ...entries };
}

/** Ends the recovery of a log. It is damaged if the result is defined. Rejects with DiskError. */
export async function endReplay(target: ReplayTarget, lacksPoints: boolean): Promise<Shortfall | undefined> {
  const { stored, point, changes, deleted, hasHole, gap } = target;
  const { log } = stored;
  const end = Math.max(point?.offset ?? 0, changes.syncedOffset, gap?.end ?? 0);
  if (log.logEndOffset < end || gap !== undefined) {
    const reason =
      gap?.reason ?? `it ends at ${log.logEndOffset}, but records up to offset ${end} were durable`;
    return { reason, end };
  }
  if (point !== undefined) log.checkpoints.adopt(point);
  if (deleted?.isNeededBy(log) === true) await deleted.restore(log);
  // A log may be compacted up to its end if no checkpoint knows better, or if it has copied compacted records since.
  const isUnknown = point === undefined ? lacksPoints : point.compactionEnd === undefined;
  if ((isUnknown || hasHole === true) && isCompacted(log.config)) stored.raiseCompactionEnd(log.logEndOffset);
  stored.raiseExpiredEnd(stored.compactionEnd);
  stored.advanceDurable(log.writtenOffset);
  return undefined;
}

/** No checksum covers the base offset and the leader epoch of a batch, so the scan may have accepted damage there. */
function differs(
  { stored: { log }, point, comparedGap }: ReplayTarget,
  bytes: Uint8Array,
  at: number,
): boolean {
  const baseOffset = batchBaseOffset(bytes, at) as Offset;
  const lastOffset = batchLastOffset(bytes, at) as Offset;
  if (comparedGap === undefined || baseOffset < (point?.offset ?? 0) || lastOffset < log.logStartOffset)
    return false;
  return (
    baseOffset === comparedGap || log.epochs.epochFor(lastOffset) !== Math.max(0, batchLeaderEpoch(bytes, at))
  );
}

/** Pending bytes that trigger a flush. Limits the memory of a replay, and the work that a kill undoes. */
const flushBytes = 1 << 20;
/** The same for all logs together. Thousands of them would otherwise hold the whole write-ahead log in memory. */
const allFlushBytes = 8 << 20;

export class StoreReplay {
  readonly #store: LogStore;
  readonly #touched = new Set<PartitionLog>();
  #bytesSinceFlush = 0;
  entries = 0;
  appended = 0;

  constructor(store: LogStore) {
    this.#store = store;
  }

  /** `find` returns undefined if the entry concerns no log. Rejects with DiskError. */
  async run(
    find: (entry: WalEntry) => ReplayTarget | undefined,
    entries: AsyncIterable<WalEntry> = this.#store.wal.history.entries(),
  ): Promise<void> {
    const { budget } = this.#store.context;
    for await (const entry of entries) {
      if (budget.isSpent()) await budget.nextSlice();
      this.entries++;
      const target = find(entry);
      if (target !== undefined) this.#apply(target, entry);
      if (this.#bytesSinceFlush > allFlushBytes) await this.#flushAll();
    }
    await this.#flushAll();
  }

  async #flushAll(): Promise<void> {
    const { budget } = this.#store.context;
    for (const log of this.#touched) {
      if (budget.isSpent()) await budget.nextSlice();
      this.#flush(log);
    }
    this.#touched.clear();
    this.#bytesSinceFlush = 0;
  }

  #flush(log: PartitionLog): void {
    if (log.pending.bytes === 0) return;
    log.folder.ensure(this.#store.context);
    try {
      log.pending.write();
    } finally {
      log.pending.release();
    }
  }

  #apply(target: ReplayTarget, entry: WalEntry): void {
    const { stored, changes, older, gap } = target;
    const { log } = stored;
    const limit = older?.limitOf(entry) ?? changes.truncatedTo;
    if (entry.kind === 'start-offset' && gap === undefined)
      this.#advanceStart(log, Math.min(entry.offset, changes.startOffset) as Offset);
    if (entry.kind !== 'append' || entry.group <= changes.outdatedGroup) return;
    target.gap ??= this.#append(target, entry, limit);
    if (target.gap !== undefined)
      target.gap = { ...target.gap, end: Math.max(target.gap.end, Math.min(entry.nextOffset, limit)) };
    this.#touched.add(log);
    if (log.pending.bytes > flushBytes) this.#flush(log);
  }

  /**
   * Advances the log start offset. If it is beyond the log's end, the records in between are lost. They were not acknowledged as
   * durable, but their offsets must not be reused.
   */
  #advanceStart(log: PartitionLog, offset: Offset): void {
    this.#flush(log);
    if (offset <= log.writtenOffset) return log.advanceStart(offset);
    log.folder.ensure(this.#store.context);
    log.truncateFullyTo(offset);
  }

  #append(target: ReplayTarget, { bytes }: WalAppendEntry, limit: number): ReplayTarget['gap'] {
    const { log } = target.stored;
    const recoveryPoint = target.point?.offset ?? 0;
    for (let at = 0; at < bytes.length; at += batchBytes(bytes, at)) {
      const baseOffset = batchBaseOffset(bytes, at) as Offset;
      const lastOffset = batchLastOffset(bytes, at);
      // A truncation at the log start can be within a batch. It has removed that batch too.
      if (lastOffset >= limit) break;
      if (baseOffset >= recoveryPoint && lastOffset < log.segments[0]!.baseOffset)
        (target.deleted ??= new DeletedProducers(recoveryPoint)).apply(bytes, at);
      if (lastOffset < log.logEndOffset && differs(target, bytes, at))
        return { reason: `its batch at offset ${baseOffset} differs from the write-ahead log`, end: 0 };
      if (lastOffset < log.logEndOffset) continue;
      const { logStartOffset } = log;
      // The log start is within this batch, so the log goes back to take it.
      if (baseOffset < log.logEndOffset && log.logEndOffset === log.segments[0]!.baseOffset)
        log.truncateFullyTo(baseOffset);
      if (baseOffset !== log.logEndOffset) {
        const reason = `it ends at ${log.logEndOffset}, the write-ahead log goes on at ${baseOffset}`;
        return { reason, end: log.logEndOffset + 1 };
      }
      const batch = bytes.subarray(at, at + batchBytes(bytes, at));
      target.hasHole ||= firstHole(batch, baseOffset) !== undefined;
      log.pending.adopt(batch, undefined, undefined);
      this.#bytesSinceFlush += batch.length;
      this.appended++;
      // The entry of that start may be older than this one: a batch that was acknowledged from the page cache is logged late.
      if (log.logStartOffset < logStartOffset) this.#advanceStart(log, logStartOffset);
    }
    return undefined;
  }
}
