// The memory of transactional ids.

import { isOpen, type Transaction, type TransactionTopic } from './transaction.ts';

export const transactionalIdBytes = (transactionalId: string): number => 290 + transactionalId.length;

/** The partitions, with the deadline or the pending markers. */
export function openTransactionBytes(transaction: Transaction | null | undefined): number {
  if (transaction === null || transaction === undefined || !isOpen(transaction)) return 0;
  return 400 + partitionsBytes(transaction.partitions);
}

export function partitionsBytes(topics: readonly TransactionTopic[]): number {
  let bytes = 0;
  for (const { topic, partitionIds } of topics) bytes += 250 + topic.length + 16 * partitionIds.length;
  return bytes;
}
