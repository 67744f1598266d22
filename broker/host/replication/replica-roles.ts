// Makes each replica of this broker a leader or a follower, as the metadata says, and starts and stops the fetches of followers.

import type { BrokerId, Offset } from '../../../common/base/brand.ts';
import type { Tasks } from '../../../common/flow/tasks.ts';
import { DiskError } from '../../../common/port/disk.ts';
import type { Timers } from '../../../common/port/timers.ts';
import { type BrokersImage, emptyBrokers } from '../../core/metadata/brokers.ts';
import { noLeader, type PartitionImage } from '../../core/metadata/partition-image.ts';
import type { RemovalReason } from '../../core/removal/reasons.ts';
import type { StoredPartition } from '../../log/stored-partition.ts';
import type { ReplicationWindow } from './append/replication-window.ts';
import type { FollowerFetchers } from './follower/follower-fetchers.ts';
import type { Compression } from '../../../common/port/compression.ts';
import type { FollowerContext } from './follower/partition-follower.ts';
import type { FollowerWatch, IsrProposals, LeaderContext } from './partition-leader.ts';
import type { LastCopies } from './read-back/last-copies.ts';
import type { Replica } from './replica.ts';
import { removedLogReason } from './replica-removals.ts';
import { StaleLogs } from './stale-logs.ts';
import type { Tiering } from './tiering.ts';
import type { PartitionRules, RuledTopic } from './partition-rules.ts';

/** The parts that connect leaders and followers with other brokers. */
export interface RolePeers {
  /** Followers need the codecs for old messages. */
  readonly compression: Compression;
  readonly proposals: IsrProposals;
  readonly lateFollowers: FollowerWatch;
  readonly fetchers: FollowerFetchers;
  readonly brokers: () => BrokersImage;
  /**
   * True once the metadata has the registration of this process. Before, this broker must not lead: the previous process may have
   * sent records to followers and then lost them. The registration begins new leader epochs.
   */
  readonly isRegistered: () => boolean;
}

export interface ReplicaRolesOptions extends Omit<FollowerContext, 'crc32c' | 'compression'> {
  readonly brokerId: BrokerId;
  readonly timers: Timers;
  readonly tasks: Tasks;
  /** Undefined if the cluster has only this broker. */
  readonly peers: RolePeers | undefined;
  readonly window?: ReplicationWindow | undefined;
  /** Used without `peers`. */
  readonly reportRecovery?: IsrProposals['propose'] | undefined;
  /** Returns undefined without a bucket. It is a function, because tiered storage is created later and needs the replicas. */
  readonly tiering: () => Tiering | undefined;
  readonly rules: () => PartitionRules;
  /** Without it, an old copy of a moved partition is deleted at once. */
  readonly lastCopies?: Pick<LastCopies, 'untilReplaced'>;
}

const fullDiskRetryMs = 1_000;

const noProposals: IsrProposals = {
  watch: () => undefined,
  forget: () => undefined,
  propose: () => undefined,
};

const beginsUncleanly = ({ leader }: Replica, image: PartitionImage): boolean =>
  image.leaderRecoveryState === 1 && leader?.leaderEpoch !== image.leaderEpoch;

/** Runs work that shortens the log, or that must come before a role. The replica has no role until its end. */
function shorten(replica: Replica, work: () => Promise<void>): void {
  replica.resign();
  if (replica.isRewriting || replica.offline || replica.stored.log.closed) return;
  void replica.rewrite(work);
}

export class ReplicaRoles {
  readonly #options: ReplicaRolesOptions;
  readonly #leaderContext: LeaderContext;
  readonly #followerContext: FollowerContext;
  readonly #staleLogs: StaleLogs;
  /** Replicas whose stale log has waited for a read-back, and may be emptied now. */
  readonly #replaced = new WeakSet<Replica>();

