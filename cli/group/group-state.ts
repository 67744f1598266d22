/** Combines a group with the logs of its topics: for each partition the assigned member, the committed offset and the lag. */
import { nodeCrc32c } from '../../common/os/checksum.ts';
import { nodeCompression } from '../../common/os/compression.ts';
import type { DescribeGroupStatusResponseCommit } from '../../common/protocol/generated/describe-group-status.ts';
import { offsetsBetween } from '../../common/protocol/history/offset-gaps.ts';
import type { Cluster } from '../../client/cluster.ts';
import { groupStatus } from '../../client/groups/group-control.ts';
import type { GroupDescription, GroupMember } from '../../client/groups/group-description.ts';
import { byTopicAndPartition, type CommittedOffset } from '../../client/groups/group-offsets.ts';
import { groupRetention, type PartitionRetention } from '../../client/groups/group-retention.ts';
import { type Lag, lagIn, unknownLag } from './lag.ts';
import type { TopicLog, TopicLogs } from './topic-logs.ts';

export interface GroupPartition {
  readonly topic: string;
  readonly partition: number;
  /** Undefined without a committed offset. */
  readonly committed: CommittedOffset | undefined;
  /** Undefined if the partition does not exist or has no leader. */
  readonly log: TopicLog | undefined;
  readonly lag: Lag;
  /** Undefined if no member is assigned. */
  readonly member: GroupMember | undefined;
}

export interface UncommittedPartition {
  readonly topic: string;
  readonly partition: number;
  /** The end offset minus the start offset, without offset gaps. Undefined if the partition has no leader. */
  readonly offsets: number | undefined;
}

export interface GroupState {
  readonly description: GroupDescription;
  /** Sorted by topic and partition. */
  readonly partitions: readonly GroupPartition[];
  readonly retention: readonly PartitionRetention[];
  /** The partitions of its topics without a committed offset. The lag leaves them out. */
  readonly uncommitted: readonly UncommittedPartition[];
  /** Empty if the coordinator does not tell the times of commits. */
  readonly commitTimes: readonly DescribeGroupStatusResponseCommit[];
}

/** Number of concurrent lookups. It is below the limit of in-flight requests of a connection. */
const lookupsMax = 16;
const codecs = { crc32c: nodeCrc32c, compression: nodeCompression };

export interface Place {
  readonly topic: string;
  readonly partition: number;
  committed?: CommittedOffset;
  member?: GroupMember;
}

export async function groupState(
  cluster: Cluster,
  description: GroupDescription,
  committed: readonly CommittedOffset[],
  logs: TopicLogs,
): Promise<GroupState> {
  const places = placesOf(description, committed);
  const nowMs = Date.now();
  const partitions: GroupPartition[] = [];
  for (let from = 0; from < places.length; from += lookupsMax) {
    const chunk = places.slice(from, from + lookupsMax);
    partitions.push(...(await Promise.all(chunk.map((place) => lookUp(cluster, place, logs, nowMs)))));
  }
  const { groupId } = description;
  return {
    description,
    partitions,
    retention: await groupRetention(cluster, groupId),
    uncommitted: await uncommittedOf(committed, places, logs),
    commitTimes: (await groupStatus(cluster, groupId, { asksCommits: true }))?.commits ?? [],
  };
}

async function uncommittedOf(
  committed: readonly CommittedOffset[],
  places: readonly Place[],
  logs: TopicLogs,
): Promise<UncommittedPartition[]> {
  const known = new Set(committed.map(({ topic, partition }) => `${partition} ${topic}`));
  const found: UncommittedPartition[] = [];
  for (const topic of new Set(places.map((place) => place.topic))) {
    const view = await logs.of(topic);
    for (const { partition } of view?.route.partitions ?? []) {
      const log = view!.logs.get(partition);
      if (!known.has(`${partition} ${topic}`))
        found.push({ topic, partition, offsets: log && offsetsBetween(log.gaps, log.start, log.end) });
    }
  }
  return found.sort(byTopicAndPartition);
}

/** Returns all partitions that have a committed offset or an assigned member. */
export function placesOf({ members }: GroupDescription, committed: readonly CommittedOffset[]): Place[] {
  const places = new Map<string, Place>();
  const placeOf = (topic: string, partition: number): Place => {
    const key = `${topic}\0${partition}`;
    let place = places.get(key);
    if (place === undefined) places.set(key, (place = { topic, partition }));
    return place;
  };
  for (const one of committed) placeOf(one.topic, one.partition).committed = one;
  for (const member of members)
    for (const { topic, partitions } of member.assignment ?? [])
      for (const partition of partitions) placeOf(topic, partition).member = member;
  return [...places.values()].sort(byTopicAndPartition);
}

async function lookUp(
  cluster: Cluster,
  { topic, partition, committed, member }: Place,
  logs: TopicLogs,
  nowMs: number,
): Promise<GroupPartition> {
  const view = await logs.of(topic);
  const log = view?.logs.get(partition);
  const query = committed === undefined ? undefined : { partition, offset: Number(committed.offset), nowMs };
  const lag =
    view === undefined || query === undefined ? unknownLag : await lagIn(cluster, view, query, codecs);
  return { topic, partition, committed, log, lag, member };
}

/** Returns the sum of all known lags, in records. Undefined if no lag is known. */
export function totalLag({ partitions }: GroupState): number | undefined {
  const known = partitions.flatMap(({ lag }) => lag.records ?? []);
  return known.length === 0 ? undefined : known.reduce((sum, records) => sum + records, 0);
}
