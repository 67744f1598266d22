/**
 * This broker as a follower of a partition, for one leader epoch. It writes the request for its partition, and handles each response:
 *
 * 1. It drops a response that no longer fits its log.
 * 2. It shortens its log if the response demands that (`follower-removals.ts`).
 * 3. Otherwise it takes over the log start offset (`followed-start.ts`), the batches and the high watermark. The remaining lag decides on
 *    the fetch mode (`follower-mode.ts`).
 *
 * Outside of the `copy` mode, the follower fetches only when everything below its fetch offset is on its disk. So the leader counts these
 * records as replicated.
 */
import { assert } from '../../../../common/base/assert.ts';
import type { BrokerId, LeaderEpoch, Offset, TopicId } from '../../../../common/base/brand.ts';
import type { Chunk } from '../../../../common/base/chunk.ts';
import { zeroUuid } from '../../../../common/base/uuid.ts';
import { CorruptLogError } from '../../../log/corrupt-log.ts';
import type { StoredPartition } from '../../../log/stored-partition.ts';
import { DiskError } from '../../../../common/port/disk.ts';
import { errorCode } from '../../../../common/protocol/error-codes.ts';
import type {
  FetchRequestPartition,
  FetchResponsePartition,
} from '../../../../common/protocol/generated/fetch.ts';
import { wholeRecordBytes } from '../../../../common/protocol/writer.ts';
import type { ConversionContext } from './converted-messages.ts';
import {
  batchesToAdd,
  type CopyPosition,
  hasOldFormat,
  InvalidCopyError,
  startOfOverlap,
} from './copied-batches.ts';
import { FollowedStart, type StartContext } from './followed-start.ts';
import { FollowerMode } from './follower-mode.ts';
import {
  FollowerRemovals,
  type LogComparison,
  type ShortenedReplica,
  type Shortening,
} from './follower-removals.ts';
import type { PartitionImage } from '../../../core/metadata/partition-image.ts';
import { lossEpochOf } from '../replica-removals.ts';
import { type ReadablePartition, unknownHighWatermark } from '../read/fetch-target.ts';
import type { PendingFetches } from '../read/pending-fetches.ts';
import {
  bucketTags,
  compactionEndIn,
  knownProducersIn,
  type UploadedOffsets,
  uploadedIn,
} from '../../../core/partition/fetch-tags.ts';

/** The replica of this broker. Its state outlives the leader epoch. */
export interface FollowingReplica extends ShortenedReplica {
  readonly highWatermark: Offset;
  readonly lastStableOffset: Offset;
  readonly fetches: PendingFetches;
  readonly offline: boolean;
  /** True while `rewrite` runs. */
  readonly isRewriting: boolean;
  /** Runs work that shortens the log. No batches are added until it has ended. */
  rewrite(work: () => Promise<void>): Promise<void>;
}

export interface FollowerContext extends ConversionContext, StartContext {
  /** Writes everything that was added to logs, at the end of this turn. */
  readonly scheduleFlush: () => void;
}

/** Fetches from the leader for this follower. */
export interface FollowerSource {
  /** More is on the disk, or the follower has ended. */
  onProgress(follower: PartitionFollower): void;
  /** The disk has rejected records that were added. */
  onRejected(follower: PartitionFollower): void;
}

/**
 * `moved`: the next fetch has another fetch offset or log start offset. `same`: it has the same ones. `failed`: fetch again after a
 * pause.
 */
export type FollowerStep = 'moved' | 'same' | 'failed';

/** The leader does not know about its leadership yet, or no longer has it. This is normal during an election. */
const electionCodes: ReadonlySet<number> = new Set([
  errorCode.NOT_LEADER_OR_FOLLOWER,
  errorCode.UNKNOWN_LEADER_EPOCH,
  errorCode.FENCED_LEADER_EPOCH,
  errorCode.UNKNOWN_TOPIC_ID,
  errorCode.UNKNOWN_TOPIC_OR_PARTITION,
]);

