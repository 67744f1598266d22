// Takes the checked batches of a source partition into the local log. It decides what offsets without records mean:
//
// - Offsets below the source's start are *lost*: its retention has overtaken the copy. The metadata counts them before they are skipped,
//   so a crash cannot hide the loss. Offsets that were deleted before the copy began do not count.
// - Other missing records were compacted. That is harmless, unless the copy has lagged for `delete.retention.ms`. The source cluster may
//   then have removed a tombstone or a marker that belongs to a copied record.

import type { ApiError } from '../../../../client/errors.ts';
import type { Chunk } from '../../../../common/base/chunk.ts';
import {
  batchBaseOffset,
  batchBytes,
  batchLastOffset,
  batchNewestTime,
  batchRecordsCount,
  firstHole,
} from '../../../../common/protocol/record-batch.ts';
import { CopyFailedError, invalidRecords } from '../rules/copy/copy-problems.ts';
import type { CopyProgress } from '../rules/copy/copy-progress.ts';
import { adjacentBytes, type BatchSummary, summaryOf } from '../rules/copy/source-batches.ts';
import { isForwardedBatch } from '../../../core/partition/forwarded-mark.ts';
import type { SourceSettings } from '../rules/sync/settings-plan.ts';
import type { PartitionLeader } from '../../../host/replication/partition-leader.ts';
import type { HostedTopic } from '../../../host/replication/replica-manager.ts';
import { type CopyWriter, gapStepOffsets } from './copy-writer.ts';
import type { CopyContext } from './copy-context.ts';
import { lastBatchBefore } from './local-batches.ts';
import { wholeFrom } from './log-starts.ts';
import { TombstoneTime } from './tombstone-time.ts';

export interface IntakeOptions {
  readonly context: CopyContext;
  readonly topic: HostedTopic;
  readonly leader: PartitionLeader;
  readonly writer: CopyWriter;
  readonly progress: CopyProgress;
}

/** The answer of the source cluster that the batches are from. */
export interface RecordOrigin {
  readonly startOffset: number;
  readonly lastStableOffset: number;
  /** True if the batches were converted from an old message format, and so have no epochs of the source. */
  readonly isConverted: boolean;
  readonly askedAt: number;
  readonly chunk: Chunk | undefined;
  /** False once the answer must not be used any more. */
  readonly isValid: () => boolean;
  /** Asks for the settings of the source topic. */
  readonly settings: () => Promise<SourceSettings | ApiError>;
}

/** A longer gap would need more than 8,192 segments. */
const gapOffsetsMax = 2 ** 44;

export class RecordIntake {
  readonly #options: IntakeOptions;
  readonly #tombstones: TombstoneTime;
  /** The last batch with records in the local log. Undefined without one. */
  lastBatch: BatchSummary | undefined;
  /** The copy has reached the source's start, so offsets that it misses from now on are lost. */
  hasBegun = false;
  /** The lost offsets of the partition, including those that the metadata does not have yet. */
  lostOffsets: number;
  /** `lostOffsets` has counted the offsets below this one. */
  lostEndOffset: number;
  /** The part of `lostOffsets` that the log has skipped. */
  #skippedOffsets: number;
  /** The end of the last loss that may be skipped. It must not count again if the disk rejects its empty batches, or the leader changes. */
  #skippedTo: number;
  /** No record of the local log was read from the source cluster before this time. */
  #firstReadAt = -Infinity;
  /** By the timestamps, the records after the local end are not older than this time. It stands in for what earlier leaders have seen. */
  #uncopiedSince = -Infinity;
  /** The answer that brought the first records of the log. Its batches are from one state of the source partition. */
  #firstOrigin: RecordOrigin | undefined;
  /** The source's end when the log got its last hole. Infinity while only an earlier leader knows that. */
  #endAtHole: number;

  constructor(options: IntakeOptions) {
    this.#options = options;
    this.#tombstones = new TombstoneTime(options.context, options.topic);
    this.lostOffsets = this.#storedLoss;
    this.#skippedOffsets = this.lostOffsets;
    this.lostEndOffset =
      options.leader.topicImage.mirror?.partitions[options.leader.partition]?.lostEndOffset ?? 0;
    this.#skippedTo = this.lostEndOffset;
    this.#endAtHole = this.#tombstones.mayBeCompacted ? Infinity : 0;
  }

