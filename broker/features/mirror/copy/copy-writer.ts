// Writes the copy of one mirrored partition on its leader. The batches take the usual way through the write-ahead log to the followers.
//
// - Each batch keeps its offsets and its checksum, and gets the leader's own epoch.
// - Empty batches stand for offsets without records, because the write-ahead log and the followers accept no gap at the end of a log.
// - The log start follows that of the source partition (`start-follower.ts`).

import { assert } from '../../../../common/base/assert.ts';
import type { Chunk } from '../../../../common/base/chunk.ts';
import type { MirrorProblem } from '../../../../common/protocol/mirror/mirror-problem.ts';
import {
  batchBaseOffset,
  batchBytes,
  batchRecordsCount,
  isControlBatch,
  placeBatch,
} from '../../../../common/protocol/record-batch.ts';
import { encodeMarker } from '../../../../common/protocol/transaction-marker.ts';
import type { AckRefusal, AckWaiter } from '../../../host/replication/ack-queue.ts';
import type { PartitionLeader } from '../../../host/replication/partition-leader.ts';
import type { HostedTopic } from '../../../host/replication/hosting/hosted-topics.ts';
import { isCopying } from '../rules/copy/copy-duty.ts';
import type { CopyContext } from './copy-context.ts';
import { StartFollower } from './start-follower.ts';
import { emptyBatches } from '../../../log/batch/empty-batches.ts';

/** A partition is not fetched while this many of its bytes wait for the disk or the followers. */
const uncommittedBytesMax = 8 << 20;
/** While the disk runs out of space, a tiered partition is not fetched if this many of its bytes wait for their upload. */
const scarceUploadBytesMax = 1 << 20;
/** A segment has at most 2^31 offsets. So one step of a long gap creates at most 8 segments. */
export const gapStepOffsets: number = 2 ** 34;

export class CopyWriter implements AckWaiter {
  readonly #context: CopyContext;
  readonly #topic: HostedTopic;
  readonly #leader: PartitionLeader;
  readonly #onCommitted: () => void;
  readonly #start: StartFollower;
  /** The end of the log, as this copy has left it. */
  #end: number;
  #uncommittedBytes = 0;
  /** The disk has rejected records, and nothing was committed since. */
  #wasRejected = false;
  /** The size of all batches that this copy has appended. */
  appendedBytes = 0;

  constructor(context: CopyContext, topic: HostedTopic, leader: PartitionLeader, onCommitted: () => void) {
    this.#context = context;
    this.#topic = topic;
    this.#leader = leader;
    this.#onCommitted = onCommitted;
    this.#start = new StartFollower(context, { topic, leader }, () => this.mayAppend);
    this.#end = leader.stored.log.logEndOffset;
  }

  get end(): number {
    return this.#end;
  }

  /** False after a failed write has shortened the log. If the copy went on, the lost offsets would look like a gap of compaction. */
  get isIntact(): boolean {
    return this.#leader.stored.log.logEndOffset === this.#end;
  }

  /** Continues at the real end of the log. */
  restart(): void {
    this.#end = this.#leader.stored.log.logEndOffset;
  }

  /** It reads the current metadata. So nothing is copied after a decision that ends the copy, whenever the mirror learns of it. */
  get mayAppend(): boolean {
    return this.#leader.isWritable && this.isIntact && isCopying(this.#topic.image);
  }

  /** False while more records should not be fetched. */
  get hasRoom(): boolean {
    return (
      this.#uncommittedBytes < uncommittedBytesMax && !this.#leader.isUnderMinIsr() && !this.#awaitsUploads()
    );
  }

