/**
 * This broker as a follower of a partition, for one leader epoch. It adds the batches of the leader to its log, removes records that
 * the leader does not have, and takes over the log start offset and the high watermark.
 *
 * The follower fetches only when everything below its fetch offset is acknowledgeable, that is, on its disk. So the leader counts
 * these records as replicated.
 *
 * A follower that is far behind copies without the write-ahead log (`copy` mode), until it has caught up and a checkpoint has made the
 * copy durable. The leader does not count the fetches of this mode. Compacted records need this mode too, since the write-ahead log
 * accepts no gaps. If records arrive too fast for that checkpoint, the follower pauses for the next one, and then catches up with the
 * write-ahead log.
 */
import { assert } from '../../../../common/base/assert.ts';
import type { BrokerId, LeaderEpoch, Offset, TopicId } from '../../../../common/base/brand.ts';
import type { Chunk } from '../../../../common/base/chunk.ts';
import { zeroUuid } from '../../../../common/base/uuid.ts';
import { CorruptLogError } from '../../../log/corrupt-log.ts';
import type { LogStore } from '../../../log/log-store.ts';
import type { StoredPartition } from '../../../log/stored-partition.ts';
import { DiskError } from '../../../../common/port/disk.ts';
import type { Logger } from '../../../../common/port/logger.ts';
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
import { FollowerRemovals, type ShortenedReplica } from './follower-removals.ts';
import type { PartitionImage } from '../../../core/metadata/partition-image.ts';
import { lossEpochOf } from '../replica-removals.ts';
import { type ReadablePartition, unknownHighWatermark } from '../read/fetch-target.ts';
import type { PendingFetches } from '../read/pending-fetches.ts';
import {
  bucketTags,
  compactionEndIn,
  knownProducersIn,
  resumptionIn,
  type UploadedOffsets,
  uploadedIn,
} from '../../../core/partition/fetch-tags.ts';
import { decodeProducerSnapshot } from '../../../log/files/producer-snapshot.ts';

/** The replica of this broker. Its state outlives the leader epoch. */
export interface FollowingReplica extends ShortenedReplica {
  readonly highWatermark: Offset;
  readonly lastStableOffset: Offset;
  readonly fetches: PendingFetches;
  readonly offline: boolean;
  /** True while `rewrite` runs. */
  readonly isRewriting: boolean;
  advanceHighWatermark(offset: Offset): boolean;
  /** Runs work that shortens the log. No batches are added until it has ended. */
  rewrite(work: () => Promise<void>): Promise<void>;
}

export interface FollowerContext extends ConversionContext {
  readonly store: LogStore;
  readonly logger: Logger;
  /** Writes everything that was added to logs, at the end of this turn. */
  readonly scheduleFlush: () => void;
  readonly onStartMoved: (stored: StoredPartition) => void;
}

/**
 * Says what a follower waits for before its next fetch: the write-ahead log (`durable`), the page cache (`replicated`) or nothing (`copy`).
 * Followers with the same leader and the same mode share a fetcher.
 */
export type FetchMode = 'durable' | 'replicated' | 'copy';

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

/** A follower is far behind if it needs this number of responses to catch up. */
const responsesBehindMax = 8;

/** The leader does not know about its leadership yet, or no longer has it. This is normal during an election. */
const electionCodes: ReadonlySet<number> = new Set([
  errorCode.NOT_LEADER_OR_FOLLOWER,
  errorCode.UNKNOWN_LEADER_EPOCH,
  errorCode.FENCED_LEADER_EPOCH,
  errorCode.UNKNOWN_TOPIC_ID,
  errorCode.UNKNOWN_TOPIC_OR_PARTITION,
]);

const codesWithStart: ReadonlySet<number> = new Set([
  errorCode.NONE,
  errorCode.OFFSET_OUT_OF_RANGE,
  errorCode.OFFSET_MOVED_TO_TIERED_STORAGE,
]);

