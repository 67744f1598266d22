// A loss can remove the abort marker of a transaction, and a later marker can then commit its records. A group with read_committed has passed
// them unread. So groups go back to the first transaction that is open at the cut, which the leader of the partition finds here.

import { DiskError } from '../../../../common/port/disk.ts';
import { reopensTransactions } from '../../../core/metadata/topic-mirror.ts';
import { openTransactionsAt } from '../../../log/read/open-transactions.ts';
import type { PartitionLeader } from '../partition-leader.ts';

/** The last search of each leader. It may read the whole log, so all groups share it, and the next one waits for it. */
const searches = new WeakMap<PartitionLeader, { readonly cut: number; readonly found: Promise<number> }>();

async function search({ stored: { log } }: PartitionLeader, cut: number): Promise<number> {
  try {
    const { firstOffsets, isComplete } = await openTransactionsAt(log, cut);
    if (isComplete) return firstOffsets.values().reduce((lowest, offset) => Math.min(lowest, offset), cut);
  } catch (error) {
    if (!(error instanceof DiskError)) throw error;
  }
  // Repeating all records is better than skipping some.
  return 0;
}

function firstOpenAt(leader: PartitionLeader, cut: number): number | Promise<number> {
  const { epochs, logEndOffset, producers } = leader.stored.log;
  const epochStart = epochs.starts.find(({ epoch }) => epoch === leader.leaderEpoch)?.startOffset;
  if (cut === (epochStart ?? logEndOffset)) return leader.firstInheritedTransaction;
  const { losses, mirror, partition } = leader;
  const isRestore = losses.some(
    (loss) => loss.offset === cut && !reopensTransactions(loss, mirror, partition),
  );
  const hasTransactions = Iterator.from(producers.entries()).some(
    ({ coordinatorEpoch, currentTxnFirstOffset }) => coordinatorEpoch >= 0 || currentTxnFirstOffset >= 0,
  );
  if (losses.length === 0 || isRestore || !hasTransactions || cut > logEndOffset) return cut;
  const last = searches.get(leader);
  if (last?.cut === cut) return last.found;
  const found = Promise.resolve(last?.found).then(() => search(leader, cut));
  searches.set(leader, { cut, found });
  return found;
}

/** Resolves to the first offset of the transactions that are open at `cut`, or else to `cut`. */
export async function reopenedFrom(leader: PartitionLeader, cut: number): Promise<number> {
  const { log } = leader.stored;
  if (cut <= log.logStartOffset) return cut;
  const first = await firstOpenAt(leader, cut);
  return Math.min(cut, Math.max(first, log.logStartOffset));
}
