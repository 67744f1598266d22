// Applies the metadata to this broker: the names and settings of its topics, and one replica for each partition that belongs here.
// Existing replicas get their new roles at once (`../replica-roles.ts`). A damaged log gets none until its repair (`../repair/unopened-repairs.ts`).
//
// Creating and dropping a log (`leaving-logs.ts`) costs much more, so a large change does that over several iterations of the event loop. Until
// its log is created, a new partition answers NOT_LEADER_OR_FOLLOWER. The order is kept: the logs of a deleted topic are dropped before those of
// a new topic of its name are created.

import { repairAdvice } from '../../../../common/admin-api/repair-advice.ts';
import { assert } from '../../../../common/base/assert.ts';
import type { TopicId } from '../../../../common/base/brand.ts';
import { idInHiddenName } from '../../../../common/protocol/hidden-name.ts';
import type { TopicConfig } from '../../../core/config/config-tables.ts';
import { isDeleted } from '../../../core/metadata/deleted-topics.ts';
import type { MetadataDelta } from '../../../core/metadata/delta.ts';
import { hasLaterEpoch } from '../../../core/metadata/feature-records/restore-state.ts';
import type { MetadataImage } from '../../../core/metadata/image.ts';
import { storedTopics, type TopicImage } from '../../../core/metadata/topics.ts';
import type { RemovalReason } from '../../../core/removal/reasons.ts';
import { replicaLimits } from '../../../limits.ts';
import type { StoredPartition } from '../../../log/stored-partition.ts';
import type { PartitionsOfTopic } from '../../membership/broker-membership.ts';
import { firstHighWatermark, Replica } from '../replica.ts';
import { damageOf, type ReplicaDamage } from '../replica-damage.ts';
import { leavingLogReason } from '../replica-removals.ts';
import { ReplicaRoles, type ReplicaRolesOptions } from '../replica-roles.ts';
import { SlicedWork } from '../sliced-work.ts';
import { LeavingLogs, type LeavingOptions } from './leaving-logs.ts';

export interface HostedTopic {
  name: string;
  readonly id: TopicId;
  config: TopicConfig;
  /** Indexed by partition. An entry is undefined if this broker has no replica of the partition, or a damaged one. */
  readonly replicas: (Replica | undefined)[];
  /** The topic in the metadata. */
  image: TopicImage;
  /** By partition: the first offset that an order barrier withholds. It also applies to replicas that arrive later. */
  withheld?: Map<number, number>;
}

export interface HostingOptions extends ReplicaRolesOptions, LeavingOptions {
  readonly topicConfig: (topic: string) => TopicConfig;
}

export class HostedTopics {
  readonly #options: HostingOptions;
  readonly #byName = new Map<string, HostedTopic>();
  readonly #byId = new Map<TopicId, HostedTopic>();
  /** Without deleted topics. */
  readonly byName: ReadonlyMap<string, HostedTopic> = this.#byName;
  readonly byId: ReadonlyMap<TopicId, HostedTopic> = this.#byId;
  readonly #roles: ReplicaRoles;
  /** Creates and drops logs. */
  readonly #logChanges: SlicedWork;
  readonly #leaving: LeavingLogs;
  readonly #lateLeaderListeners: ((topic: HostedTopic, partition: number) => void)[] = [];

  constructor(options: HostingOptions) {
    this.#options = options;
    this.#roles = new ReplicaRoles(options);
    this.#logChanges = new SlicedWork(options.timers, replicaLimits.logChangesPerTurn);
    this.#leaving = new LeavingLogs(options, this.#roles, this.#logChanges);
  }

  /** Calls `listener` when this broker may have become the leader of a partition some time after the metadata said so. */
  subscribeToLateLeaders(listener: (topic: HostedTopic, partition: number) => void): void {
    this.#lateLeaderListeners.push(listener);
  }

  #onLateLeader(topic: HostedTopic, partition: number): void {
    for (const listener of this.#lateLeaderListeners) listener(topic, partition);
  }