  constructor(options: ReplicaRolesOptions) {
    const { brokerId, store, peers, logger, scheduleFlush, onStartMoved } = options;
    this.#options = options;
    this.#staleLogs = new StaleLogs(brokerId);
    this.#leaderContext = {
      brokerId,
      clock: store.context.clock,
      brokers: peers?.brokers ?? (() => emptyBrokers),
      proposals: peers?.proposals ?? {
        ...noProposals,
        propose: (leader) => options.reportRecovery?.(leader),
      },
      lateFollowers: peers?.lateFollowers,
      window: options.window,
      rules: options.rules,
    };
    this.#followerContext = {
      store,
      crc32c: store.context.crc32c,
      compression: peers?.compression,
      timers: options.timers,
      logger,
      scheduleFlush,
      onStartMoved,
    };
  }

  /** Gives the replica its role. A leader keeps `topic`, to read later changes of it. */
  apply(replica: Replica, topic: RuledTopic): void {
    const image = topic.image.partitions[replica.partition]!;
    if (replica.successorOf(image) !== undefined) return this.end(replica);
    const { brokerId, peers } = this.#options;
    const { follower } = replica;
    const rules = this.#options.rules();
    const cut = rules.pendingTruncation(replica, topic.image);
    const hasRole = peers?.isRegistered() !== false && image.leader !== noLeader;
    const stale = hasRole ? this.#staleLogs.restartReason(replica, topic.image, rules) : undefined;
    const isComplete = image.isr.includes(brokerId) || image.eligibleLeaderReplicas.includes(brokerId);
    const { logStartOffset, logEndOffset } = replica.stored.log;
    const start = Math.min(rules.deletedBelow(replica.stored.log, topic.image), logEndOffset) as Offset;
    const hasMissedDeletion = logStartOffset < start;
    if (isComplete && stale === undefined && cut === undefined && !hasMissedDeletion)
      replica.checkedEpoch = image.leaderEpoch;
    if (image.leader === noLeader) replica.leaderlessEpoch = image.leaderEpoch;
    if (!hasRole) replica.resign();
    else if (stale !== undefined) this.#giveUpStaleLog(topic, replica, stale);
    else if (cut !== undefined) shorten(replica, cut);
    else if (image.leader !== brokerId) {
      const started = replica.follow(image, this.#followerContext);
      replica.onIsr(image.isr.includes(brokerId));
      if (started !== undefined) peers?.fetchers.start(started, topic);
    } else if (replica.isRewriting || this.#awaitsBucket(replica, image)) replica.resign();
    else if (hasMissedDeletion)
      this.#deleteBefore(replica, start, removedLogReason(replica, topic.image, rules));
    else this.#lead(replica, topic, image);
    if (follower?.hasEnded === true) peers?.fetchers.stop(follower);
  }

  #lead(replica: Replica, topic: RuledTopic, image: PartitionImage): void {
    const { store, peers } = this.#options;
    const rules = this.#options.rules();
    const work = rules.workBeforeLeading(replica, topic);
    if (work !== undefined) return shorten(replica, work);
    // The epoch must not begin after copied batches that the disk may still reject.
    if (replica.leader === undefined && replica.stored.log.pending.count > 0) store.endOfTurn();
    if (replica.stored.isCopying || replica.stored.acksAfter === 'checkpoint') store.endCopy(replica.stored);
    const isUnclean = beginsUncleanly(replica, image);
    if (isUnclean) this.#warnOfUncleanElection(replica.stored);
    const leader = replica.lead(image, topic, this.#leaderContext);
    rules.prepareLog(leader);
    leader.onProgress();
    // Otherwise a partition without followers would count as recovering for ever, and wait for the bucket after each start.
    if (isUnclean && (peers === undefined || this.#options.tiering() !== undefined)) leader.reportRecovery();
    else if (leader.unnotedTail !== undefined) leader.reportRecovery();
  }

  #awaitsBucket(replica: Replica, image: PartitionImage): boolean {
    if (!beginsUncleanly(replica, image)) return false;
    return this.#options.tiering()?.mayLeadUncleanly(replica, image.leaderEpoch) === false;
  }

  /** The log of a returning replica may have the last intact copy of a batch, as that of a leaving one. */
  #giveUpStaleLog(topic: RuledTopic, replica: Replica, reason: RemovalReason): void {
    const mayBeLast = reason === 'other-replica' && !replica.isRewriting && !this.#replaced.delete(replica);
    const waiting = mayBeLast ? this.#options.lastCopies?.untilReplaced(replica.stored.log) : undefined;
    if (waiting === undefined) return this.#skipToStart(topic, replica, reason);
    shorten(replica, async () => {
      if ((await waiting) === 'delete') this.#replaced.add(replica);
    });
  }

  /** Empties the log, which then continues at the first offset of its partition. */
  #skipToStart(topic: RuledTopic, replica: Replica, reason: RemovalReason): void {
    const start = this.#options.rules().firstOffset(topic.image, replica.partition) as Offset;
    this.#moveStart(replica, () => this.#options.store.truncator.restartAt(replica.stored, start, reason));
  }

  #deleteBefore(replica: Replica, start: Offset, reason: RemovalReason): void {
    const { store } = this.#options;
    const { stored } = replica;
    this.#moveStart(replica, async () => {
      // The last copied batches may be unwritten. If the disk rejects them, the log is a leftover.
      store.endOfTurn();
      if (start <= stored.log.writtenOffset) await store.deleteRecordsBefore(stored, start, reason);
    });
  }

  #moveStart(replica: Replica, move: () => Promise<void>): void {
    shorten(replica, async () => {
      try {
        await move();
        replica.advanceHighWatermark(replica.stored.log.logStartOffset);
      } catch (error) {
        if (!(error instanceof DiskError)) throw error;
        // The stop must not end this pause, because the next attempt follows at once.
        await new Promise<void>((resolve) => void this.#options.tasks.after(fullDiskRetryMs, resolve));
      }
    });
  }

  #warnOfUncleanElection({ log: { name: partition, logEndOffset } }: StoredPartition): void {
    this.#options.logger.warn('unclean leader election: committed records may be lost', {
      partition,
      logEndOffset,
    });
  }

  /** Ends the role of a replica that leaves this broker. */
  end(replica: Replica): void {
    const { follower } = replica;
    replica.resign();
    if (follower !== undefined) this.#options.peers?.fetchers.stop(follower);
  }
}