export class PartitionFollower implements ReadablePartition {
  readonly #replica: FollowingReplica;
  readonly #context: FollowerContext;
  readonly #removals: FollowerRemovals;
  readonly #start: FollowedStart;
  readonly mode: FollowerMode;
  readonly stored: StoredPartition;
  readonly fetches: PendingFetches;
  readonly key: string;
  readonly leader: BrokerId;
  readonly leaderEpoch: LeaderEpoch;
  source: FollowerSource | undefined;
  /** Number of failed steps since the log last grew, or had everything. Each makes the next pause longer. */
  failures = 0;
  /** The offsets that verified objects have, as the leader has told. */
  uploaded: UploadedOffsets | undefined;
  /**
   * A consumer has read from this follower. Only then does it ask the leader for each new high watermark at once. On a lightly loaded
   * cluster, that doubles its fetches. Otherwise it learns the high watermark with the next response.
   */
  hasConsumers = false;
  isOutOfSync = false;
  isBulk = false;
  /** Records below it were written before the last response. */
  #writtenTo = 0;
  /** The log start offset in the last request. A fetch session keeps it, although retention may move the start meanwhile. */
  #reportedStart = 0;
  #state: 'fetching' | 'converting' | 'ended' = 'fetching';
  /** The last step has failed, and this was logged. */
  #hasFailed = false;
  /** The leader could not read records. They may be in the bucket, also if the topic is no longer tiered. */
  #hasMetStorageError = false;

  constructor(replica: FollowingReplica, image: PartitionImage, context: FollowerContext) {
    this.#replica = replica;
    this.stored = replica.stored;
    this.fetches = replica.fetches;
    this.#context = context;
    this.key = `${this.topicId}/${this.partition}`;
    this.leader = image.leader;
    this.leaderEpoch = image.leaderEpoch;
    this.#removals = new FollowerRemovals(context.store, replica, lossEpochOf(image));
    this.#start = new FollowedStart(replica, context, this);
    this.mode = new FollowerMode(context.store, this.stored);
  }

  get topicId(): TopicId {
    return this.stored.log.topicId;
  }

  get topic(): string {
    return this.stored.log.topic;
  }

  /** Consumers may read below it: these records are committed, and written here. */
  get highWatermark(): Offset {
    return Math.min(this.#replica.highWatermark, this.stored.log.writtenOffset) as Offset;
  }

  get lastStableOffset(): Offset {
    return Math.min(this.#replica.lastStableOffset, this.stored.log.writtenOffset) as Offset;
  }

  get partition(): number {
    return this.stored.log.partition;
  }

  /** Another leader epoch has begun, or the partition has left this broker. */
  get hasEnded(): boolean {
    return this.#state === 'ended';
  }

  /** False while the log gets shorter, and while it has records that are not on the disk. A disk that is offline stays so until a restart. */
  get canFetch(): boolean {
    return this.#takesResponses && (this.isFlushed || this.mode.current === 'copy');
  }

  /** Retention may move the log start between a request and its response. That only delays the next request. */
  get #takesResponses(): boolean {
    const { isRewriting, offline } = this.#replica;
    if (isRewriting || offline || this.mode.awaitsCheckpoint) return false;
    return this.#hasRecordsOnDisk || this.mode.current === 'copy';
  }

  get #hasRecordsOnDisk(): boolean {
    return this.stored.acknowledgeableOffset >= this.stored.log.logEndOffset;
  }

  /** True if everything in the log and its start offset are on the disk, or the disk has failed. */
  get isFlushed(): boolean {
    return this.#replica.offline || (this.#hasRecordsOnDisk && !this.#start.isPending);
  }

