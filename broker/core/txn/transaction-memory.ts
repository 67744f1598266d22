// The memory of transactional ids.

import { isOpen, type Transaction } from './transaction.ts';

export const transactionalIdBytes = (transactionalId: string): number => 290 + transactionalId.length;

/** The partitions, with the deadline or the pending markers. */
export function openTransactionBytes(transaction: Transaction | null | undefined): number {
  if (transaction === null || transaction === undefined || !isOpen(transaction)) return 0;
  let bytes = 400;
  for (const { topic, partitionIds } of transaction.partitions)
    bytes += 250 + topic.length + 16 * partitionIds.length;
  return bytes;
}
