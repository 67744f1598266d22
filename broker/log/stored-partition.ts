// A partition log in the store of a disk: the log, its client of the write-ahead log, and its durable offset. Only its own transitions
// change its state. `#check` has the invariants, and ends each change of an offset or a mode.
//
//   durableOffset <= writtenOffset <= logEndOffset
//
// The recovery point may be above the durable offset: an fsync raises it, but records outside of the write-ahead log count as durable
// only once the checkpoint files have it. The log start may be above both.
//
// `acksAfter` decides when records below an offset can be acknowledged:
//
//   wal         Once they are in the write-ahead log. Large runs are synced in their segment instead (wal-bypass.ts).
//   checkpoint  Once a checkpoint has synced them. A follower that is far behind copies its leader's log in this way: the copy would
//               fill the write-ahead log, and a replay accepts no gaps, which compaction has left between the batches.
//   write       Once they are in the page cache (`flush.mode=replicated`).
//
// A log leaves the write-ahead log at once. Only a checkpoint can bring it back (checkpointer.ts), because new entries must continue
// synced records without a gap.
//
// After a truncation or a rollback, a log is *held*: it takes no batch until a checkpoint has stored the shorter log. So no start finds
// both the removed batches and their successors. A new log is held too, if it follows a drop.

import { assert } from '../../common/base/assert.ts';
import type { Offset } from '../../common/base/brand.ts';
import { firstHole } from '../../common/protocol/record-batch.ts';
import { CheckpointCover } from './checkpoint/checkpoint-cover.ts';
import { isCompacted, type LogConfig } from './log-config.ts';
import type { PartitionLog } from './partition-log.ts';
import { PartitionTraffic } from '../core/partition/partition-traffic.ts';
import type { WalClient } from './wal/wal-group.ts';

/** Callbacks of a partition: more records can be acknowledged, batches were rolled back, or the disk has failed. */
export interface PartitionListener {
  onProgress(): void;
  /** The batches of this turn are in the segment, so followers may read them. */
  onWritten(): void;
  /** The log start offset has advanced. */
  onStartMoved(): void;
  /** Batches from offset `from` on were rolled back. They were never acknowledged. */
  onRefused(from: Offset): void;
  /** The disk is offline. Pending batches will not become durable. */
  onOffline(): void;
}

const noListener: PartitionListener = {
  onProgress() {},
  onWritten() {},
  onStartMoved() {},
  onRefused() {},
  onOffline() {},
};

export type AckPoint = 'wal' | 'checkpoint' | 'write';

/** `wal`: the batches are in the write-ahead group. `bypass`: their segment will be synced. */
export type WritePath = 'wal' | 'bypass' | 'none';

interface Hold {
  /** A checkpoint ends the hold if its sync began with at least so many `PartitionLog.segmentChanges`. */
  readonly segmentChanges: number;
  /** The write-ahead log must keep its entries after this `mark`. Only they tell a start that the last checkpoint is outdated. */
  readonly walMark: number;
}

export class StoredPartition {
  readonly log: PartitionLog;
  readonly walClient: WalClient | undefined;
  readonly traffic: PartitionTraffic;
  readonly cover: CheckpointCover;
  #cutOffset = Infinity as Offset;
  #cutStartOffset = Infinity as Offset;
  #listener = noListener;
  #durable: Offset;
  #highWatermark = 0 as Offset;
  #acksAfter: AckPoint;
  #isCopying = false;
  #hasMissedReturn = false;
  #hold: Hold | undefined;
  #pendingStart: Promise<void> | undefined;
  #cleaningEnd = 0;
  #compactionEnd = 0;
  #expiredEnd = 0;
  #unprovenEnd = 0;
  #pointSaves = 0;

  constructor(log: PartitionLog, durable: boolean, walClient?: WalClient) {
    this.log = log;
    this.walClient = walClient;
    this.traffic = new PartitionTraffic(log.writtenOffset);
    this.cover = new CheckpointCover(log);
    this.#acksAfter = durable ? 'wal' : 'write';
    this.#durable = log.writtenOffset;
  }

