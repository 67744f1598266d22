// A cut can remove the commit marker of a transaction, but not its first records. These stay in the log, where a later marker may abort
// them, and compaction then removes them. So the entry of the cut keeps them too.

import type { KeptRange } from '../../core/removal/reasons.ts';
import type { PartitionLog } from '../partition-log.ts';
import { ignoreDamage } from '../corrupt-log.ts';
import { abortedBetween } from '../read/aborted-lookup.ts';
import { openTransactionsAt } from '../read/open-transactions.ts';
import type { KeptCut } from './entry-files.ts';

export interface RangeWithCut extends KeptRange {
  readonly cut?: KeptCut;
}

/** If `range` is a cut that splits transactions, the result begins with their first record. Rejects with DiskError. */
export async function withSplitTransactions(log: PartitionLog, range: KeptRange): Promise<RangeWithCut> {
  const { reason, from: offset } = range;
  if ((reason !== 'unclean-election' && reason !== 'mirror-cut') || offset <= log.localStartOffset)
    return range;
  // A transaction that began in the bucket keeps its outcome there.
  const open = new Map((await openTransactionsAt(log, offset)).firstOffsets);
  // Without the list, the entry only keeps more records.
  const aborted = await Promise.resolve(abortedBetween(log, offset, offset)).catch(ignoreDamage);
  for (const { producerId } of aborted ?? []) open.delete(Number(producerId));
  if (open.size === 0) return range;
  const split = Array.from(open, ([producerId, firstOffset]) => ({ producerId, firstOffset }));
  const from = split.reduce((lowest, { firstOffset }) => Math.min(lowest, firstOffset), offset);
  return { ...range, from: Math.max(from, log.localStartOffset), cut: { offset, split } };
}
