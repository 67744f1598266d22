// Metrics of groups, computed when they are read. Names and meanings are those of kafka_exporter.
//
// Samples are generated one by one, so that the reader can pause between them. The number of groups and of their partitions is
// limited; a metric counts the groups that are left out. Nothing waits for the disk or for another broker: a lag that is not known yet
// is left out.

import type { BrokerId } from '../../common/base/brand.ts';
import type { MetricDefinition, MetricRegistry, MetricSample } from '../../common/base/metrics.ts';
import type { GroupMachine } from '../core/group/group-machine.ts';
import {
  groupOverview,
  type GroupOverview,
  groupStates,
  isShareGroup,
  memberStates,
} from '../core/group/group-overview.ts';
import type { CoordinatorHost } from '../host/coordinator/coordinator-host.ts';
import type { LeaderLags } from '../host/replication/read/leader-lags.ts';
import type { ReplicaManager } from '../host/replication/replica-manager.ts';
import { groupPartitionsShownMax, groupsShownMax } from '../limits.ts';
import { groupMetrics as metrics } from './tables/group-metrics.ts';
import type { LogEndReader } from './log-end-reader.ts';
import type { SparseTimes } from '../log/read/sparse-times.ts';
import { currentReplica, offsetsBehind, secondsBehind } from './partition-lag.ts';
import {
  noCommittedOffset,
  type CommittedTopic,
  committedTopics,
  sharedTopics,
} from '../host/coordinator/committed-topics.ts';
import { activeFirst, type HostedGroup } from '../core/group/active-first.ts';

export interface GroupGaugeDependencies {
  readonly brokerId: BrokerId;
  readonly groups: Pick<CoordinatorHost, 'shards'>;
  readonly replicas: Pick<ReplicaManager, 'visibleTopicByName' | 'visibleTopicById'>;
  readonly leaderLags: LeaderLags;
  readonly logEndReader: LogEndReader;
  readonly sparseTimes: SparseTimes;
}

interface ShownGroup {
  readonly groupId: string;
  readonly memberCount: number;
  readonly topics: readonly CommittedTopic[];
  /** A share group has no committed offsets, and so no lag in the sense of these metrics. */
  readonly isShare: boolean;
}

type PartitionValue = (topic: CommittedTopic, partition: number, groupId: string) => number | undefined;

export class GroupGauges {
  readonly #dependencies: GroupGaugeDependencies;
  readonly #clock: { wall(): number };
  /** Number of groups in the last reading. */
  #shown = 0;
  #hasHiddenGroups = false;

  constructor(dependencies: GroupGaugeDependencies, clock: { wall(): number }) {
    this.#dependencies = dependencies;
    this.#clock = clock;
  }