  /** False while the copy may lack both a record that the source has compacted, and the later value of its key. */
  get hasReplacements(): boolean {
    const { leader, progress } = this.#options;
    return leader.highWatermark >= Math.min(this.#endAtHole, progress.sourceEnd ?? Infinity);
  }

  get #storedLoss(): number {
    const { topic, leader } = this.#options;
    return topic.image.mirror?.partitions[leader.partition]?.lostOffsets ?? 0;
  }

  /** True while the metadata lacks a loss. */
  get awaitsMetadata(): boolean {
    return this.lostOffsets > this.#skippedOffsets && this.#storedLoss < this.lostOffsets;
  }

  /** Reads the end of the local log. Rejects with DiskError and CorruptLogError. */
  async load(): Promise<void> {
    const { context, topic, leader, writer } = this.#options;
    this.lastBatch = await lastBatchBefore(
      context,
      leader.stored.log,
      writer.end,
      wholeFrom(context, this.#options),
    );
    this.hasBegun ||= this.lastBatch !== undefined || leader.stored.log.logStartOffset > 0;
    this.#firstReadAt = Math.max(this.#firstReadAt, this.#monotonicOf(topic.image.mirror?.copyBeganAtMs));
    this.#uncopiedSince = this.#monotonicOf(this.lastBatch?.time);
  }

  /** Returns -Infinity for a time that is unknown or in the future. */
  #monotonicOf(wallMs = -1): number {
    const { clock } = this.#options.context.ports;
    return wallMs < 0 || wallMs > clock.wall() ? -Infinity : clock.monotonic() - (clock.wall() - wallMs);
  }

