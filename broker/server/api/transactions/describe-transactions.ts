// DescribeTransactions (key 65), version 0. Returns the state of transactional ids. Errors: NOT_COORDINATOR if another broker is the
// coordinator, TRANSACTIONAL_ID_NOT_FOUND for an unknown id.

import { CoordinatorRefusal } from '../../../host/coordinator/held-answers.ts';
import { errorCode, type ErrorCode } from '../../../../common/protocol/error-codes.ts';
import {
  describeTransactionsApi,
  describeTransactionsResponse,
  describeTransactionsResponseTransactionState,
  type DescribeTransactionsResponseTransactionState,
} from '../../../../common/protocol/generated/describe-transactions.ts';
import { allInSlices } from '../../request-slicer.ts';
import { route, type AnyRoute } from '../../route.ts';
import type { TransactionDependencies } from './transaction-dependencies.ts';

export function describeTransactionsRoute({
  transactions,
}: Pick<TransactionDependencies, 'transactions'>): AnyRoute {
  const describe = async (transactionalId: string): Promise<DescribeTransactionsResponseTransactionState> => {
    if (transactionalId === '') return failed(transactionalId, errorCode.INVALID_REQUEST);
    const known = await (await transactions.coordinator()).describe(transactionalId);
    if (known === null) return failed(transactionalId, errorCode.TRANSACTIONAL_ID_NOT_FOUND);
    if (known instanceof CoordinatorRefusal) return failed(transactionalId, known.errorCode);
    return describeTransactionsResponseTransactionState({
      transactionalId,
      transactionState: known.state,
      transactionTimeoutMs: known.timeoutMs,
      transactionStartTimeMs: known.startMs,
      producerId: known.producerId,
      producerEpoch: known.producerEpoch,
      topics: known.partitions.map(({ topic, partitionIds }) => ({ topic, partitions: [...partitionIds] })),
    });
  };
  return route(describeTransactionsApi, {
    guard: (guards) => guards.describeTransactions,
    quota: { kind: 'request' },
    cost: { kind: 'plain' },
    handle: async ({ transactionalIds }, context) =>
      describeTransactionsResponse({
        transactionStates: await allInSlices(context, [...new Set(transactionalIds)], describe),
      }),
    failure: ({ transactionalIds }, code) =>
      describeTransactionsResponse({
        transactionStates: transactionalIds.map((id) => failed(id, code as ErrorCode)),
      }),
  });
}

const failed = (transactionalId: string, code: ErrorCode): DescribeTransactionsResponseTransactionState =>
  describeTransactionsResponseTransactionState({ transactionalId, errorCode: code });
