/**
 * This broker as the leader of a partition, for one leader epoch. The file has three parts:
 *
 * 1. Facts that appends, reads and features ask for.
 * 2. The high watermark: the lowest replicated offset in the ISR. That of this broker is `StoredPartition.acknowledgeableOffset`, and that
 *    of a follower is its fetch offset. It does not advance while the ISR is smaller than `min.insync.replicas`.
 *    The committed start offset follows the same rules, for the deletion of records.
 * 3. Changes of the ISR. The leader proposes one at a time, and the controller decides.
 *
 * `isr` has the progress of the followers, and `acks` has the waiting requests. These are rejected when the epoch ends, except for
 * producers if this broker also leads the next epoch.
 */
import { assert } from '../../../common/base/assert.ts';
import type { BrokerId, LeaderEpoch, Offset } from '../../../common/base/brand.ts';
import type { TopicConfig } from '../../core/config/config-tables.ts';
import { brokerStateOf, type BrokersImage } from '../../core/metadata/brokers.ts';
import { minIsrOf, type PartitionImage } from '../../core/metadata/partition-image.ts';
import { copyingEpoch, type FollowerProgress } from '../../core/partition/follower-progress.ts';
import { type ReplicaOffsets, replicaOffsetsOf } from '../../core/partition/held-writes.ts';
import { type CommittedIsr, InSyncReplicas } from '../../core/partition/isr.ts';
import {
  checkSequence,
  type ProducerBatch,
  type ProducerEntry,
  type ProducerVerdict,
} from '../../core/partition/producer-state.ts';
import { TransactionVerifications } from '../../core/partition/transaction-verifications.ts';
import { storageLimits } from '../../limits.ts';
import type { StoredPartition } from '../../log/stored-partition.ts';
import type { Clock } from '../../../common/port/clock.ts';
import type { AckWaiter } from './ack-queue.ts';
import type { ReplicationWindow } from './append/replication-window.ts';
import { LeaderAcks, type WaitingProducers } from './leader-acks.ts';
import type { LedReplica } from './led-replica.ts';
import type { PendingFetches } from './read/pending-fetches.ts';
import { type FollowerPosition, positionProblem } from './read/reader-position.ts';
import { notedTails, type UnprovenTail } from './unproven-tail.ts';
import type { UnknownTag } from '../../../common/protocol/reader.ts';
import type { TopicImage } from '../../core/metadata/topics.ts';
import type { LeaderRules, RuledLeader } from './partition-rules.ts';
import { offsetsBetween } from '../../../common/protocol/history/offset-gaps.ts';

/** Proposes changed ISRs to the controller. */
export interface IsrProposals {
  /** From now on, the followers of this leader are checked periodically. */
  watch(leader: PartitionLeader): void;
  forget(leader: PartitionLeader): void;
  /** `leader.isr` has a new proposal. */
  propose(leader: PartitionLeader): void;
}

/** Keeps followers that hold up writes out of the ISR. */
export interface FollowerWatch {
  onWaitingWrite(leader: PartitionLeader): void;
  /** The follower has caught up. Returns true if it joins the ISR now. */
  admit(leader: PartitionLeader, follower: FollowerProgress): boolean;
  /** Lets the high watermark and the committed start offset wait for an admitted follower, for a limited time. */
  awaitJoin(leader: PartitionLeader, follower: FollowerProgress): void;
}

/** Dependencies that all leaders on this broker share. */
export interface LeaderContext {
  readonly brokerId: BrokerId;
  readonly clock: Pick<Clock, 'monotonic'>;
  readonly brokers: () => BrokersImage;
  readonly proposals: IsrProposals;
  readonly lateFollowers?: FollowerWatch | undefined;
  readonly window?: ReplicationWindow | undefined;
  readonly rules: () => LeaderRules;
}

/** A topic whose configuration and metadata may change. */
export interface ConfiguredTopic {
  readonly config: Pick<TopicConfig, 'minInsyncReplicas'>;
  readonly image: TopicImage;
}

export class PartitionLeader implements RuledLeader {
  readonly #replica: LedReplica;
  readonly #topic: ConfiguredTopic;
  readonly #context: LeaderContext;
  readonly stored: StoredPartition;
  readonly fetches: PendingFetches;
  readonly brokerId: BrokerId;
  readonly leaderEpoch: LeaderEpoch;
  readonly isr: InSyncReplicas;
  readonly acks: LeaderAcks;
  readonly rules: LeaderRules;
  /** Records below this offset are older than this leader epoch. */
  readonly #epochStart: Offset;
  /** An earlier leader may have committed a start offset up to this one. */
  readonly #inheritedStart: Offset;
  #committedStart = 0 as Offset;
  readonly #ownTail: UnprovenTail | undefined;
  #image: PartitionImage;
  #verifications: TransactionVerifications | undefined;
  #hasEnded = false;
  /** Tells followers which offsets are in the bucket. Each change is a new array. */
  uploadedTags: UnknownTag[] | undefined;
  /** The election may have lost committed records. */
  readonly isUnclean: boolean;
  /** The first offset of the transactions that were open when this leader began, or Infinity. */
  readonly firstInheritedTransaction: number;