export class PartitionFollower implements ReadablePartition {
  readonly #replica: FollowingReplica;
  readonly #context: FollowerContext;
  readonly #removals: FollowerRemovals;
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
  /** As of the last response. */
  #leaderHighWatermark = 0;
  #hasEnded = false;
  /** Number of responses since the follower had all committed records. */
  #responsesBehind = 0;
  /** The positions at which the follower was found to be far behind. Undefined once it has all committed records. */
  #catchUpStart: { readonly logEndOffset: number; readonly leaderHighWatermark: number } | undefined;
  /** The log start offset has moved, and is not durable yet. */
  #isStartPending = false;
  #isConverting = false;
  /** The last step has failed, and this was logged. */
  #hasFailed = false;
  /** The leader could not read records. They may be in the bucket, also if the topic is no longer tiered. */
  #hasMetStorageError = false;
  /** The log start offset of the leader is inside a batch. A log that is empty at the start of this batch must ask for that offset. */
  #firstBatch: { readonly baseOffset: Offset; readonly leaderStart: number } | undefined;

  constructor(replica: FollowingReplica, image: PartitionImage, context: FollowerContext) {
    this.#replica = replica;
    this.stored = replica.stored;
    this.fetches = replica.fetches;
    this.#context = context;
    this.key = `${this.topicId}/${this.partition}`;
    this.leader = image.leader;
    this.leaderEpoch = image.leaderEpoch;
    this.#removals = new FollowerRemovals(context.store, replica, lossEpochOf(image));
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
    return this.#replica.stored.log.partition;
  }

  get fetchMode(): FetchMode {
    const { acksAfter, log } = this.#replica.stored;
    return acksAfter === 'checkpoint' || this.#catchUpStart !== undefined ? 'copy' : log.config.flushMode;
  }

  /** Another leader epoch has begun, or the partition has left this broker. */
  get hasEnded(): boolean {
    return this.#hasEnded;
  }

  /** Number of committed records that this broker lacks. */
  get lag(): number {
    return Math.max(0, this.#leaderHighWatermark - this.#replica.stored.log.logEndOffset);
  }

  /** True if the follower is far behind, and copies at least twice as fast as the log of the leader grows. */
  get catchesUpFast(): boolean {
    const start = this.#catchUpStart;
    if (start === undefined) return false;
    const copied = this.stored.log.logEndOffset - start.logEndOffset;
    return copied >= 2 * (this.#leaderHighWatermark - start.leaderHighWatermark);
  }

  /**
   * False while the log gets shorter, and while the log has records that are not on the disk. A disk that is offline stays so
   * until a restart.
   */
  get canFetch(): boolean {
    const { isRewriting, offline } = this.#replica;
    return (
      !isRewriting && !offline && !this.#awaitsCheckpoint && (this.isFlushed || this.fetchMode === 'copy')
    );
  }

  get #awaitsCheckpoint(): boolean {
    const { hasMissedReturn, acksAfter, returnsToWal } = this.stored;
    return hasMissedReturn && acksAfter === 'checkpoint' && returnsToWal;
  }

  /** True if everything in the log and its start offset are on the disk, or the disk has failed. */
  get isFlushed(): boolean {
    const { log, acknowledgeableOffset } = this.#replica.stored;
    return this.#replica.offline || (acknowledgeableOffset >= log.logEndOffset && !this.#isStartPending);
  }

  /** Epoch of the last record, -1 without records. A leader epoch that began here without records does not count. */
  get #lastEpoch(): number {
    const { logStartOffset, logEndOffset, epochs } = this.#replica.stored.log;
    if (logEndOffset === logStartOffset) return -1;
    return epochs.epochFor((logEndOffset - 1) as Offset) ?? -1;
  }

  get #fetchOffset(): number {
    // A fetch from its own end would put such a follower into the ISR, although it may lack records.
    if (this.#removals.hasUncheckedStart || this.#removals.mayLackReplacements) return 0;
    const { logStartOffset, logEndOffset } = this.stored.log;
    const first = this.#firstBatch;
    return first?.baseOffset === logEndOffset && logStartOffset === logEndOffset
      ? first.leaderStart
      : logEndOffset;
  }

