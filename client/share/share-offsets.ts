/** Reads and resets the start offsets of a share group. All records below a start offset are finished. */
import type { TopicId } from '../../common/base/brand.ts';
import { errorCode } from '../../common/protocol/error-codes.ts';
import { alterShareGroupOffsetsApi } from '../../common/protocol/generated/alter-share-group-offsets.ts';
import { describeShareGroupOffsetsApi } from '../../common/protocol/generated/describe-share-group-offsets.ts';
import {
  changedSincePlan,
  shownFields,
  type ShownTopic,
} from '../../common/protocol/history/shown-topics.ts';
import type { Cluster } from '../cluster.ts';
import type { Connection } from '../connection.ts';
import { ApiError, PartitionError } from '../errors.ts';
import { atCoordinator } from '../groups/coordinator.ts';
import { byTopicAndPartition, type OffsetToCommit } from '../groups/group-offsets.ts';
import { ChangedSincePlanError, requireUnchanged } from '../plan-check.ts';

export interface SharePosition {
  readonly topic: string;
  readonly topicId: TopicId;
  readonly partition: number;
  /** Undefined until a member has fetched from the partition, and after an error. */
  readonly startOffset: number | undefined;
  /** The number of unfinished records. Undefined if it is unknown, as before Apache Kafka 4.2. */
  readonly lag: number | undefined;
  /** Why the partition has no values, for example because its share coordinator is away. */
  readonly error: ApiError | undefined;
}

const known = (value: number | bigint): number | undefined => (value < 0 ? undefined : Number(value));

export interface ShareOffsetsQuery {
  /** The lag needs the leader of the partition. Without it, a partition that has no leader has its start offset too. */
  readonly withLag: boolean;
}

/** Returns the partitions that the group has state for, sorted. Empty if there is no such share group. Rejects with ApiError. */
export const shareOffsets = (
  cluster: Cluster,
  groupId: string,
  query?: ShareOffsetsQuery,
): Promise<SharePosition[]> =>
  atCoordinator(cluster, groupId, ({ connection }) => shareOffsetsAt(connection, groupId, query));

/** Like `shareOffsets`, in one attempt, for a caller that knows the coordinator. */
export async function shareOffsetsAt(
  coordinator: Connection,
  groupId: string,
  { withLag }: ShareOffsetsQuery = { withLag: true },
): Promise<SharePosition[]> {
  const request = { groups: [{ groupId, topics: null }] };
  const options = withLag ? {} : { versionMax: 0 };
  const [group] = (await coordinator.request(describeShareGroupOffsetsApi, request, options)).groups;
  if (group === undefined || group.errorCode === errorCode.GROUP_ID_NOT_FOUND) return [];
  if (group.errorCode !== errorCode.NONE)
    throw new ApiError(group.errorCode, `group ${groupId}`, group.errorMessage);
  const positions = group.topics.flatMap(({ topicName: topic, topicId, partitions }) =>
    partitions.map(({ partitionIndex: partition, startOffset, lag, errorCode: code, errorMessage }) => {
      const place = { topic, topicId, partition };
      if (code === errorCode.NONE)
        return { ...place, startOffset: known(startOffset), lag: known(lag), error: undefined };
      const error = new PartitionError(code, topic, partition, errorMessage);
      return { ...place, startOffset: undefined, lag: undefined, error };
    }),
  );
  return positions.sort(byTopicAndPartition);
}

/**
 * Sets start offsets, and drops the delivery counts of these partitions. It creates the group if needed. Other partitions of a topic that is
 * new to the group start at their first record. Returns the errors of single partitions. Rejects with ApiError, such as NON_EMPTY_GROUP.
 */
export async function resetShareOffsets(
  cluster: Cluster,
  groupId: string,
  offsets: readonly OffsetToCommit[],
  shown?: readonly ShownTopic[],
): Promise<ApiError[]> {
  await requireUnchanged(cluster, shown, offsets);
  const topics = Array.from(
    Map.groupBy(offsets, ({ topic }) => topic),
    ([topicName, places]) => ({
      topicName,
      partitions: places.map(({ partition, offset }) => ({ partitionIndex: partition, startOffset: offset })),
    }),
  );
  return atCoordinator(cluster, groupId, async ({ connection }) => {
    const response = await connection.request(alterShareGroupOffsetsApi, {
      groupId,
      topics,
      ...shownFields(shown),
    });
    if (response.errorCode === changedSincePlan) throw new ChangedSincePlanError(`group ${groupId}`);
    if (response.errorCode !== errorCode.NONE)
      throw new ApiError(response.errorCode, `group ${groupId}`, response.errorMessage);
    return response.responses.flatMap(({ topicName, partitions }) =>
      partitions
        .filter((one) => one.errorCode !== errorCode.NONE)
        .map((one) => new PartitionError(one.errorCode, topicName, one.partitionIndex, one.errorMessage)),
    );
  });
}