  /** A tiered topic may be larger than the disk, and only uploaded records can leave the disk. */
  #awaitsUploads(): boolean {
    const { tiered } = this.#context;
    if (tiered?.isDiskFilling !== true) return false;
    const objects = tiered.objectManagerOf(this.#leader);
    if (objects?.isTiered !== true || objects.pendingBytes < scarceUploadBytesMax) return false;
    // The marker of an open transaction is still to be copied, and the records after its start cannot be uploaded without it.
    if (this.#leader.lastStableOffset < this.#leader.highWatermark) return false;
    // The copy now waits for the upload, so that must not wait for more records.
    objects.hurry(this.#leader.lastStableOffset);
    return true;
  }

  get problem(): MirrorProblem | undefined {
    const { state } = this.#context.replicas.store;
    if (state === 'offline' || this.#wasRejected)
      return { cause: 'cannot-write', message: `The disk of the leader rejects records. It is ${state}.` };
    if (this.#leader.isUnderMinIsr())
      return {
        cause: 'cannot-write',
        message: 'Fewer replicas are in sync than min.insync.replicas requires.',
      };
    return undefined;
  }

  /** Appends checked batches that continue the log without a gap. `chunk` is the memory that holds them, if it may be kept. */
  append(batches: Uint8Array, chunk: Chunk | undefined): void {
    const { replicas, load } = this.#context;
    const leader = this.#leader;
    assert(this.mayAppend, 'a mirror appends only while it is the writer of the partition');
    assert(batchBaseOffset(batches, 0) === this.#end, 'a copied batch continues the log');
    let count = 0;
    for (let at = 0; at < batches.length; at += batchBytes(batches, at)) {
      placeBatch(batches, at, batchBaseOffset(batches, at), leader.leaderEpoch);
      count++;
    }
    replicas.adopt(leader, batches, chunk);
    this.#tally(batches);
    const { logEndOffset } = leader.stored.log;
    this.#end = logEndOffset;
    load.onWork(batches.length, count);
    this.appendedBytes += batches.length;
    this.#addUncommitted(batches.length);
    leader.awaitAck(logEndOffset, this, batches.length);
  }

  /** Leaves out markers and empty batches, because this broker makes some of those itself. */
  #tally(batches: Uint8Array): void {
    let records = 0;
    let bytes = 0;
    for (let at = 0; at < batches.length; at += batchBytes(batches, at)) {
      const count = isControlBatch(batches, at) ? 0 : batchRecordsCount(batches, at);
      records += count;
      if (count > 0) bytes += batchBytes(batches, at);
    }
    this.#context.tally.add(this.#topic.image.mirror!.mirror, records, bytes);
  }

  /** Appends empty batches up to the offset `end`. `timestamp` is that of the next batch, or -1. */
  fillGap(end: number, timestamp: number): void {
    const gap = { from: this.#end, end, timestamp, leaderEpoch: this.#leader.leaderEpoch };
    for (const batch of emptyBatches(gap, this.#context.ports.crc32c)) this.append(batch, undefined);
  }

  /**
   * Ends as many open transactions as there are offsets below `end`. Their records must be below the log start
   * already. The source may still send the markers of the others; if not, `NewBatches.onCaughtUp` finds them.
   */
  abortDeletedTransactions(end: number): void {
    const { clock, crc32c } = this.#context.ports;
    const { producers, logStartOffset } = this.#leader.stored.log;
    assert(logStartOffset === this.#end, 'no consumer can read a transaction whose outcome was lost');
    for (const producerId of [...producers.transactions.openProducers()].slice(0, end - this.#end)) {
      const { producerEpoch, coordinatorEpoch } = producers.get(producerId)!;
      const marker = { kind: 'abort', producerId, producerEpoch, coordinatorEpoch } as const;
      const batch = encodeMarker(marker, Math.floor(clock.wall()), crc32c);
      placeBatch(batch, 0, this.#end, this.#leader.leaderEpoch);
      this.append(batch, undefined);
    }
  }

  /** Deletes the records below the start of the source partition, now or when they are committed. */
  followStart(sourceStart: number): void {
    this.#start.wanted = sourceStart;
    this.#start.follow();
  }

  /** Unlike `problem`, it stops no record. */
  get startProblem(): MirrorProblem | undefined {
    return this.#start.problem;
  }

  /** True if the whole copy and its start are committed. */
  get isCommitted(): boolean {
    const leader = this.#leader;
    const hasStart = leader.committedStartOffset >= this.#start.wanted;
    return this.isIntact && leader.highWatermark === this.#end && hasStart;
  }

  #addUncommitted(bytes: number): void {
    this.#uncommittedBytes += bytes;
    this.#context.load.uncommittedBytes += bytes;
  }

  onAcknowledged(bytes: number): void {
    this.#addUncommitted(-bytes);
    this.#wasRejected = false;
    this.#onCommitted();
    // This call comes from within the write-ahead log, which takes no entry now.
    if (this.#start.wanted > this.#leader.stored.log.logStartOffset)
      this.#context.ports.timers.atEndOfTurn(() => this.#start.follow());
  }

  onRefused(bytes: number, reason: AckRefusal): void {
    this.#addUncommitted(-bytes);
    if (reason === 'disk') this.#wasRejected = true;
  }
}
