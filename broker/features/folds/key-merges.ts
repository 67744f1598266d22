// Both sides of the key merge, which drains the closed partitions of a compacted topic. As the leader of a target, this broker runs one
// merge for each closed partition (`key-merge.ts`). As the leader of a closed partition, it answers FetchFolded. Only one merge runs at a
// time, to limit the memory.
//
// See `docs/internals/folds.md#the-end-of-a-closed-partition`.

import { assert } from '../../../common/base/assert.ts';
import { endOf, closes, closedPartitionsOf } from '../../core/metadata/feature-records/fold.ts';
import { CorruptLogError } from '../../log/corrupt-log.ts';
import { ReadInterrupted } from '../../log/read/read-result.ts';
import { DecompressionError } from '../../../common/port/compression.ts';
import { DiskError } from '../../../common/port/disk.ts';
import { errorCode } from '../../../common/protocol/error-codes.ts';
import {
  fetchFoldedApi,
  type FetchFoldedRequest,
  type FetchFoldedResponse,
  fetchFoldedResponse,
} from '../../../common/protocol/generated/fetch-folded.ts';
import { ProtocolError } from '../../../common/protocol/protocol-error.ts';
import type { PartitionLeader } from '../../host/replication/partition-leader.ts';
import { type BatchRun, pollBatches } from '../../host/replication/read/committed-batches.ts';
import { type FoldContext, type FoldingLeader, foldingLeader } from './fold-context.ts';
import { MergeInterrupted, KeyMerge } from './key-merge.ts';

interface MergeProgress {
  readonly foldId: number;
  /** The closed partitions that are not merged yet. */
  readonly left: Set<number>;
  /** The target has the keys of the other closed partitions below this offset. */
  mergedEnd: number;
  /** After a failure, the next attempt waits until this time. */
  retryAt: number;
}

/** Time between attempts after a damaged batch or a disk error. */
const failureRetryMs = 60_000;
const downloadCheckMs = 50;

const isUnreadable = (error: unknown): error is Error =>
  [CorruptLogError, DiskError, DecompressionError, ProtocolError].some((kind) => error instanceof kind);

export class KeyMerges {
  readonly #context: FoldContext;
  readonly #progress = new WeakMap<PartitionLeader, MergeProgress>();
  /** The running merge. The next one of the same target replaces it in the same turn. */
  #merge: KeyMerge | undefined;
  /** The number of records that merges have appended to targets. */
  mergedRecords = 0;

  constructor(context: FoldContext) {
    this.#context = context;
  }

  isAppending(leader: PartitionLeader): boolean {
    return this.#merge?.isAppendingTo(leader) === true;
  }

  /**
   * True if the keys of all closed partitions of this target are committed and on its disk. Otherwise it starts the merge, unless a merge
   * is running.
   */
  isDone(target: FoldingLeader): boolean {
    const { fold, leader } = target;
    const known = this.#progress.get(leader);
    const progress =
      known?.foldId === fold.id
        ? known
        : {
            foldId: fold.id,
            left: new Set(closedPartitionsOf(fold, leader.partition)),
            mergedEnd: 0,
            retryAt: -Infinity,
          };
    this.#progress.set(leader, progress);
    // With `flush.mode=replicated`, a power cut could take the merged records from the page cache after their closed partitions were emptied.
    if (progress.left.size === 0)
      return this.#context.replicas.store.pollDurable(leader.stored, progress.mergedEnd);
    if (this.#merge === undefined && this.#context.ports.clock.monotonic() >= progress.retryAt)
      this.#context.tasks.run(() => this.#run(target, progress));
    return false;
  }

  async #run(target: FoldingLeader, progress: MergeProgress): Promise<void> {
    const { clock, logger } = this.#context.ports;
    assert(this.#merge === undefined, 'one key merge runs at a time');
    assert(
      target.fold.phase === 'drain' && target.fold.copies,
      'keys are merged only in the drain of a compacted topic',
    );
    try {
      for (const closed of progress.left) {
        const onMerged = (records: number): void => void (this.mergedRecords += records);
        const end = endOf(target.fold, closed);
        this.#merge = new KeyMerge(this.#context, target, {
          end,
          read: this.#readerOf(target, closed),
          onMerged,
        });
        await this.#merge.run();
        progress.left.delete(closed);
        progress.mergedEnd = target.leader.highWatermark;
      }
    } catch (error) {
      const isInterrupted = error instanceof MergeInterrupted || error instanceof ReadInterrupted;
      if (!isInterrupted && !isUnreadable(error)) throw error;
      // The back-off also lets the merges for other targets of this broker run.
      progress.retryAt = clock.monotonic() + (isInterrupted ? 1_500 : failureRetryMs);
      const details = { partition: target.leader.stored.log.name, reason: error.message };
      logger[isInterrupted ? 'debug' : 'warn']('the copy of a closed partition will begin again', details);
    } finally {
      this.#merge = undefined;
    }
  }

  /**
   * Returns a function that reads a closed partition, and fails when its leader epoch changes. Each replica is compacted independently, so
   * a merge that read from two replicas could miss a tombstone.
   */
  #readerOf({ topic, fold }: FoldingLeader, closed: number): (offset: number) => Promise<BatchRun> {
    const partition = topic.image.partitions[closed];
    if (partition === undefined) throw new MergeInterrupted(`partition ${closed} was removed`);
    const { leader, leaderEpoch } = partition;
    return async (offset) => {
      const request = { topicId: topic.id, foldId: fold.id, source: closed, leaderEpoch, offset };
      const { calls, tasks } = this.#context;
      const ask = (): Promise<FetchFoldedResponse | undefined> =>
        calls.ask(leader, fetchFoldedApi, request, () => this.readClosed(request));
      let response = await ask();
      while (response?.errorCode === errorCode.OFFSET_NOT_AVAILABLE && (await tasks.sleep(downloadCheckMs)))
        response = await ask();
      if (response?.errorCode !== errorCode.NONE)
        throw new MergeInterrupted(`partition ${closed} is not available, or has an open transaction`);
      return { batches: response.batches.map(({ bytes }) => bytes), nextOffset: response.nextOffset };
    };
  }

  /**
   * Answers FetchFolded. It refuses while the closed partition has an open transaction. It answers OFFSET_NOT_AVAILABLE during a download
   * from the bucket, because other requests of folds share the connection.
   */
  async readClosed(request: FetchFoldedRequest): Promise<FetchFoldedResponse> {
    const { source: closed, leaderEpoch, offset } = request;
    const found = foldingLeader(this.#context, request, closed);
    const refusal = fetchFoldedResponse({ errorCode: errorCode.NOT_LEADER_OR_FOLLOWER });
    if (found?.fold.phase !== 'drain' || !closes(found.fold, closed)) return refusal;
    const { leader } = found;
    const limit = endOf(found.fold, closed);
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