  /** Creates all partitions of an image, at start-up. */
  load(image: MetadataImage): void {
    for (const topic of storedTopics(image.topics)) this.#applyTopic(topic);
    this.#dropLeftovers(image);
    this.#logChanges.finish();
    if (this.#options.damaged.size > 0) for (const topic of this.#byId.values()) this.#adviseRepairs(topic);
  }

  #adviseRepairs(topic: HostedTopic): void {
    for (const index of topic.replicas.keys()) {
      if (this.damageOf(topic, index) !== 'irreplaceable') continue;
      if (!topic.image.partitions[index]!.replicas.includes(this.#options.brokerId)) continue;
      const partition = `${topic.name}-${index}`;
      this.#options.logger.error('a damaged partition is offline, because no other replica is in sync', {
        partition,
        repair: repairAdvice(partition),
      });
    }
  }

  /** Resolves when the logs of all changes so far are created or dropped. Undefined if they already are. */
  untilApplied(): Promise<void> | undefined {
    // A new log may wait for a checkpoint, because it has the name of a dropped one.
    const { briefRuns } = this.#options.store.checkpointer;
    return this.#logChanges.untilDone()?.then(() => briefRuns.last) ?? briefRuns.last;
  }

  /** Completes the pending changes. Later ones are completed at once. */
  close(): void {
    this.#logChanges.close();
  }

