/** Reads all committed offsets of a group, commits offsets, and deletes them. */
import type { Long } from '../../common/base/long.ts';
import { errorCode } from '../../common/protocol/error-codes.ts';
import {
  offsetCommitApi,
  type OffsetCommitRequest,
  offsetCommitRequest,
  offsetCommitRequestPartition,
  offsetCommitRequestTopic,
} from '../../common/protocol/generated/offset-commit.ts';
import { offsetDeleteApi } from '../../common/protocol/generated/offset-delete.ts';
import {
  offsetFetchApi,
  offsetFetchRequest,
  offsetFetchRequestGroup,
  type OffsetFetchResponse,
} from '../../common/protocol/generated/offset-fetch.ts';
import {
  changedSincePlan,
  shownFields,
  type ShownTopic,
} from '../../common/protocol/history/shown-topics.ts';
import type { Cluster } from '../cluster.ts';
import { atCoordinator } from './coordinator.ts';
import { ApiError, PartitionError } from '../errors.ts';
import { ChangedSincePlanError, requireUnchanged } from '../plan-check.ts';

/** First version of OffsetFetch with several groups (KIP-709). */
const severalGroupsVersion = 8;
/** First version in which a null list means all committed offsets. Older versions cannot request them. */
const allOffsetsVersion = 2;
/** Newest version of both APIs with topic names. Later versions have topic IDs, which deleted topics no longer have. */
const byNameVersionMax = 9;

export interface CommittedOffset {
  readonly topic: string;
  readonly partition: number;
  readonly offset: Long;
  readonly metadata: string;
}

/** Returns all committed offsets of the group, sorted by topic and partition. Empty if the group does not exist. */
export function committedOffsets(cluster: Cluster, groupId: string): Promise<CommittedOffset[]> {
  return atCoordinator(cluster, groupId, async ({ connection }) => {
    const version = connection.version(offsetFetchApi, byNameVersionMax);
    const request =
      version >= severalGroupsVersion
        ? offsetFetchRequest({ groups: [offsetFetchRequestGroup({ groupId, topics: null })] })
        : offsetFetchRequest({ groupId, topics: version >= allOffsetsVersion ? null : [] });
    const response = await connection.request(offsetFetchApi, request, { versionMax: byNameVersionMax });
    const answer = answerOf(response, groupId, version);
    if (answer.errorCode !== errorCode.NONE) throw new ApiError(answer.errorCode, `group ${groupId}`);
    return committedIn(answer);
  });
}

type Answer = Pick<OffsetFetchResponse, 'errorCode' | 'topics'>;

function answerOf(response: OffsetFetchResponse, groupId: string, version: number): Answer {
  if (version < severalGroupsVersion) return response;
  const group = response.groups.find((one) => one.groupId === groupId);
  return group ?? { errorCode: errorCode.UNKNOWN_SERVER_ERROR, topics: [] };
}

function committedIn({ topics }: Answer): CommittedOffset[] {
  const committed: CommittedOffset[] = [];
  for (const { name, partitions } of topics) {
    for (const { partitionIndex, committedOffset, metadata, errorCode: code } of partitions) {
      if (code !== errorCode.NONE) throw new PartitionError(code, name, partitionIndex);
      if (committedOffset < 0) continue;
      committed.push({
        topic: name,
        partition: partitionIndex,
        offset: committedOffset,
        metadata: metadata ?? '',
      });
    }
  }
  return committed.sort(byTopicAndPartition);
}

export function byTopicAndPartition(
  left: { readonly topic: string; readonly partition: number },
  right: { readonly topic: string; readonly partition: number },
): number {
  if (left.topic !== right.topic) return left.topic < right.topic ? -1 : 1;
  return left.partition - right.partition;
}

export interface OffsetToCommit<Offset extends Long = number> {
  readonly topic: string;
  readonly partition: number;
  readonly offset: Offset;
}

