// Periodic maintenance of a disk's logs: checkpoints before the write-ahead log is full, retention, deletion of files,
// expiry of producers. Each task is a plain method; the host schedules them.

import type { Offset } from '../../common/base/brand.ts';
import { expiryTime } from '../../common/port/clock.ts';
import { CheckpointTrigger, type TriggerLimits } from './checkpoint/checkpoint-trigger.ts';
import type { Checkpointer } from './checkpointer.ts';
import { expireProducers } from './producers/producer-expiry.ts';
import { securedEnd } from './producers/snapshot-rules.ts';
import type { LogStore } from './log-store.ts';
import type { PartitionLog } from './partition-log.ts';
import { expiredSegments, type RetentionFacts } from './retention.ts';
import { sealedSegments } from './segment/sealed-segments.ts';
import type { Segment } from './segment/segment.ts';
import { boundFirstTimestamp, retentionTime } from './segment/segment-age.ts';
import { SegmentTimes } from './segment-times.ts';
import { isNearlyFull } from './space-margin.ts';
import type { StoredPartition } from './stored-partition.ts';

export interface HousekeepingLimits extends TriggerLimits {
  /** A function, because the setting can change at runtime. */
  readonly producerIdExpirationMs: () => number;
}

/** Retention may delete up to `offset`. A truncation cancels that, because the offsets below it may get other records. */
interface Permit {
  readonly offset: Offset;
  readonly truncations: number;
}

const permitUpTo = ({ truncations }: PartitionLog, offset: Offset): Permit => ({ offset, truncations });

/** Segments below the log start may always go. */
const limitOf = (log: PartitionLog, { offset, truncations }: Permit): Offset =>
  log.truncations === truncations ? offset : log.logStartOffset;

/** Minimum time between checkpoints that only retention needs. */
const retentionDueMs = 1000;
/** Minimum time between checkpoints that try to free space for the write-ahead log. Each attempt may fail after writing a file. */
const stalledDueMs = 5000;
/** Time between two tests if a full disk has space again. */
const spaceTestMs = 10_000;
/**
 * Retention waits for the times of this many segments of an earlier run although only forecasts need them. The
 * others are read in the background. Otherwise the first pass of a large broker would delete nothing for minutes.
 */
const spareReadsMax = 1024;

export class Housekeeping {
  readonly #store: LogStore;
  readonly #checkpointer: Checkpointer;
  readonly #limits: HousekeepingLimits;
  readonly #times: SegmentTimes;
  readonly #trigger: CheckpointTrigger;
  #checkpointedAt = 0;
  #testedAt = 0;
  #spareReads = spareReadsMax;
  #isStopped = false;
  /** Logs whose expired segments wait for a checkpoint, with the offset up to which they may be deleted. */
  readonly #retentionDue = new Map<StoredPartition, Permit>();
  /** The same logs after the checkpoint. */
  readonly #retentionCovered = new Map<StoredPartition, Permit>();

  constructor(store: LogStore, checkpointer: Checkpointer, limits: HousekeepingLimits) {
    this.#store = store;
    this.#checkpointer = checkpointer;
    this.#limits = limits;
    this.#trigger = new CheckpointTrigger(store, limits);
    this.#times = new SegmentTimes(store, () => this.#isStopped);
  }