  #check(): void {
    assert(this.#durable <= this.log.writtenOffset, 'durable records are in their segment');
    assert(!this.#isCopying || this.#acksAfter !== 'wal', 'a copy does not use the write-ahead log');
    assert(this.#cleaningEnd <= this.log.logEndOffset, 'a cleaning ends within the log');
    assert(this.#pointSaves >= 0, 'each copy of a restore point ends once');
  }

  get listener(): PartitionListener {
    return this.#listener;
  }

  get durableOffset(): Offset {
    return this.#durable;
  }

  /** Every in-sync replica had the records below this offset. Checkpoints keep it, so that they can be read after a restart. */
  get highWatermark(): Offset {
    return this.#highWatermark;
  }

  get acksAfter(): AckPoint {
    return this.#acksAfter;
  }

  /** Records below this offset can be acknowledged by this replica. */
  get acknowledgeableOffset(): Offset {
    return this.acksAfter === 'write' ? this.log.writtenOffset : this.durableOffset;
  }

  /** The log must not return to the write-ahead log yet. `acksAfter` does not tell this under `flush.mode=replicated`. */
  get isCopying(): boolean {
    return this.#isCopying;
  }

  /** The next checkpoint should bring the log back to the write-ahead log. */
  get returnsToWal(): boolean {
    return this.acksAfter !== 'wal' && !this.#isCopying && this.log.config.flushMode === 'durable';
  }

  /** A checkpoint could not bring the log back to the write-ahead log, because of batches that were added meanwhile. */
  get hasMissedReturn(): boolean {
    return this.#hasMissedReturn;
  }

  get isHeld(): boolean {
    return this.#hold !== undefined;
  }

  /** The write-ahead log must keep its entries after this `mark`. */
  get walMark(): number {
    return this.#hold?.walMark ?? Infinity;
  }

  /** Defined until the newest log start offset of `deleteRecordsBefore` is durable. It resolves then. */
  get pendingStart(): Promise<void> | undefined {
    return this.#pendingStart;
  }

  /** Highest end of a cleaning that this process has begun. It may not have finished. */
  get cleaningEnd(): number {
    return this.#cleaningEnd;
  }

  /**
   * Only records below this offset have replaced others that the log lacks. That compaction may have run here, or on a log from which this
   * one was copied. In a copy, the offset can be beyond the log end.
   */
  get compactionEnd(): number {
    return this.#compactionEnd;
  }

  /**
   * Only below this offset may the log lack tombstones and markers that have expired. A restore point can continue older copies
   * from here on. It is exact only for the cleanings of this process.
   */
  get expiredEnd(): number {
    return this.#expiredEnd;
  }

  /** Segments that begin below this offset may have gaps without a proof (`missing-proofs.ts`). */
  get unprovenEnd(): number {
    return this.#unprovenEnd;
  }

  /** A restore point has yet to save the log as it was at this last stable offset. Compaction and local retention stay below it. */
  get cutOffset(): Offset {
    return this.#cutOffset;
  }

  /** A restore point has yet to save the records from here on. The log start may pass them, but their segments stay while the disk has room. */
  get cutStartOffset(): Offset {
    return this.#cutStartOffset;
  }

  /** The number of restore points that copy the log now. They may have a record, and not yet its tombstone or marker. */
  get pointSaves(): number {
    return this.#pointSaves;
  }

  listen(listener: PartitionListener): void {
    this.#listener = listener;
  }

  /** Holds the log until the checkpoint of a sync that begins from now on. */
  hold(walMark: number = Infinity): void {
    this.log.onSegmentsChanged();
    this.#hold = { segmentChanges: this.log.segmentChanges, walMark: Math.min(walMark, this.walMark) };
    this.#check();
  }

  /** Holds the log whatever checkpoints come, until the next call of `hold`. */
  holdForEntry(): void {
    this.#hold = { segmentChanges: Infinity, walMark: this.walMark };
    this.#check();
  }

  /** The log has a new durable checkpoint. */
  onCheckpoint(): void {
    const synced = this.log.checkpoints.durable?.segmentChanges ?? -1;
    if (synced >= (this.#hold?.segmentChanges ?? 0)) this.#hold = undefined;
    this.#check();
  }

  /** The records from `from` on have left the log. */
  onTruncated(from: Offset): void {
    const { logStartOffset, logEndOffset } = this.log;
    this.#durable = Math.min(this.#durable, logEndOffset) as Offset;
    this.#cleaningEnd = Math.min(this.#cleaningEnd, logEndOffset);
    if (from <= logStartOffset) this.#compactionEnd = 0;
    this.#expiredEnd = Math.min(this.#expiredEnd, this.#compactionEnd);
    this.#check();
  }

  advanceDurable(offset: Offset): void {
    if (offset <= this.#durable) return;
    this.#durable = offset;
    this.#check();
    this.#listener.onProgress();
  }

  /** The replica decides it. A follower may learn of commits before it has their records. */
  setHighWatermark(offset: Offset): void {
    this.#highWatermark = offset;
    this.#check();
  }

  /** `logged` resolves when the new log start offset is durable. */
  onStartAdvanced(logged: Promise<void>): void {
    const pending = logged.then(() => {
      if (this.#pendingStart === pending) this.#pendingStart = undefined;
    });
    this.#pendingStart = pending;
    this.#check();
  }

  configure(config: LogConfig): void {
    this.log.configure(config);
    this.#leaveWal(this.#isCopying);
  }

  setCopying(isCopying: boolean): void {
    this.#isCopying = isCopying;
    if (isCopying) this.#hasMissedReturn = false;
    this.#leaveWal(isCopying);
  }

  /** The next batch does not continue the log, so it cannot be in the write-ahead log. */
  skipOffsets(): void {
    this.#leaveWal(true);
  }

  #leaveWal(isNeeded: boolean): void {
    if (this.log.config.flushMode === 'replicated') this.#acksAfter = 'write';
    else if (isNeeded) this.#acksAfter = 'checkpoint';
    this.#check();
  }

  /** A checkpoint has tried to bring the log back to the write-ahead log. */
  onReturnTried(hasReturned: boolean): void {
    if (hasReturned) this.#acksAfter = 'wal';
    else this.#hasMissedReturn = true;
    this.#check();
  }

  /** A follower has all committed records. */
  onCaughtUp(): void {
    if (this.#acksAfter === 'wal') this.#hasMissedReturn = false;
    this.#check();
  }

  beginCleaning(end: number): void {
    this.#cleaningEnd = Math.max(this.#cleaningEnd, end);
    this.#check();
  }

  /** A restore point copies the log until the result is disposed. */
  beginPointSave(): Disposable {
    this.#pointSaves++;
    return {
      [Symbol.dispose]: () => {
        this.#pointSaves--;
        this.#check();
      },
    };
  }

  /** The next checkpoint stores it. */
  setUnprovenEnd(offset: number): void {
    this.#unprovenEnd = offset;
    this.#check();
  }

  /** The next checkpoint stores it. */
  raiseCompactionEnd(offset: number): void {
    this.#compactionEnd = Math.max(this.#compactionEnd, offset);
    // The log will copy records that another one has compacted.
    if (offset > this.log.logEndOffset) this.raiseExpiredEnd(offset);
    this.#check();
  }

  pinCut(offset: Offset): void {
    this.#cutOffset = offset;
  }

  pinCutStart(offset: Offset): void {
    this.#cutStartOffset = offset;
  }

  unpinCut(): void {
    this.pinCut(Infinity as Offset);
    this.pinCutStart(Infinity as Offset);
  }

  raiseExpiredEnd(offset: number): void {
    this.#expiredEnd = Math.max(this.#expiredEnd, offset);
    this.#check();
  }

  /** Call it before batches are adopted from a log that ends at `end`, and that does not tell its `compactionEnd`. */
  noteHoles(batches: Uint8Array, end: number): void {
    const { config, logEndOffset } = this.log;
    if (isCompacted(config) && firstHole(batches, logEndOffset) !== undefined) this.raiseCompactionEnd(end);
  }
}