  observe(registry: MetricRegistry): void {
    registry.observe(metrics.members, () => this.#members());
    registry.observe(metrics.groupsHidden, () => [[[], Math.max(0, this.#groupCount() - this.#shown)]]);
    registry.observe(metrics.groups, () => this.#groupsByState());
    registry.observe(metrics.membersByState, () => this.#membersByState());
    const perPartition: [MetricDefinition, PartitionValue][] = [
      [metrics.currentOffset, (read, partition) => read.committed(partition)],
      [metrics.lag, (read, partition) => this.#lagOf(read, partition)],
      [metrics.lagSeconds, (read, partition, groupId) => this.#secondsOf(read, partition, groupId)],
    ];
    for (const [definition, value] of perPartition)
      registry.observe(definition, () => this.#perPartition(this.#committingGroups(), value));
    const perTopic: [MetricDefinition, PartitionValue][] = [
      [metrics.currentOffsetSum, (read, partition) => read.committed(partition)],
      [metrics.lagSum, (read, partition) => this.#lagOf(read, partition)],
    ];
    for (const [definition, value] of perTopic) registry.observe(definition, () => this.#perTopic(value));
  }

  /** For the gauges of features: a sample for each partition of the groups that are shown, unless its value is undefined. */
  partitionSamples(value: PartitionValue): Generator<MetricSample> {
    return this.#perPartition(this.#groups(), value);
  }

  *#machines(): Generator<GroupMachine> {
    for (const { machine } of this.#dependencies.groups.shards()) if (machine !== undefined) yield machine;
  }

  #groupCount(): number {
    let count = 0;
    for (const machine of this.#machines()) count += machine.groupCount;
    return count;
  }

  *#overviews(): Generator<GroupOverview> {
    for (const machine of this.#machines()) for (const group of machine.groups()) yield groupOverview(group);
  }

  *#hosted(): Generator<HostedGroup> {
    if (this.#hasHiddenGroups) return yield* activeFirst([...this.#machines()]);
    for (const machine of this.#machines()) for (const group of machine.groups()) yield [machine, group];
  }

  /** Returns the same groups for every metric, as long as no group is created or deleted. Each group has all its partitions. */
  *#groups(): Generator<ShownGroup> {
    const { replicas } = this.#dependencies;
    let groupsLeft = groupsShownMax;
    let partitionsLeft = groupPartitionsShownMax;
    for (const [machine, group] of this.#hosted()) {
      const { groupId, members } = group;
      const isShare = isShareGroup(group);
      const topics = isShare
        ? sharedTopics(replicas, group)
        : committedTopics(replicas, machine.committed(groupId));
      for (const { topic } of topics) partitionsLeft -= topic.replicas.length;
      if (groupsLeft-- === 0 || partitionsLeft < 0) return;
      yield { groupId, memberCount: members.size, topics, isShare };
    }
  }

  *#committingGroups(): Generator<ShownGroup> {
    for (const group of this.#groups()) if (!group.isShare) yield group;
  }

  *#members(): Generator<MetricSample> {
    let shown = 0;
    for (const { groupId, memberCount } of this.#groups()) {
      shown++;
      yield [[groupId], memberCount];
    }
    this.#shown = shown;
    this.#hasHiddenGroups = shown < this.#groupCount();
  }

  *#groupsByState(): Generator<MetricSample> {
    const counts = new Map<string, number>();
    for (const { type, state } of this.#overviews()) add(counts, `${type} ${state}`, 1);
    yield* samples(counts, groupStates);
  }

  *#membersByState(): Generator<MetricSample> {
    const counts = new Map<string, number>();
    for (const { type, members } of this.#overviews())
      for (const [state, count] of members) add(counts, `${type} ${state}`, count);
    yield* samples(counts, memberStates);
  }

  *#perPartition(groups: Iterable<ShownGroup>, value: PartitionValue): Generator<MetricSample> {
    for (const { groupId, topics } of groups) {
      for (const read of topics) {
        const { name, replicas } = read.topic;
        for (let partition = 0; partition < replicas.length; partition++) {
          const found = value(read, partition, groupId);
          if (found !== undefined) yield [[groupId, name, String(partition)], found];
        }
      }
    }
  }

  /** Partitions without a committed offset are not part of the sum. It is unknown if one of its parts is. */
  *#perTopic(value: PartitionValue): Generator<MetricSample> {
    for (const { groupId, topics } of this.#committingGroups()) {
      for (const read of topics) {
        let sum = 0;
        for (let partition = 0; partition < read.topic.replicas.length; partition++)
          if (read.committed(partition) >= 0) sum += value(read, partition, groupId) ?? NaN;
        if (!Number.isNaN(sum)) yield [[groupId, read.topic.name], sum];
      }
    }
  }

  /**
   * Undefined if the partition cannot be read, or if its leader on another broker has not responded yet. Beyond the high watermark, the lag
   * is 0: -1 means that there is no committed offset.
   */
  #lagOf({ topic, committed }: CommittedTopic, partition: number): number | undefined {
    const { brokerId, leaderLags } = this.#dependencies;
    const offset = committed(partition);
    if (offset < 0) return noCommittedOffset;
    const replica = currentReplica(topic, partition, brokerId);
    const ends =
      replica === undefined
        ? leaderLags.ends({ topicId: topic.id, partition })
        : { startOffset: replica.stored.log.logStartOffset, endOffset: replica.highWatermark };
    return ends && offsetsBehind(ends, offset, topic.image.partitions[partition]?.gaps);
  }

  /** The leader also knows an age that a follower does not have in memory, such as that of a record in the bucket. */
  #secondsOf({ topic, committed }: CommittedTopic, partition: number, groupId: string): number | undefined {
    const { brokerId, leaderLags, logEndReader, sparseTimes } = this.#dependencies;
    const offset = committed(partition);
    if (offset < 0) return undefined;
    const replica = currentReplica(topic, partition, brokerId);
    const gaps = topic.image.partitions[partition]?.gaps;
    return (
      (replica &&
        secondsBehind(replica, offset, { nowMs: this.#clock.wall(), gaps, logEndReader, sparseTimes })) ??
      leaderLags.unread(groupId, { topicId: topic.id, partition }, offset)?.seconds
    );
  }
}

function add(counts: Map<string, number>, key: string, count: number): void {
  counts.set(key, (counts.get(key) ?? 0) + count);
}

/** Returns a sample for every state of every group type, also if its count is 0. */
function* samples(
  counts: ReadonlyMap<string, number>,
  states: Readonly<Record<string, readonly string[]>>,
): Generator<MetricSample> {
  for (const [type, names] of Object.entries(states))
    for (const state of names) yield [[type, state], counts.get(`${type} ${state}`) ?? 0];
}
