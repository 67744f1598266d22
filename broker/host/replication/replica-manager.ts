// The replicas that this broker hosts, kept up to date with the metadata. Existing replicas get their new roles at once.
//
// Creating and dropping a log costs much more, so a large change does that over several turns. Until its turn, a new partition answers
// NOT_LEADER_OR_FOLLOWER. The order is kept: the logs of a deleted topic are dropped before those of a new topic of its name are created.

import { brokerId, type BrokerId, type Offset, type TopicId } from '../../../common/base/brand.ts';
import type { Chunk } from '../../../common/base/chunk.ts';
import type { MetadataDelta } from '../../core/metadata/delta.ts';
import { startOffsetOf } from '../../core/metadata/fold.ts';
import type { MetadataImage } from '../../core/metadata/image.ts';
import { type BrokersImage, emptyBrokers } from '../../core/metadata/brokers.ts';
import { noLeader } from '../../core/metadata/partition-image.ts';
import type { TopicImage } from '../../core/metadata/topics.ts';
import type { TopicConfig } from '../../core/config/config-tables.ts';
import { replicaLimits } from '../../limits.ts';
import type { DamagedPartitions } from '../../log/damaged-partitions.ts';
import type { LogStore } from '../../log/log-store.ts';
import type { PlacedBatch } from '../../log/partition-log.ts';
import type { StoredPartition } from '../../log/stored-partition.ts';
import { DiskError } from '../../../common/port/disk.ts';
import type { Logger } from '../../../common/port/logger.ts';
import { sleep, type Timers } from '../../../common/port/timers.ts';
import { errorCode, type ErrorCode } from '../../../common/protocol/error-codes.ts';
import type { PartitionsOfTopic } from '../membership/broker-membership.ts';
import type { ReadablePartition } from './read/delayed-fetch.ts';
import type { CatchUpPace } from './follower/catch-up-pace.ts';
import type { FollowerFetchers } from './follower/follower-fetchers.ts';
import type { FollowerContext } from './follower/partition-follower.ts';
import type { IsrProposals, LeaderContext, PartitionLeader } from './partition-leader.ts';
import { Replica } from './replica.ts';
import type { ReplicationThrottle } from './replication-throttle.ts';
import { SlicedWork } from './sliced-work.ts';
import { StaleLogs } from './stale-logs.ts';
import { SyncWindow } from './sync-window.ts';

export interface HostedTopic {
  readonly name: string;
  readonly id: TopicId;
  config: TopicConfig;
  /** Indexed by partition. An entry is undefined if this broker has no replica of the partition, or a damaged one. */
  readonly replicas: (Replica | undefined)[];
  /** The topic in the metadata. */
  image: TopicImage;
  /** By partition: the first offset that an order barrier withholds. It also applies to replicas that arrive later. */
  withheld?: Map<number, number>;
}

/** The answer to a client that asks for a partition which this broker does not lead. */
export interface NotServed {
  readonly errorCode: ErrorCode;
  readonly message: string | null;
}

const unknownPartition: NotServed = { errorCode: errorCode.UNKNOWN_TOPIC_OR_PARTITION, message: null };
const ledElsewhere: NotServed = { errorCode: errorCode.NOT_LEADER_OR_FOLLOWER, message: null };

/** The parts that replicate partitions between brokers. */
export interface ReplicationPeers {
  readonly proposals: IsrProposals;
  readonly fetchers: FollowerFetchers;
  /** The rate of this broker for followers that catch up. */
  readonly leaderThrottle: ReplicationThrottle;
  readonly catchUp: CatchUpPace;
  readonly brokers: () => BrokersImage;
  /**
   * True once the metadata has the registration of this process. Before, this broker must not lead: the previous process may have
   * sent records to followers and then lost them. The registration begins new leader epochs.
   */
  readonly isRegistered: () => boolean;
}

const fullDiskRetryMs = 1_000;

const noProposals: IsrProposals = {
  watch: () => undefined,
  forget: () => undefined,
  propose: () => undefined,
};

export interface ReplicaManagerOptions {
  readonly brokerId: number;
  readonly store: LogStore;
  readonly timers: Timers;
  readonly logger: Logger;
  readonly topicConfig: (topic: string) => TopicConfig;
  readonly damaged: DamagedPartitions;
  /** Undefined if the cluster has only this broker. */
  readonly peers?: ReplicationPeers;
}

