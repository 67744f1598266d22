// A fetch over several partitions with long polling. If a read returns too few bytes, the fetch releases them and waits for a
// change in a partition, the deadline or the end of the connection. Then it reads again. It completes exactly once.
//
// Consumers read committed records. Followers read everything that is written: nothing behind `writtenOffset` is rolled back, so an
// offset never gets another content in the same leader epoch.

import { type LeaderEpoch, monotonicAdd, type Offset } from '../../../../common/base/brand.ts';
import { atLevel, fetchHold } from '../../../../common/base/performance-level.ts';
import { abortedIn } from '../../../log/read/aborted-lookup.ts';
import { nothingRead, offsetAfter } from '../../../log/read/log-reader.ts';
import { type ReadRange, type ReadResult, releaseRead } from '../../../log/read/read-result.ts';
import type { StoredPartition } from '../../../log/stored-partition.ts';
import type { Clock } from '../../../../common/port/clock.ts';
import type { Logger } from '../../../../common/port/logger.ts';
import type { AbortedTxn } from '../../../../common/protocol/generated/record/aborted-txn.ts';
import type { RequestDeadlines, Waiter } from '../request-deadlines.ts';
import type { ConsumerTarget } from './consumer-reads.ts';
import type { FetchOptions } from './fetch-options.ts';
import { readWithin, type Unread } from './response-room.ts';
import type { FetchWaiter, PendingFetches } from './pending-fetches.ts';
import { reportReadFailure } from './read-failure.ts';
import type { DownloadState, ReadPath } from './read-path.ts';
import {
  consumerPositionProblem,
  type DivergingEpoch,
  type PositionFault,
  positionProblem,
} from './reader-position.ts';

/** A partition in one leader epoch, on its leader or on a follower. */
export interface ReadablePartition {
  readonly topic: string;
  readonly partition: number;
  readonly stored: StoredPartition;
  readonly leaderEpoch: LeaderEpoch;
  readonly highWatermark: Offset;
  readonly lastStableOffset: Offset;
  readonly fetches: PendingFetches;
  readonly hasEnded: boolean;
  /** True for a follower outside of the ISR. */
  readonly isOutOfSync?: boolean;
  foreignEpochEnd?(epoch: number): number | undefined;
}

/** A reader that sends this as its high watermark gets no response only for a new one. It is the highest int64. */
export const unknownHighWatermark: number = 2 ** 63;

export interface FetchTarget<Partition extends ReadablePartition = ReadablePartition> extends ConsumerTarget {
  readonly partition: Partition;
  readonly maxBytes: number;
  /** -1 when the client does not know the epoch. */
  readonly currentLeaderEpoch: number;
  /** Epoch of the last record that the reader has; -1 when the request does not contain it. */
  readonly lastFetchedEpoch: number;
  /** A follower soon gets a response when the high watermark is higher than this. */
  readonly knownHighWatermark: number;
  /** Log start offset of a follower; -1 for a consumer. */
  readonly logStartOffset: number;
  /** Log start offset of the leader in the last response of the session; -1 before the first one. */
  readonly toldLogStartOffset: number;
  /** `committedBytes` of the partition before the fetch. Later bytes count for `minBytes`. */
  readonly committedBytes: number;
  /** True: the throttle of this leader holds the records back at the moment. */
  isHeld: boolean;
}

/** Further partitions of a fetch, which have nothing to read. A waiting fetch takes those that change. */
export interface IdleTargets<Target> {
  /** Notified when one of them has changed. */
  waiter: FetchWaiter | undefined;
  takeChanged(): readonly Target[];
}

export type FetchFault = PositionFault | 'not-leader' | 'storage';

export interface FetchResult {
  readonly fault: FetchFault | undefined;
  readonly highWatermark: number;
  readonly lastStableOffset: number;
  readonly logStartOffset: number;
  /** The offset and epoch where the reader's log diverges from this one (KIP-595). */
  readonly divergingEpoch: DivergingEpoch | undefined;
  readonly read: ReadResult;
  /** Transactions whose records the reader must skip. Empty unless it wants committed records only. */
  readonly aborted: readonly AbortedTxn[];
}

