// Both sides of the key copy, which drains the sources of a compacted topic. As the leader of a target, this broker runs one copy for each
// source (`key-copy.ts`). As the leader of a source, it answers FetchFolded. Only one copy runs at a time, to limit the memory.

import { endOf, isSource, sourcesOf } from '../../core/metadata/feature-records/fold.ts';
import { CorruptLogError } from '../../log/corrupt-log.ts';
import { ReadInterrupted } from '../../log/read/read-result.ts';
import { DecompressionError } from '../../../common/port/compression.ts';
import { DiskError } from '../../../common/port/disk.ts';
import { sleep } from '../../../common/port/timers.ts';
import { errorCode } from '../../../common/protocol/error-codes.ts';
import {
  fetchFoldedApi,
  type FetchFoldedRequest,
  type FetchFoldedResponse,
  fetchFoldedResponse,
} from '../../../common/protocol/generated/fetch-folded.ts';
import { ProtocolError } from '../../../common/protocol/protocol-error.ts';
import type { PartitionLeader } from '../../host/replication/partition-leader.ts';
import { type BatchRun, pollBatches } from './committed-batches.ts';
import { type FoldContext, type FoldingLeader, foldingLeader } from './fold-context.ts';
import { CopyInterrupted, KeyCopy } from './key-copy.ts';

interface CopyProgress {
  readonly foldId: number;
  /** The sources that are not copied yet. */
  readonly left: Set<number>;
  /** The target has the keys of the other sources below this offset. */
  copiedEnd: number;
  /** After a failure, the next attempt waits until this time. */
  retryAt: number;
}

/** Time between attempts after a damaged batch or a disk error. */
const failureRetryMs = 60_000;
const downloadCheckMs = 50;

const isUnreadable = (error: unknown): error is Error =>
  [CorruptLogError, DiskError, DecompressionError, ProtocolError].some((kind) => error instanceof kind);

export class KeyCopies {
  readonly #context: FoldContext;
  readonly #progress = new WeakMap<PartitionLeader, CopyProgress>();
  #isRunning = false;
  #copy: KeyCopy | undefined;
  /** The number of records that copies have appended to targets. */
  copiedRecords = 0;

  constructor(context: FoldContext) {
    this.#context = context;
  }

  isAppending(leader: PartitionLeader): boolean {
    return this.#copy?.isAppendingTo(leader) === true;
  }

  /** True if the keys of all sources of this target are committed and on its disk. Otherwise it starts the copy, unless a copy is running. */
  isDone(target: FoldingLeader): boolean {
    const { fold, leader } = target;
    const known = this.#progress.get(leader);
    const progress =
      known?.foldId === fold.id
        ? known
        : {
            foldId: fold.id,
            left: new Set(sourcesOf(fold, leader.partition)),
            copiedEnd: 0,
            retryAt: -Infinity,
          };
    this.#progress.set(leader, progress);
    // With `flush.mode=replicated`, a power cut could take the copies from the page cache after their sources were emptied.
    if (progress.left.size === 0)
      return this.#context.replicas.store.pollDurable(leader.stored, progress.copiedEnd);
    if (!this.#isRunning && this.#context.ports.clock.monotonic() >= progress.retryAt)
      void this.#run(target, progress);
    return false;
  }

  async #run(target: FoldingLeader, progress: CopyProgress): Promise<void> {
    const { clock, logger } = this.#context.ports;
    this.#isRunning = true;
    try {
      for (const source of progress.left) {
        const onCopied = (records: number): void => void (this.copiedRecords += records);
        const end = endOf(target.fold, source);
        this.#copy = new KeyCopy(this.#context, target, {
          end,
          read: this.#readerOf(target, source),
          onCopied,
        });
        await this.#copy.run();
        progress.left.delete(source);
        progress.copiedEnd = target.leader.highWatermark;
      }
    } catch (error) {
      const isInterrupted = error instanceof CopyInterrupted || error instanceof ReadInterrupted;
      if (!isInterrupted && !isUnreadable(error)) throw error;
      // The back-off also lets the copies for other targets of this broker run.
      progress.retryAt = clock.monotonic() + (isInterrupted ? 1_500 : failureRetryMs);
      const details = { partition: target.leader.stored.log.name, reason: error.message };
      logger[isInterrupted ? 'debug' : 'warn']('the copy of a closed partition will begin again', details);
    } finally {
      this.#isRunning = false;
      this.#copy = undefined;
    }
  }

  /**
   * Returns a function that reads a source, and fails when its leader epoch changes. Each replica is compacted independently, so a copy
   * that read from two replicas could miss a tombstone.
   */
  #readerOf({ topic, fold }: FoldingLeader, source: number): (offset: number) => Promise<BatchRun> {
    const partition = topic.image.partitions[source];
    if (partition === undefined) throw new CopyInterrupted(`partition ${source} was removed`);
    const { leader, leaderEpoch } = partition;
    return async (offset) => {
      const request = { topicId: topic.id, foldId: fold.id, source, leaderEpoch, offset };
      const { calls, ports, isStopped } = this.#context;
      const ask = (): Promise<FetchFoldedResponse | undefined> =>
        calls.ask(leader, fetchFoldedApi, request, () => this.readSource(request));
      let response = await ask();
      while (response?.errorCode === errorCode.OFFSET_NOT_AVAILABLE && !isStopped()) {
        await sleep(ports.timers, downloadCheckMs);
        response = await ask();
      }
      if (response?.errorCode !== errorCode.NONE)
        throw new CopyInterrupted(`partition ${source} is not available, or has an open transaction`);
      return { batches: response.batches.map(({ bytes }) => bytes), nextOffset: response.nextOffset };
    };
  }

  /**
   * Answers FetchFolded. It refuses while the source has an open transaction. It answers OFFSET_NOT_AVAILABLE during a download from the
   * bucket, because other requests of folds share the connection.
   */
  async readSource(request: FetchFoldedRequest): Promise<FetchFoldedResponse> {
    const { source, leaderEpoch, offset } = request;
    const found = foldingLeader(this.#context, request, source);
    const refusal = fetchFoldedResponse({ errorCode: errorCode.NOT_LEADER_OR_FOLLOWER });
    if (found?.fold.phase !== 'drain' || !isSource(found.fold, source)) return refusal;
    const { leader } = found;
    const limit = endOf(found.fold, source);
    if (leader.leaderEpoch !== leaderEpoch || leader.lastStableOffset < limit) return refusal;
    const { log } = leader.stored;
    const range = { from: offset, limit, isCommitted: true };
    try {
      const read = await pollBatches(this.#context.readPath, log, range);
      if (read === 'downloading') return fetchFoldedResponse({ errorCode: errorCode.OFFSET_NOT_AVAILABLE });
      return fetchFoldedResponse({
        nextOffset: read.nextOffset,
        batches: read.batches.map((bytes) => ({ bytes })),
      });
    } catch (error) {
      if (error instanceof ReadInterrupted) return refusal;
      if (!isUnreadable(error)) throw error;
      this.#context.ports.logger.warn('a closed partition cannot be copied', {
        partition: log.name,
        reason: error.message,
      });
      return fetchFoldedResponse({ errorCode: errorCode.KAFKA_STORAGE_ERROR });
    }
  }
}
