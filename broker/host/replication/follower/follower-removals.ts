// The steps that shorten the log of a follower, each with its reason. All reject with DiskError, and truncations with CorruptLogError too.

import type { LeaderEpoch, Offset } from '../../../../common/base/brand.ts';
import type { FetchResponsePartition } from '../../../../common/protocol/generated/fetch.ts';
import type { RemovalReason } from '../../../core/removal/reasons.ts';
import type { LogStore } from '../../../log/log-store.ts';
import type { LogResumption } from '../../../log/truncation.ts';
import {
  type CheckedReplica,
  divergenceRemoval,
  hasUncheckedStart,
  isUnchecked,
  wholeLogReason,
} from '../replica-removals.ts';

export interface ShortenedReplica extends CheckedReplica {
  /** The reason for which the replica takes over the log start offset of its leader. */
  readonly followedStartReason: () => RemovalReason;
  /** The offset at which the partition began. */
  readonly firstOffset: () => number;
}

export class FollowerRemovals {
  readonly #store: LogStore;
  readonly #replica: ShortenedReplica;
  readonly #lossEpoch: number;

  constructor(store: LogStore, replica: ShortenedReplica, lossEpoch: number) {
    this.#store = store;
    this.#replica = replica;
    this.#lossEpoch = lossEpoch;
  }

  /** True if the log may have lost records, and the leader has forgotten the epochs that would show it. */
  isBeyondComparison(leaderStart: number): boolean {
    return (
      leaderStart >= this.#replica.stored.log.logEndOffset && isUnchecked(this.#replica, this.#lossEpoch)
    );
  }

  /** A start at the first offset of the partition needs no check. An empty log that started earlier would count as a leftover. */
  get hasUncheckedStart(): boolean {
    const replica = this.#replica;
    return (
      hasUncheckedStart(replica, this.#lossEpoch) && replica.stored.log.logStartOffset > replica.firstOffset()
    );
  }

  /** True if a loss may have removed records from `offset` on that have replaced older ones in this log. */
  #mayHaveLostReplacements(offset: number): boolean {
    return offset < this.#replica.stored.compactionEnd && isUnchecked(this.#replica, this.#lossEpoch);
  }

  /** True if a loss has interrupted the copy of a compacted log. */
  get mayLackReplacements(): boolean {
    return this.#mayHaveLostReplacements(this.#replica.stored.log.logEndOffset);
  }

  /** Empties the log without a comparison. */
  copyAgain(): Promise<void> {
    const { stored } = this.#replica;
    return this.#store.truncator.truncate(stored, stored.log.localStartOffset, 'unchecked-replica');
  }

  followStart(start: Offset): Promise<void> {
    return this.#store.deleteRecordsBefore(this.#replica.stored, start, this.#replica.followedStartReason());
  }

  /** All records here are older than the log of the leader. */
  restartAt(leaderStart: Offset): Promise<void> {
    const reason = wholeLogReason(this.#replica, this.#lossEpoch, this.#replica.followedStartReason());
    return this.#store.truncator.restartAt(this.#replica.stored, leaderStart, reason);
  }

  /** Empties the log, and continues after the objects. They have all records from `uploadedFrom` on. */
  resume(leaderStart: Offset, uploadedFrom: number, resumption: LogResumption): Promise<void> {
    const replica = this.#replica;
    const isOlder = leaderStart >= replica.stored.log.logEndOffset;
    const usual = replica.followedStartReason();
    const reason = isOlder ? wholeLogReason(replica, this.#lossEpoch, usual) : usual;
    return this.#store.truncator.restartAt(
      replica.stored,
      leaderStart,
      [
        { reason },
        { reason: 'missing-object', from: leaderStart },
        { reason: 'in-bucket', from: uploadedFrom },
      ],
      resumption,
    );
  }

  /** The leader has sent a batch that begins at `offset`, inside this log. It replaces the batches there. */
  truncateOverlap(offset: Offset): Promise<void> {
    return this.#store.truncator.truncate(this.#replica.stored, offset, 'other-replica');
  }

  /**
   * Truncates to the offset up to which both logs are equal, as far as this response tells. Its epoch is the latest one that the leader has
   * and that is not newer than the last record here. If this log lacks it, the next fetch may find an even earlier end.
   *
   * After an unclean election, the leader may lack records that have replaced older ones in a compaction of this log. Their keys would be
   * missing here for ever, so the follower then copies the whole log again. Only committed records are compacted, so a clean election never
   * causes this.
   */
  async truncateDiverged({
    divergingEpoch: { epoch, endOffset },
    logStartOffset,
  }: FetchResponsePartition): Promise<void> {
    const { stored } = this.#replica;
    const { log } = stored;
    const own = log.epochs.endOffsetFor(epoch as LeaderEpoch, log.logEndOffset);
    const offset = Math.min(endOffset, own?.endOffset ?? endOffset);
    const isExact = own?.epoch === epoch && offset > logStartOffset;
    const hasCompactedLostRecords =
      offset < Math.max(log.cleanedOffset, stored.cleaningEnd) || this.#mayHaveLostReplacements(offset);
    const end = hasCompactedLostRecords ? Math.min(offset, log.localStartOffset) : offset;
    const removal = divergenceRemoval(stored, { offset, isExact }, this.#lossEpoch);
    await this.#store.truncator.truncate(stored, end as Offset, removal);
    stored.cleaningEnd = Math.min(stored.cleaningEnd, log.logEndOffset);
  }
}