  /** Epoch of the last record, -1 without records. A leader epoch that began here without records does not count. */
  get #lastEpoch(): number {
    const { logStartOffset, logEndOffset, epochs } = this.stored.log;
    if (logEndOffset === logStartOffset) return -1;
    return epochs.epochFor((logEndOffset - 1) as Offset) ?? -1;
  }

  get #fetchOffset(): number {
    return this.#removals.needsCheck ? 0 : this.#start.fetchOffset;
  }

  request(maxBytes: number): FetchRequestPartition {
    const { log } = this.stored;
    assert(this.canFetch, 'a follower fetched before its records were durable');
    this.#reportedStart = log.logStartOffset;
    const request: FetchRequestPartition = {
      partition: this.partition,
      currentLeaderEpoch: this.leaderEpoch,
      fetchOffset: this.#fetchOffset,
      lastFetchedEpoch: this.#lastEpoch,
      logStartOffset: log.logStartOffset,
      partitionMaxBytes: maxBytes,
      replicaDirectoryId: zeroUuid,
      highWatermark: this.hasConsumers ? this.#replica.highWatermark : unknownHighWatermark,
    };
    if (log.remote !== undefined && (log.remote.isTiered || this.#hasMetStorageError))
      request.unknownTags = bucketTags();
    return request;
  }

  /**
   * Processes the response of the leader to a fetch from `fetchOffset`. Its records are in `chunk`. Never rejects for an error that concerns
   * only this partition.
   */
  onResponse(
    fetchOffset: number,
    response: FetchResponsePartition,
    chunk?: Chunk,
  ): FollowerStep | Promise<FollowerStep> {
    // A session does not repeat it. It holds for this log only if the logs do not diverge.
    if (
      response.unknownTags !== undefined &&
      response.errorCode === errorCode.NONE &&
      response.divergingEpoch.endOffset < 0
    )
      this.uploaded = uploadedIn(response.unknownTags);
    if (this.#state === 'ended') return 'same';
    // A session tells the start and the high watermark of the leader only once, unless the partition leaves it for a pause.
    if (!this.#takesResponses || this.#state === 'converting') return 'failed';
    // The disk has rejected records since the request. The missing offsets would look like a gap that compaction has left.
    if (fetchOffset > this.#fetchOffset) return 'failed';
    const comparison = this.#removals.compare(response);
    if (comparison !== undefined) return this.#onComparison(comparison);
    if (response.errorCode !== errorCode.NONE) return this.#onError(response.errorCode);
    this.#replica.checkedEpoch = this.leaderEpoch;
    if (hasOldFormat(wholeRecordBytes(response.records), 0)) return this.#convert(fetchOffset, response);
    try {
      return this.#copy(response, chunk);
    } catch (error) {
      if (!(error instanceof InvalidCopyError)) throw error;
      return this.#fail(error.message);
    }
  }

  /** Processes the response again, with batches in place of its old messages. These continue the leader epoch of the log. */
  async #convert(fetchOffset: number, response: FetchResponsePartition): Promise<FollowerStep> {
    // The memory of the response is reused when this turn ends.
    const old = new Uint8Array(wholeRecordBytes(response.records));
    this.#state = 'converting';
    const code = await import('./converted-messages.ts').catch(() => undefined);
    const result = await code?.converterFor(this.#context).convert(old, Math.max(0, this.#lastEpoch));
    if (!this.hasEnded) this.#state = 'fetching';
    if (result === undefined) return this.#fail('the code for old messages failed to load');
    if (result.kind === 'busy') return 'failed';
    if (result.kind === 'incomplete') return this.#fail('the leader sent only a part of an old message');
    if (result.kind === 'invalid') return this.#fail(result.reason);
    return this.onResponse(fetchOffset, { ...response, records: result.batches });
  }

  #copy(response: FetchResponsePartition, chunk: Chunk | undefined): FollowerStep | Promise<FollowerStep> {
    const { store, crc32c, scheduleFlush } = this.#context;
    const { stored } = this;
    const hasNewStart =
      this.#start.follow(response.logStartOffset) || stored.log.logStartOffset > this.#reportedStart;
    const position: CopyPosition = {
      logEndOffset: stored.log.logEndOffset,
      lastEpoch: this.#lastEpoch,
      leaderEpoch: this.leaderEpoch,
      highWatermark: response.highWatermark,
    };
    const received = wholeRecordBytes(response.records);
    const overlap = startOfOverlap(received, position);
    if (overlap !== undefined) {
      this.#start.onOverlap(overlap, response.logStartOffset);
      return this.#shorten(this.#removals.overlap(overlap));
    }
    const batches = batchesToAdd(received, position, crc32c);
    this.#hasFailed = false;
    // A full disk rejects the records after each response.
    if (batches.length === 0 || stored.log.writtenOffset > this.#writtenTo) this.failures = 0;
    this.#writtenTo = stored.log.writtenOffset;
    if (batches.length > 0) {
      const compactionEnd = compactionEndIn(response.unknownTags);
      if (compactionEnd === undefined) stored.noteHoles(batches, response.highWatermark);
      else stored.raiseCompactionEnd(compactionEnd);
      store.adopt(stored, batches, chunk, response.unknownTags && knownProducersIn(response.unknownTags));
      scheduleFlush();
    }
    const committed = Math.min(response.highWatermark, stored.log.logEndOffset) as Offset;
    if (this.#replica.advanceHighWatermark(committed)) this.fetches.wake();
    this.mode.onCopied(stored.log.logEndOffset - position.logEndOffset, response.highWatermark);
    return batches.length > 0 || hasNewStart ? 'moved' : 'same';
  }

  #onComparison(comparison: LogComparison): FollowerStep | Promise<FollowerStep> {
    if (comparison.kind === 'ask-again') return 'failed';
    if (comparison.kind === 'invalid') return this.#fail(comparison.reason);
    if (comparison.kind !== 'start-checked') return this.#shorten(comparison);
    this.#replica.checkedEpoch = this.leaderEpoch;
    return 'moved';
  }

  #onError(code: number): FollowerStep {
    if (code === errorCode.KAFKA_STORAGE_ERROR) this.#hasMetStorageError = true;
    return electionCodes.has(code) ? 'failed' : this.#fail(`the leader answered with error code ${code}`);
  }

  async #shorten({ kind, work }: Shortening): Promise<FollowerStep> {
    assert(this.#state === 'fetching', 'only the present follower shortens the log');
    const { logger } = this.#context;
    const { stored } = this;
    const { logEndOffset } = stored.log;
    try {
      await this.#replica.rewrite(work);
    } catch (error) {
      if (!(error instanceof DiskError) && !(error instanceof CorruptLogError)) throw error;
      if (error instanceof CorruptLogError) stored.log.quarantine(error);
      return this.#fail(`the log cannot be ${kind}: ${error.message}`);
    }
    const to = stored.log.logEndOffset;
    logger.info(`replica ${kind}`, { log: stored.log.name, from: logEndOffset, to, leader: this.leader });
    return 'moved';
  }

  #fail(reason: string): 'failed' {
    if (!this.#hasFailed)
      this.#context.logger.error('a partition cannot be copied', {
        log: this.stored.log.name,
        leader: this.leader,
        reason,
      });
    this.#hasFailed = true;
    return 'failed';
  }

  /** More records are acknowledgeable. */
  onProgress(): void {
    if (this.#state !== 'ended' && !this.#replica.isRewriting) this.#start.onProgress();
    this.source?.onProgress(this);
  }

  /** The disk has rejected records, or they were truncated. */
  onRefused(): void {
    if (!this.#replica.isRewriting) this.source?.onRejected(this);
    this.onProgress();
  }

  onStartRejected(): void {
    this.source?.onRejected(this);
  }

  end(): void {
    assert(this.#state !== 'ended', 'a leader epoch ends once');
    this.#state = 'ended';
    this.source?.onProgress(this);
  }
}
