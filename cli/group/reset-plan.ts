/**
 * Computes the offsets that a reset commits, from a position or a file. An offset outside of the log is moved to the nearest valid
 * one, with a note. Otherwise, auto.offset.reset of the consumers would choose their start.
 */
import type { Long } from '../../common/base/long.ts';
import { chosenPartitions, positionIn } from '../consume/ranges.ts';
import { errorCode } from '../../common/protocol/error-codes.ts';
import type { ShownTopic } from '../../common/protocol/history/shown-topics.ts';
import type { Cluster } from '../../client/cluster.ts';
import { ApiError, PartitionError } from '../../client/errors.ts';
import type { CommittedOffset, OffsetToCommit } from '../../client/groups/group-offsets.ts';
import { byTopicAndPartition } from '../../client/groups/group-offsets.ts';
import { listOffsets } from '../../client/offsets.ts';
import { CommandError } from '../terminal/failure.ts';
import type { ResetPosition } from './reset-position.ts';
import type { TopicLog, TopicLogs, TopicView } from './topic-logs.ts';

export interface PlannedOffset extends OffsetToCommit {
  /** Undefined without a committed offset. */
  readonly current: Long | undefined;
}

export interface Plan {
  /** Sorted by topic and partition. */
  readonly offsets: readonly PlannedOffset[];
  /** Messages about offsets that differ from the request. */
  readonly notes: readonly string[];
  /** The topics from before their offsets were looked up. */
  readonly shown: readonly ShownTopic[];
}

export interface ChosenTopic {
  readonly topic: string;
  /** Undefined for all partitions. */
  readonly partitions: readonly number[] | undefined;
}

export class ResetPlanner {
  readonly #cluster: Cluster;
  readonly #committed: readonly CommittedOffset[];
  readonly #logs: TopicLogs;
  readonly #notes: string[] = [];

  constructor(cluster: Cluster, committed: readonly CommittedOffset[], logs: TopicLogs) {
    this.#cluster = cluster;
    this.#committed = committed;
    this.#logs = logs;
  }

  /** Plans the reset of the chosen topics. Without topics, of all partitions with a committed offset. */
  async to(place: ResetPosition, chosen: readonly ChosenTopic[]): Promise<Plan> {
    const topics = chosen.length > 0 ? chosen : this.#committedTopics();
    const offsets: PlannedOffset[] = [];
    for (const { topic, partitions } of topics) {
      const view = await this.#logs.of(topic);
      if (view === undefined) {
        if (chosen.length > 0) throw new ApiError(errorCode.UNKNOWN_TOPIC_OR_PARTITION, topic);
        this.#notes.push(`topic ${topic} no longer exists; its offsets are not changed`);
        continue;
      }
      offsets.push(...(await this.#planTopic(view, readablePartitions(view, partitions), place)));
    }
    return this.#plan(offsets);
  }

  async fromFile(lines: readonly OffsetToCommit[]): Promise<Plan> {
    const offsets = new Map<string, PlannedOffset>();
    for (const { topic, partition, offset } of lines) {
      const view = await this.#logs.of(topic);
      if (view === undefined) throw new ApiError(errorCode.UNKNOWN_TOPIC_OR_PARTITION, topic);
      readablePartitions(view, [partition]);
      const log = view.logs.get(partition)!;
      const place = { topic, partition, current: this.#current(topic, partition) };
      offsets.set(`${topic}-${partition}`, { ...place, offset: this.#clamp(log, { ...place, offset }) });
    }
    return this.#plan([...offsets.values()]);
  }

  #committedTopics(): ChosenTopic[] {
    const byTopic = Map.groupBy(this.#committed, ({ topic }) => topic);
    return [...byTopic].map(([topic, places]) => ({
      topic,
      partitions: places.map(({ partition }) => partition),
    }));
  }

  #current(topic: string, partition: number): Long | undefined {
    return this.#committed.find((one) => one.topic === topic && one.partition === partition)?.offset;
  }

  async #planTopic(
    { route: { topic }, logs }: TopicView,
    partitions: readonly number[],
    place: ResetPosition,
  ): Promise<PlannedOffset[]> {
    const byTime =
      place.kind === 'timestamp'
        ? await listOffsets(this.#cluster, { topic, partitions, timestamp: place.timestampMs })
        : undefined;
    return partitions.map((partition) => {
      const log = logs.get(partition)!;
      const current = this.#current(topic, partition);
      const name = `${topic}-${partition}`;
      const asked =
        place.kind === 'current' || place.kind === 'shift'
          ? fromCurrent(place, current, { name, log })
          : positionIn(log, place, byTime?.get(partition));
      return { topic, partition, current, offset: this.#clamp(log, { topic, partition, offset: asked }) };
    });
  }

  #clamp({ start, end }: TopicLog, { topic, partition, offset }: OffsetToCommit): number {
    const clamped = Math.min(Math.max(offset, start), end);
    if (clamped !== offset) {
      this.#notes.push(`${topic}-${partition} has offsets ${start} to ${end}: ${offset} becomes ${clamped}`);
    }
    return clamped;
  }

  async #plan(offsets: readonly PlannedOffset[]): Promise<Plan> {
    const shown: ShownTopic[] = [];
    for (const topic of new Set(offsets.map((one) => one.topic)))
      shown.push((await this.#logs.of(topic))!.route);
    return { offsets: [...offsets].sort(byTopicAndPartition), notes: this.#notes, shown };
  }
}

/** Returns the chosen partitions, by default all. Throws if one does not exist, or has no leader that knows its offsets. */
function readablePartitions({ route, logs }: TopicView, chosen?: readonly number[]): readonly number[] {
  const all = route.partitions.map(({ partition }) => partition);
  const partitions = chosenPartitions(route.topic, all, chosen);
  const leaderless = partitions.find((partition) => !logs.has(partition));
  if (leaderless === undefined) return partitions;
  throw new PartitionError(errorCode.LEADER_NOT_AVAILABLE, route.topic, leaderless);
}

/** Returns the offset for a position relative to the committed offset. Without one, `current` is the end of the log. */
function fromCurrent(
  place: Extract<ResetPosition, { readonly kind: 'current' | 'shift' }>,
  current: Long | undefined,
  { name, log }: { readonly name: string; readonly log: TopicLog },
): number {
  if (place.kind === 'current') return Number(current ?? log.end);
  if (current !== undefined) return Number(current) + place.by;
  throw new CommandError(`${name} cannot be shifted: it has no committed offset`);
}