export interface FetchDependencies {
  readonly readPath: ReadPath;
  readonly deadlines: RequestDeadlines;
  readonly clock: Clock;
  readonly logger: Logger;
  /**
   * True for old consumers: each partition returns at least one batch while the response has room. Such a consumer gets single records
   * of a batch, so a batch above its limit must not keep it waiting.
   */
  readonly readsBatchOfEach?: boolean;
}

/** Time after which a waiting follower learns a new high watermark or log start offset. */
const newsDelayMs = 5;

const levelOf = ({ partition }: FetchTarget): number => partition.stored.log.config.caudalPerformance ?? 0;

function failed(fault: FetchFault): FetchResult {
  return {
    fault,
    highWatermark: -1,
    lastStableOffset: -1,
    logStartOffset: -1,
    divergingEpoch: undefined,
    read: nothingRead,
    aborted: [],
  };
}

/** The result for a partition that is not read. */
export const unreadResult = (partition: ReadablePartition): FetchResult => resultOf(partition, nothingRead);

const resultOf = (partition: ReadablePartition, read: ReadResult): FetchResult => ({
  fault: undefined,
  highWatermark: partition.highWatermark,
  lastStableOffset: partition.lastStableOffset,
  logStartOffset: partition.stored.log.logStartOffset,
  divergingEpoch: undefined,
  read,
  aborted: [],
});

export const releaseAll = (results: readonly FetchResult[]): void => {
  for (const result of results) releaseRead(result.read);
};

export class DelayedFetch<Target extends FetchTarget = FetchTarget> implements Waiter, FetchWaiter {
  readonly #targets: Target[];
  #options: FetchOptions;
  readonly #dependencies: FetchDependencies;
  readonly #idle: IdleTargets<Target> | undefined;
  #resolve: ((results: FetchResult[]) => void) | undefined;
  #deadline = Infinity;
  /** The timer slot of this fetch in `RequestDeadlines`, which is needed to remove it there. */
  #deadlineSlot = 0;
  #parked = false;
  #checkScheduled = false;
  /** The deadline is near, because a follower does not know the high watermark or the log start offset. */
  #hurries = false;
  #availableAtStart = 0;

  constructor(
    targets: readonly Target[],
    options: FetchOptions,
    dependencies: FetchDependencies,
    idle?: IdleTargets<Target>,
  ) {
    this.#targets = [...targets];
    this.#options = options;
    this.#dependencies = dependencies;
    this.#idle = idle;
    if (idle !== undefined) idle.waiter = this;
  }

  /** Includes the idle partitions that have changed while the fetch waited. */
  get targets(): readonly Target[] {
    return this.#targets;
  }

