/** One Produce request to one leader, with the result of each batch. */
import { errorCode } from '../common/protocol/error-codes.ts';
import {
  produceApi,
  produceRequest,
  produceRequestPartitionData,
  produceRequestTopicData,
  type ProduceResponse,
} from '../common/protocol/generated/produce.ts';
import type { Cluster } from './cluster.ts';
import { KafkaClientError, PartitionError } from './errors.ts';
import { hasTopicId, type TopicRoute } from './route.ts';

/** Replicas that must have the records before the response: 0 for none and no response, 1 for the leader, -1 for all in sync. */
export type Acks = 0 | 1 | -1;

/** Newest version with topic names. Later versions have topic IDs. */
export const produceByNameVersionMax = 12;
const brokerTimeoutMs = 30_000;

export interface OutgoingBatch {
  readonly partition: number;
  readonly bytes: Uint8Array;
  readonly recordsCount: number;
}

export interface ProduceOutcome {
  readonly batch: OutgoingBatch;
  readonly error: KafkaClientError | undefined;
  /** Offset of the first record. -1 if the response does not contain it. */
  readonly baseOffset: number;
}

export interface ProduceTarget {
  /** -1 when the partitions have no leader. */
  readonly leaderId: number;
  readonly route: TopicRoute;
  readonly acks: Acks;
  /** Only for batches of a transaction. */
  readonly transactionalId?: string | undefined;
  /** Replaces the codec of the request, such as by `withExactInt64`. */
  readonly api?: typeof produceApi;
}

/** Never rejects with a KafkaClientError: the error is in the result of each batch. */
export async function sendProduce(
  cluster: Cluster,
  target: ProduceTarget,
  batches: readonly OutgoingBatch[],
): Promise<ProduceOutcome[]> {
  const { route, acks, leaderId } = target;
  const { topic } = route;
  const all = (error: KafkaClientError | undefined): ProduceOutcome[] =>
    batches.map((batch) => ({ batch, error, baseOffset: -1 }));
  if (leaderId < 0) {
    return all(new PartitionError(errorCode.LEADER_NOT_AVAILABLE, topic, batches[0]?.partition ?? 0));
  }
  const partitionData = batches.map(({ partition, bytes }) =>
    produceRequestPartitionData({ index: partition, records: bytes }),
  );
  const request = produceRequest({
    transactionalId: target.transactionalId ?? null,
    acks,
    timeoutMs: brokerTimeoutMs,
    topicData: [produceRequestTopicData({ name: topic, topicId: route.topicId, partitionData })],
  });
  const options = hasTopicId(route) ? {} : { versionMax: produceByNameVersionMax };
  try {
    const connection = await cluster.node(leaderId);
    if (acks === 0) {
      connection.send(produceApi, request, options);
      return all(undefined);
    }
    return outcomes(route, batches, await connection.request(target.api ?? produceApi, request, options));
  } catch (error) {
    if (error instanceof KafkaClientError) return all(error);
    throw error;
  }
}

function outcomes(
  route: TopicRoute,
  batches: readonly OutgoingBatch[],
  response: ProduceResponse,
): ProduceOutcome[] {
  const answers = new Map(
    response.responses
      .flatMap(({ partitionResponses }) => partitionResponses)
      .map((answer) => [answer.index, answer]),
  );
  return batches.map((batch) => {
    const failed = (code: number, detail?: string | null): ProduceOutcome => ({
      batch,
      error: new PartitionError(code, route.topic, batch.partition, detail),
      baseOffset: -1,
    });
    const answer = answers.get(batch.partition);
    if (answer === undefined) return failed(errorCode.UNKNOWN_SERVER_ERROR, 'no response for this partition');
    const code = answer.errorCode;
    // An earlier attempt has stored the batch, but its response was lost.
    if (code === errorCode.NONE || code === errorCode.DUPLICATE_SEQUENCE_NUMBER) {
      return { batch, error: undefined, baseOffset: answer.baseOffset };
    }
    return failed(code, answer.errorMessage ?? answer.recordErrors[0]?.batchIndexErrorMessage);
  });
}
