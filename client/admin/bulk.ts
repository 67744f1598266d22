/** Asks one broker about many partitions or groups at once. Nothing is retried, and an error hides only the item that has it. */
import type { Long } from '../../common/base/long.ts';
import { errorCode } from '../../common/protocol/error-codes.ts';
import {
  describeLogDirsApi,
  type DescribeLogDirsResponseResult,
} from '../../common/protocol/generated/describe-log-dirs.ts';
import {
  listGroupsApi,
  listGroupsRequest,
  type ListGroupsResponse,
} from '../../common/protocol/generated/list-groups.ts';
import {
  listOffsetsApi,
  listOffsetsRequest,
  listOffsetsRequestPartition,
} from '../../common/protocol/generated/list-offsets.ts';
import {
  offsetFetchApi,
  offsetFetchRequest,
  offsetFetchRequestGroup,
} from '../../common/protocol/generated/offset-fetch.ts';
import type { Connection } from '../connection.ts';
import { gapsIn, gapsTagOf, noGaps, type OffsetGaps } from '../../common/protocol/history/offset-gaps.ts';

/** Values by topic and partition. */
export type ByPartition<T> = ReadonlyMap<string, ReadonlyMap<number, T>>;

export interface FoundOffset {
  /** -1 if no record is that late. */
  readonly offset: number;
  readonly timestamp: number;
  /** Only with the end of a log that has any. */
  readonly gaps?: OffsetGaps;
}

/** The versions of OffsetFetch that have several groups and the names of topics. */
const severalGroups = { min: 8, max: 9 };
const groupsPerRequest = 250;

/** `timestamp` is a time, or a constant of client/offsets.ts. */
export async function offsetsOn(
  connection: Connection,
  partitions: ReadonlyMap<string, readonly number[]>,
  timestamp: number,
): Promise<ByPartition<FoundOffset>> {
  if (partitions.size === 0) return new Map();
  const topics = Array.from(partitions, ([name, numbers]) => ({
    name,
    partitions: numbers.map((partitionIndex) => listOffsetsRequestPartition({ partitionIndex, timestamp })),
  }));
  const request = listOffsetsRequest({
    replicaId: -1,
    topics,
    timeoutMs: 30_000,
    unknownTags: [gapsTagOf(noGaps)],
  });
  const found = new Map<string, Map<number, FoundOffset>>();
  for (const topic of (await connection.request(listOffsetsApi, request)).topics) {
    const offsets = new Map<number, FoundOffset>();
    for (const one of topic.partitions) {
      const gaps = gapsIn(one.unknownTags);
      if (one.errorCode === errorCode.NONE)
        offsets.set(one.partitionIndex, {
          offset: one.offset,
          timestamp: Number(one.timestamp),
          ...(gaps && { gaps }),
        });
    }
    found.set(topic.name, offsets);
  }
  return found;
}

/** Returns no directories if the user may not describe the cluster. */
export async function logDirsOn(connection: Connection): Promise<readonly DescribeLogDirsResponseResult[]> {
  if (!connection.serves(describeLogDirsApi)) return [];
  return (await connection.request(describeLogDirsApi, { topics: null })).results;
}

/** The groups that this broker coordinates. While it loads some, the response has an error. */
export const groupsOn = (connection: Connection): Promise<ListGroupsResponse> =>
  connection.request(listGroupsApi, listGroupsRequest());

/** The committed offsets by group. */
export async function committedOn(
  connection: Connection,
  groupIds: readonly string[],
): Promise<Map<string, ByPartition<Long>>> {
  const isBatched = connection.version(offsetFetchApi, severalGroups.max) >= severalGroups.min;
  const size = isBatched ? groupsPerRequest : 1;
  const found = new Map<string, ByPartition<Long>>();
  for (let at = 0; at < groupIds.length; at += size) {
    const asked = groupIds.slice(at, at + size).map((groupId) => ({ groupId, topics: null }));
    const request = offsetFetchRequest(isBatched ? { groups: asked.map(offsetFetchRequestGroup) } : asked[0]);
    const response = await connection.request(offsetFetchApi, request, { versionMax: severalGroups.max });
    for (const group of isBatched ? response.groups : [{ ...response, groupId: groupIds[at]! }]) {
      if (group.errorCode !== errorCode.NONE) continue;
      const topics = new Map<string, Map<number, Long>>();
      for (const { name, partitions } of group.topics) {
        const set = partitions.filter((one) => one.errorCode === errorCode.NONE && one.committedOffset >= 0);
        if (set.length > 0)
          topics.set(name, new Map(set.map((one) => [one.partitionIndex, one.committedOffset])));
      }
      found.set(group.groupId, topics);
    }
  }
  return found;
}
