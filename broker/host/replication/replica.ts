/**
 * The copy of a partition on this broker. It exists as long as this broker hosts the log, whichever broker is the leader. It has one
 * role for each leader epoch: `leader` (`partition-leader.ts`) or `follower` (`partition-follower.ts`), or none if no broker leads.
 *
 * Every in-sync replica has all records below `highWatermark`. It decreases only if this log has lost some of them.
 */
import { assert } from '../../../common/base/assert.ts';
import type { Offset } from '../../../common/base/brand.ts';
import type { PartitionImage } from '../../core/metadata/partition-image.ts';
import type { PartitionListener, StoredPartition } from '../../log/stored-partition.ts';
import {
  type FollowerContext,
  type FollowingReplica,
  PartitionFollower,
} from './follower/partition-follower.ts';
import type { LedReplica } from './led-replica.ts';
import { type ConfiguredTopic, type LeaderContext, PartitionLeader } from './partition-leader.ts';
import { PendingFetches } from './read/pending-fetches.ts';
import { unprovenOffsetOf } from './unproven-tail.ts';
import type { RemovalReason } from '../../core/removal/reasons.ts';

/** The high watermark of a log that was just opened. */
export function firstHighWatermark(stored: StoredPartition, image: PartitionImage): Offset {
  if (image.replicas.length === 1) return stored.acknowledgeableOffset;
  // It is from the last checkpoint. The log may have lost its end since, and been deleted up to a later start.
  const { log, highWatermark } = stored;
  return Math.max(log.localStartOffset, Math.min(highWatermark, log.writtenOffset)) as Offset;
}

export type EpochLeader = Pick<PartitionImage, 'leader' | 'leaderEpoch'>;

export class Replica implements PartitionListener, LedReplica, FollowingReplica {
  readonly stored: StoredPartition;
  readonly fetches: PendingFetches = new PendingFetches();
  #leader: PartitionLeader | undefined;
  #follower: PartitionFollower | undefined;
  #successor: EpochLeader | undefined;
  /** The disk accepts no more writes. Reads continue. */
  offline = false;
  isRewriting = false;
  checkedEpoch = -1;
  /** The last epoch in which this process has seen the partition without a leader. */
  leaderlessEpoch = -1;
  /** The last epoch in which this log has followed a leader. */
  followedEpoch = -1;
  tookOverAt: number | undefined = -Infinity;
  followedStartReason: () => RemovalReason = () => 'leader-start';
  firstOffset: () => number = () => 0;
  /** Applies the role again, after `rewrite` or `supersede`. */
  readonly onRewritten: () => void;

  constructor(
    stored: StoredPartition,
    highWatermark: Offset = stored.acknowledgeableOffset,
    onRewritten: () => void = () => {},
  ) {
    this.stored = stored;
    this.onRewritten = onRewritten;
    stored.setHighWatermark(highWatermark);
    stored.listen(this);
  }

  get highWatermark(): Offset {
    return this.stored.highWatermark;
  }

  get topic(): string {
    return this.stored.log.topic;
  }

  get partition(): number {
    return this.stored.log.partition;
  }

