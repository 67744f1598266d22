/** Partitions that are moved to other brokers, with the progress of the copies. */
import { errorCode } from '../../common/protocol/error-codes.ts';
import {
  describeLogDirsApi,
  describeLogDirsRequest,
  describeLogDirsRequestTopic,
} from '../../common/protocol/generated/describe-log-dirs.ts';
import {
  listPartitionReassignmentsApi,
  listPartitionReassignmentsRequest,
  type ListPartitionReassignmentsResponsePartition,
} from '../../common/protocol/generated/list-partition-reassignments.ts';
import type { Cluster } from '../cluster.ts';
import { ApiError } from '../errors.ts';

export interface Move {
  readonly topic: string;
  readonly partition: number;
  /** Brokers that get a replica, and brokers that lose theirs. */
  readonly adding: readonly number[];
  readonly removing: readonly number[];
  readonly copiedBytes: number;
  /** Bytes that all new replicas together will have. */
  readonly totalBytes: number;
  /** Undefined until it is known how fast the copies grow. */
  readonly remainingMs: number | undefined;
  /** The first state that this client has seen. */
  readonly first: { readonly atMs: number; readonly copiedBytes: number };
}

export type Reassignment = ListPartitionReassignmentsResponsePartition & { readonly topic: string };

export async function listReassignments(cluster: Cluster): Promise<readonly Reassignment[]> {
  const connection = await cluster.any();
  if (!connection.serves(listPartitionReassignmentsApi)) return [];
  const request = listPartitionReassignmentsRequest({ topics: null });
  const response = await cluster.askAdmin(listPartitionReassignmentsApi, request);
  if (response.errorCode !== errorCode.NONE)
    throw new ApiError(response.errorCode, 'the reassignments', response.errorMessage);
  return response.topics.flatMap(({ name: topic, partitions }) =>
    partitions.map((partition) => ({ topic, ...partition })),
  );
}

/** `earlier` has the previous result. From it comes the remaining time. */
export async function listMoves(cluster: Cluster, earlier: readonly Move[] = []): Promise<readonly Move[]> {
  const moving = await listReassignments(cluster);
  const names = [...new Set(moving.map(({ topic }) => topic))];
  const partitionsOf = (name: string): number[] =>
    moving.filter(({ topic }) => topic === name).map(({ partitionIndex }) => partitionIndex);
  const brokers = new Set(moving.flatMap(({ replicas }) => replicas));
  const asked = new Map(names.map((name) => [name, partitionsOf(name)]));
  const sizes = new Map(
    await Promise.all(Array.from(brokers, async (id) => [id, await sizesOn(cluster, id, asked)] as const)),
  );
  const atMs = cluster.ports.clock.monotonic();
  return moving.map(({ topic, partitionIndex, replicas, addingReplicas, removingReplicas }) => {
    const sizeOn = (id: number): number => sizes.get(id)?.get(`${topic}-${partitionIndex}`) ?? 0;
    const copiedBytes = addingReplicas.reduce((sum, id) => sum + sizeOn(id), 0);
    const totalBytes = addingReplicas.length * Math.max(...replicas.map(sizeOn));
    const before = earlier.find((move) => move.topic === topic && move.partition === partitionIndex);
    const first = before?.first ?? { atMs, copiedBytes };
    return {
      topic,
      partition: partitionIndex,
      adding: addingReplicas,
      removing: removingReplicas,
      copiedBytes,
      totalBytes,
      remainingMs: remainingMs(first, { atMs, copiedBytes }, totalBytes),
      first,
    };
  });
}

/** Assumes that the copies go on as fast as since `first`. */
export function remainingMs(
  first: Move['first'],
  now: Move['first'],
  totalBytes: number,
): number | undefined {
  const bytesPerMs = (now.copiedBytes - first.copiedBytes) / (now.atMs - first.atMs);
  if (!(bytesPerMs > 0)) return undefined;
  return Math.max(0, totalBytes - now.copiedBytes) / bytesPerMs;
}

/** Sizes by `topic-partition`. Empty if the broker does not answer: it may be the reason for the move. */
async function sizesOn(
  cluster: Cluster,
  id: number,
  asked: ReadonlyMap<string, readonly number[]>,
): Promise<ReadonlyMap<string, number>> {
  const topics = Array.from(asked, ([topic, partitions]) =>
    describeLogDirsRequestTopic({ topic, partitions: [...partitions] }),
  );
  const sizes = new Map<string, number>();
  const connection = await cluster.node(id).catch(() => undefined);
  const response = await connection
    ?.request(describeLogDirsApi, describeLogDirsRequest({ topics }))
    .catch(() => undefined);
  for (const { name, partitions } of response?.results.flatMap((result) => result.topics) ?? [])
    for (const { partitionIndex, partitionSize } of partitions)
      sizes.set(`${name}-${partitionIndex}`, partitionSize);
  return sizes;
}
