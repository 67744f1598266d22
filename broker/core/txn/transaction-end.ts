// EndTxn: decides whether the transaction is committed or aborted. The response contains the producer of the next transaction.
//
// With transaction version 2, the response contains the next epoch. So a request with the previous epoch is a repeated one:
//
//   State            Commit              Commit, repeated    Abort               Abort, repeated
//   Ongoing          committed           PRODUCER_FENCED     aborted             PRODUCER_FENCED
//   PrepareCommit    CONCURRENT          CONCURRENT          CONCURRENT          INVALID_TXN_STATE
//   PrepareAbort     CONCURRENT          INVALID_TXN_STATE   CONCURRENT          CONCURRENT
//   Empty            INVALID_TXN_STATE   PRODUCER_FENCED     next epoch          PRODUCER_FENCED
//   CompleteCommit   INVALID_TXN_STATE   NONE                next epoch          INVALID_TXN_STATE
//   CompleteAbort    INVALID_TXN_STATE   INVALID_TXN_STATE   next epoch          NONE
//
// CONCURRENT is CONCURRENT_TRANSACTIONS: the client retries.
//
// An older client has the same epoch in all its transactions. So the coordinator cannot tell a late request from a request of the next
// transaction.

import type { ProducerId, WallMs } from '../../../common/base/brand.ts';
import { errorCode, type ErrorCode } from '../../../common/protocol/error-codes.ts';
import { epochPerTransactionVersion } from '../../../common/protocol/transaction-marker.ts';
import {
  isCommit,
  isExhausted,
  isFencingEpoch,
  isPrepared,
  noProducerId,
  prepareEnd,
  type Producer,
  producerAfter,
  type Transaction,
  withProducerId,
} from './transaction.ts';
import {
  ownTransaction,
  type ProducerResponse,
  refusedProducer,
  recordOf,
  type TxnDecision,
  type TxnView,
} from './txn-view.ts';

export interface EndCommand extends Producer {
  readonly transactionalId: string;
  readonly isCommitted: boolean;
  readonly clientVersion: number;
  /** For the next transaction, if the epochs are used up. */
  readonly freshProducerId: ProducerId;
}

export function decideEnd(view: TxnView, command: EndCommand, now: WallMs): TxnDecision<ProducerResponse> {
  const { transactionalId, isCommitted } = command;
  const known = view.transactions.get(transactionalId);
  const isRepeated = known !== undefined && repeats(known, command);
  const before = isRepeated ? known : ownTransaction(view, transactionalId, command);
  if (typeof before === 'number') return { records: [], response: refusedProducer(before) };
  const code = isRepeated ? repeatedCode(before, isCommitted) : endError(before, command);
  if (code === errorCode.NONE && isFencingEpoch(before.producerEpoch))
    return continueWithNewId(before, command.freshProducerId, now);
  if (code !== undefined) {
    const response = code === errorCode.NONE ? succeeded(before) : refusedProducer(code);
    return { records: [], response };
  }
  const after = prepareEnd(before, isCommitted ? 'PrepareCommit' : 'PrepareAbort', { ...command, now });
  return { records: [recordOf(after)], response: succeeded(after) };
}

/** The coordinator aborted the transaction after its timeout, and fenced the last epoch of the client. */
function continueWithNewId(
  before: Transaction,
  freshProducerId: ProducerId,
  now: WallMs,
): TxnDecision<ProducerResponse> {
  if (freshProducerId === noProducerId)
    return { records: [], response: refusedProducer(errorCode.CONCURRENT_TRANSACTIONS) };
  const after = withProducerId(before, freshProducerId, now);
  return { records: [recordOf(after)], response: succeeded(after) };
}

const succeeded = (transaction: Transaction): ProducerResponse => ({
  errorCode: errorCode.NONE,
  ...producerAfter(transaction),
});

/** True if a client of version 2 did not get the first response. The epoch or even the producer id has changed since. */
function repeats(known: Transaction, { producerId, producerEpoch, clientVersion }: EndCommand): boolean {
  if (clientVersion < epochPerTransactionVersion) return false;
  return known.producerId === producerId
    ? known.producerEpoch === producerEpoch + 1
    : known.previousProducerId === producerId && known.producerEpoch === 0 && isExhausted({ producerEpoch });
}

function repeatedCode(before: Transaction, isCommitted: boolean): ErrorCode {
  if (before.state === 'Empty' || before.state === 'Ongoing') return errorCode.PRODUCER_FENCED;
  if (isCommit(before) !== isCommitted) return errorCode.INVALID_TXN_STATE;
  return isPrepared(before) ? errorCode.CONCURRENT_TRANSACTIONS : errorCode.NONE;
}

/** Returns undefined if the request may end the transaction. */
function endError(before: Transaction, command: EndCommand): ErrorCode | undefined {
  const { isCommitted, clientVersion, freshProducerId } = command;
  const isOlder = clientVersion < epochPerTransactionVersion;
  if (isPrepared(before))
    return isOlder && isCommit(before) !== isCommitted
      ? errorCode.INVALID_TXN_STATE
      : errorCode.CONCURRENT_TRANSACTIONS;
  if (before.state !== 'Ongoing') {
    if (isOlder)
      return before.state !== 'Empty' && isCommit(before) === isCommitted
        ? errorCode.NONE
        : errorCode.INVALID_TXN_STATE;
    // An abort without partitions gives the producer its next epoch.
    if (isCommitted) return errorCode.INVALID_TXN_STATE;
  }
  const needsProducerId = !isOlder && isExhausted(before) && freshProducerId === noProducerId;
  return needsProducerId ? errorCode.CONCURRENT_TRANSACTIONS : undefined;
}
