// Fills one partition of a topic that is being restored, on its leader. The batches take the usual way through the write-ahead log to the
// followers. The end of the log is the only state, so the next leader continues where this one has stopped.
//
// Each record keeps its offset, so empty batches stand for the offsets without records. For example, the point has the offsets 100 to 199.
// The fill appends an empty batch for 0 to 99, then the saved batches, and moves the start of the log to 100.

import { assert } from '../../../../common/base/assert.ts';
import type { Offset } from '../../../../common/base/brand.ts';
import { timedOut } from '../../../../common/flow/tasks.ts';
import { errorCode, errorName } from '../../../../common/protocol/error-codes.ts';
import {
  batchBaseOffset,
  batchBytes,
  batchNewestTime,
  placeBatch,
} from '../../../../common/protocol/record-batch.ts';
import { encodeMarker } from '../../../../common/protocol/transaction-marker.ts';
import { isRestoring, type RestoredOffsets } from '../../../core/metadata/feature-records/topic-restores.ts';
import { committed } from '../../../host/replication/append/transaction-end.ts';
import type { ConcurrencyLimit } from '../../../../common/flow/concurrency-limit.ts';
import type { PartitionLeader } from '../../../host/replication/partition-leader.ts';
import type { HostedTopic } from '../../../host/replication/hosting/hosted-topics.ts';
import type { ReplicaManager } from '../../../host/replication/replica-manager.ts';
import { bucketLimits } from '../../../limits.ts';
import { emptyBatches } from '../../../log/batch/empty-batches.ts';
import type { TieredStorage } from '../../tiering/tiered-storage.ts';
import { RestoreError } from '../restore/restore-run.ts';
import { fitOf, restoredBatch } from '../rules/topic-restore/restored-batches.ts';
import { type BrokerBucket, type SavedRun, savedRuns } from './saved-records.ts';
import type { SavedLog } from '../../bucket/rules/points/saved-log-format.ts';

export interface FillContext {
  readonly bucket: BrokerBucket;
  readonly replicas: ReplicaManager;
  readonly tiered: TieredStorage;
  /** Limits the memory for downloads, and the bytes that wait for the disk. */
  readonly filling: ConcurrencyLimit;
}

export interface FillTask {
  readonly topic: HostedTopic;
  readonly leader: PartitionLeader;
  readonly offsets: RestoredOffsets;
  /** Loads the partition from the restore point. It is called only if records are left to copy. */
  readonly origin: () => Promise<SavedLog>;
}

/** The partition cannot be filled now. A later attempt continues. */
export class FillInterrupted extends Error {
  override readonly name = 'FillInterrupted';
}

/** The fill waits for a commit after this many bytes, so that the write-ahead log keeps room for producers. */
const stepBytesMax = 512 << 10;
/**
 * While the disk is filling, the fill pauses when this many bytes of its partition wait for their upload. "Filling"
 * means here that the disk is running out of space (`isDiskFilling`).
 */
const scarcePendingBytesMax = 1 << 20;
const pollMs = 100;

export class PartitionFill {
  readonly #context: FillContext;
  readonly #task: FillTask;
  /** The end of the log, as this fill has left it. */
  #next: number;

  constructor(context: FillContext, task: FillTask) {
    this.#context = context;
    this.#task = task;
    this.#next = task.leader.stored.log.logEndOffset;
  }

