// Current status of the groups that this broker coordinates. Nothing waits for the disk or for other brokers, so a lag may be unknown at
// first: while `log-end-reader.ts` reads the end of a log, or until the leader of a partition has responded. Only
// `shareProgress` waits.

import type { BrokerId } from '../../common/base/brand.ts';
import type { GroupMachine } from '../core/group/group-machine.ts';
import {
  type AnyGroup,
  epochOf,
  groupOverview,
  isClassicGroup,
  isShareGroup,
} from '../core/group/group-overview.ts';
import { each } from '../core/group/consumer/partitions.ts';
import { memberAssignments } from '../core/group/member-assignments.ts';
import { lastResetId } from '../core/group/offsets/reset-mark.ts';
import { isRetired } from '../core/metadata/feature-records/fold.ts';
import type { CoordinatorHost } from '../host/coordinator/coordinator-host.ts';
import { MetadataCatalog } from '../host/coordinator/metadata-catalog.ts';
import type { RebalanceHistory } from '../host/coordinator/rebalance-history.ts';
import type { MetadataView } from '../host/metadata/metadata-view.ts';
import type { LeaderLags } from '../host/replication/read/leader-lags.ts';
import type { PartitionOfTopic } from '../host/replication/read/leader-offsets.ts';
import type { HostedTopic } from '../host/replication/hosting/hosted-topics.ts';
import type { ReplicaManager } from '../host/replication/replica-manager.ts';
import type {
  GroupLag,
  GroupMember,
  GroupPartition,
  GroupStatus,
  GroupStatusView,
  KnownGroup,
  ShareBacklog,
  ShareGroupProgress,
  ShareProgress,
  GroupRetention,
} from '../../common/admin-api/group-status.ts';
import type { LogEndReader } from './log-end-reader.ts';
import type { SparseTimes } from '../log/read/sparse-times.ts';
import { consumableLag, currentReplica, offsetsBehind } from './partition-lag.ts';
import {
  noCommittedOffset,
  type CommittedTopic,
  committedTopics,
  sharedTopics,
} from '../host/coordinator/committed-topics.ts';
import type { ShareGroupOutline } from '../core/group/share-outline.ts';

const unknownLag: GroupLag = { records: undefined, bytes: undefined, seconds: undefined };

/** Member id of the owner, by topic name and partition. */
type Owners = ReadonlyMap<string, ReadonlyMap<number, string>>;

export interface GroupStatusDependencies {
  readonly brokerId: BrokerId;
  readonly metadata: MetadataView;
  readonly groups: CoordinatorHost;
  readonly replicas: ReplicaManager;
  readonly leaderLags: LeaderLags;
  /** Knows which records a group has lost to retention, and when it will lose more. */
  readonly watch: { retentionOf(groupId: string, topic: HostedTopic, partition: number): GroupRetention };
  readonly rebalances: RebalanceHistory;
  readonly clock: { wall(): number };
  readonly logEndReader: LogEndReader;
  readonly sparseTimes: SparseTimes;
  readonly shareProgress: (groupId: string, places: readonly PartitionOfTopic[]) => Promise<ShareProgress[]>;
}

export class GroupStatuses implements GroupStatusView {
  readonly #dependencies: GroupStatusDependencies;
  readonly #catalog: MetadataCatalog;

  constructor(dependencies: GroupStatusDependencies) {
    this.#dependencies = dependencies;
    this.#catalog = new MetadataCatalog(() => dependencies.metadata.image());
  }