/** Records that were committed before the last checkpoint. The log may have lost its end since, and been deleted up to a later start. */
function knownCommitted({ log, highWatermark }: StoredPartition): Offset {
  return Math.max(log.logStartOffset, Math.min(highWatermark, log.writtenOffset)) as Offset;
}

export class ReplicaManager {
  readonly #options: ReplicaManagerOptions;
  readonly #brokerId: BrokerId;
  readonly #byName = new Map<string, HostedTopic>();
  readonly #byId = new Map<TopicId, HostedTopic>();
  readonly #leaderContext: LeaderContext;
  readonly #followerContext: FollowerContext;
  /** Partitions that leave this broker, until their drop entry in the write-ahead log is durable. */
  readonly #leaving = new Set<string>();
  /** Creates and drops logs. */
  readonly #logChanges: SlicedWork;
  readonly #staleLogs: StaleLogs;
  #flushScheduled = false;
  #unflushedBytes = 0;
  readonly #window: SyncWindow;
  /** Called when this broker may have become the leader of a partition some time after the metadata said so. */
  onLateLeader: (topic: HostedTopic) => void = () => {};
  /** Called when a follower has taken over the log start offset of its leader. */
  onStartFollowed: (stored: StoredPartition) => void = () => {};

  constructor(options: ReplicaManagerOptions) {
    this.#options = options;
    this.#brokerId = brokerId(options.brokerId);
    this.#staleLogs = new StaleLogs(this.#brokerId);
    const { store, peers, logger } = options;
    this.#leaderContext = {
      brokerId: this.#brokerId,
      clock: store.context.clock,
      brokers: peers?.brokers ?? (() => emptyBrokers),
      proposals: peers?.proposals ?? noProposals,
    };
    this.#logChanges = new SlicedWork(options.timers, replicaLimits.logChangesPerTurn);
    const scheduleFlush = (): void => this.scheduleFlush();
    this.#window = new SyncWindow(options.timers, store.context.clock, scheduleFlush);
    this.#followerContext = {
      store,
      crc32c: store.context.crc32c,
      logger,
      scheduleFlush,
      onStartMoved: (stored) => this.onStartFollowed(stored),
    };
  }

  get store(): LogStore {
    return this.#options.store;
  }

  /** Undefined if the cluster has only this broker. */
  get leaderThrottle(): ReplicationThrottle | undefined {
    return this.#options.peers?.leaderThrottle;
  }

  /** The registered brokers; empty if the cluster has only this one. */
  get brokers(): BrokersImage {
    return this.#leaderContext.brokers();
  }

  topicByName(name: string): HostedTopic | undefined {
    return this.#byName.get(name);
  }

  topicById(id: TopicId): HostedTopic | undefined {
    return this.#byId.get(id);
  }

  topics(): IterableIterator<HostedTopic> {
    return this.#byName.values();
  }

  *replicas(): Generator<Replica> {
    for (const topic of this.#byName.values())
      for (const replica of topic.replicas) if (replica !== undefined) yield replica;
  }

  /** The replica of the log `stored`; undefined once the partition was deleted. */
  ofStored(stored: StoredPartition): Replica | undefined {
    const { topic, partition } = stored.log;
    const replica = this.#byName.get(topic)?.replicas[partition];
    return replica?.stored === stored ? replica : undefined;
  }

  /** Finds the partition for a request of a client, or the error that answers it. */
  leaderOf(topic: HostedTopic | undefined, partition: number): PartitionLeader | NotServed {
    const leader = topic?.replicas[partition]?.leader;
    if (leader !== undefined) return leader;
    if (topic === undefined || !(partition in topic.replicas)) return unknownPartition;
    const damage = this.#options.damaged.get(`${topic.name}-${partition}`);
    return damage === undefined
      ? ledElsewhere
      : { errorCode: errorCode.KAFKA_STORAGE_ERROR, message: damage };
  }

  /** Like `leaderOf`, but a follower serves too (KIP-392). */
  readableOf(topic: HostedTopic | undefined, partition: number): ReadablePartition | NotServed {
    return topic?.replicas[partition]?.follower ?? this.leaderOf(topic, partition);
  }

  /** Appends a checked batch to a partition that this broker leads. It is written to disk at the end of the turn, or of a sync window. */
  append(partition: PartitionLeader, batch: Uint8Array, owner: Chunk | undefined): PlacedBatch {
    const { log } = partition.stored;
    const placed = this.store.append(partition.stored, batch, owner, partition.leaderEpoch);
    partition.fetches.onPlaced(placed.nextOffset, batch.length);
    this.#options.peers?.catchUp.onProduced(batch.length);
    this.#unflushedBytes += batch.length;
    this.#window.onAppend(log.config.caudalPerformance ?? 0, batch.length);
    return placed;
  }

  /** Consumers get no records from this offset on. Infinity releases all. */
  withhold(topic: HostedTopic, partition: number, from: number): void {
    (topic.withheld ??= new Map()).set(partition, from);
    const fetches = topic.replicas[partition]?.fetches;
    if (fetches === undefined || fetches.withheldFrom === from) return;
    fetches.withheldFrom = from;
    fetches.wake();
  }

  /** Schedules one write at the end of this turn, for everything that was appended in it. */
  scheduleFlush(): void {
    if (this.#flushScheduled) return;
    this.#flushScheduled = true;
    this.#options.timers.atEndOfTurn(this.#flushWhenWritable);
  }

  readonly #flushWhenWritable = (): void => {
    const busy = this.store.context.disk.untilWritable();
    if (busy === undefined) this.#flush();
    else void busy.then(() => this.#flush());
  };

  #flush(): void {
    this.#flushScheduled = false;
    const bytes = this.#unflushedBytes;
    this.#unflushedBytes = 0;
    this.#window.onFlush();
    if (this.store.endOfTurn(replicaLimits.newFoldersPerTurn)) return;
    // All bytes count until the last of them is written, so that producers cannot fill the memory meanwhile.
    this.#unflushedBytes += bytes;
    this.scheduleFlush();
  }

  /** Appended bytes that wait for the disk. */
  get pendingBytes(): number {
    return this.#unflushedBytes + this.store.wal.pendingBytes();
  }

  /** Creates all partitions of an image, at start-up. */
  load(image: MetadataImage): void {
    for (const topic of image.topics.byName.values()) this.#applyTopic(topic);
    if (this.#options.peers !== undefined) this.#dropMoved();
    this.#logChanges.finish();
  }

  /** Resolves when the logs of all changes so far are created or dropped. Undefined if they already are. */
  untilApplied(): Promise<void> | undefined {
    return this.#logChanges.untilDone();
  }

  /** Completes the pending changes. Later ones are completed at once. */
  close(): void {
    this.#logChanges.close();
  }

  /**
   * Deletes the logs that have moved away while this broker was down. Such a move begins a leader epoch. Without a newer one, the log
   * stays: after a recovery of the quorum, the metadata may be older than the log.
   */
  #dropMoved(): void {
    for (const stored of this.store.partitions()) {
      const { topicId, partition, epochs, logEndOffset } = stored.log;
      const topic = this.#byId.get(topicId)!;
      const { replicas, leaderEpoch } = topic.image.partitions[partition]!;
      if (!replicas.includes(this.#brokerId) && leaderEpoch > (epochs.epochFor(logEndOffset) ?? -1))
        this.#leave(topic, partition, new Replica(stored));
    }
  }

  apply(delta: MetadataDelta): void {
    for (const [id, topic] of delta.topics.deleted) this.#remove(id, topic, delta.isFromSnapshot);
    for (const topic of delta.topics.changed.values()) this.#applyTopic(topic.after, topic.changedPartitions);
    // After the registration of this broker, the roles of all partitions can begin.
    if (this.#options.peers !== undefined && delta.brokers.changed.has(this.#brokerId))
      for (const topic of this.#byName.values())
        for (const index of topic.replicas.keys()) this.#applyRole(topic, index);
  }

  /** Called when configurations of topics, or defaults that they inherit, have changed. */
  refreshConfigs(names: Iterable<string>): void {
    for (const name of names) {
      const topic = this.#byName.get(name);
      if (topic === undefined) continue;
      topic.config = this.#options.topicConfig(name);
      for (const replica of topic.replicas) {
        if (replica === undefined) continue;
        this.store.configure(replica.stored, topic.config);
        replica.onProgress();
      }
    }
  }

  #applyTopic(topic: TopicImage, changed?: ReadonlySet<number>): void {
    let hosted = this.#byId.get(topic.id);
    if (hosted === undefined) {
      const { name, id } = topic;
      hosted = { name, id, config: this.#options.topicConfig(name), replicas: [], image: topic };
      this.#byId.set(id, hosted);
      this.#byName.set(name, hosted);
    }
    hosted.image = topic;
    // A fold has removed partitions.
    while (hosted.replicas.length > topic.partitions.length) {
      const replica = hosted.replicas.pop();
      if (replica !== undefined) this.#leave(hosted, hosted.replicas.length, replica);
    }
    for (const index of changed ?? topic.partitions.keys()) this.#applyPartition(hosted, index);
  }

  #applyPartition(topic: HostedTopic, index: number): void {
    const isReplica = this.#belongsHere(topic, index);
    const present = topic.replicas[index];
    if (present !== undefined && !isReplica) this.#leave(topic, index, present);
    topic.replicas[index] = isReplica ? present : undefined;
    if (isReplica && present === undefined)
      return this.#logChanges.run((isLate) => this.#host(topic, index, isLate));
    if (this.#damageOf(topic, index) === 'replaceable') return this.#renew(topic, index);
    this.#applyRole(topic, index);
  }

  #belongsHere(topic: HostedTopic, index: number): boolean {
    const { damaged } = this.#options;
    if (damaged.size > 0 && damaged.has(`${topic.name}-${index}`)) return false;
    return topic.image.partitions[index]?.replicas.includes(this.#brokerId) === true;
  }

  /** The metadata may have changed again since this step was queued. */
  #host(topic: HostedTopic, index: number, isLate: boolean): void {
    if (this.#byId.get(topic.id) !== topic || topic.replicas[index] !== undefined) return;
    if (!this.#belongsHere(topic, index) || this.#leaving.has(`${topic.id}/${index}`)) return;
    topic.replicas[index] = this.#newReplica(topic, index);
    this.#applyPartition(topic, index);
    if (isLate) this.onLateLeader(topic);
  }

  #newReplica(topic: HostedTopic, index: number): Replica {
    const { store } = this.#options;
    const identity = { topic: topic.name, topicId: topic.id, partition: index };
    const stored = store.get(topic.name, index) ?? store.add(identity, topic.config);
    const isOnlyReplica = topic.image.partitions[index]!.replicas.length === 1;
    const replica = new Replica(
      stored,
      isOnlyReplica ? stored.acknowledgeableOffset : knownCommitted(stored),
    );
    replica.fetches.withheldFrom = topic.withheld?.get(index) ?? Infinity;
    replica.onRewritten = () => {
      if (topic.replicas[index] !== replica) return;
      this.#applyRole(topic, index);
      this.onLateLeader(topic);
    };
    return replica;
  }

  /** Makes this broker leader or follower of a partition, as the metadata says. */
  #applyRole(topic: HostedTopic, index: number): void {
    const replica = topic.replicas[index];
    const image = topic.image.partitions[index]!;
    if (replica === undefined) return;
    const { peers } = this.#options;
    const { follower } = replica;
    if (peers?.isRegistered() === false || image.leader === noLeader) replica.resign();
    else if (this.#staleLogs.mustRestart(replica, topic.image)) this.#skipToStart(topic, replica);
    else if (image.leader !== this.#brokerId) {
      const started = replica.follow(image, this.#followerContext);
      if (started !== undefined) peers?.fetchers.start(started);
    } else if (replica.isRewriting) replica.resign();
    else {
      if (replica.stored.acksAfter === 'checkpoint') this.store.endCopy(replica.stored);
      if (image.leaderRecoveryState === 1 && replica.leader?.leaderEpoch !== image.leaderEpoch)
        this.#warnOfUncleanElection(replica.stored);
      replica.lead(image, topic, this.#leaderContext).onProgress();
    }
    if (follower?.hasEnded === true) peers?.fetchers.stop(follower);
  }

  /** Empties the log. An index that a fold has removed continues at its old end. The replica has no role until then. */
  #skipToStart(topic: HostedTopic, replica: Replica): void {
    replica.resign();
    if (replica.isRewriting || replica.offline || replica.stored.log.closed) return;
    const start = startOffsetOf(topic.image, replica.partition) as Offset;
    void replica.rewrite(async () => {
      try {
        await this.store.truncator.restartAt(replica.stored, start);
        replica.advanceHighWatermark(start);
      } catch (error) {
        if (!(error instanceof DiskError)) throw error;
        await sleep(this.#options.timers, fullDiskRetryMs);
      }
    });
  }

  #warnOfUncleanElection({ log: { name: partition, logEndOffset } }: StoredPartition): void {
    this.#options.logger.warn('unclean leader election: committed records may be lost', {
      partition,
      logEndOffset,
    });
  }

  /** Deletes the copy of a partition that was moved to other brokers. The partition may return later. */
  #leave(topic: HostedTopic, index: number, replica: Replica): void {
    const key = `${topic.id}/${index}`;
    this.#leaving.add(key);
    this.#end(replica);
    const { stored } = replica;
    // A damaged copy stays as a stray folder: the others may be damaged too, in other places.
    this.#logChanges.run(() =>
      this.store.drop(stored, () => this.#onLeft(topic, index), stored.log.isDamaged),
    );
  }

  /** The partition may have returned, or was never meant to leave. */
  #onLeft(topic: HostedTopic, index: number): void {
    this.#leaving.delete(`${topic.id}/${index}`);
    if (this.#byId.get(topic.id) !== topic || topic.replicas[index] !== undefined) return;
    if (index >= topic.image.partitions.length) return;
    this.#applyPartition(topic, index);
    this.onLateLeader(topic);
  }

  /**
   * Damaged replicas that the cluster counts on, although others are in sync. Once it no longer does, they are replaced by new ones, which
   * copy all records from their leaders.
   */
  damagedReplicas(): readonly PartitionsOfTopic[] {
    return Array.from(this.#byName.values(), (topic) => ({
      topicId: topic.id,
      partitions: [...topic.replicas.keys()].filter((index) => this.#damageOf(topic, index) === 'counted-on'),
    })).filter(({ partitions }) => partitions.length > 0);
  }

  /** `lasting`: no other replica is in sync, so this one must stay as it is. */
  #damageOf(topic: HostedTopic, index: number): 'none' | 'lasting' | 'counted-on' | 'replaceable' {
    const log = topic.replicas[index]?.stored.log;
    const isDamaged = log
      ? log.isDamaged
      : this.#options.damaged.size > 0 && this.#options.damaged.has(`${topic.name}-${index}`);
    if (!isDamaged) return 'none';
    const { replicas, isr, eligibleLeaderReplicas, leader } = topic.image.partitions[index]!;
    if (!replicas.includes(this.#brokerId) || isr.every((id) => id === this.#brokerId)) return 'lasting';
    if ([...isr, ...eligibleLeaderReplicas].includes(this.#brokerId)) return 'counted-on';
    return leader === noLeader ? 'lasting' : 'replaceable';
  }

  #renew(topic: HostedTopic, index: number): void {
    const replica = topic.replicas[index];
    this.#options.logger.warn('a damaged replica is copied again', { partition: `${topic.name}-${index}` });
    topic.replicas[index] = undefined;
    if (replica !== undefined) return this.#leave(topic, index, replica);
    const key = `${topic.id}/${index}`;
    this.#leaving.add(key);
    this.#options.damaged.replace({ topic: topic.name, topicId: topic.id, partition: index }).then(
      () => this.#onLeft(topic, index),
      (error: unknown) => {
        // The disk has failed. The next start finds no records.
        if (!(error instanceof DiskError)) throw error;
      },
    );
  }

  #end(replica: Replica): void {
    const { follower } = replica;
    replica.resign();
    if (follower !== undefined) this.#options.peers?.fetchers.stop(follower);
  }

  #remove(id: TopicId, image: TopicImage, keepsFolders: boolean): void {
    const topic = this.#byId.get(id);
    this.#byId.delete(id);
    if (this.#byName.get(image.name)?.id === id) this.#byName.delete(image.name);
    for (const replica of topic?.replicas ?? []) {
      if (replica === undefined) continue;
      this.#logChanges.run(() => {
        this.store.drop(replica.stored, undefined, keepsFolders);
        this.#end(replica);
      });
    }
  }
}