  /** Resolves when all in-sync replicas have the partition. Rejects with FillInterrupted, RestoreError, ObjectStoreError and DiskError. */
  async run(): Promise<void> {
    const { bucket, filling } = this.#context;
    const { leader, offsets, origin } = this.#task;
    const { startOffset, endOffset } = offsets;
    const from = Math.max(this.#next, startOffset);
    if (from < endOffset)
      for await (const run of savedRuns(bucket, await origin(), { from, end: endOffset })) {
        await this.#awaitUploads();
        await filling.run(async () => {
          this.#requireLeader();
          await this.#appendRun(await run.download(), run);
        });
      }
    this.#fillGap(endOffset, -1);
    this.#abortTransactions();
    await this.#commit();
    // A new leader must have the planned start too.
    await this.#until(() => leader.committedStartOffset >= startOffset);
    const { log } = leader.stored;
    assert(
      log.logStartOffset >= startOffset && log.logEndOffset >= endOffset,
      'a filled log has the planned offsets',
    );
    assert(leader.lastStableOffset === log.logEndOffset, 'a filled log has no open transaction');
  }

  async #appendRun(bytes: Uint8Array, { end, outcomes }: SavedRun): Promise<void> {
    const { leader, offsets } = this.#task;
    let stepBytes = 0;
    for (let at = 0; at < bytes.length && batchBaseOffset(bytes, at) < end; at += batchBytes(bytes, at)) {
      const batch = bytes.subarray(at, at + batchBytes(bytes, at));
      const fit = fitOf(batch, this.#next, offsets.startOffset);
      if (fit === 'needless') continue;
      if (fit === 'conflicts') throw new RestoreError(`two batches have offset ${batchBaseOffset(batch, 0)}`);
      const { leaderEpoch } = leader;
      const restored = restoredBatch(batch, { leaderEpoch, outcomes }, this.#context.bucket.ports.crc32c);
      if (restored === undefined) continue;
      this.#fillGap(batchBaseOffset(batch, 0), batchNewestTime(batch, 0));
      this.#append(restored);
      stepBytes += batch.length;
      if (stepBytes < stepBytesMax) continue;
      await this.#commit();
      await this.#awaitUploads();
      stepBytes = 0;
    }
    await this.#commit();
  }

  /** Appends empty batches up to the offset `end`. */
  #fillGap(end: number, timestamp: number): void {
    const gap = { from: this.#next, end, timestamp, leaderEpoch: this.#task.leader.leaderEpoch };
    for (const batch of emptyBatches(gap, this.#context.bucket.ports.crc32c)) this.#append(batch);
  }

  /** Aborts the open transactions. No coordinator knows them, so nobody else would end them. */
  #abortTransactions(): void {
    const { leader } = this.#task;
    const { clock, crc32c } = this.#context.bucket.ports;
    const open = leader.stored.log.producers
      .entries()
      .filter((one) => one.currentTxnFirstOffset >= 0)
      .toArray();
    for (const { producerId, producerEpoch, coordinatorEpoch } of open) {
      const marker = { kind: 'abort', producerId, producerEpoch, coordinatorEpoch } as const;
      const batch = encodeMarker(marker, Math.floor(clock.wall()), crc32c);
      placeBatch(batch, 0, this.#next, leader.leaderEpoch);
      this.#append(batch);
    }
  }

  /**
   * Appends a batch as it is. `ReplicaManager.append` would give the records of a topic with LogAppendTime a new
   * timestamp.
   */
  #append(batch: Uint8Array): void {
    const { replicas } = this.#context;
    const { topic, leader, offsets } = this.#task;
    this.#requireLeader();
    assert(isRestoring(topic.image), 'a restore writes only to its hidden topic');
    assert(batchBaseOffset(batch, 0) === this.#next, 'a restored batch continues the log');
    leader.stored.noteHoles(batch, offsets.endOffset);
    replicas.adopt(leader, batch, undefined);
    this.#next = leader.stored.log.logEndOffset;
  }

  /** Waits for the in-sync replicas. Then it deletes the empty batches before the start. */
  async #commit(): Promise<void> {
    const { replicas, tiered } = this.#context;
    const { leader, offsets } = this.#task;
    this.#requireLeader();
    const acknowledged = committed(leader, this.#next as Offset);
    for (;;) {
      // The timeout lets the loop notice a stop of the broker while the acknowledgement is pending.
      const code = await tiered.calls.tasks.withTimeout(acknowledged, 10 * pollMs);
      this.#requireLeader();
      if (code === errorCode.NONE) break;
      if (code !== timedOut) throw new FillInterrupted(`its records were not committed: ${errorName(code)}`);
    }
    if (this.#next >= offsets.startOffset)
      await replicas.store.deleteRecordsBefore(
        leader.stored,
        offsets.startOffset as Offset,
        'restored-start',
      );
  }

  /**
   * Waits until the uploads have caught up. A tiered topic may be larger than the disk, and only uploaded records can
   * leave the disk.
   */
  async #awaitUploads(): Promise<void> {
    const { tiered } = this.#context;
    const { leader } = this.#task;
    await this.#until(() => {
      const objects = tiered.objectManagerOf(leader);
      const bytesMax = tiered.isDiskFilling ? scarcePendingBytesMax : bucketLimits.restoredPendingBytesMax;
      if (objects === undefined || objects.pendingBytes < bytesMax) return true;
      // The topic may have a copy lag, which would hold back its uploads.
      // `hurry` makes the leader upload the stable records at once.
      objects.hurry(leader.lastStableOffset);
      return false;
    });
  }

  async #until(isTrue: () => boolean): Promise<void> {
    this.#requireLeader();
    while (!isTrue()) {
      await this.#context.tiered.calls.pause(pollMs);
      this.#requireLeader();
    }
  }

  #requireLeader(): void {
    const { leader } = this.#task;
    if (!leader.isWritable || this.#context.tiered.calls.isClosed)
      throw new FillInterrupted('its leader has changed, or cannot write');
    if (leader.isUnderMinIsr()) throw new FillInterrupted('too few replicas are in sync');
    // A failed write has shortened the log. If the fill went on, the lost offsets would look like a gap of compaction.
    if (leader.stored.log.logEndOffset !== this.#next)
      throw new FillInterrupted('the disk has rejected records');
  }
}