  shareProgress(groupId: string): Promise<ShareGroupProgress> | undefined {
    const { groups, shareProgress } = this.#dependencies;
    if (groups.partitionOf(groupId) === undefined || groups.refusalOf(groupId) !== undefined)
      return undefined;
    const group = groups.machineOf(groupId)!.shareGroup(groupId);
    if (group === undefined) return undefined;
    const places = Array.from(each(group.topics.initialized), ([topicId, partition]) => ({
      topicId,
      partition,
    }));
    return shareProgress(groupId, places).then((found) => {
      const topics = new Map<string, Map<number, ShareProgress>>();
      for (const [at, { topicId, partition }] of places.entries()) {
        const name = this.#catalog.visibleById(topicId)?.name;
        if (name !== undefined) topics.set(name, (topics.get(name) ?? new Map()).set(partition, found[at]!));
      }
      return topics;
    });
  }

  status(groupId: string, progress?: ShareGroupProgress): GroupStatus {
    const { groups } = this.#dependencies;
    // While `__consumer_offsets` does not exist, there are no groups.
    if (groups.partitionOf(groupId) === undefined) return { groupId, found: false, available: true };
    if (groups.refusalOf(groupId) !== undefined) return { groupId, found: false, available: false };
    const machine = groups.machineOf(groupId)!;
    const group = machine.anyGroup(groupId);
    if (group === undefined) return { groupId, found: false, available: true };
    const known = this.#known(machine, group);
    return isShareGroup(group)
      ? { ...known, partitions: this.#shared(group, known.partitions, progress) }
      : known;
  }

  #shared(
    group: ShareGroupOutline,
    partitions: readonly GroupPartition[],
    progress: ShareGroupProgress | undefined,
  ): GroupPartition[] {
    const counts = new Map<string, number>();
    for (const [, assigned] of memberAssignments(group, this.#catalog))
      for (const [topicId, indexes] of assigned)
        for (const partition of indexes.keys()) {
          const key = `${partition}/${this.#catalog.visibleById(topicId)?.name}`;
          counts.set(key, (counts.get(key) ?? 0) + 1);
        }
    return partitions.map((one) => {
      const { startOffset, backlog } = progress?.get(one.topic)?.get(one.partition) ?? {};
      const memberCount = counts.get(`${one.partition}/${one.topic}`) ?? 0;
      return {
        ...one,
        committedOffset: startOffset,
        memberCount,
        lag: backlog ? lagOf(backlog) : unknownLag,
        backlog,
      };
    });
  }

  #known(machine: GroupMachine, group: AnyGroup): KnownGroup {
    const { groupId } = group;
    const { type, state } = groupOverview(group);
    const owners = new Map<string, Map<number, string>>();
    const counts = new Map<string, number>();
    for (const [memberId, assigned] of memberAssignments(group, this.#catalog)) {
      let count = 0;
      for (const [topicId, partitions] of assigned) {
        count += partitions.size;
        const name = this.#catalog.visibleById(topicId)?.name;
        // A partition of a share group has no single owner.
        if (name === undefined || isShareGroup(group)) continue;
        let ofTopic = owners.get(name);
        if (ofTopic === undefined) owners.set(name, (ofTopic = new Map()));
        for (const partition of partitions.keys()) ofTopic.set(partition, memberId);
      }
      counts.set(memberId, count);
    }
    return {
      groupId,
      found: true,
      available: true,
      protocol: type,
      state,
      generation: epochOf(group),
      coordinator: this.#dependencies.brokerId,
      members: membersOf(group, counts),
      lastRebalance: this.#dependencies.rebalances.last(groupId),
      lastResetId: isShareGroup(group) ? group.topics.lastResetId : lastResetId(machine.committed(groupId)),
      partitions: this.#partitions(machine, group, owners),
    };
  }

  #partitions(machine: GroupMachine, group: AnyGroup, owners: Owners): GroupPartition[] {
    const { groupId } = group;
    const { replicas } = this.#dependencies;
    const topics = new Map<string, CommittedTopic>();
    const known = isShareGroup(group)
      ? sharedTopics(replicas, group)
      : committedTopics(replicas, machine.committed(groupId));
    for (const read of known) topics.set(read.topic.name, read);
    for (const name of owners.keys()) {
      const topic = replicas.visibleTopicByName(name);
      if (topic !== undefined && !topics.has(name))
        topics.set(name, { topic, committed: () => noCommittedOffset });
    }
    return [...topics.keys()]
      .sort()
      .flatMap((name) =>
        this.#partitionsOf(machine, groupId, topics.get(name)!, owners.get(name) ?? new Map()),
      );
  }

  #partitionsOf(
    machine: GroupMachine,
    groupId: string,
    { topic, committed }: CommittedTopic,
    owners: ReadonlyMap<number, string>,
  ): GroupPartition[] {
    // A partition that is gone keeps the offset of a group only if the group has lost records there.
    const shown = [...topic.replicas.keys()].filter(
      (one) => !isRetired(topic.image, one) || committed(one) >= 0,
    );
    return shown.map((partition) => {
      const offset = committed(partition);
      const place = { topic: topic.name, partition, memberId: owners.get(partition) };
      const found = this.#dependencies.watch.retentionOf(groupId, topic, partition);
      const expiresInSeconds = found.expiresInSeconds === Infinity ? undefined : found.expiresInSeconds;
      const retention =
        found.lostRecords === 0 && expiresInSeconds === undefined
          ? undefined
          : { ...found, expiresInSeconds };
      const committedOffset =
        offset < 0 ? undefined : machine.committed(groupId).get(topic.name)?.get(partition)?.offset;
      return {
        ...place,
        retention,
        committedOffset,
        ...this.#positionsOf(groupId, topic, partition, offset < 0 ? undefined : offset),
      };
    });
  }

