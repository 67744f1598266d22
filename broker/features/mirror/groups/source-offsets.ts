// Reads the offsets that groups have at their coordinator in the source cluster.

import type { Connection } from '../../../../client/connection.ts';
import { ApiError, PartitionError } from '../../../../client/errors.ts';
import { shareOffsetsAt } from '../../../../client/share/share-offsets.ts';
import { processInParallel } from '../../../../common/flow/parallel-work.ts';
import type { Long } from '../../../../common/base/long.ts';
import { zeroUuid } from '../../../../common/base/uuid.ts';
import { errorCode } from '../../../../common/protocol/error-codes.ts';
import {
  offsetFetchApi,
  offsetFetchRequest,
  offsetFetchRequestGroup,
  type OffsetFetchResponse,
} from '../../../../common/protocol/generated/offset-fetch.ts';

export interface SourceOffset {
  readonly topic: string;
  readonly partition: number;
  /** -1 if the group has none. */
  readonly offset: Long;
  /** -1 if the client has committed none. */
  readonly leaderEpoch: number;
  readonly metadata: string;
  /** UNSTABLE_OFFSET_COMMIT while a transaction has a pending offset. */
  readonly error: ApiError | undefined;
}

export interface OffsetQuestion {
  readonly groupId: string;
  /** Null: all offsets of the group. The source cluster then leaves out the topics that the mirror may not see, without an error. */
  readonly topics: { readonly name: string; readonly partitionIndexes: number[] }[] | null;
}

export type SourceOffsets = readonly SourceOffset[] | ApiError;

/** KIP-447, in Kafka 2.5. Older brokers do not tell of pending offsets. */
const stableVersion = 7;
/** KIP-709, in Kafka 3.0. */
const severalGroupsVersion = 8;
/** The newest version with topic names. */
const versionMax = 9;
/** A broker works on one request of a connection at a time. So this number only hides the latency of the link. */
const requestsInFlightMax = 64;

export const fetchesSeveralGroups = (connection: Connection): boolean =>
  connection.version(offsetFetchApi, versionMax) >= severalGroupsVersion;

function offsetsIn(
  groupId: string,
  answer: Pick<OffsetFetchResponse, 'errorCode' | 'topics'> | undefined,
): SourceOffsets {
  if (answer?.errorCode !== errorCode.NONE)
    return new ApiError(answer?.errorCode ?? errorCode.UNKNOWN_SERVER_ERROR, `group ${groupId}`);
  return answer.topics.flatMap(({ name: topic, partitions }) =>
    partitions.map(
      ({ partitionIndex: partition, committedOffset, committedLeaderEpoch, metadata, errorCode: code }) => ({
        topic,
        partition,
        offset: committedOffset,
        leaderEpoch: committedLeaderEpoch,
        metadata: metadata ?? '',
        error: code === errorCode.NONE ? undefined : new PartitionError(code, topic, partition),
      }),
    ),
  );
}

/** Returns a result for each group. Rejects with a KafkaClientError if the broker does not answer. */
export async function committedOffsetsAt(
  connection: Connection,
  questions: readonly OffsetQuestion[],
  { needsStable }: { readonly needsStable: boolean },
): Promise<Map<string, SourceOffsets>> {
  const results = new Map<string, SourceOffsets>();
  if (questions.length === 0) return results;
  const requireStable = needsStable && connection.version(offsetFetchApi, versionMax) >= stableVersion;
  if (!fetchesSeveralGroups(connection)) {
    await processInParallel(questions, requestsInFlightMax, async ({ groupId, topics }) => {
      const request = offsetFetchRequest({ groupId, topics, requireStable });
      results.set(
        groupId,
        offsetsIn(groupId, await connection.request(offsetFetchApi, request, { versionMax })),
      );
    });
    return results;
  }
  const groups = questions.map(({ groupId, topics }) =>
    offsetFetchRequestGroup({
      groupId,
      topics: topics?.map((topic) => ({ ...topic, topicId: zeroUuid })) ?? null,
    }),
  );
  const response = await connection.request(offsetFetchApi, offsetFetchRequest({ groups, requireStable }), {
    versionMax,
  });
  const answers = new Map(response.groups.map((group) => [group.groupId, group]));
  for (const { groupId } of questions) results.set(groupId, offsetsIn(groupId, answers.get(groupId)));
  return results;
}

/** Like `committedOffsetsAt`, for the start offsets of share groups. */
export async function startOffsetsAt(
  connection: Connection,
  groupIds: readonly string[],
): Promise<Map<string, SourceOffsets>> {
  const results = new Map<string, SourceOffsets>();
  await processInParallel(groupIds, requestsInFlightMax, async (groupId) => {
    try {
      const positions = await shareOffsetsAt(connection, groupId, { withLag: false });
      const offsets = positions.map(({ topic, partition, startOffset = -1, error }) => ({
        topic,
        partition,
        offset: startOffset,
        leaderEpoch: -1,
        metadata: '',
        error,
      }));
      results.set(groupId, offsets);
    } catch (error) {
      if (!(error instanceof ApiError)) throw error;
      results.set(groupId, error);
    }
  });
  return results;
}