/**
 * Commits offsets. Without `member`, the coordinator rejects this while the group has members. Returns the errors of single
 * partitions.
 */
export function commitOffsets(
  cluster: Cluster,
  groupId: string,
  offsets: readonly OffsetToCommit<Long>[],
  member?: { readonly memberId: string; readonly generationIdOrMemberEpoch: number },
): Promise<ApiError[]> {
  return sendOffsets(cluster, groupId, offsets, member);
}

/** Like `commitOffsets`, for the plan of a reset. Rejects with ChangedSincePlanError if a topic is no longer as it was `shown`. */
export async function commitPlannedOffsets(
  cluster: Cluster,
  groupId: string,
  offsets: readonly OffsetToCommit<Long>[],
  shown: readonly ShownTopic[],
): Promise<ApiError[]> {
  await requireUnchanged(cluster, shown, offsets);
  const errors = await sendOffsets(cluster, groupId, offsets, shownFields(shown));
  if (errors.some(({ code }) => code === changedSincePlan))
    throw new ChangedSincePlanError(`group ${groupId}`);
  return errors;
}

function sendOffsets(
  cluster: Cluster,
  groupId: string,
  offsets: readonly OffsetToCommit<Long>[],
  fields: Partial<OffsetCommitRequest> | undefined,
): Promise<ApiError[]> {
  return atCoordinator(cluster, groupId, async ({ connection }) => {
    const topics = [...Map.groupBy(offsets, ({ topic }) => topic)].map(([name, places]) =>
      offsetCommitRequestTopic({
        name,
        partitions: places.map(({ partition, offset }) =>
          offsetCommitRequestPartition({
            partitionIndex: partition,
            committedOffset: offset,
            committedMetadata: '',
          }),
        ),
      }),
    );
    const request = offsetCommitRequest({ groupId, topics, ...fields });
    const response = await connection.request(offsetCommitApi, request, { versionMax: byNameVersionMax });
    const errors = response.topics.flatMap(({ name, partitions }) =>
      partitions
        .filter((one) => one.errorCode !== errorCode.NONE)
        .map((one) => new PartitionError(one.errorCode, name, one.partitionIndex)),
    );
    // An error of the whole group is repeated for each partition. Throw it once.
    const groupError =
      errors.length === offsets.length ? errors.find(({ code }) => isGroupError(code)) : undefined;
    if (groupError !== undefined) throw new ApiError(groupError.code, `group ${groupId}`);
    return errors;
  });
}

/** Deletes the offsets of one topic. Returns the error code of each partition. Rejects with ApiError for an error of the group. */
export function deleteOffsets(
  cluster: Cluster,
  groupId: string,
  { topic: name, partitions }: { readonly topic: string; readonly partitions: readonly number[] },
): Promise<Map<number, number>> {
  const topics = [{ name, partitions: partitions.map((partitionIndex) => ({ partitionIndex })) }];
  return atCoordinator(cluster, groupId, async ({ connection }) => {
    const response = await connection.request(offsetDeleteApi, { groupId, topics });
    if (response.errorCode !== errorCode.NONE) throw new ApiError(response.errorCode, `group ${groupId}`);
    return new Map(response.topics[0]?.partitions.map((one) => [one.partitionIndex, one.errorCode]));
  });
}

/** Errors that apply to the whole group, not to a partition. */
const groupErrorCodes: ReadonlySet<number> = new Set([
  errorCode.COORDINATOR_LOAD_IN_PROGRESS,
  errorCode.COORDINATOR_NOT_AVAILABLE,
  errorCode.NOT_COORDINATOR,
  errorCode.UNKNOWN_MEMBER_ID,
  errorCode.ILLEGAL_GENERATION,
  errorCode.REBALANCE_IN_PROGRESS,
  errorCode.INVALID_GROUP_ID,
  errorCode.GROUP_AUTHORIZATION_FAILED,
]);
const isGroupError = (code: number): boolean => groupErrorCodes.has(code);
