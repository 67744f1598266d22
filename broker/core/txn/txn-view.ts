// Read-only state that decisions about transactions may use.

import type { Decision } from '../../../common/base/machine.ts';
import { errorCode, type ErrorCode } from '../../../common/protocol/error-codes.ts';
import type { Deadlines } from '../../../common/base/deadlines.ts';
import type { TransactionRecord } from './transaction-records.ts';
import { noProducerId, type Producer, type Transaction } from './transaction.ts';

/** Settings under Kafka's names. */
export interface TxnConfig {
  readonly transactionMaxTimeoutMs: number;
  readonly transactionalIdExpirationMs: number;
  /** Returns the current level of the feature `transaction.version`. */
  readonly transactionVersion: () => number;
}

export interface TxnView {
  readonly config: TxnConfig;
  readonly transactions: ReadonlyMap<string, Transaction>;
  readonly deadlines: Pick<Deadlines, 'next'>;
}

export type TxnDecision<Response> = Decision<TransactionRecord, Response>;

export const recordOf = (transaction: Transaction): TransactionRecord => ({
  transactionalId: transaction.transactionalId,
  transaction,
});

export interface ProducerResponse extends Producer {
  readonly errorCode: ErrorCode;
}

export const refusedProducer = (code: ErrorCode): ProducerResponse => ({
  errorCode: code,
  producerId: noProducerId,
  producerEpoch: -1,
});

/**
 * Returns the transaction that `producer` may change, or the reason why it may not. A client may already know its next producer id. It
 * gets CONCURRENT_TRANSACTIONS until the current transaction is complete.
 */
export function ownTransaction(
  { transactions }: TxnView,
  transactionalId: string,
  producer: Producer,
): Transaction | ErrorCode {
  if (transactionalId === '') return errorCode.INVALID_REQUEST;
  const known = transactions.get(transactionalId);
  if (known === undefined) return errorCode.INVALID_PRODUCER_ID_MAPPING;
  const { nextProducerId } = known;
  if (nextProducerId !== noProducerId && nextProducerId === producer.producerId)
    return errorCode.CONCURRENT_TRANSACTIONS;
  if (known.producerId !== producer.producerId) return errorCode.INVALID_PRODUCER_ID_MAPPING;
  return known.producerEpoch === producer.producerEpoch ? known : errorCode.PRODUCER_FENCED;
}
