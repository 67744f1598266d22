// Filters of ListTransactions.

import { TopicPattern } from '../../core/group/pattern/topic-pattern.ts';
import { isOpen, type Transaction, transactionStates } from '../../core/txn/transaction.ts';
import { errorCode } from '../../../common/protocol/error-codes.ts';
import {
  listTransactionsResponse,
  type ListTransactionsRequest,
  type ListTransactionsResponse,
} from '../../../common/protocol/generated/list-transactions.ts';

/** Maximum number of steps to match all ids with an expression. They block the event loop for at most about 0.3 s. */
const matchingSteps = 10_000_000;

export function listedTransactions(
  all: readonly Transaction[],
  request: ListTransactionsRequest,
  now: number,
): ListTransactionsResponse {
  const { transactionalIdPattern, stateFilters, producerIdFilters, durationFilter } = request;
  const pattern = transactionalIdPattern ? TopicPattern.compile(transactionalIdPattern) : undefined;
  const budget = { left: matchingSteps };
  const listed =
    typeof pattern === 'string'
      ? []
      : all.filter(
          (one) =>
            (stateFilters.length === 0 || stateFilters.includes(one.state)) &&
            (producerIdFilters.length === 0 || producerIdFilters.includes(one.producerId)) &&
            (durationFilter < 0 || (isOpen(one) && now - one.startMs > durationFilter)) &&
            pattern?.matches(one.transactionalId, budget) !== false,
        );
  if (typeof pattern === 'string' || budget.left < 0)
    return listTransactionsResponse({ errorCode: errorCode.INVALID_REGULAR_EXPRESSION });
  return listTransactionsResponse({
    unknownStateFilters: stateFilters.filter((name) => !transactionStates.some((state) => state === name)),
    transactionStates: listed.map(({ transactionalId, producerId, state }) => ({
      transactionalId,
      producerId,
      transactionState: state,
    })),
  });
}
