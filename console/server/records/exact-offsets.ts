/**
 * Fetch and ListOffsets with offsets as bigints, and with one result per partition. The requests of client/ hold offsets in
 * numbers, which are exact only up to 2^53.
 */
import type { Long } from '../../../common/base/long.ts';
import { errorCode } from '../../../common/protocol/error-codes.ts';
import {
  fetchApi,
  fetchRequest,
  fetchRequestPartition,
  fetchRequestTopic,
} from '../../../common/protocol/generated/fetch.ts';
import {
  listOffsetsApi,
  listOffsetsRequest,
  listOffsetsRequestPartition,
  listOffsetsRequestTopic,
} from '../../../common/protocol/generated/list-offsets.ts';
import { Reader } from '../../../common/protocol/reader.ts';
import type { Api } from '../../../common/protocol/schema.ts';
import { wholeRecordBytes, Writer } from '../../../common/protocol/writer.ts';
import type { Cluster } from '../../../client/cluster.ts';
import { ApiError } from '../../../client/errors.ts';
import { fetchByNameVersionMax } from '../../../client/fetch-request.ts';
import type { OffsetQuery } from '../../../client/offsets.ts';
import { hasTopicId, type TopicRoute } from '../../../client/route.ts';

export class ExactReader extends Reader {
  override int64(): number {
    return this.long() as number;
  }
}

export class ExactWriter extends Writer {
  override int64(value: Long): void {
    if (typeof value === 'number') super.int64(value);
    else this.long(value);
  }
}

/** Fields of type int64 may then be bigints, although their type says `number`. Pass those of a response to `BigInt`. */
export const withExactInt64 = <Q, R>(api: Api<Q, R>): Api<Q, R> => ({
  ...api,
  writeRequest: (writer, request, version) => {
    const exact = new ExactWriter();
    api.writeRequest(exact, request, version);
    writer.link(exact.toBytes());
  },
  readResponse: (reader, version) => {
    const exact = new ExactReader(reader.bytes.subarray(reader.position, reader.position + reader.remaining));
    const response = api.readResponse(exact, version);
    reader.position += exact.position;
    return response;
  },
});

export interface ExactFetch {
  readonly leaderId: number;
  readonly route: TopicRoute;
  /** The broker fills the response in this order. */
  readonly partitions: readonly { partition: number; offset: bigint; bytesMax: number }[];
  readonly bytesMax: number;
  readonly maxWaitMs: number;
  readonly readCommitted: boolean;
}

export interface ExactAnswer {
  readonly errorCode: number;
  readonly highWatermark: bigint;
  readonly lastStableOffset: bigint;
  readonly records: Uint8Array;
  readonly aborted: readonly { readonly producerId: number; readonly firstOffset: bigint }[];
}

/** Returns the answers by partition. A throttled response has none. */
export async function fetchExact(cluster: Cluster, target: ExactFetch): Promise<Map<number, ExactAnswer>> {
  const { route } = target;
  const partitions = target.partitions.map(({ partition, offset, bytesMax }) =>
    fetchRequestPartition({
      partition,
      fetchOffset: offset as Long as number,
      currentLeaderEpoch: route.partitions[partition]?.leaderEpoch ?? -1,
      partitionMaxBytes: bytesMax,
    }),
  );
  const request = fetchRequest({
    maxWaitMs: target.maxWaitMs,
    minBytes: 1,
    maxBytes: target.bytesMax,
    isolationLevel: target.readCommitted ? 1 : 0,
    topics: [fetchRequestTopic({ topic: route.topic, topicId: route.topicId, partitions })],
  });
  const connection = await cluster.node(target.leaderId);
  const options = hasTopicId(route) ? {} : { versionMax: fetchByNameVersionMax };
  const response = await connection.request(withExactInt64(fetchApi), request, options);
  if (response.errorCode !== errorCode.NONE) throw new ApiError(response.errorCode, route.topic);
  return new Map(
    response.responses
      .flatMap((topic) => topic.partitions)
      .map((answer) => [
        answer.partitionIndex,
        {
          errorCode: answer.errorCode,
          highWatermark: BigInt(answer.highWatermark),
          lastStableOffset: BigInt(answer.lastStableOffset),
          records: wholeRecordBytes(answer.records),
          aborted: (answer.abortedTransactions ?? []).map(({ producerId, firstOffset }) => ({
            producerId: Number(producerId),
            firstOffset: BigInt(firstOffset),
          })),
        },
      ]),
  );
}

/** Returns the answers of one leader by partition. The offset is -1 if no record has such a late timestamp. */
export async function listExactOffsets(
  cluster: Cluster,
  leaderId: number,
  { topic, partitions, timestamp, readCommitted }: OffsetQuery,
): Promise<Map<number, { readonly errorCode: number; readonly offset: bigint }>> {
  const asked = partitions.map((partitionIndex) =>
    listOffsetsRequestPartition({ partitionIndex, timestamp }),
  );
  const request = listOffsetsRequest({
    replicaId: -1,
    isolationLevel: readCommitted === true ? 1 : 0,
    topics: [listOffsetsRequestTopic({ name: topic, partitions: asked })],
    timeoutMs: 30_000,
  });
  const { topics } = await (await cluster.node(leaderId)).request(withExactInt64(listOffsetsApi), request);
  return new Map(
    topics
      .flatMap((one) => one.partitions)
      .map((one) => [one.partitionIndex, { errorCode: one.errorCode, offset: BigInt(one.offset) }]),
  );
}
