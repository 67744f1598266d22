// Reads the partitions of a fetch, within its limits of bytes. `delayed-fetch.ts` decides when.
//
// Consumers read committed records. Followers read everything that is written: nothing behind `writtenOffset` is rolled back, so an
// offset never gets another content in the same leader epoch.

import { abortedIn } from '../../../log/read/aborted-lookup.ts';
import { bytesBetween } from '../../../log/read/bytes-behind.ts';
import { nothingRead, offsetAfter, readBytesMin, readTail } from '../../../log/read/log-reader.ts';
import type { SiblingReads } from '../../../log/read/read-admission.ts';
import { type ReadRange, type ReadResult, releaseRead } from '../../../log/read/read-result.ts';
import type { Logger } from '../../../../common/port/logger.ts';
import type { FetchOptions } from './fetch-options.ts';
import { failedResult, type FetchResult, releaseAll, resultOf, unreadResult } from './fetch-result.ts';
import type { FetchTarget, IdleTargets, ReadablePartition } from './fetch-target.ts';
import { reportReadFailure } from './read-failure.ts';
import type { DownloadState, ReadPath } from './read-path.ts';
import { consumerPositionProblem, type PositionFault, positionProblem } from './reader-position.ts';
import { readWithin, type Unread } from './response-room.ts';

export interface TargetReadDependencies {
  readonly readPath: ReadPath;
  readonly logger: Logger;
  /**
   * True for old consumers: each partition returns at least one batch while the response has room. Such a consumer gets single records
   * of a batch, so a batch above its limit must not keep it waiting.
   */
  readonly readsBatchOfEach?: boolean;
}

/**
 * A full response to a follower still takes the partitions that have at most so many unread bytes, and grows by up to a quarter for them.
 * Otherwise a small write would wait until each partition of a backfill has had its turn.
 */
const fewBytesMax = 64 << 10;

/** Each member of the ISR has all records below the high watermark. */
const isInSync = ({ fetchOffset, partition }: FetchTarget): boolean => fetchOffset >= partition.highWatermark;

export class TargetReads {
  /** The fetch adds targets while it waits. */
  readonly #targets: readonly FetchTarget[];
  readonly #options: FetchOptions;
  readonly #dependencies: TargetReadDependencies;
  readonly #idle: Pick<IdleTargets<unknown>, 'hasIdle'> | undefined;
  readonly #siblings: SiblingReads = { hadSlot: false, hasRecords: false };
  /** The response waits for all its reads. So none of them waits for the disk if the follower is in sync for any partition. */
  #isInSync = false;

  constructor(
    targets: readonly FetchTarget[],
    options: FetchOptions,
    dependencies: TargetReadDependencies,
    idle?: Pick<IdleTargets<unknown>, 'hasIdle'>,
  ) {
    this.#idle = idle;
    this.#targets = targets;
    this.#options = options;
    this.#dependencies = dependencies;
  }

  downloadState({ partition, waitOffset }: FetchTarget): DownloadState {
    return this.#dependencies.readPath.downloadState(partition.stored.log, waitOffset);
  }

  /** The offset below which the reader may read now. */
  limit(target: FetchTarget): number {
    const { partition, fetchOffset, waitOffset, isHeld } = target;
    const { reader } = this.#options;
    const { log } = partition.stored;
    if (isHeld || (log.isRemote(waitOffset) && this.downloadState(target) === 'running')) return fetchOffset;
    if (reader === 'follower') return log.writtenOffset;
    const end = reader === 'committed' ? partition.lastStableOffset : partition.highWatermark;
    return this.#options.passesBarrier === true ? end : Math.min(end, partition.fetches.withheldFrom);
  }

