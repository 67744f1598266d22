// EndTxn (key 26), versions 0-5. Commits or aborts a transaction. The response is sent when the decision is committed to the log.
// The markers in the partitions follow.
//
// Changes by version: v2 PRODUCER_FENCED · v3 flexible · v4 TRANSACTION_ABORTABLE · v5 producer id and epoch of the next transaction

import type { ProducerId } from '../../../../common/base/brand.ts';
import { errorCode, type ErrorCode } from '../../../../common/protocol/error-codes.ts';
import {
  endTxnApi,
  endTxnResponse,
  type EndTxnResponse,
} from '../../../../common/protocol/generated/end-txn.ts';
import { orRefusal } from '../admin-dependencies.ts';
import { route, type AnyRoute } from '../../route.ts';
import { knownCode, type TransactionDependencies } from './transaction-dependencies.ts';

const fencedVersion = 2;
/** From this version on, each transaction has its own producer epoch. */
const nextProducerVersion = 5;

export function endTxnRoute({ transactions }: Pick<TransactionDependencies, 'transactions'>): AnyRoute {
  return route(endTxnApi, {
    guard: (guards) => guards.onTransaction(),
    quota: { kind: 'request' },
    cost: { kind: 'urgent' },
    async handle({ transactionalId, producerId, producerEpoch, committed }, { apiVersion }) {
      const hasNextProducer = apiVersion >= nextProducerVersion;
      const coordinator = await transactions.coordinator();
      const work = coordinator
        .end(
          transactionalId,
          { producerId: producerId as ProducerId, producerEpoch },
          { isCommitted: committed, clientVersion: hasNextProducer ? 2 : 0 },
        )
        .then((answer): EndTxnResponse => {
          const code = knownCode(answer.errorCode, apiVersion, fencedVersion);
          if (code !== errorCode.NONE || !hasNextProducer || !('producerId' in answer)) return failure(code);
          return endTxnResponse({ producerId: answer.producerId, producerEpoch: answer.producerEpoch });
        });
      // No producer id could be allocated for the next transaction.
      return orRefusal(work, () => failure(errorCode.COORDINATOR_LOAD_IN_PROGRESS));
    },
    failure: (_request, code) => failure(code as ErrorCode),
  });
}

const failure = (code: ErrorCode): EndTxnResponse => endTxnResponse({ errorCode: code });
