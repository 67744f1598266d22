/** Lists, describes and aborts transactions. A broker lists only those that it coordinates, so the client asks all brokers. */
import { errorCode } from '../../common/protocol/error-codes.ts';
import {
  describeTransactionsApi,
  describeTransactionsRequest,
} from '../../common/protocol/generated/describe-transactions.ts';
import {
  initProducerIdApi,
  initProducerIdRequest,
} from '../../common/protocol/generated/init-producer-id.ts';
import {
  listTransactionsApi,
  listTransactionsRequest,
} from '../../common/protocol/generated/list-transactions.ts';
import type { Cluster } from '../cluster.ts';
import { atTransactionCoordinator } from '../groups/coordinator.ts';
import { ApiError } from '../errors.ts';

export interface TransactionListing {
  readonly transactionalId: string;
  readonly producerId: number;
  readonly state: string;
  readonly coordinator: number;
}

export interface TransactionFilter {
  readonly states: readonly string[];
  /** Minimum duration of an open transaction; -1: any transaction. */
  readonly durationMs: number;
}

/** Sorted by transactional id. Rejects with ApiError if a broker returns an error. */
export async function listTransactions(
  cluster: Cluster,
  { states, durationMs }: TransactionFilter,
): Promise<TransactionListing[]> {
  const { brokers } = await cluster.metadata([]);
  const request = listTransactionsRequest({ stateFilters: [...states], durationFilter: durationMs });
  const lists = brokers.map(({ nodeId }) =>
    cluster.retry(async () => {
      const connection = await cluster.node(nodeId);
      const response = await connection.request(listTransactionsApi, request);
      if (response.errorCode !== errorCode.NONE) throw new ApiError(response.errorCode, `broker ${nodeId}`);
      return response.transactionStates.map(({ transactionalId, producerId, transactionState }) => ({
        transactionalId,
        producerId,
        state: transactionState,
        coordinator: nodeId,
      }));
    }),
  );
  return (await Promise.all(lists))
    .flat()
    .sort((left, right) => (left.transactionalId < right.transactionalId ? -1 : 1));
}

export interface TransactionDescription extends TransactionListing {
  readonly producerEpoch: number;
  readonly timeoutMs: number;
  /** Undefined if no transaction has begun yet. */
  readonly startMs: number | undefined;
  readonly topics: readonly { readonly topic: string; readonly partitions: readonly number[] }[];
}

/** Rejects with ApiError, such as TRANSACTIONAL_ID_NOT_FOUND. */
export function describeTransaction(
  cluster: Cluster,
  transactionalId: string,
): Promise<TransactionDescription> {
  return atTransactionCoordinator(cluster, transactionalId, async ({ brokerId, connection }) => {
    const request = describeTransactionsRequest({ transactionalIds: [transactionalId] });
    const { transactionStates } = await connection.request(describeTransactionsApi, request);
    const answer = transactionStates.find((one) => one.transactionalId === transactionalId);
    const code = answer?.errorCode ?? errorCode.UNKNOWN_SERVER_ERROR;
    if (answer === undefined || code !== errorCode.NONE)
      throw new ApiError(code, `transactional id ${transactionalId}`);
    return {
      transactionalId,
      producerId: answer.producerId,
      producerEpoch: answer.producerEpoch,
      state: answer.transactionState,
      coordinator: brokerId,
      timeoutMs: answer.transactionTimeoutMs,
      startMs: answer.transactionStartTimeMs < 0 ? undefined : answer.transactionStartTimeMs,
      topics: answer.topics,
    };
  });
}

/** Fences the producer of a transactional id. The coordinator then aborts its open transaction. Resolves when this is done. */
export function fenceProducer(
  cluster: Cluster,
  transactionalId: string,
  transactionTimeoutMs: number,
): Promise<void> {
  return atTransactionCoordinator(cluster, transactionalId, async ({ connection }) => {
    const request = initProducerIdRequest({ transactionalId, transactionTimeoutMs });
    const { errorCode: code } = await connection.request(initProducerIdApi, request);
    if (code !== errorCode.NONE) throw new ApiError(code, `transactional id ${transactionalId}`);
  });
}