  /** Returns results in the order of the targets. The caller releases their chunks. */
  readAll(): FetchResult[] | Promise<FetchResult[]> {
    const { room, maxBytes } = this.#options;
    if (room === undefined) return this.#readUpTo(maxBytes, true);
    return readWithin(room, {
      pool: this.#dependencies.readPath.pool,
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
      const limitOffset = this.limit(target);
      if (offset < limitOffset) unread.push({ log, offset, limitOffset, maxBytes });
    }
    return unread;
  }

  #readUpTo(maxBytes: number, minOneBatch: boolean): FetchResult[] | Promise<FetchResult[]> {
    this.#siblings.hadSlot = false;
    this.#siblings.hasRecords = false;
    // A partition of a follower is idle only while that follower is in its ISR.
    if (this.#options.reader === 'follower')
      this.#isInSync = this.#idle?.hasIdle === true || this.#targets.some(isInSync);
    let left = maxBytes;
    let any = !minOneBatch;
    let cold = false;
    const results: (FetchResult | Promise<FetchResult>)[] = [];
    const { readsBatchOfEach = false } = this.#dependencies;
    let spare = this.#options.reader === 'follower' ? maxBytes / 4 : 0;
    for (const target of this.#targets) {
      const fewBytes = any && spare > 0 && left < fewBytesMax ? this.#fewUnreadBytes(target, spare) : 0;
      if (fewBytes > left) {
        spare -= fewBytes;
        const result = this.#readOne(target, fewBytes, false);
        cold ||= result instanceof Promise;
        results.push(result);
        continue;
      }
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

  /** Returns 0 unless the unread records are few. A backfill soon pushes them out of memory, and their size is then an estimate. */
  #fewUnreadBytes(target: FetchTarget, bytesMax: number): number {
    const { partition, fetchOffset: offset } = target;
    const { log } = partition.stored;
    if (partition.hasEnded || log.closed) return 0;
    const limitOffset = this.limit(target);
    if (offset >= limitOffset) return 0;
    const maxBytes = Math.min(bytesMax, fewBytesMax);
    const read = readTail(log, { offset, limitOffset, maxBytes, minOneBatch: false });
    if (read === undefined) {
      if (log.isRemote(offset)) return 0;
      const fileBytes = Math.max(readBytesMin, bytesBetween(log, offset, Infinity));
      return fileBytes <= maxBytes ? fileBytes : 0;
    }
    const bytes = read.bytes > 0 && offsetAfter(read) >= limitOffset ? read.bytes : 0;
    releaseRead(read);
    return bytes;
  }

  /** True if the read took most of the space that was `left`, and more records follow. The rest is not worth a look at other partitions. */
  #hasFilled(target: FetchTarget, read: ReadResult, left: number): boolean {
    return left <= target.maxBytes && 2 * read.bytes > left && offsetAfter(read) < this.limit(target);
  }

  #readOne(target: FetchTarget, left: number, minOneBatch: boolean): FetchResult | Promise<FetchResult> {
    const { partition, fetchOffset } = target;
    const { log } = partition.stored;
    target.waitOffset = fetchOffset;
    if (partition.hasEnded || log.closed) return failedResult('not-leader');
    const problem =
      this.#options.reader === 'follower'
        ? positionProblem(partition, target)
        : consumerPositionProblem(partition, target);
    if (typeof problem === 'string') return this.#failedPosition(partition, problem);
    if (problem !== undefined) return { ...unreadResult(partition), divergingEpoch: problem };
    const limitOffset = this.limit(target);
    if (fetchOffset >= limitOffset && !log.isRemote(fetchOffset)) return unreadResult(partition);
    const follower = this.#isInSync ? 'in-sync' : 'follower';
    const range = {
      offset: fetchOffset,
      limitOffset,
      maxBytes: Math.min(target.maxBytes, left),
      minOneBatch,
      fileRangeBelow: this.#options.takesFileRanges === true ? partition.highWatermark : 0,
      reader: this.#options.reader === 'follower' ? follower : undefined,
      siblings: this.#siblings,
    } satisfies ReadRange;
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
    this.#siblings.hasRecords = true;
    const { log } = partition.stored;
    const isCommitted = this.#options.reader === 'committed';
    // The records were deleted while the read waited. It may have later ones, or a leader epoch that the log could no longer check.
    // The next fetch tells the reader of the gap.
    const isDeleted = fetchOffset < log.logStartOffset;
    if (!isDeleted && !isCommitted) return result;
    const withAborted = (aborted: FetchResult['aborted'] | undefined): FetchResult => {
      if (aborted !== undefined && fetchOffset >= log.logStartOffset) return { ...result, aborted };
      releaseAll([result]);
      return resultOf(partition, nothingRead);
    };
    const aborted = isDeleted ? undefined : abortedIn(log, read, fetchOffset, offsetAfter(read));
    if (!(aborted instanceof Promise)) return withAborted(aborted);
    return aborted.then(withAborted, (error: unknown) => {
      releaseAll([result]);
      return this.#readFailed(partition, error);
    });
  }

  /** A follower that is out of range needs the log start offset, to begin there. */
  #failedPosition(partition: ReadablePartition, fault: PositionFault): FetchResult {
    const isFollower = this.#options.reader === 'follower';
    const result = failedResult(fault);
    if (fault !== 'offset-out-of-range' || !isFollower) return result;
    return { ...result, logStartOffset: partition.stored.log.logStartOffset };
  }

  #readFailed(partition: ReadablePartition, error: unknown): FetchResult {
    const failure = reportReadFailure(partition.stored.log, error, this.#dependencies.logger);
    return failedResult(failure === 'interrupted' ? 'not-leader' : 'storage');
  }
}
