// InitProducerId with a transactional id: returns the producer id and a new epoch, which fences earlier producers with this id. An
// open transaction is aborted first. The client gets CONCURRENT_TRANSACTIONS and retries.
//
//   Request                                  Response
//   without a producer id                    the next epoch
//   the current epoch                        the next epoch: the producer continues after an error
//   the previous epoch                       the current epoch: the first response was lost
//   any other epoch                          PRODUCER_FENCED
//
// If the epochs are used up, the transactional id gets a new producer id.

import type { ProducerId, WallMs } from '../../../common/base/brand.ts';
import { errorCode, type ErrorCode } from '../../../common/protocol/error-codes.ts';
import {
  prepareAbort,
  isExhausted,
  isFencingEpoch,
  isPrepared,
  noProducerId,
  type Producer,
  type Transaction,
} from './transaction.ts';
import {
  type ProducerResponse,
  refusedProducer,
  recordOf,
  type TxnDecision,
  type TxnView,
} from './txn-view.ts';

export interface InitProducerCommand {
  readonly transactionalId: string;
  readonly timeoutMs: number;
  /** The producer that wants to continue; undefined for a new one. */
  readonly current: Producer | undefined;
  /** For a new transactional id, or if the epochs are used up. */
  readonly freshProducerId: ProducerId;
}

export function decideInitProducer(
  view: TxnView,
  command: InitProducerCommand,
  now: WallMs,
): TxnDecision<ProducerResponse> {
  const refuse = (code: ErrorCode): TxnDecision<ProducerResponse> => ({
    records: [],
    response: refusedProducer(code),
  });
  const { transactionalId, timeoutMs, current } = command;
  if (transactionalId === '') return refuse(errorCode.INVALID_REQUEST);
  if (timeoutMs <= 0 || timeoutMs > view.config.transactionMaxTimeoutMs)
    return refuse(errorCode.INVALID_TRANSACTION_TIMEOUT);
  const before = view.transactions.get(transactionalId);
  if (before !== undefined) {
    if (current !== undefined && !isKnown(before, current)) return refuse(errorCode.PRODUCER_FENCED);
    if (isPrepared(before)) return refuse(errorCode.CONCURRENT_TRANSACTIONS);
    if (before.state === 'Ongoing') {
      const end = {
        version: view.config.transactionVersion(),
        freshProducerId: command.freshProducerId,
        now,
      };
      return {
        records: [recordOf(prepareAbort(before, end))],
        response: refusedProducer(errorCode.CONCURRENT_TRANSACTIONS),
      };
    }
  }
  const next = nextProducer(before, command);
  if (next === undefined) return refuse(errorCode.PRODUCER_FENCED);
  // The epochs were used up after the host decided whether to allocate a producer id. The client retries.
  if (next.producerId === noProducerId) return refuse(errorCode.CONCURRENT_TRANSACTIONS);
  const after: Transaction = {
    transactionalId,
    state: 'Empty',
    ...next,
    nextProducerId: noProducerId,
    timeoutMs,
    partitions: [],
    startMs: -1 as WallMs,
    lastUpdateMs: now,
    clientVersion: before?.clientVersion ?? 0,
  };
  const { producerId, producerEpoch } = after;
  return { records: [recordOf(after)], response: { errorCode: errorCode.NONE, producerId, producerEpoch } };
}

/** False if a newer producer has the transactional id. The epoch is checked later. */
const isKnown = (before: Transaction, { producerId, producerEpoch }: Producer): boolean =>
  producerId === before.producerId ||
  (producerId === before.previousProducerId && isExhausted({ producerEpoch }));

type NextProducer = Pick<
  Transaction,
  'producerId' | 'producerEpoch' | 'lastProducerEpoch' | 'previousProducerId'
>;

/** Returns undefined if the producer is fenced. */
function nextProducer(
  before: Transaction | undefined,
  { current, freshProducerId }: InitProducerCommand,
): NextProducer | undefined {
  const renewed = { producerId: freshProducerId, producerEpoch: 0 };
  if (before === undefined) return { ...renewed, lastProducerEpoch: -1, previousProducerId: noProducerId };
  const { producerId, producerEpoch, lastProducerEpoch, previousProducerId } = before;
  const isRepeated = current?.producerEpoch === lastProducerEpoch;
  if (isRepeated && !isFencingEpoch(producerEpoch))
    return { producerId, producerEpoch, lastProducerEpoch, previousProducerId };
  if (current !== undefined && !isRepeated && current.producerEpoch !== producerEpoch) return undefined;
  return {
    ...(isExhausted(before) ? renewed : { producerId, producerEpoch: producerEpoch + 1 }),
    lastProducerEpoch: current?.producerEpoch ?? -1,
    previousProducerId: producerId,
  };
}
