// AddPartitionsToTxn and AddOffsetsToTxn: the first partition begins a transaction. The coordinator must know each partition before
// records are written there. Otherwise it would send no marker to it.

import type { WallMs } from '../../../common/base/brand.ts';
import { errorCode, type ErrorCode } from '../../../common/protocol/error-codes.ts';
import { isPrepared, type Producer, type TransactionTopic, type Transaction } from './transaction.ts';
import { ownTransaction, recordOf, type TxnDecision, type TxnView } from './txn-view.ts';

export interface PartitionsCommand extends Producer {
  readonly transactionalId: string;
  readonly topics: readonly TransactionTopic[];
  readonly clientVersion: number;
  /** For a verification: the partitions are closed, and their records go to this one. */
  readonly foldTarget?: number | undefined;
}

export function decideAddPartitions(
  view: TxnView,
  command: PartitionsCommand,
  now: WallMs,
): TxnDecision<ErrorCode> {
  const before = changeable(view, command);
  if (typeof before === 'number') return { records: [], response: before };
  const { topics, clientVersion } = command;
  const isOngoing = before.state === 'Ongoing';
  const partitions = united(before.partitions, topics);
  if (isOngoing && partitions === before.partitions) return { records: [], response: errorCode.NONE };
  const after: Transaction = {
    ...before,
    state: 'Ongoing',
    partitions,
    previousProducerId: before.producerId,
    startMs: isOngoing ? before.startMs : now,
    lastUpdateMs: now,
    clientVersion,
  };
  return { records: [recordOf(after)], response: errorCode.NONE };
}

/**
 * Returns the partitions that are part of the transaction, or the reason why the producer must not write at all. A target is added in the
 * same decision: after a separate one, a late batch could begin a transaction that no client knows.
 */
export function decideOpenPartitions(
  view: TxnView,
  command: PartitionsCommand,
): TxnDecision<readonly TransactionTopic[] | ErrorCode> {
  const transaction = changeable(view, command);
  if (typeof transaction === 'number') return { records: [], response: transaction };
  const { foldTarget, topics } = command;
  const before = transaction.partitions;
  if (foldTarget === undefined || !hasAll(before, topics)) return { records: [], response: before };
  const partitions = united(
    before,
    topics.map(({ topic }) => ({ topic, partitionIds: [foldTarget] })),
  );
  return {
    records: partitions === before ? [] : [recordOf({ ...transaction, partitions })],
    response: partitions,
  };
}

function changeable(view: TxnView, command: PartitionsCommand): Transaction | ErrorCode {
  const transaction = ownTransaction(view, command.transactionalId, command);
  if (typeof transaction === 'number') return transaction;
  return isPrepared(transaction) ? errorCode.CONCURRENT_TRANSACTIONS : transaction;
}

export const hasAll = (
  partitions: readonly TransactionTopic[],
  wanted: readonly TransactionTopic[],
): boolean => united(partitions, wanted) === partitions;

/** Returns `before` itself if it has all partitions of `added`. */
function united(
  before: readonly TransactionTopic[],
  added: readonly TransactionTopic[],
): readonly TransactionTopic[] {
  let all = before;
  for (const { topic, partitionIds } of added) {
    const known = all.find((one) => one.topic === topic);
    const missing = partitionIds.filter((id) => !known?.partitionIds.includes(id));
    if (known === undefined) all = [...all, { topic, partitionIds: [...new Set(missing)] }];
    else if (missing.length > 0) {
      const grown = { topic, partitionIds: [...known.partitionIds, ...new Set(missing)] };
      all = all.map((one) => (one === known ? grown : one));
    }
  }
  return all;
}
