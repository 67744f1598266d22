// The memory of transactional ids, and the pattern of the names that an application leaks.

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

/** `sink-3-1207` and `sink-4-88` have the same pattern, and so do all UUIDs. */
export const patternOf = (transactionalId: string): string =>
  transactionalId.replace(/[a-z0-9]+/gi, (word) => (/\d|^[a-f]{4,}$/i.test(word) ? '*' : word));

const samplesMax = 200;

/** The patterns that a quarter of the ids have, or more. Unlike their clients, the names are known after a failover. */
export function commonPatterns(transactionalIds: readonly string[]): Set<string> {
  const counts = new Map<string, number>();
  const stride = Math.ceil(transactionalIds.length / samplesMax);
  for (let index = 0; index < transactionalIds.length; index += stride) {
    const pattern = patternOf(transactionalIds[index]!);
    counts.set(pattern, (counts.get(pattern) ?? 0) + stride);
  }
  const countMin = Math.max(16, transactionalIds.length / 4);
  return new Set(counts.keys().filter((pattern) => counts.get(pattern)! >= countMin));
}
