/** Joins the metadata and the answers of the brokers to a snapshot. */
import { errorCode } from '../../../common/protocol/error-codes.ts';
import type { MetadataResponse } from '../../../common/protocol/generated/metadata.ts';
import type { Ages } from './ages.ts';
import type { Forecasts } from './forecasts.ts';
import type { Queues } from './queues.ts';
import type { Rates } from './rates.ts';
import {
  byteRateOf,
  type ClusterSnapshot,
  maxOf,
  type SampledDisk,
  type SampledGroup,
  type SampledPosition,
  type SampledTopic,
  type SilentBroker,
  sumOf,
} from './snapshot.ts';
import type { BrokerAnswer, SurveyResults } from './survey.ts';
import { offsetsBetween } from '../../../common/protocol/history/offset-gaps.ts';

export interface SnapshotSources {
  readonly atMs: number;
  readonly metadata: MetadataResponse;
  readonly results: SurveyResults;
  readonly rates: Rates;
  readonly ages: Pick<Ages, 'of'>;
  readonly queues: Pick<Queues, 'of'>;
  readonly forecasts: Pick<Forecasts, 'of'>;
}

type Answered = ReadonlyMap<number, BrokerAnswer>;

export function assemble(sources: SnapshotSources): ClusterSnapshot {
  const { atMs, metadata, results } = sources;
  const answered = new Map<number, BrokerAnswer>();
  for (const [id, result] of results) if (result.state === 'answered') answered.set(id, result.answer);
  const topics = topicsOf(sources, answered);
  const userTopics = [...topics.values()].filter(({ isInternal }) => !isInternal);
  const brokers = metadata.brokers.map(({ nodeId, host, port, rack }) => ({
    id: nodeId,
    host,
    port,
    rack,
    disks: disksOf(answered.get(nodeId)),
  }));
  return {
    atMs,
    clusterId: metadata.clusterId ?? '',
    brokers: brokers.sort((left, right) => left.id - right.id),
    silent: silentOf(sources),
    topics,
    groups: groupsOf(sources, answered, topics),
    rate: userTopics.length === 0 ? 0 : sumOf(userTopics, ({ rate }) => rate),
    byteRate: userTopics.length === 0 ? 0 : sumOf(userTopics, ({ byteRate }) => byteRate),
  };
}

function silentOf({ metadata, results }: SnapshotSources): SilentBroker[] {
  const ids = new Set(metadata.brokers.map(({ nodeId }) => nodeId));
  for (const { partitions } of metadata.topics)
    for (const { replicaNodes } of partitions) for (const id of replicaNodes) ids.add(id);
  return [...ids]
    .sort((left, right) => left - right)
    .flatMap((brokerId) => {
      const result = results.get(brokerId);
      if (result === undefined) return [{ brokerId, reason: 'The cluster lists it as offline.' }];
      return result.state === 'silent' ? [{ brokerId, reason: result.reason }] : [];
    });
}

const disksOf = (answer: BrokerAnswer | undefined): SampledDisk[] =>
  (answer?.logDirs ?? []).map((dir) => ({
    path: dir.logDir,
    isOffline: dir.errorCode !== errorCode.NONE,
    totalBytes: dir.totalBytes < 0 ? undefined : dir.totalBytes,
    usableBytes: dir.usableBytes < 0 ? undefined : dir.usableBytes,
    logBytes: sumOf(dir.topics, ({ partitions }) => sumOf(partitions, (one) => one.partitionSize)) ?? 0,
  }));

/** Returns the size of the largest replica of each partition, by topic id and partition number. */
function sizesOf(answered: Answered): Map<string | undefined, number[]> {
  const sizes = new Map<string | undefined, number[]>();
  for (const { logDirs, topicIds } of answered.values())
    for (const { name, partitions } of logDirs.flatMap(({ topics }) => topics)) {
      const known = sizes.get(topicIds.get(name)) ?? [];
      sizes.set(topicIds.get(name), known);
      for (const { partitionIndex, partitionSize } of partitions)
        known[partitionIndex] = Math.max(known[partitionIndex] ?? 0, partitionSize);
    }
  return sizes;
}