  constructor(replica: LedReplica, image: PartitionImage, topic: ConfiguredTopic, context: LeaderContext) {
    assert(image.leader === context.brokerId, 'a broker leads only where the metadata says so');
    this.#replica = replica;
    this.stored = replica.stored;
    this.fetches = replica.fetches;
    this.#topic = topic;
    this.#context = context;
    this.rules = context.rules();
    this.brokerId = image.leader;
    this.leaderEpoch = image.leaderEpoch;
    this.isUnclean = image.leaderRecoveryState === 1;
    const mayHaveTail = this.isUnclean && image.replicas.length > 1;
    const offset = mayHaveTail ? replica.unprovenOffsetAt(image.leaderEpoch) : undefined;
    this.#ownTail = offset === undefined ? undefined : { leaderEpoch: image.leaderEpoch, offset };
    this.#epochStart = replica.stored.log.logEndOffset;
    this.#inheritedStart = replica.stored.log.logStartOffset;
    this.firstInheritedTransaction = replica.stored.log.producers.transactions.firstOpen ?? Infinity;
    // So new records, and with them new transactions, are above the high watermark and the last stable offset.
    assert(replica.highWatermark <= this.#epochStart, 'a leader appends only above the high watermark');
    this.#image = image;
    this.isr = new InSyncReplicas(image);
    this.acks = new LeaderAcks(this.stored);
    if (replica.offline) this.acks.close('disk');
    this.#setFollowers();
  }

  /** Another epoch has begun, or the partition was deleted. */
  get hasEnded(): boolean {
    return this.#hasEnded;
  }

  get topic(): string {
    return this.stored.log.topic;
  }

  get partition(): number {
    return this.stored.log.partition;
  }

  get highWatermark(): Offset {
    return this.stored.highWatermark;
  }

  get lastStableOffset(): Offset {
    return this.#replica.lastStableOffset;
  }

  /** The monotonic time when this broker took over from another leader. -Infinity if it has followed none since its start. */
  get tookOverAt(): number {
    return this.#replica.tookOverAt ?? -Infinity;
  }

  get verifications(): TransactionVerifications {
    return (this.#verifications ??= new TransactionVerifications(storageLimits.transactionVerificationsMax));
  }

  /** The topic in the present metadata. */
  get topicImage(): TopicImage {
    return this.#topic.image;
  }

  get losses(): NonNullable<PartitionImage['losses']> {
    return this.#image.losses ?? [];
  }

  get gaps(): PartitionImage['gaps'] {
    return this.#image.gaps;
  }

  /** Those of all unclean elections (`unproven-tail.ts`). */
  get unprovenTails(): UnprovenTail[] {
    return notedTails(this.losses).concat(this.#ownTail ?? []);
  }

  /** The tail that the election of this leader commits, until the metadata says that it has recovered. */
  get unnotedTail(): UnprovenTail | undefined {
    return this.#image.leaderRecoveryState === 1 ? this.#ownTail : undefined;
  }

  /** True while only a feature may append to the log, or remove records from it. */
  get isReserved(): boolean {
    return this.rules.writeRefusal(this) !== undefined;
  }

  /** Returns the end offset of a leader epoch of another cluster. Undefined for other epochs. */
  foreignEpochEnd(epoch: number): number | undefined {
    return this.rules.foreignEpochEnd(this, epoch);
  }

  /** The state that decides on the next batch of a client's producer. */
  producer(producerId: number): ProducerEntry | undefined {
    return this.rules.producer(this, producerId);
  }

  checkProducer(batch: ProducerBatch): ProducerVerdict {
    return checkSequence(this.producer(batch.producerId), batch);
  }

  /**
   * True if the log is settled up to `offset`: every later leader has the records below it, and no other records from earlier epochs. The
   * high watermark does not prove the second part: a follower that has not fetched in this epoch may still have records of an earlier
   * leader. The ISR alone does not prove the first part: a follower joins it with the records below the high watermark.
   */
  isSettled(offset: number): boolean {
    const replicated = this.isr.replicatedOffset(this.highWatermark);
    return !this.#hasEnded && !this.isUnderMinIsr() && replicated >= offset;
  }

  /** True if all replicas are in sync, and none has records that this log lacks. */
  get isSettledEverywhere(): boolean {
    return this.isr.committed.length === this.#image.replicas.length && this.isSettled(0);
  }

  /** No clean election brings back a record below this offset. It is durable on all members of the ISR and the ELR. */
  get committedStartOffset(): Offset {
    return this.#committedStart;
  }

  /** True if other brokers have a replica. */
  get hasFollowers(): boolean {
    return this.isr.followers.length > 0;
  }

  /** True if the last record of the log is of this leader epoch. */
  get hasAppended(): boolean {
    return offsetsBetween(this.gaps, this.#epochStart, this.stored.log.logEndOffset) > 0;
  }

  /** False once the epoch has ended or the disk has failed. */
  get isWritable(): boolean {
    return !this.#hasEnded && !this.#replica.offline && !this.stored.log.closed;
  }

  /**
   * False while a new leader does not know yet whether the records of earlier epochs are committed. The real high watermark may then
   * be higher than the known one.
   */
  get knowsHighWatermark(): boolean {
    return !this.hasFollowers || this.highWatermark >= this.#epochStart;
  }

  /** True if fewer replicas are in sync than `min.insync.replicas` requires. The requirement is limited to the number of replicas. */
  isUnderMinIsr(minInsyncReplicas: number = this.#topic.config.minInsyncReplicas): boolean {
    return this.isr.committed.length < minIsrOf(this.#image, minInsyncReplicas);
  }

  /** Below `min.insync.replicas` the high watermark stands still, although no follower may have work left. */
  awaitsCommit(offset: number): boolean {
    return offset > this.highWatermark && this.isWritable && !this.isUnderMinIsr();
  }

  get replicaOffsets(): ReplicaOffsets {
    const state = { isr: this.isr.committed, addingReplicas: this.#image.addingReplicas };
    const minIsr = minIsrOf(this.#image, this.#topic.config.minInsyncReplicas);
    return replicaOffsetsOf(this.stored.acknowledgeableOffset, this.isr.followers, state, minIsr);
  }

  /** Calls the waiter when all in-sync replicas have the records below `offset`, possibly before this method returns. */
  awaitAck(offset: Offset, waiter: AckWaiter, slot: number): void {
    if (offset <= this.highWatermark) return waiter.onAcknowledged(slot);
    this.acks.awaitCommit(offset, waiter, slot);
    if (this.hasFollowers) this.#context.lateFollowers?.onWaitingWrite(this);
  }

  /** Calls the waiter when the current log start offset is committed, possibly before this method returns. */
  awaitStart(waiter: AckWaiter): void {
    const { logStartOffset } = this.stored.log;
    if (!this.#hasEnded && logStartOffset <= this.#committedStart) return waiter.onAcknowledged(0);
    if (this.isUnderMinIsr()) return waiter.onRefused(0, 'too-few-replicas');
    this.acks.awaitStart(logStartOffset, waiter);
  }

  /** The producers of the previous epoch wait on in this one. */
  inherit({ commits, ownWrites }: WaitingProducers): void {
    for (const { offset, waiter, slot } of commits) this.awaitAck(offset, waiter, slot);
    for (const { offset, waiter, slot } of ownWrites) this.acks.awaitOwnWrite(offset, waiter, slot);
    if (this.isUnderMinIsr()) this.acks.onTooFewReplicas();
  }

  /** This broker can acknowledge more records, or a new log start offset. */
  onProgress(): void {
    this.#advance();
    this.acks.acknowledgeOwnWrites();
  }

  #advance(): void {
    if (this.unnotedTail !== undefined) return;
    if (this.isUnderMinIsr()) return;
    this.#commitStart();
    const committed = this.isr.committableOffset(this.stored.acknowledgeableOffset) as Offset;
    if (!this.#replica.advanceHighWatermark(committed)) return;
    this.acks.acknowledgeCommits();
    this.fetches.wake();
    this.#context.window?.onProgress();
  }

  #commitStart(): void {
    const { log, pendingStart } = this.stored;
    if (this.#committedStart >= log.logStartOffset || pendingStart !== undefined) return;
    const start = this.isr.committableStart(log.logStartOffset) as Offset;
    if (start <= this.#committedStart) return;
    this.#committedStart = start;
    this.acks.acknowledgeStarts(start);
  }

  /** The partition has changed within this leader epoch. */
  onImage(image: PartitionImage): void {
    assert(image.leaderEpoch === this.leaderEpoch && !this.#hasEnded, 'a leader serves one leader epoch');
    this.#image = image;
    this.isr.commit(image);
    this.#setFollowers();
    this.#onIsrCommitted();
  }

  #setFollowers(): void {
    const { clock, proposals } = this.#context;
    const others = this.#image.replicas.filter((id) => id !== this.brokerId);
    if (others.length === 0 && !this.hasFollowers) return;
    this.isr.setFollowers(others, clock.monotonic());
    if (others.length === 0) proposals.forget(this);
    else proposals.watch(this);
  }

  #onIsrCommitted(): void {
    this.#advance();
    if (this.isUnderMinIsr()) this.acks.onTooFewReplicas();
    this.#addCaughtUp();
    this.fetches.wakeFollowers();
  }

  /** The controller has accepted the proposal. It may have decided that nothing has to change. */
  onIsrAccepted(state: CommittedIsr): void {
    assert(!this.#hasEnded, 'the ISR changes only within the leader epoch');
    this.isr.commit(state);
    this.isr.withdraw();
    this.#onIsrCommitted();
  }

  /** The controller has refused the proposal. The next fetch of the follower may cause another one. */
  onIsrRefused(): void {
    assert(!this.#hasEnded && this.isr.proposed !== undefined, 'only a pending proposal is refused');
    this.isr.withdraw();
    this.#advance();
  }

  /**
   * Handles the fetch of a follower. If its log has not diverged from the log of this broker, it has replicated all records below the
   * fetch offset. Fetches with `copyingEpoch` do not count, because their records may not be durable yet.
   */
  onFollowerFetch(id: number, brokerEpoch: number, position: FollowerPosition): void {
    if (brokerEpoch === copyingEpoch || positionProblem(this, position) !== undefined) return;
    const follower = this.isr.follower(id);
    assert(follower !== undefined, 'the fetch of a broker without this partition was counted');
    const logEndOffset = this.stored.log.writtenOffset;
    const now = this.#context.clock.monotonic();
    const fetchOffset = position.fetchOffset as Offset;
    const { logStartOffset } = position;
    follower.onFetch({ fetchOffset, logStartOffset, brokerEpoch, logEndOffset, now });
    if (this.isr.mayContain(follower.id)) return this.#advance();
    follower.fetchedOutsideAt = now;
    this.#addCaughtUp();
  }

  #addCaughtUp(): void {
    if (this.isr.proposed !== undefined || this.#hasEnded) return;
    const needed = Math.max(this.highWatermark, this.#epochStart);
    const neededStart = Math.max(this.#committedStart, this.#inheritedStart);
    const brokers = this.#context.brokers();
    const now = this.#context.clock.monotonic();
    const isCaughtUp = ({ replicatedOffset, logStartOffset }: FollowerProgress): boolean =>
      replicatedOffset >= needed && logStartOffset >= neededStart;
    const mayJoin = (follower: FollowerProgress): boolean =>
      follower.asksToJoin(now) &&
      brokerStateOf(brokers, follower.id) === 'active' &&
      brokers.get(follower.id)?.epoch === follower.brokerEpoch &&
      this.#context.lateFollowers?.admit(this, follower) !== false;
    for (const follower of this.isr.followers)
      if (!isCaughtUp(follower) && follower.mayBeAwaited(now) && mayJoin(follower))
        this.#context.lateFollowers?.awaitJoin(this, follower);
    this.#propose(this.isr.with((follower) => isCaughtUp(follower) && mayJoin(follower)));
  }

  /** Proposes the ISR without the followers that have not kept up for `lagMaxMs`. If a proposal is pending, sends it again. */
  removeLagging(lagMaxMs: number): void {
    if (this.isr.proposed !== undefined) return this.#context.proposals.propose(this);
    if (this.unnotedTail !== undefined) return this.reportRecovery();
    const now = this.#context.clock.monotonic();
    const { writtenOffset } = this.stored.log;
    this.removeFollowers((one) => one.isLagging(writtenOffset, now, lagMaxMs));
  }

  /** No other proposal may be pending. */
  removeFollowers(isRemoved: (follower: FollowerProgress) => boolean): void {
    this.#propose(this.isr.without(isRemoved));
  }

  /** Tells the controller that this leader has recovered from its unclean election. Each proposal does that, so it proposes the same ISR. */
  reportRecovery(): void {
    if (this.isr.proposed === undefined) this.#propose([...this.isr.committed]);
  }

  #propose(isr: readonly BrokerId[] | undefined): void {
    if (isr === undefined) return;
    this.isr.propose(isr);
    this.#context.proposals.propose(this);
  }

  end(): void {
    this.#hasEnded = true;
    if (this.hasFollowers) this.#context.proposals.forget(this);
    this.acks.close('leader');
    // Its charges would keep a deleted log in memory.
    this.#context.window?.releaseSoon();
  }
}
