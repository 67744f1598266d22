// Makes each replica of this broker a leader or a follower, as the metadata says, and starts and stops the fetches of followers.

import type { BrokerId, Offset } from '../../../common/base/brand.ts';
import { CorruptLogError } from '../../log/corrupt-log.ts';
import { DiskError } from '../../../common/port/disk.ts';
import { sleep, type Timers } from '../../../common/port/timers.ts';
import { type BrokersImage, emptyBrokers } from '../../core/metadata/brokers.ts';
import { startOffsetOf } from '../../core/metadata/feature-records/fold.ts';
import { noLeader, type PartitionImage } from '../../core/metadata/partition-image.ts';
import type { TopicImage } from '../../core/metadata/topics.ts';
import type { RemovalReason } from '../../core/removal/reasons.ts';
import type { StoredPartition } from '../../log/stored-partition.ts';
import { renewLostReset } from '../../features/mirror/leader/log-reset.ts';
import { cutLog, dueCut } from '../../features/mirror/leader/log-cuts.ts';
import type { FollowerFetchers } from './follower/follower-fetchers.ts';
import type { Compression } from '../../../common/port/compression.ts';
import type { FollowerContext } from './follower/partition-follower.ts';
import type { ConfiguredTopic, IsrProposals, LeaderContext } from './partition-leader.ts';
import type { Replica } from './replica.ts';
import { StaleLogs } from './stale-logs.ts';
import type { Tiering } from './tiering.ts';

/** The parts that connect leaders and followers with other brokers. */
export interface RolePeers {
  /** Followers need the codecs for old messages. */
  readonly compression: Compression;
  readonly proposals: IsrProposals;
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
  /** Undefined if the cluster has only this broker. */
  readonly peers: RolePeers | undefined;
  /** Undefined without a bucket. */
  readonly tiering: () => Tiering | undefined;
}

interface AssignedTopic extends ConfiguredTopic {
  readonly image: TopicImage;
}

const fullDiskRetryMs = 1_000;

const noProposals: IsrProposals = {
  watch: () => undefined,
  forget: () => undefined,
  propose: () => undefined,
};

const beginsUncleanly = ({ leader }: Replica, image: PartitionImage): boolean =>
  image.leaderRecoveryState === 1 && leader?.leaderEpoch !== image.leaderEpoch;

export class ReplicaRoles {
  readonly #options: ReplicaRolesOptions;
  readonly #leaderContext: LeaderContext;
  readonly #followerContext: FollowerContext;
  readonly #staleLogs: StaleLogs;
  readonly #cutInEpoch = new WeakMap<Replica, number>();

  constructor(options: ReplicaRolesOptions) {
    const { brokerId, store, peers, logger, scheduleFlush, onStartMoved } = options;
    this.#options = options;
    this.#staleLogs = new StaleLogs(brokerId);
    this.#leaderContext = {
      brokerId,
      clock: store.context.clock,
      brokers: peers?.brokers ?? (() => emptyBrokers),
      proposals: peers?.proposals ?? noProposals,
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

  /** The registered brokers; empty if the cluster has only this one. */
  get brokers(): BrokersImage {
    return this.#leaderContext.brokers();
  }

  /** Gives the replica its role. A leader keeps `topic`, to read later changes of it. */
  apply(replica: Replica, topic: AssignedTopic): void {
    const image = topic.image.partitions[replica.partition]!;
    const { brokerId, store, peers } = this.#options;
    const { follower } = replica;
    const cut = dueCut(replica, topic.image, this.#cutInEpoch.get(replica) ?? -1);
    const hasRole = peers?.isRegistered() !== false && image.leader !== noLeader;
    const stale = hasRole ? this.#staleLogs.restartReason(replica, topic.image) : undefined;
    const isComplete = image.isr.includes(brokerId) || image.eligibleLeaderReplicas.includes(brokerId);
    if (isComplete && stale === undefined && cut === undefined) replica.checkedEpoch = image.leaderEpoch;
    if (image.leader === noLeader) replica.leaderlessEpoch = image.leaderEpoch;
    if (!hasRole) replica.resign();
    else if (stale !== undefined) this.#skipToStart(topic, replica, stale);
    else if (cut !== undefined) this.#cut(replica, cut, image.leaderEpoch);
    else if (image.leader !== brokerId) {
      const started = replica.follow(image, this.#followerContext);
      replica.onIsr(image.isr.includes(brokerId));
      if (started !== undefined) peers?.fetchers.start(started, topic);
    } else if (replica.isRewriting || this.#awaitsBucket(replica, image)) replica.resign();
    else {
      if (replica.stored.acksAfter === 'checkpoint') store.endCopy(replica.stored);
      const isUnclean = beginsUncleanly(replica, image);
      if (isUnclean) this.#warnOfUncleanElection(replica.stored);
      const leader = replica.lead(image, topic, this.#leaderContext);
      renewLostReset(this.#options, leader);
      leader.onProgress();
      // Otherwise a partition without followers would count as recovering for ever, and wait for the bucket after each start.
      if (isUnclean && this.#options.tiering() !== undefined) leader.reportRecovery();
      else if (leader.unnotedTail !== undefined) leader.reportRecovery();
    }
    if (follower?.hasEnded === true) peers?.fetchers.stop(follower);
  }

  #awaitsBucket(replica: Replica, image: PartitionImage): boolean {
    if (!beginsUncleanly(replica, image)) return false;
    return this.#options.tiering()?.mayLeadUncleanly(replica, image.leaderEpoch) === false;
  }

  /** Empties the log. A partition that a fold had removed continues at its old end offset. The replica has no role until then. */
  #skipToStart(topic: AssignedTopic, replica: Replica, reason: RemovalReason): void {
    replica.resign();
    if (replica.isRewriting || replica.offline || replica.stored.log.closed) return;
    const start = startOffsetOf(topic.image, replica.partition) as Offset;
    void replica.rewrite(async () => {
      try {
        await this.#options.store.truncator.restartAt(replica.stored, start, reason);
        replica.advanceHighWatermark(start);
      } catch (error) {
        if (!(error instanceof DiskError)) throw error;
        await sleep(this.#options.timers, fullDiskRetryMs);
      }
    });
  }

  /** The replica has no role until its log is cut. */
  #cut(replica: Replica, offset: Offset, leaderEpoch: number): void {
    const { store, logger, timers } = this.#options;
    const { log } = replica.stored;
    replica.resign();
    if (replica.isRewriting || replica.offline || log.closed) return;
    void replica.rewrite(async () => {
      const from = log.logEndOffset;
      try {
        await cutLog(store, replica.stored, offset);
        this.#cutInEpoch.set(replica, leaderEpoch);
        logger.info('a mirror has cut a replica', { log: log.name, from, to: log.logEndOffset });
      } catch (error) {
        if (!(error instanceof DiskError) && !(error instanceof CorruptLogError)) throw error;
        logger.error('a mirror cannot cut a replica', { log: log.name, reason: error.message });
        await sleep(timers, fullDiskRetryMs);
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