function topicsOf({ metadata, rates }: SnapshotSources, answered: Answered): Map<string, SampledTopic> {
  const sizes = sizesOf(answered);
  const topics = new Map<string, SampledTopic>();
  for (const { name, topicId, isInternal, partitions: listed } of metadata.topics) {
    if (name === null || listed.length === 0) continue;
    const partitions = listed
      .map(({ partitionIndex: partition, leaderId: leader, leaderEpoch, replicaNodes, isrNodes }) => {
        const last = answered.get(leader);
        // The last answer of a slow broker may be about an earlier topic of this name.
        const answer = last?.topicIds.get(name) === topicId ? last : undefined;
        const { offset: end, gaps } = answer?.ends.get(name)?.get(partition) ?? {};
        return {
          partition,
          leader,
          leaderEpoch,
          replicas: replicaNodes,
          isr: isrNodes,
          start: answer?.starts.get(name)?.get(partition)?.offset,
          end,
          ...(gaps && { gaps }),
          sizeBytes: sizes.get(topicId)?.[partition],
          tiers: answer?.tiers.get(name)?.get(partition),
          rate:
            end === undefined
              ? undefined
              : rates.update(topicId, partition, { atMs: answer!.atMs, end }, gaps),
        };
      })
      .sort((left, right) => left.partition - right.partition);
    topics.set(name, {
      name,
      topicId,
      isInternal,
      partitions,
      sizeBytes: sumOf(partitions, (one) => one.sizeBytes),
      rate: sumOf(partitions, (one) => one.rate),
      byteRate: sumOf(partitions, byteRateOf),
    });
  }
  return topics;
}

function groupsOf(
  { atMs, rates, ages, queues, forecasts }: SnapshotSources,
  answered: Answered,
  topics: ReadonlyMap<string, SampledTopic>,
): Map<string, SampledGroup> {
  const lagOf = (groupId: string, topic: SampledTopic, partition: number, committed: number) => {
    const { start, end, gaps } = topic.partitions[partition] ?? {};
    if (start === undefined || end === undefined) return { lag: undefined, lagMs: undefined };
    const offset = Math.max(start, committed);
    const lag = Math.max(0, offsetsBetween(gaps, offset, end));
    if (lag === 0) return { lag, lagMs: 0 };
    const writtenMs = rates.writtenAtMs(topic.topicId, partition, offset, { atMs, end });
    const lagMs =
      writtenMs === undefined ? ages.of(groupId, { topic, partition, offset }, atMs) : atMs - writtenMs;
    return { lag, lagMs: lagMs === undefined ? undefined : Math.max(0, Math.round(lagMs)) };
  };
  const groups = new Map<string, SampledGroup>();
  for (const [coordinator, answer] of answered)
    for (const { groupId, groupState, groupType, protocolType } of answer.groups) {
      const positions: SampledPosition[] = [];
      for (const [name, offsets] of answer.committed.get(groupId) ?? []) {
        const topic = topics.get(name);
        if (topic === undefined) continue;
        for (const [partition, committed] of offsets)
          positions.push({
            topic: name,
            partition,
            committed,
            ...lagOf(groupId, topic, partition, Number(committed)),
          });
      }
      for (const shared of queues.of(groupId)) {
        const { topic: name, topicId, partition, startOffset: committed, lag, backlog } = shared;
        const topic = topics.get(name);
        if (topic?.topicId !== topicId || committed === undefined) continue;
        const oldestMs = backlog?.oldestTimestampMs;
        let lagMs: number | undefined;
        if (lag === 0) lagMs = 0;
        else if (oldestMs !== undefined) lagMs = Math.max(0, atMs - oldestMs);
        else lagMs = lagOf(groupId, topic, partition, committed).lagMs;
        positions.push({ topic: name, partition, committed, backlog, lag, lagMs });
      }
      groups.set(groupId, {
        groupId,
        state: groupState,
        type: groupType.toLowerCase(),
        protocolType,
        coordinator,
        positions,
        lag: sumOf(positions, ({ lag }) => lag),
        lagMs: maxOf(positions, ({ lagMs }) => lagMs),
        expiresInMs: forecasts.of(groupId, atMs),
      });
    }
  return groups;
}
