// Moves the log start offset of a follower to that of its leader. The next fetch confirms the new start, so it waits until that is durable.
//
// The start of the leader may be inside a batch. The follower then copies that batch into an empty log, and moves its start afterwards.

import type { Offset } from '../../../../common/base/brand.ts';
import { DiskError } from '../../../../common/port/disk.ts';
import type { Logger } from '../../../../common/port/logger.ts';
import type { LogStore } from '../../../log/log-store.ts';
import type { StoredPartition } from '../../../log/stored-partition.ts';
import type { ShortenedReplica } from './follower-removals.ts';

export interface StartContext {
  readonly store: LogStore;
  readonly logger: Logger;
  readonly onStartMoved: (stored: StoredPartition) => void;
}

interface StartListener {
  /** After a pause, the leader tells its log start offset again. */
  onStartRejected(): void;
  onProgress(): void;
}

export class FollowedStart {
  readonly #replica: ShortenedReplica;
  readonly #context: StartContext;
  readonly #listener: StartListener;
  #isMoving = false;
  #firstBatch: { readonly baseOffset: Offset; readonly leaderStart: number } | undefined;

  constructor(replica: ShortenedReplica, context: StartContext, listener: StartListener) {
    this.#replica = replica;
    this.#context = context;
    this.#listener = listener;
  }

  /** True until a new log start offset is durable, also if it has moved in an earlier leader epoch. */
  get isPending(): boolean {
    return this.#isMoving || this.#replica.stored.pendingStart !== undefined;
  }

  /** The log end offset. But a log that is empty at the start of the leader's first batch must ask for the leader's start. */
  get fetchOffset(): number {
    const { logStartOffset, logEndOffset } = this.#replica.stored.log;
    const first = this.#firstBatch;
    const awaitsFirstBatch = first?.baseOffset === logEndOffset && logStartOffset === logEndOffset;
    return awaitsFirstBatch ? first.leaderStart : logEndOffset;
  }

  /** The leader has sent a batch that begins inside this log. */
  onOverlap(baseOffset: Offset, leaderStart: number): void {
    if (baseOffset < leaderStart) this.#firstBatch = { baseOffset, leaderStart };
  }

  /** In a fetch session, the leader does not repeat its log start offset. So it is followed once the first batch is on the disk. */
  onProgress(): void {
    const first = this.#firstBatch;
    if (first === undefined || this.#replica.stored.acknowledgeableOffset <= first.leaderStart) return;
    this.#firstBatch = undefined;
    this.follow(first.leaderStart);
  }

  /** Deletes the records that the leader has deleted. Returns true if there are any. */
  follow(leaderStart: number): boolean {
    const { stored, followedStartReason } = this.#replica;
    const start = Math.min(leaderStart, stored.log.writtenOffset) as Offset;
    if (start <= stored.log.logStartOffset) return false;
    const { store, logger, onStartMoved } = this.#context;
    this.#isMoving = true;
    const onEnd = (): void => {
      this.#isMoving = false;
      onStartMoved(stored);
      this.#listener.onProgress();
    };
    store.deleteRecordsBefore(stored, start, followedStartReason()).then(onEnd, (error: unknown) => {
      if (!(error instanceof DiskError)) throw error;
      this.#listener.onStartRejected();
      onEnd();
      const fields = { log: stored.log.name, reason: error.message };
      logger.warn('old records of a replica are not deleted yet', fields);
    });
    return true;
  }
}