  /**
   * Drops the logs that have left this broker while it was down. Of removed topics and partitions, the store has opened only those whose
   * records may have to be kept (`../../partition-logs.ts`).
   */
  #dropLeftovers(metadata: MetadataImage): void {
    const { store, damaged } = this.#options;
    damaged.removeIf(
      ({ topicId, partition }) => this.#byId.get(topicId)?.image.partitions[partition] === undefined,
    );
    for (const stored of store.partitions()) this.#dropIfLeftOver(stored, metadata);
  }

  /** A move begins a leader epoch. Without a newer one, the log stays: after a recovery of the quorum, the metadata may be older than the log. */
  #dropIfLeftOver(stored: StoredPartition, metadata: MetadataImage): void {
    const { store, peers, brokerId } = this.#options;
    const { topicId, partition, epochs, logEndOffset } = stored.log;
    const topic = this.#byId.get(topicId);
    const image = topic?.image.partitions[partition];
    const isElsewhere = peers !== undefined && image !== undefined && !image.replicas.includes(brokerId);
    const hasMoved = isElsewhere ? hasLaterEpoch(metadata, image, epochs.epochFor(logEndOffset) ?? -1) : 'no';
    if (topic === undefined) store.drop(stored, 'topic-replaced');
    else if (image === undefined || hasMoved !== 'no')
      this.#leave(topic, partition, new Replica(stored), hasMoved === 'perhaps');
  }

  apply(delta: MetadataDelta): void {
    for (const [id, topic] of delta.topics.deleted) {
      const hosted = this.#byId.get(id);
      const replicas = hosted?.replicas.map((_, index) => this.#replicaToDrop(hosted, index)) ?? [];
      this.#byId.delete(id);
      if (this.#byName.get(topic.name)?.id === id) this.#byName.delete(topic.name);
      this.#leaving.dropTopic(id, replicas, delta.isFromSnapshot && !isDeleted(topic));
    }
    const renamed = delta.topics.renamed().map(({ after }) => after);
    if (renamed.length > 0) this.#rename(renamed);
    for (const topic of delta.topics.changed.values()) this.#applyTopic(topic.after, topic.changedPartitions);
    // After the registration of this broker, the roles of all partitions can begin.
    if (this.#options.peers !== undefined && delta.brokers.changed.has(this.#options.brokerId))
      for (const topic of this.#byId.values())
        for (const index of topic.replicas.keys()) this.#applyRole(topic, index);
  }

  /** Topics may swap their names, or take that of a removed topic. So all logs lose their old names first. */
  #rename(images: readonly TopicImage[]): void {
    const { store, damaged } = this.#options;
    this.#logChanges.finish();
    const logs = new Map<StoredPartition, string>();
    for (const { id } of images) this.#byName.delete(this.#byId.get(id)!.name);
    for (const image of images) {
      const { id, name } = image;
      const topic = this.#byId.get(id)!;
      topic.name = name;
      if (!isDeleted(image)) this.#byName.set(name, topic);
      for (const index of topic.replicas.keys()) {
        const stored = store.byTopicId(id, index);
        if (stored !== undefined) logs.set(stored, name);
      }
      for (const stored of store.leaving) if (stored.log.topicId === id) logs.set(stored, name);
    }
    store.rename(logs);
    damaged.rename(new Map(images.map(({ id, name }) => [id, name])));
    void store.folders.run();
  }

  /** Called when configurations of topics, or defaults that they inherit, have changed. */
  refreshConfigs(names: Iterable<string>): void {
    for (const name of names) {
      const hiddenId = idInHiddenName(name);
      const topic = hiddenId === undefined ? this.#byName.get(name) : this.#byId.get(hiddenId);
      if (topic?.name !== name) continue;
      topic.config = this.#options.topicConfig(name);
      // A log without a replica may become one again.
      for (const [index, replica] of topic.replicas.entries()) {
        const stored = this.#options.store.byTopicId(topic.id, index);
        if (stored !== undefined) this.#options.store.configure(stored, topic.config);
        replica?.onProgress();
      }
    }
  }

  #applyTopic(topic: TopicImage, changed?: ReadonlySet<number>): void {
    let hosted = this.#byId.get(topic.id);
    if (hosted === undefined) {
      const { name, id } = topic;
      hosted = { name, id, config: this.#options.topicConfig(name), replicas: [], image: topic };
      this.#byId.set(id, hosted);
      if (!isDeleted(topic)) this.#byName.set(name, hosted);
    }
    hosted.image = topic;
    // The topic has lost partitions.
    while (hosted.replicas.length > topic.partitions.length) {
      const replica = this.#replicaToDrop(hosted, hosted.replicas.length - 1);
      hosted.replicas.pop();
      if (replica !== undefined) this.#leave(hosted, hosted.replicas.length, replica);
    }
    for (const index of changed ?? topic.partitions.keys()) this.#applyPartition(hosted, index);
  }

  /** A log that is newer than the metadata has no replica (`#dropIfLeftOver`). It ends with its partition too. */
  #replicaToDrop(topic: HostedTopic, index: number): Replica | undefined {
    const stored = this.#leaving.has(topic.id, index)
      ? undefined
      : this.#options.store.byTopicId(topic.id, index);
    return topic.replicas[index] ?? (stored && new Replica(stored));
  }

  #applyPartition(topic: HostedTopic, index: number): void {
    const isReplica = this.#belongsHere(topic, index);
    const present = topic.replicas[index];
    if (present !== undefined && !isReplica) this.#leave(topic, index, present);
    topic.replicas[index] = isReplica ? present : undefined;
    if (isReplica && present === undefined)
      return this.#logChanges.run((isLate) => this.#host(topic, index, isLate));
    this.#applyRole(topic, index);
  }

  /** True if the start has found the log too damaged to be opened. */
  #isUnopened(topic: HostedTopic, index: number): boolean {
    const { damaged } = this.#options;
    return damaged.size > 0 && damaged.has(`${topic.name}-${index}`);
  }

  #belongsHere(topic: HostedTopic, index: number): boolean {
    if (this.#isUnopened(topic, index)) return false;
    return topic.image.partitions[index]?.replicas.includes(this.#options.brokerId) === true;
  }

  /** The metadata may have changed again since this step was queued. */
  #host(topic: HostedTopic, index: number, isLate: boolean): void {
    if (this.#byId.get(topic.id) !== topic || topic.replicas[index] !== undefined) return;
    if (!this.#belongsHere(topic, index) || this.#leaving.has(topic.id, index)) return;
    topic.replicas[index] = this.#newReplica(topic, index);
    this.#applyPartition(topic, index);
    if (isLate) this.#onLateLeader(topic, index);
  }

  #newReplica(topic: HostedTopic, index: number): Replica {
    const { store, rules } = this.#options;
    const identity = { topic: topic.name, topicId: topic.id, partition: index };
    const stored = store.get(topic.name, index) ?? store.add(identity, topic.config);
    const highWatermark = firstHighWatermark(stored, topic.image.partitions[index]!);
    const replica: Replica = new Replica(stored, highWatermark, () => {
      if (topic.replicas[index] !== replica) return;
      this.#applyRole(topic, index);
      this.#onLateLeader(topic, index);
    });
    replica.followedStartReason = () => rules().followedStartReason(topic.image, index);
    replica.firstOffset = () => rules().firstOffset(topic.image, index);
    replica.fetches.withheldFrom = topic.withheld?.get(index) ?? Infinity;
    if (stored.isHeld) void replica.rewrite(() => store.endHolds());
    return replica;
  }

  #applyRole(topic: HostedTopic, index: number): void {
    const replica = topic.replicas[index];
    if (replica !== undefined) this.#roles.apply(replica, topic);
  }

  /** Deletes the copy of a partition that was moved to other brokers. The partition may return later. */
  #leave(topic: HostedTopic, index: number, replica: Replica, mayBeLast = false): void {
    assert(replica.partition === index, 'a replica stands at the index of its partition');
    const { rules, store } = this.#options;
    const reasonNow = (): RemovalReason =>
      mayBeLast ? 'unchecked-replica' : leavingLogReason(replica, topic.image, rules());
    this.#leaving.dropReplica(replica, reasonNow, () => {
      if (store.byTopicId(topic.id, index) === replica.stored) {
        topic.replicas[index] = this.#newReplica(topic, index);
        this.#applyPartition(topic, index);
        this.#onLateLeader(topic, index);
      } else this.#onLeft(topic, index);
    });
  }

  /** The partition may have returned, or was never meant to leave. */
  #onLeft(topic: HostedTopic, index: number): void {
    if (this.#byId.get(topic.id) !== topic || topic.replicas[index] !== undefined) return;
    if (index >= topic.image.partitions.length) return;
    this.#applyPartition(topic, index);
    this.#onLateLeader(topic, index);
  }

  /** Damaged replicas that the controller must remove from the ISR and the ELR. */
  damagedReplicas(): readonly PartitionsOfTopic[] {
    return Array.from(this.#byId.values(), (topic) => ({
      topicId: topic.id,
      partitions: [...topic.replicas.keys()]
        .filter((index) => this.damageOf(topic, index) === 'in-isr-or-elr')
        .map((index) => ({ index, partitionEpoch: topic.image.partitions[index]!.partitionEpoch })),
    })).filter(({ partitions }) => partitions.length > 0);
  }

  /** Undefined unless the start has found the log too damaged to be opened. */
  damageOf(topic: HostedTopic, index: number): ReplicaDamage | undefined {
    const image = topic.image.partitions[index];
    return this.#isUnopened(topic, index) ? image && damageOf(image, this.#options.brokerId) : undefined;
  }

  unopenedFolder(topicId: TopicId, index: number): string | undefined {
    const topic = this.#byId.get(topicId);
    return topic && this.#options.damaged.directoryOf(`${topic.name}-${index}`);
  }

  /** Before, the metadata may not show that a leader has added the previous process of this broker to an ISR. */
  get isRegistered(): boolean {
    return this.#options.peers?.isRegistered() !== false;
  }

  /** Gives a repaired log its role. A log that is still damaged is replaced, if the cluster does not need it. Call it once `isRegistered`. */
  afterRepair(topic: HostedTopic, index: number, metadata: MetadataImage): void {
    if (this.#byId.get(topic.id) !== topic) return;
    const { store, damaged, logger } = this.#options;
    const opened = store.byTopicId(topic.id, index);
    // The settings and the replicas of the partition may have changed while its log was closed.
    if (opened !== undefined) {
      store.configure(opened, topic.config);
      this.#dropIfLeftOver(opened, metadata);
    }
    const identity = { topic: topic.name, topicId: topic.id, partition: index };
    if (this.damageOf(topic, index) === 'replaceable' && damaged.replace(identity))
      logger.warn('a damaged replica is copied again', { partition: `${topic.name}-${index}` });
    if (!this.#isUnopened(topic, index)) this.#onLeft(topic, index);
  }
}
