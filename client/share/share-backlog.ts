/** Asks the leaders of partitions what the unfinished records of a share group wait for. Only Caudal has DescribeSharePartitions. */
import { errorCode } from '../../common/protocol/error-codes.ts';
import {
  describeSharePartitionsApi,
  type DescribeSharePartitionsResponsePartition,
} from '../../common/protocol/generated/describe-share-partitions.ts';
import type { Cluster } from '../cluster.ts';
import type { Connection } from '../connection.ts';
import { ApiError, KafkaClientError, PartitionError } from '../errors.ts';
import { type SharePosition, shareOffsets } from './share-offsets.ts';

export interface ShareBacklog {
  /** Records that a member can get now, including those beyond the lock limit. */
  readonly ready: number;
  readonly locked: number;
  readonly waitingForBackoff: number;
  readonly waitingForKey: number;
  readonly waitingForDeadLetter: number;
  /** Records that could be locked at the same time. More workers would be idle. */
  readonly usefulWorkers: number;
  /** Approximate timestamp of the oldest unfinished record. Undefined without one. */
  readonly oldestTimestampMs: number | undefined;
  /** Why the last write of dead letters has failed. */
  readonly deadLetterError: string | undefined;
}

export interface SharePartitionState extends Omit<SharePosition, 'error'> {
  /** Undefined if the leader is an Apache Kafka broker, and after an error. */
  readonly backlog: ShareBacklog | undefined;
  readonly error: KafkaClientError | undefined;
}

export const waitingOf = (backlog: ShareBacklog): number =>
  backlog.waitingForBackoff + backlog.waitingForKey + backlog.waitingForDeadLetter;

/** Returns the partitions of the group, sorted. A leader that fails is not asked again: its partitions have `error`. */
export async function shareBacklog(cluster: Cluster, groupId: string): Promise<SharePartitionState[]> {
  const positions = await shareOffsets(cluster, groupId);
  const leaders = new Map<string, number>();
  for (const { name, partitions } of (
    await cluster.metadata([...new Set(positions.map(({ topic }) => topic))])
  ).topics)
    for (const { partitionIndex, leaderId } of partitions) leaders.set(`${name}-${partitionIndex}`, leaderId);
  const states = new Map<SharePosition, SharePartitionState>();
  const byLeader = Map.groupBy(
    positions,
    ({ topic, partition }) => leaders.get(`${topic}-${partition}`) ?? -1,
  );
  await Promise.all(
    Array.from(byLeader, async ([leaderId, led]) => {
      try {
        if (leaderId < 0)
          throw new PartitionError(errorCode.LEADER_NOT_AVAILABLE, led[0]!.topic, led[0]!.partition);
        const found = await shareBacklogAt(await cluster.node(leaderId), groupId, led);
        for (const [index, state] of found.entries()) states.set(led[index]!, state);
      } catch (error) {
        if (!(error instanceof KafkaClientError)) throw error;
        for (const position of led) states.set(position, { ...position, backlog: undefined, error });
      }
    }),
  );
  return positions.map((position) => states.get(position)!);
}

/** Like `shareBacklog`, for the partitions of one leader, in their order. Rejects with a KafkaClientError. */
export async function shareBacklogAt(
  leader: Connection,
  groupId: string,
  positions: readonly SharePosition[],
): Promise<SharePartitionState[]> {
  if (!leader.serves(describeSharePartitionsApi))
    return positions.map((position) => ({ ...position, backlog: undefined }));
  const partitions = positions.map(({ topicId, partition }) => ({ topicId, partition }));
  const response = await leader.request(describeSharePartitionsApi, { groupId, partitions });
  if (response.errorCode !== errorCode.NONE) throw new ApiError(response.errorCode, `group ${groupId}`);
  return positions.map((position, index) => stateOf(position, response.partitions[index]));
}

function stateOf(
  position: SharePosition,
  answer: DescribeSharePartitionsResponsePartition | undefined,
): SharePartitionState {
  if (answer?.errorCode !== errorCode.NONE) {
    const code = answer?.errorCode ?? errorCode.UNKNOWN_SERVER_ERROR;
    const error = new PartitionError(code, position.topic, position.partition, answer?.errorMessage);
    return { ...position, backlog: undefined, error };
  }
  const backlog = {
    ready: Number(answer.ready),
    locked: Number(answer.locked),
    waitingForBackoff: Number(answer.waitingForBackoff),
    waitingForKey: Number(answer.waitingForKey),
    waitingForDeadLetter: Number(answer.waitingForDeadLetter),
    usefulWorkers: Number(answer.usefulWorkers),
    oldestTimestampMs: answer.oldestTimestamp < 0 ? undefined : Number(answer.oldestTimestamp),
    deadLetterError: answer.deadLetterError ?? undefined,
  };
  // The leader is ahead of the share coordinator, and its numbers add up.
  const startOffset = answer.startOffset < 0 ? position.startOffset : Number(answer.startOffset);
  return {
    ...position,
    startOffset,
    lag: backlog.ready + backlog.locked + waitingOf(backlog),
    backlog,
    error: undefined,
  };
}

/** Adds up the partitions that have a backlog. Undefined if none has one. */
export function totalBacklog(
  partitions: readonly Partial<Pick<SharePartitionState, 'backlog'>>[],
): ShareBacklog | undefined {
  const known = partitions.flatMap(({ backlog }) => backlog ?? []);
  if (known.length === 0) return undefined;
  return known.reduce((sum, one) => ({
    ready: sum.ready + one.ready,
    locked: sum.locked + one.locked,
    waitingForBackoff: sum.waitingForBackoff + one.waitingForBackoff,
    waitingForKey: sum.waitingForKey + one.waitingForKey,
    waitingForDeadLetter: sum.waitingForDeadLetter + one.waitingForDeadLetter,
    usefulWorkers: sum.usefulWorkers + one.usefulWorkers,
    oldestTimestampMs:
      (one.oldestTimestampMs ?? Infinity) < (sum.oldestTimestampMs ?? Infinity)
        ? one.oldestTimestampMs
        : sum.oldestTimestampMs,
    deadLetterError: sum.deadLetterError ?? one.deadLetterError,
  }));
}