  /** Consumers with read_committed may read below this offset: every transaction that began before it has a committed marker. */
  get lastStableOffset(): Offset {
    const { producers, logStartOffset } = this.stored.log;
    const unstable = Math.max(producers.transactions.firstOffset(this.#writtenAndCommitted), logStartOffset);
    return Math.min(unstable, this.highWatermark) as Offset;
  }

  /** A follower may learn of a commit before it has written the marker. Only that write adds an aborted transaction to the index. */
  get #writtenAndCommitted(): number {
    return Math.min(this.highWatermark, this.stored.log.writtenOffset);
  }

  /** Undefined while another broker leads. */
  get leader(): PartitionLeader | undefined {
    return this.#leader;
  }

  /** Undefined unless this broker follows another one. */
  get follower(): PartitionFollower | undefined {
    return this.#follower;
  }

  /** Returns the first offset of the unproven tail that an election in `leaderEpoch` commits. Undefined without one. */
  unprovenOffsetAt(leaderEpoch: number): number | undefined {
    const before = leaderEpoch - 1;
    return unprovenOffsetOf(this.stored, before === this.leaderlessEpoch ? before - 1 : before);
  }

  /**
   * Makes this broker the leader. If it has led the previous epoch too, as at the end of a reassignment, its producers wait on. Their
   * records stay in the log. After an error, a retry would store them twice, or librdkafka would report them without an offset.
   */
  lead(image: PartitionImage, topic: ConfiguredTopic, context: LeaderContext): PartitionLeader {
    if (this.#leader?.leaderEpoch === image.leaderEpoch) {
      this.#leader.onImage(image);
      return this.#leader;
    }
    assert(!this.isRewriting, 'a replica does not lead while its log gets shorter');
    const hasLedBefore = this.#leader?.leaderEpoch === image.leaderEpoch - 1;
    const producers = hasLedBefore ? this.#leader?.acks.takeProducers() : undefined;
    this.resign();
    const { log } = this.stored;
    // A follower learns of commits before it has written their records, and its disk may reject them. After an unclean election, new
    // records at these offsets must not count as committed.
    this.stored.setHighWatermark(Math.min(this.highWatermark, log.writtenOffset) as Offset);
    log.beginEpoch(image.leaderEpoch);
    this.tookOverAt ??= context.clock.monotonic();
    const leader = new PartitionLeader(this, image, topic, context);
    this.#leader = leader;
    if (producers !== undefined) leader.inherit(producers);
    return leader;
  }

  /** Makes this broker a follower. Returns undefined if it already follows in this leader epoch. */
  follow(image: PartitionImage, context: FollowerContext): PartitionFollower | undefined {
    if (this.#follower?.leaderEpoch === image.leaderEpoch) return undefined;
    this.resign();
    this.followedEpoch = image.leaderEpoch;
    this.tookOverAt = undefined;
    this.#follower = new PartitionFollower(this, image, context);
    return this.#follower;
  }

  /** Tells a follower whether the metadata has it in the ISR. */
  onIsr(isInSync: boolean): void {
    if (this.#follower === undefined) return;
    this.#follower.isOutOfSync = !isInSync;
    if (!isInSync) this.fetches.wake();
  }

  /** Another broker knows a committed epoch that the own metadata lacks. The replica has no role before that epoch. */
  supersede(successor: EpochLeader): void {
    this.#successor = successor;
    this.onRewritten();
  }

  /** Undefined unless the epoch of `image` is known to be over. */
  successorOf(image: EpochLeader): EpochLeader | undefined {
    return (this.#successor?.leaderEpoch ?? -1) > image.leaderEpoch ? this.#successor : undefined;
  }

  /** Ends the current role: another leader epoch has begun, or the partition leaves this broker. */
  resign(): void {
    const leader = this.#leader;
    const follower = this.#follower;
    this.#leader = undefined;
    this.#follower = undefined;
    leader?.end();
    follower?.end();
    this.fetches.wake();
  }

  advanceHighWatermark(offset: Offset): boolean {
    if (offset <= this.highWatermark) return false;
    const { log } = this.stored;
    assert(offset <= log.logEndOffset || this.offline || log.closed, 'the high watermark is within the log');
    this.stored.setHighWatermark(offset);
    log.producers.transactions.onCommitted(this.#writtenAndCommitted);
    return true;
  }

  /** Runs work that shortens the log. The replica has no leader meanwhile, since nothing may be appended. */
  async rewrite(work: () => Promise<void>): Promise<void> {
    assert(this.#leader === undefined, 'the log of a leader does not get shorter');
    assert(!this.isRewriting, 'a replica has one rewrite at a time');
    this.isRewriting = true;
    try {
      await work();
    } finally {
      this.isRewriting = false;
      this.stored.setHighWatermark(Math.min(this.highWatermark, this.stored.log.logEndOffset) as Offset);
      this.fetches.wake();
      this.onRewritten();
    }
  }

  onProgress(): void {
    this.#leader?.onProgress();
    this.#follower?.onProgress();
  }

  onWritten(): void {
    this.fetches.wakeFollowers();
    // Consumers that read from this follower.
    if (this.#follower !== undefined) this.fetches.wake();
  }

  onStartMoved(): void {
    this.onProgress();
    this.fetches.wake();
  }

  onRefused(from: Offset): void {
    this.#leader?.acks.onRejected(from);
    this.#follower?.onRefused();
  }

  onOffline(): void {
    this.offline = true;
    this.#leader?.acks.close('disk');
    this.#follower?.onProgress();
    this.fetches.wake();
  }
}