  #positionsOf(
    groupId: string,
    topic: HostedTopic,
    partition: number,
    committedOffset: number | undefined,
  ): Omit<GroupPartition, 'topic' | 'partition' | 'memberId' | 'retention' | 'committedOffset'> {
    const { brokerId, leaderLags } = this.#dependencies;
    const hosted = currentReplica(topic, partition, brokerId);
    const gaps = topic.image.partitions[partition]?.gaps;
    if (hosted === undefined) {
      const place = { topicId: topic.id, partition };
      const ends = leaderLags.ends(place);
      const lag =
        committedOffset === undefined
          ? unknownLag
          : {
              ...unknownLag,
              records: ends && offsetsBehind(ends, committedOffset, gaps),
              ...leaderLags.unread(groupId, place, committedOffset),
            };
      return { startOffset: ends?.startOffset, endOffset: ends?.endOffset, lag };
    }
    return {
      startOffset: hosted.stored.log.logStartOffset,
      endOffset: hosted.highWatermark,
      lag:
        committedOffset === undefined
          ? unknownLag
          : consumableLag(hosted, committedOffset, {
              nowMs: this.#dependencies.clock.wall(),
              gaps,
              logEndReader: this.#dependencies.logEndReader,
              sparseTimes: this.#dependencies.sparseTimes,
            }),
    };
  }
}

function lagOf(backlog: ShareBacklog): GroupLag {
  const { ready, locked, waitingForBackoff, waitingForKey, waitingForDeadLetter } = backlog;
  const records = ready + locked + waitingForBackoff + waitingForKey + waitingForDeadLetter;
  return { records, bytes: undefined, seconds: records === 0 ? 0 : backlog.oldestSeconds };
}

function membersOf(group: AnyGroup, counts: ReadonlyMap<string, number>): GroupMember[] {
  const members = !isClassicGroup(group)
    ? [...group.members.values()].map(({ memberId, metadata }) => ({
        memberId,
        instanceId: null,
        ...metadata,
      }))
    : [...group.members.values()].map((member) => ({ ...member, instanceId: member.groupInstanceId }));
  return members.map(({ memberId, instanceId, clientId, clientHost }) => ({
    memberId,
    instanceId: instanceId ?? undefined,
    clientId,
    // Kafka writes a slash before the address.
    host: clientHost.replace(/^\//, ''),
    partitions: counts.get(memberId) ?? 0,
  }));
}