  /** Returns results in the order of the targets, synchronously if enough bytes are available. The caller releases their chunks. */
  run(): FetchResult[] | Promise<FetchResult[]> {
    const results = this.#readAll();
    if (results instanceof Promise) return results.then((read) => this.#decide(read));
    return this.#decide(results);
  }

  #decide(results: FetchResult[]): FetchResult[] | Promise<FetchResult[]> {
    let bytes = 0;
    let urgent = this.#targets.length === 0 && this.#idle === undefined;
    for (let index = 0; index < results.length; index++) {
      const result = results[index]!;
      const { waitOffset, fetchOffset } = this.#targets[index]!;
      if (waitOffset === fetchOffset) bytes += result.read.bytes;
      urgent ||= result.fault !== undefined || result.divergingEpoch !== undefined;
    }
    if (bytes === 0) this.#allowDownload();
    const minBytes = Math.min(this.#options.minBytes, this.#options.maxBytes);
    if (urgent || this.#options.maxWaitMs <= 0) return results;
    const isEnough = bytes >= minBytes || this.#readable(results) >= minBytes;
    if (isEnough && (this.#holdMs(bytes) === 0 || this.#holdMs(this.#readable(results)) === 0))
      return results;
    releaseAll(results);
    this.#options.room?.hold(0);
    this.#availableAtStart = bytes;
    return new Promise((resolve) => {
      this.#resolve = resolve;
      this.#park();
    });
  }

  /** A client that does not wait would ask again and again until the download has ended. */
  #allowDownload(): void {
    const { minBytes, maxWaitMs, remoteWaitMs = 0 } = this.#options;
    const isShort = minBytes <= 0 || maxWaitMs < remoteWaitMs;
    if (isShort && remoteWaitMs > 0 && this.#awaitsDownload())
      this.#options = { ...this.#options, minBytes: 1, maxWaitMs: remoteWaitMs };
  }

  #awaitsDownload(): boolean {
    for (const target of this.#targets) if (this.#downloadState(target) === 'running') return true;
    return false;
  }

  #downloadState({ partition, waitOffset }: FetchTarget): DownloadState {
    return this.#dependencies.readPath.downloadState(partition.stored.log, waitOffset);
  }

  /**
   * Number of bytes that are available now. Whole batches rarely fill a limit exactly, so a read may end early at a limit or at the
   * end of a segment. Waiting would not return more there, so the maximum of that partition counts instead.
   */
  #readable(results: readonly FetchResult[]): number {
    let bytes = 0;
    for (let index = 0; index < results.length; index++) {
      const { read } = results[index]!;
      const target = this.#targets[index]!;
      const limit = this.#limit(target);
      if (target.waitOffset > target.fetchOffset && target.waitOffset >= limit) continue;
      const hasEnded = read.bytes > 0 && offsetAfter(read) >= limit;
      bytes += hasEnded || target.fetchOffset >= limit ? read.bytes : Math.max(read.bytes, target.maxBytes);
    }
    return bytes;
  }

  /** Time to wait for more than `bytes`, by `caudal.performance`. Of the topics that have records, the most urgent one decides. */
  #holdMs(bytes: number): number {
    const { reader, minBytes, maxBytes } = this.#options;
    if (reader === 'follower' || minBytes !== 1) return 0;
    let holdMs = Infinity;
    for (const target of this.#targets) {
      if (target.waitOffset >= this.#limit(target)) continue;
      const level = levelOf(target);
      if (bytes >= Math.min(atLevel(level, fetchHold.bytes), target.maxBytes, maxBytes)) return 0;
      holdMs = Math.min(holdMs, atLevel(level, fetchHold.ms));
    }
    return holdMs === Infinity || bytes === Infinity ? 0 : holdMs;
  }

  #park(): void {
    this.#parked = true;
    this.#setDeadline(this.#options.maxWaitMs);
    for (const target of this.#targets) this.#watch(target);
    // Records committed between the read and the registration above do not wake this fetch, so check again.
    this.#check();
  }

  #watch({ partition }: Target): void {
    partition.fetches.add(this, this.#options.reader === 'follower');
  }

  #check(): void {
    // A later request may have taken over the idle partitions.
    if (this.#idle?.waiter === this)
      for (const target of this.#idle.takeChanged()) {
        this.#targets.push(target);
        this.#watch(target);
      }
    const bytes = this.#availableBytes();
    if (bytes < Math.min(this.#options.minBytes, this.#options.maxBytes)) return this.#hurryWithNews();
    const holdMs = this.#holdMs(bytes);
    if (holdMs === 0) this.#complete();
    else this.#setDeadline(holdMs);
  }

  /** An earlier deadline stays. */
  #setDeadline(waitMs: number): void {
    const { clock, deadlines } = this.#dependencies;
    const at = monotonicAdd(clock.monotonic(), waitMs);
    if (at >= this.#deadline) return;
    if (this.#deadline < Infinity) deadlines.remove(this, this.#deadlineSlot);
    this.#deadline = at;
    this.#deadlineSlot = deadlines.add(this, at);
  }

  /**
   * A follower learns a new high watermark soon, but not at once: the next records usually follow, and one response then has both.
   */
  #hurryWithNews(): void {
    if (this.#options.reader !== 'follower' || this.#hurries) return;
    const hasNews = ({ partition, isHeld, knownHighWatermark, toldLogStartOffset }: FetchTarget): boolean =>
      !isHeld &&
      (partition.highWatermark > knownHighWatermark ||
        (toldLogStartOffset >= 0 && partition.stored.log.logStartOffset > toldLogStartOffset));
    let delayMs = Infinity;
    for (const target of this.#targets)
      if (hasNews(target)) delayMs = Math.min(delayMs, atLevel(levelOf(target), fetchHold.ms));
    if (delayMs === Infinity) return;
    this.#hurries = delayMs <= newsDelayMs;
    this.#setDeadline(Math.max(newsDelayMs, delayMs));
  }

  #unpark(): boolean {
    if (!this.#parked) return false;
    this.#parked = false;
    this.#dependencies.deadlines.remove(this, this.#deadlineSlot);
    for (const { partition } of this.#targets) partition.fetches.remove(this);
    return true;
  }

  onDeadline(): void {
    this.#complete();
  }

  onStop(): void {
    this.#complete();
  }

  respondNow(): void {
    this.#complete();
  }

  onPartitionChange(): void {
    if (this.#checkScheduled || !this.#parked) return;
    this.#checkScheduled = true;
    queueMicrotask(() => {
      this.#checkScheduled = false;
      if (this.#parked) this.#check();
    });
  }

  /** Infinity if a partition has an error or downloaded records to report. */
  #availableBytes(): number {
    let bytes = this.#availableAtStart;
    for (const target of this.#targets) {
      const { partition, fetchOffset } = target;
      const { log } = partition.stored;
      if (partition.hasEnded || log.closed || fetchOffset < log.logStartOffset) return Infinity;
      if (target.waitOffset >= this.#limit(target)) continue;
      // The download that this fetch has waited for has ended.
      if (this.#downloadState(target) === 'idle') return Infinity;
      bytes += Math.max(1, partition.fetches.committedBytes - target.committedBytes);
    }
    return bytes;
  }

  /** The connection is closed: nobody waits for the results. */
  cancel(): void {
    // A fetch that is still reading must not begin to wait afterwards.
    this.#options = { ...this.#options, maxWaitMs: 0, remoteWaitMs: 0 };
    if (this.#unpark()) this.#resolve?.(this.#targets.map(() => failed('not-leader')));
  }

  #complete(): void {
    if (!this.#unpark()) return;
    const resolve = this.#resolve!;
    const results = this.#readAll();
    if (results instanceof Promise) void results.then(resolve);
    else resolve(results);
  }

  #limit(target: FetchTarget): number {
    const { partition, fetchOffset, waitOffset, isHeld } = target;
    const { reader } = this.#options;
    const { log } = partition.stored;
    if (isHeld || (log.isRemote(waitOffset) && this.#downloadState(target) === 'running')) return fetchOffset;
    if (reader === 'follower') return log.writtenOffset;
    const end = reader === 'committed' ? partition.lastStableOffset : partition.highWatermark;
    return this.#options.passesBarrier === true ? end : Math.min(end, partition.fetches.withheldFrom);
  }

  #readAll(): FetchResult[] | Promise<FetchResult[]> {
    const { room, maxBytes } = this.#options;
    if (room === undefined) return this.#readUpTo(maxBytes, true);
    return readWithin(room, {
      maxBytes,
      unread: () => this.#unread(),
      read: (bytes, minOneBatch) => this.#readUpTo(bytes, minOneBatch),
    });
  }

  #unread(): Unread[] {
    const unread: Unread[] = [];
    for (const target of this.#targets) {
      const { partition, fetchOffset: offset, maxBytes } = target;
      const { log } = partition.stored;
      if (partition.hasEnded || log.closed || offset < log.logStartOffset) continue;
      const limitOffset = this.#limit(target);
      if (offset < limitOffset) unread.push({ log, offset, limitOffset, maxBytes });
    }
    return unread;
  }

  #readUpTo(maxBytes: number, minOneBatch: boolean): FetchResult[] | Promise<FetchResult[]> {
    let left = maxBytes;
    let any = !minOneBatch;
    let cold = false;
    const results: (FetchResult | Promise<FetchResult>)[] = [];
    const { readsBatchOfEach = false } = this.#dependencies;
    for (const target of this.#targets) {
      const result = this.#readOne(target, left, !any || (readsBatchOfEach && left > 0));
      results.push(result);
      if (result instanceof Promise) {
        cold = true;
        any = true;
        const { log } = target.partition.stored;
        const readBytesMax = Math.max(target.maxBytes, readsBatchOfEach ? log.config.maxMessageBytes : 0);
        left -= Math.min(left, readBytesMax, log.size);
      } else if (result.read.bytes > 0) {
        any = true;
        left = this.#hasFilled(target, result.read, left) ? 0 : left - Math.min(left, result.read.bytes);
      }
    }
    return cold ? Promise.all(results.map((one) => Promise.resolve(one))) : (results as FetchResult[]);
  }

  /** True if the read took most of the space that was `left`, and more records follow. The rest is not worth a look at other partitions. */
  #hasFilled(target: FetchTarget, read: ReadResult, left: number): boolean {
    return left <= target.maxBytes && 2 * read.bytes > left && offsetAfter(read) < this.#limit(target);
  }

  #readOne(target: FetchTarget, left: number, minOneBatch: boolean): FetchResult | Promise<FetchResult> {
    const { partition, fetchOffset } = target;
    const { log } = partition.stored;
    target.waitOffset = fetchOffset;
    if (partition.hasEnded || log.closed) return failed('not-leader');
    const problem =
      this.#options.reader === 'follower'
        ? positionProblem(partition, target)
        : consumerPositionProblem(partition, target);
    if (typeof problem === 'string') return this.#failedPosition(partition, problem);
    if (problem !== undefined) return { ...unreadResult(partition), divergingEpoch: problem };
    const limitOffset = this.#limit(target);
    if (fetchOffset >= limitOffset && !log.isRemote(fetchOffset)) return unreadResult(partition);
    const range = {
      offset: fetchOffset,
      limitOffset,
      maxBytes: Math.min(target.maxBytes, left),
      minOneBatch,
      fileRangeBelow: this.#options.takesFileRanges === true ? partition.highWatermark : 0,
    };
    if (range.maxBytes <= 0 && !minOneBatch) return unreadResult(partition);
    if (minOneBatch) range.maxBytes = Math.max(range.maxBytes, 1);
    return this.#poll(target, range);
  }

  #poll(target: FetchTarget, range: ReadRange): FetchResult | Promise<FetchResult> {
    const { partition } = target;
    const { log } = partition.stored;
    try {
      const read =
        this.#options.consumerReads?.poll(target, range) ?? this.#dependencies.readPath.poll(log, range);
      // The other partitions do not wait for the download. Until it has ended, this one has no records.
      if (read === 'downloading') return unreadResult(partition);
      if (!(read instanceof Promise)) return this.#result(target, read);
      return read.then(
        (result) => this.#result(target, result),
        (error: unknown) => this.#readFailed(partition, error),
      );
    } catch (error) {
      return this.#readFailed(partition, error);
    }
  }

  #result({ partition, fetchOffset }: FetchTarget, read: ReadResult): FetchResult | Promise<FetchResult> {
    const result = resultOf(partition, read);
    if (read.bytes === 0) return result;
    const { log } = partition.stored;
    const segment = read.end?.segment;
    const isCommitted = this.#options.reader === 'committed';
    // Retention removed the segment while the read waited, so it has later records. The next fetch tells the reader of the gap.
    const hasSkipped = fetchOffset < Math.min(log.logStartOffset, segment?.baseOffset ?? 0);
    if (!hasSkipped && !isCommitted) return result;
    const withAborted = (aborted: FetchResult['aborted'] | undefined): FetchResult => {
      if (aborted !== undefined && fetchOffset >= log.logStartOffset) return { ...result, aborted };
      releaseAll([result]);
      return resultOf(partition, nothingRead);
    };
    const aborted = hasSkipped ? undefined : abortedIn(log, read, fetchOffset, offsetAfter(read));
    if (!(aborted instanceof Promise)) return withAborted(aborted);
    return aborted.then(withAborted, (error: unknown) => {
      releaseAll([result]);
      return this.#readFailed(partition, error);
    });
  }

  /** A follower that is out of range needs the log start offset, to begin there. */
  #failedPosition(partition: ReadablePartition, fault: PositionFault): FetchResult {
    const isFollower = this.#options.reader === 'follower';
    const result = failed(fault);
    if (fault !== 'offset-out-of-range' || !isFollower) return result;
    return { ...result, logStartOffset: partition.stored.log.logStartOffset };
  }

  #readFailed(partition: ReadablePartition, error: unknown): FetchResult {
    const failure = reportReadFailure(partition.stored.log, error, this.#dependencies.logger);
    return failed(failure === 'interrupted' ? 'not-leader' : 'storage');
  }
}