  /** Runs a checkpoint when its interval is over, or enough was written since the last one. If it fails, the disk is already offline. */
  async checkpointIfNeeded(isIntervalOver = false): Promise<void> {
    await this.#findSpace();
    if (isIntervalOver) return this.checkpoint();
    const { context, wal } = this.#store;
    const waited = context.clock.monotonic() - this.#checkpointedAt;
    const due = this.#retentionDue.size > 0 && waited > retentionDueMs;
    const stalled = wal.isStalled && waited > stalledDueMs;
    // On a full disk, files that are already marked for deletion may hold the space. Retention cannot free it, since it waits for
    // the write-ahead log.
    if (stalled) await this.#store.runDeletions();
    if (this.#trigger.isDue() || due || stalled || this.#store.checkpointAsked) await this.checkpoint();
  }

  /** Tests now and then if a full disk has space again. */
  async #findSpace(): Promise<void> {
    const now = this.#store.context.clock.monotonic();
    if (this.#store.state !== 'full' || now - this.#testedAt < spaceTestMs) return;
    this.#testedAt = now;
    await this.#store.findSpace();
  }

  async checkpoint(): Promise<void> {
    // A full disk may have refused to rename folders.
    void this.#store.folders.run();
    // A run may have found no free descriptor.
    this.#store.bypass.startSyncs();
    this.#store.checkpointAsked = false;
    const syncsInFlight = this.#trigger.onBegin();
    this.#checkpointedAt = this.#store.context.clock.monotonic();
    const due = new Map(this.#retentionDue);
    try {
      await this.#checkpointer.run(syncsInFlight);
      for (const [stored, permit] of due) {
        this.#retentionDue.delete(stored);
        this.#retentionCovered.set(stored, permit);
        this.#store.onActivity();
      }
    } catch (error) {
      this.#store.onWriteFailure(error);
    }
  }

  /**
   * Runs the retention that waited for a checkpoint. It is not part of the checkpoint, because it writes to the write-ahead log.
   * If that log is full, only the next checkpoint makes room.
   */
  async retainCovered(): Promise<void> {
    try {
      for (const [stored, permit] of this.#retentionCovered) {
        this.#retentionCovered.delete(stored);
        await this.retainOne(stored, limitOf(stored.log, permit));
      }
    } catch (error) {
      this.#store.onWriteFailure(error);
    }
  }

  /** Deletes expired segments up to the `limit` of each log, and unlinks files whose delay has passed. Returns the number of deleted segments. */
  async retain(limit: (stored: StoredPartition) => Offset): Promise<number> {
    let count = 0;
    try {
      for (const stored of this.#store.partitions()) count += await this.retainOne(stored, limit(stored));
    } catch (error) {
      this.#store.onWriteFailure(error);
    }
    await this.#store.runDeletions();
    return count;
  }

  /** Ends a pass of retention and the rebuilds of aborts early, so that a shutdown need not wait for them. */
  stop(): void {
    this.#isStopped = true;
    for (const { log } of this.#store.partitions()) log.abortedRepair.stop();
  }

  /** Seals the active segment if it is due, and describes the log. Undefined if the log is closed or the disk fails. */
  async retentionFacts({ log }: StoredPartition, limit: Offset): Promise<RetentionFacts | undefined> {
    try {
      return (await this.#prepare(log, limit)) ? { ...factsOf(log, limit), highWatermark: limit } : undefined;
    } catch (error) {
      this.#store.onWriteFailure(error);
      return undefined;
    }
  }

  /** Returns false if the log is closed, or after `stop`. */
  async #prepare(log: PartitionLog, limit: Offset): Promise<boolean> {
    const { clock, budget } = this.#store.context;
    if (budget.isSpent()) await budget.nextSlice();
    if (this.#isStopped) return false;
    if (!log.closed) await this.#learnTimes(log, clock.wall());
    if (log.closed || this.#isStopped) return false;
    if (this.#rollsByAge(log, expiryTime(clock), limit) || rollsBySize(log)) {
      this.#store.endOfTurn();
      log.roll();
    }
    return true;
  }

  /** Deletes the segments below the log start offset soon. */
  onStartMoved(stored: StoredPartition): void {
    this.#retentionCovered.set(stored, permitUpTo(stored.log, stored.log.logStartOffset));
    this.#store.onActivity();
  }

  /** Deletes the segments below the log start offset now. After a disk error, the records stay deleted, and a later retention frees them. */
  async retainBelowStart(stored: StoredPartition): Promise<void> {
    try {
      await this.retainOne(stored, stored.log.logStartOffset);
    } catch (error) {
      this.#store.onWriteFailure(error);
    }
  }

  /**
   * Deletes the expired segments of one log that end at or below `limit`. It does not move the start of the log during a truncation.
   * Throws DiskError.
   */
  async retainOne(stored: StoredPartition, limit: Offset): Promise<number> {
    const { log } = stored;
    const permit = permitUpTo(log, limit);
    // A running truncation counts too. A start offset that follows its entry in the write-ahead log would hold after a crash.
    const isOutdated = (): boolean => !log.isAt(permit.truncations);
    if (!(await this.#prepare(log, limit)) || isOutdated()) return 0;
    // The leader deletes the objects later, when all replicas have the new start.
    if (log.hasRemoteRecords && limit > log.logStartOffset)
      await this.#store.deleteRecordsBefore(
        stored,
        Math.min(limit, log.localStartOffset) as Offset,
        'retention',
      );
    if (!isOutdated()) await expireProducers(this.#store, stored, this.#limits.producerIdExpirationMs());
    if (isOutdated()) return 0;
    const { clock } = this.#store.context;
    const now = expiryTime(clock);
    const facts = factsOf(log, limit);
    const count = expiredSegments(facts, now);
    // Segments that only wait for a checkpoint get one soon.
    if (count < expiredSegments({ ...facts, highWatermark: limit }, now)) {
      this.#retentionDue.set(stored, permit);
      this.#store.onActivity();
    }
    if (count === 0) return 0;
    const start = log.segments[count]!.baseOffset as Offset;
    await this.#store.deleteRecordsBefore(stored, start, 'retention');
    if (isOutdated()) return 0;
    // The records are deleted for clients. The first pass after the save of the restore point frees their space.
    // Segments from before its cut go now, because the next point may follow before any pass.
    const isHeld = stored.cutStartOffset < start && !isNearlyFull(this.#store);
    const freeCount = log.segmentIndexFor(stored.cutStartOffset);
    if (isHeld && freeCount === 0) return 0;
    const end = isHeld ? (log.segments[freeCount]!.baseOffset as Offset) : start;
    return (await log.steps.run(() => this.#dropBelow(stored, end, permit))) ?? 0;
  }

  async #dropBelow(stored: StoredPartition, start: Offset, permit: Permit): Promise<number> {
    const { log } = stored;
    const { deletions, context } = this.#store;
    const end = await securedEnd(this.#store, log, start);
    if (end < start) this.#retentionDue.set(stored, permit);
    const count = log.segmentIndexFor(end);
    if (count > 0)
      deletions.addFiles(log.dropSegments(count), context.clock.wall() + log.config.fileDeleteDelayMs);
    return count;
  }

  /** Finds the newest timestamp of segments from an earlier run, in their last index entries. */
  async #learnTimes(log: PartitionLog, now: number): Promise<void> {
    boundFirstTimestamp(log.active, now);
    // The active segment is read only when its first record has expired; otherwise not all of its records can have.
    const isOld = isExpired(log, log.active.firstTimestamp, now);
    const segments = isOld ? log.segments.slice() : log.segments.slice(0, -1);
    let dueCount: number | undefined;
    for (const [index, segment] of segments.entries()) {
      if (segment.knownMaxTimestamp !== undefined || log.closed || this.#isStopped) continue;
      // The announcement of an expiry by size has the time too.
      dueCount ??= expiredSegments({ ...factsOf(log, log.logEndOffset), highWatermark: Infinity }, now);
      const isNeeded = index < dueCount || mayExpireAfter(log, segments[index - 1], now);
      if (!isNeeded && this.#spareReads-- <= 0) return void this.#times.learnAll();
      await this.#times.learn(log, segment);
    }
  }

  /** True when all records of the active segment have expired: it is rolled so that it can be deleted. */
  #rollsByAge(log: PartitionLog, now: number, limit: Offset): boolean {
    const { active } = log;
    if (active.size === 0 || log.writtenOffset > limit) return false;
    const newest = retentionTime(active, log.config);
    const expired = newest !== undefined && isExpired(log, newest, now);
    return expired || (log.logStartOffset >= log.writtenOffset && log.logStartOffset > active.baseOffset);
  }
}

/** Segments expire in order. A tiered log also has a local retention, which needs all its times. */
function mayExpireAfter(log: PartitionLog, previous: Segment | undefined, now: number): boolean {
  if (previous === undefined || previous.removed || log.hasRemoteRecords) return true;
  return isExpired(log, retentionTime(previous, log.config) ?? -1, now);
}

/** True when a record with this timestamp is older than retention.ms. */
function isExpired(
  { config: { cleanupPolicy, retentionMs } }: PartitionLog,
  time: number,
  now: number,
): boolean {
  return retentionMs >= 0 && cleanupPolicy.includes('delete') && now - time > retentionMs;
}

/**
 * True when the active segment alone reaches retention.bytes. Without a roll, the log would exceed the limit by a whole segment.
 */
function rollsBySize({ active, config: { cleanupPolicy, retentionBytes } }: PartitionLog): boolean {
  return cleanupPolicy.includes('delete') && retentionBytes > 0 && active.size >= retentionBytes;
}

function factsOf(log: PartitionLog, limit: Offset): RetentionFacts {
  return {
    sealed: sealedSegments(log),
    activeBytes: log.active.size,
    logStartOffset: log.logStartOffset,
    // Only records below the last checkpoint may be deleted. So a log without a checkpoint always starts at 0. Recovery can then
    // distinguish a deleted segment from one whose directory entry was never synced.
    highWatermark: Math.min(limit, log.recoveryPoint),
    config: log.config,
  };
}