  request(maxBytes: number): FetchRequestPartition {
    const { log } = this.#replica.stored;
    assert(this.canFetch, 'a follower fetched before its records were durable');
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
    if (this.#awaitsCheckpoint) return 'failed';
    if (this.#hasEnded || !this.canFetch) return 'same';
    if (this.#isConverting) return 'failed';
    // The disk has rejected records since the request. The missing offsets would look like a gap that compaction has left.
    if (fetchOffset > this.#fetchOffset) return 'failed';
    if (this.#removals.hasUncheckedStart && codesWithStart.has(response.errorCode))
      return this.#checkStart(response);
    if (this.#removals.mayLackReplacements && codesWithStart.has(response.errorCode))
      return this.#rewrite('truncated', () => this.#removals.copyAgain());
    if (response.errorCode === errorCode.OFFSET_MOVED_TO_TIERED_STORAGE) return this.#resume(response);
    if (response.errorCode !== errorCode.NONE) return this.#onError(response);
    if (response.divergingEpoch.endOffset >= 0)
      return this.#rewrite('truncated', () => this.#removals.truncateDiverged(response));
    if (this.#removals.isBeyondComparison(response.logStartOffset)) return this.#restart(response);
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
    this.#isConverting = true;
    const code = await import('./converted-messages.ts').catch(() => undefined);
    const result = await code?.converterFor(this.#context).convert(old, Math.max(0, this.#lastEpoch));
    this.#isConverting = false;
    if (result === undefined) return this.#fail('the code for old messages failed to load');
    if (result.kind === 'busy') return 'failed';
    if (result.kind === 'incomplete') return this.#fail('the leader sent only a part of an old message');
    if (result.kind === 'invalid') return this.#fail(result.reason);
    return this.onResponse(fetchOffset, { ...response, records: result.batches });
  }

  #copy(response: FetchResponsePartition, chunk: Chunk | undefined): FollowerStep | Promise<FollowerStep> {
    const { store, crc32c, scheduleFlush } = this.#context;
    const { stored } = this.#replica;
    const hasNewStart = this.#followStart(response.logStartOffset);
    const position: CopyPosition = {
      logEndOffset: stored.log.logEndOffset,
      lastEpoch: this.#lastEpoch,
      leaderEpoch: this.leaderEpoch,
      highWatermark: response.highWatermark,
    };
    const received = wholeRecordBytes(response.records);
    const overlap = startOfOverlap(received, position);
    if (overlap !== undefined) {
      const leaderStart = response.logStartOffset;
      if (overlap < leaderStart) this.#firstBatch = { baseOffset: overlap, leaderStart };
      return this.#rewrite('truncated', () => this.#removals.truncateOverlap(overlap));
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
      this.fetches.onPlaced(stored.log.logEndOffset, batches.length);
      scheduleFlush();
    }
    this.#leaderHighWatermark = response.highWatermark;
    const committed = Math.min(response.highWatermark, stored.log.logEndOffset) as Offset;
    if (this.#replica.advanceHighWatermark(committed)) this.fetches.wake();
    this.#chooseMode(stored.log.logEndOffset - position.logEndOffset);
    return batches.length > 0 || hasNewStart ? 'moved' : 'same';
  }

  /** `copied`: number of records in the last response. */
  #chooseMode(copied: number): void {
    const { store } = this.#context;
    const { stored, lag } = this;
    if (lag === 0) {
      this.#responsesBehind = 0;
      this.#catchUpStart = undefined;
      if (stored.acksAfter === 'wal') stored.hasMissedReturn = false;
      if (stored.isCopying) store.endCopy(stored);
      return;
    }
    // Another copy would end like the last one.
    if (stored.hasMissedReturn && stored.acksAfter === 'wal') return;
    const responsesNeeded = ++this.#responsesBehind + (copied > 0 ? lag / copied : 0);
    if (responsesNeeded < responsesBehindMax || this.#catchUpStart !== undefined) return;
    if (stored.log.config.flushMode === 'durable') store.beginCopy(stored);
    this.#catchUpStart = {
      logEndOffset: stored.log.logEndOffset,
      leaderHighWatermark: this.#leaderHighWatermark,
    };
  }

  /**
   * Deletes the records that the leader has deleted at the start of its log. Returns true if there are any. The next fetch confirms the
   * new log start offset, so it waits until that is durable.
   */
  #followStart(leaderStart: number): boolean {
    const { logger } = this.#context;
    const { stored } = this.#replica;
    const start = Math.min(leaderStart, stored.log.writtenOffset) as Offset;
    if (start <= stored.log.logStartOffset) return false;
    this.#isStartPending = true;
    const onEnd = (): void => {
      this.#isStartPending = false;
      this.#context.onStartMoved(stored);
      this.onProgress();
    };
    this.#removals.followStart(start).then(onEnd, (error: unknown) => {
      if (!(error instanceof DiskError)) throw error;
      // After a pause, the leader tells its log start offset again.
      this.source?.onRejected(this);
      onEnd();
      logger.warn('old records of a replica are not deleted yet', {
        log: stored.log.name,
        reason: error.message,
      });
    });
    return true;
  }

  #restart({ logStartOffset }: FetchResponsePartition): Promise<FollowerStep> {
    return this.#rewrite('restarted', () => this.#removals.restartAt(logStartOffset as Offset));
  }

  /** As the next leader, a replica with a higher start would make the others delete the records below it. */
  #checkStart(response: FetchResponsePartition): FollowerStep | Promise<FollowerStep> {
    const start = response.logStartOffset;
    if (start >= 0 && start < this.stored.log.logStartOffset) return this.#restart(response);
    this.#replica.checkedEpoch = this.leaderEpoch;
    return 'moved';
  }

  #onError(response: FetchResponsePartition): FollowerStep | Promise<FollowerStep> {
    const { errorCode: code, logStartOffset } = response;
    const { log } = this.#replica.stored;
    // All records here are older than the log of the leader, or there are none.
    const isUseless = logStartOffset > log.logEndOffset || log.logStartOffset === log.logEndOffset;
    if (code === errorCode.OFFSET_OUT_OF_RANGE && logStartOffset >= 0 && isUseless)
      return this.#restart(response);
    if (code === errorCode.KAFKA_STORAGE_ERROR) this.#hasMetStorageError = true;
    if (electionCodes.has(code)) return 'failed';
    return this.#fail(`the leader answered with error code ${code}`);
  }

  /** Empties the log, and continues after the records that are in the bucket. */
  #resume({ logStartOffset, unknownTags }: FetchResponsePartition): FollowerStep | Promise<FollowerStep> {
    const { log } = this.stored;
    if (log.remote === undefined)
      return this.#fail('its old records are in tiered storage, which this broker cannot read');
    const field = resumptionIn(unknownTags);
    // The leader uploads its newest records first.
    if (field === undefined) return 'failed';
    const { offset, epochs } = field;
    const producers = decodeProducerSnapshot(new Uint8Array(field.snapshot), this.#context.crc32c);
    if (producers === undefined || logStartOffset < 0 || offset <= Math.max(logStartOffset, log.logEndOffset))
      return this.#fail(`the leader sent an invalid state for offset ${offset}`);
    const uploadedFrom = uploadedIn(unknownTags)?.from ?? logStartOffset;
    return this.#rewrite('restarted', async () => {
      await this.#removals.resume(logStartOffset as Offset, uploadedFrom, { offset, epochs, producers });
      if (!log.closed) this.#replica.advanceHighWatermark(offset);
    });
  }

  async #rewrite(what: 'truncated' | 'restarted', work: () => Promise<void>): Promise<FollowerStep> {
    const { logger } = this.#context;
    const { stored } = this.#replica;
    const { logEndOffset } = stored.log;
    try {
      await this.#replica.rewrite(work);
    } catch (error) {
      if (!(error instanceof DiskError) && !(error instanceof CorruptLogError)) throw error;
      return this.#fail(`the log cannot be ${what}: ${error.message}`);
    }
    const to = stored.log.logEndOffset;
    logger.info(`replica ${what}`, { log: stored.log.name, from: logEndOffset, to, leader: this.leader });
    return 'moved';
  }

  #fail(reason: string): 'failed' {
    if (!this.#hasFailed)
      this.#context.logger.error('a partition cannot be copied', {
        log: this.#replica.stored.log.name,
        leader: this.leader,
        reason,
      });
    this.#hasFailed = true;
    return 'failed';
  }

  #isPast(offset: number): boolean {
    return !this.#hasEnded && !this.#replica.isRewriting && this.stored.acknowledgeableOffset > offset;
  }

  /** More records are acknowledgeable. */
  onProgress(): void {
    const first = this.#firstBatch;
    // In a fetch session, the leader does not repeat its log start offset.
    if (first !== undefined && this.#isPast(first.leaderStart)) {
      this.#firstBatch = undefined;
      this.#followStart(first.leaderStart);
    }
    this.source?.onProgress(this);
  }

  /** The disk has rejected records, or they were truncated. */
  onRefused(): void {
    if (!this.#replica.isRewriting) this.source?.onRejected(this);
    this.onProgress();
  }

  end(): void {
    this.#hasEnded = true;
    this.source?.onProgress(this);
  }
}
