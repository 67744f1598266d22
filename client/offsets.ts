/** Looks up offsets with ListOffsets: the start or end of a log, or the first record at or after a timestamp. */
import { errorCode } from '../common/protocol/error-codes.ts';
import {
  listOffsetsApi,
  listOffsetsRequest,
  listOffsetsRequestPartition,
  listOffsetsRequestTopic,
  type ListOffsetsResponsePartition,
} from '../common/protocol/generated/list-offsets.ts';
import type { Cluster } from './cluster.ts';
import { PartitionError } from './errors.ts';
import { byLeader } from './route.ts';
import { gapsIn, gapsTagOf, noGaps, type OffsetGaps } from '../common/protocol/history/offset-gaps.ts';

/** Special values of `timestamp`, for the end and the start of the log. */
export const latestTimestamp = -1;
export const earliestTimestamp = -2;
/** The record with the highest timestamp. */
export const maxTimestamp = -3;

export interface OffsetQuery {
  readonly topic: string;
  readonly partitions: readonly number[];
  /** Milliseconds since the epoch, or one of the constants above. */
  readonly timestamp: number;
  readonly readCommitted?: boolean;
  readonly wantsGaps?: boolean;
}

/** Returns offsets by partition, -1 if no record has such a late timestamp. Retries after a leader change. */
export async function listOffsets(cluster: Cluster, query: OffsetQuery): Promise<Map<number, number>> {
  const answers = await askLeaders(cluster, query);
  return new Map(answers.entries().map(([partition, { offset }]) => [partition, offset]));
}

export interface EndWithGaps {
  readonly end: number;
  readonly gaps: OffsetGaps | undefined;
}

/** Like `listOffsets` for the ends, with the offsets that each log has skipped after a loss. */
export async function listEndsWithGaps(
  cluster: Cluster,
  topic: string,
  partitions: readonly number[],
): Promise<Map<number, EndWithGaps>> {
  const answers = await askLeaders(cluster, {
    topic,
    partitions,
    timestamp: latestTimestamp,
    wantsGaps: true,
  });
  return new Map(
    answers
      .entries()
      .map(([partition, one]) => [partition, { end: one.offset, gaps: gapsIn(one.unknownTags) }]),
  );
}

function askLeaders(
  cluster: Cluster,
  query: OffsetQuery,
): Promise<Map<number, ListOffsetsResponsePartition>> {
  return cluster.retry(async () => {
    const route = await cluster.route(query.topic);
    const found = new Map<number, ListOffsetsResponsePartition>();
    for (const [leaderId, partitions] of byLeader(route, query.partitions)) {
      if (leaderId < 0) {
        throw new PartitionError(errorCode.LEADER_NOT_AVAILABLE, query.topic, partitions[0] ?? 0);
      }
      for (const [partition, answer] of await askLeader(cluster, leaderId, { ...query, partitions })) {
        found.set(partition, answer);
      }
    }
    return found;
  });
}

/** Returns the highest timestamp by partition, -1 for an empty one. Partitions without a leader are missing. */
export function newestTimestamps(
  cluster: Cluster,
  topic: string,
  all: readonly number[],
): Promise<Map<number, number>> {
  return cluster.retry(async () => {
    const route = await cluster.route(topic);
    const found = new Map<number, number>();
    const listed = all.filter((partition) => partition < route.partitions.length);
    for (const [leaderId, partitions] of byLeader(route, listed)) {
      if (leaderId < 0) continue;
      const answers = await askLeader(cluster, leaderId, { topic, partitions, timestamp: maxTimestamp });
      for (const [partition, { timestamp }] of answers) found.set(partition, Number(timestamp));
    }
    return found;
  });
}

async function askLeader(
  cluster: Cluster,
  leaderId: number,
  query: OffsetQuery,
): Promise<Map<number, ListOffsetsResponsePartition>> {
  const { topic, timestamp } = query;
  const partitions = query.partitions.map((partitionIndex) =>
    listOffsetsRequestPartition({ partitionIndex, timestamp }),
  );
  const request = listOffsetsRequest({
    replicaId: -1,
    isolationLevel: query.readCommitted === true ? 1 : 0,
    topics: [listOffsetsRequestTopic({ name: topic, partitions })],
    timeoutMs: 30_000,
    ...(query.wantsGaps === true && { unknownTags: [gapsTagOf(noGaps)] }),
  });
  const connection = await cluster.node(leaderId);
  const response = await connection.request(listOffsetsApi, request);
  const offsets = new Map<number, ListOffsetsResponsePartition>();
  for (const answer of response.topics.find(({ name }) => name === topic)?.partitions ?? []) {
    if (answer.errorCode !== errorCode.NONE) {
      throw new PartitionError(answer.errorCode, topic, answer.partitionIndex);
    }
    offsets.set(answer.partitionIndex, answer);
  }
  for (const partition of query.partitions) {
    if (!offsets.has(partition)) {
      throw new PartitionError(
        errorCode.UNKNOWN_SERVER_ERROR,
        topic,
        partition,
        'no response for this partition',
      );
    }
  }
  return offsets;
}