  /** Appends batches that begin at or after the end of the log. Returns false if not all were taken. Rejects with CopyFailedError and KafkaClientError. */
  async take(batches: Uint8Array, origin: RecordOrigin): Promise<boolean> {
    const { writer, leader, progress } = this.#options;
    const hasRecordsOfSource = (this.lastBatch?.lastOffset ?? -1) >= origin.startOffset;
    if (!hasRecordsOfSource && leader.stored.log.producers.transactions.firstOpen === undefined) {
      this.#firstReadAt = origin.askedAt;
      this.#firstOrigin = origin;
    }
    const from = Math.max(writer.end, origin.startOffset);
    const hole = firstHole(batches, from);
    if (hole !== undefined || this.#endAtHole === Infinity) this.#endAtHole = progress.sourceEnd ?? Infinity;
    if (hole !== undefined) await this.#onHole(hole, origin);
    for (let rest = batches; rest.length > 0; ) {
      const baseOffset = batchBaseOffset(rest, 0);
      if (baseOffset > writer.end && !(await this.#skipTo(baseOffset, batchNewestTime(rest, 0), origin)))
        return false;
      if (!origin.isValid()) return false;
      const run = rest.subarray(0, adjacentBytes(rest));
      writer.append(run, origin.chunk);
      this.#onAppended(run);
      rest = rest.subarray(run.length);
    }
    return true;
  }

  /** The source partition has no records from the end of the log up to `end`. Returns false if the log is not there yet. */
  async takeGap(end: number, origin: RecordOrigin): Promise<boolean> {
    const from = Math.max(this.#options.writer.end, origin.startOffset);
    if (from < end) await this.#onHole(from, origin);
    return this.#skipTo(end, -1, origin);
  }

  #onAppended(run: Uint8Array): void {
    let lastAt = -1;
    let lastDirectAt = -1;
    for (let at = 0; at < run.length; at += batchBytes(run, at)) {
      if (batchRecordsCount(run, at) === 0) continue;
      lastAt = at;
      if (!isForwardedBatch(run, at)) lastDirectAt = at;
    }
    this.hasBegun = true;
    if (lastAt >= 0) this.#onLastBatch(summaryOf(run, lastAt));
    if (lastDirectAt >= 0) this.#options.progress.onDirectRecord(batchLastOffset(run, lastDirectAt));
  }

  #onLastBatch(batch: BatchSummary): void {
    this.lastBatch = batch;
    const writtenAt = this.#monotonicOf(batch.time);
    // A timestamp is wrong if the source partition has had the batch earlier.
    if (writtenAt <= (this.#options.progress.writtenBefore(batch.lastOffset) ?? Infinity))
      this.#uncopiedSince = Math.max(this.#uncopiedSince, writtenAt);
  }

  async #onHole(offset: number, origin: RecordOrigin): Promise<void> {
    if (!this.#tombstones.mayBeCompacted) return;
    // A consumer cannot learn how far the source has compacted.
    this.#options.leader.stored.raiseCompactionEnd(this.#options.progress.sourceEnd ?? 0);
    if (this.lastBatch !== undefined && origin !== this.#firstOrigin) await this.#checkHole(offset, origin);
  }

  /**
   * A tombstone stays for `delete.retention.ms` after it was written, and after the older records of its key were removed. The same holds
   * for a marker. So it matters only if it could be that old, and if the copy has read records that long ago.
   */
  async #checkHole(offset: number, origin: RecordOrigin): Promise<void> {
    const { context, progress } = this.#options;
    const since = Math.max(this.#firstReadAt, progress.writtenAfter(offset) ?? this.#uncopiedSince);
    const lagMs = context.ports.clock.monotonic() - since;
    const deleteRetentionMs = await this.#tombstones.reachedBy(lagMs, origin.settings);
    if (deleteRetentionMs === undefined || !origin.isValid()) return;
    const message =
      `The copy has lagged for longer than delete.retention.ms (${deleteRetentionMs}), and the source cluster has compacted records from ` +
      `offset ${offset} on. So the copy may have missed tombstones or transaction markers. ` +
      'If a whole copy of the partition takes that long, raise the setting in the source cluster.';
    throw new CopyFailedError({ cause: 'missed-deletions', message }, true);
  }

  async #skipTo(end: number, timestamp: number, origin: RecordOrigin): Promise<boolean> {
    const { context, writer } = this.#options;
    if (end - writer.end > gapOffsetsMax)
      throw invalidRecords(writer.end, `the next offset is ${end}, and a mirror skips at most 2^44 offsets`);
    const lostEnd = Math.min(end, origin.startOffset);
    if (!origin.isValid() || (lostEnd > writer.end && !this.#acceptLoss(lostEnd))) return false;
    while (end - writer.end > gapStepOffsets) {
      writer.fillGap(writer.end + gapStepOffsets, timestamp);
      await context.ports.timers.budget.nextSlice();
      if (!origin.isValid()) return false;
    }
    writer.fillGap(end, timestamp);
    return true;
  }

  /** Returns false if the offsets from the end of the log up to `end` cannot be skipped yet. */
  #acceptLoss(end: number): boolean {
    const { context, leader, writer } = this.#options;
    const from = Math.max(writer.end, this.#skippedTo);
    if (!this.hasBegun) return true;
    if (from >= end) return this.#abortLostTransactions(end);
    // The source's start may have moved on while the metadata got the count. The rest is then reported without a wait.
    const isStored = this.lostOffsets > this.#skippedOffsets && !this.awaitsMetadata;
    this.lostOffsets = this.#skippedOffsets + (end - from);
    this.lostEndOffset = end;
    if (!isStored) return false;
    context.ports.logger.warn('the source cluster has deleted records before the mirror copied them', {
      partition: leader.stored.log.name,
      from,
      to: end,
    });
    this.#skippedOffsets = this.lostOffsets;
    this.#skippedTo = end;
    return this.#abortLostTransactions(end);
  }

  /**
   * The markers of the open transactions may be among the lost offsets. They would then hold back the last stable offset for ever. Returns
   * false until the log start has passed their records.
   */
  #abortLostTransactions(end: number): boolean {
    const { leader, writer } = this.#options;
    const { producers, logStartOffset } = leader.stored.log;
    if (producers.transactions.firstOpen === undefined) return true;
    if (logStartOffset < writer.end) return false;
    writer.abortDeletedTransactions(end);
    return true;
  }
}
