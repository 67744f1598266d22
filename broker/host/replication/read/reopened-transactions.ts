// A loss can remove the abort marker of a transaction, and a later marker can then commit its records. A group with read_committed has passed
// them unread. So groups go back to the first transaction that is open at the cut, which the leader of the partition finds here.

import type { Offset } from '../../../../common/base/brand.ts';
import { DiskError } from '../../../../common/port/disk.ts';
import { lossesMax } from '../../../../common/protocol/history/possible-losses.ts';
import { openTransactionsAt } from '../../../log/read/open-transactions.ts';
import { lacksMarkersFrom } from '../../../log/read/later-markers.ts';
import type { PartitionLeader } from '../partition-leader.ts';

/** The searches of each leader, by cut. One may read the whole log, so all groups share it, and the next one waits for it. */
const searches = new WeakMap<PartitionLeader, Map<number, Promise<number>>>();

/**
 * True if no transaction was open at the cut. Such a transaction is either still in the state of the producers, or has a marker after the cut.
 * The state alone proves nothing, because producers expire.
 */
async function lacksTransactions(
  { stored: { log }, losses }: PartitionLeader,
  cut: number,
): Promise<boolean> {
  const epochBefore = log.epochs.epochFor((cut - 1) as Offset) ?? -1;
  const later = losses.filter(({ leaderEpoch }) => leaderEpoch > epochBefore);
  // A second election may have continued after the objects, without that state.
  const isStateWhole = later.length <= 1 || cut >= log.localStartOffset;
  const isStatePlain = Iterator.from(log.producers.entries()).every(
    ({ coordinatorEpoch, currentTxnFirstOffset }) => coordinatorEpoch < 0 && currentTxnFirstOffset < 0,
  );
  return isStateWhole && isStatePlain && (await lacksMarkersFrom(log, cut));
}

async function search(leader: PartitionLeader, cut: number): Promise<number> {
  const { log } = leader.stored;
  try {
    // Soon after a loss, few records follow the cut.
    const isTailShorter = log.logEndOffset - cut < cut - log.logStartOffset;
    if ((isTailShorter || log.hasRemoteRecords) && (await lacksTransactions(leader, cut))) return cut;
    const { firstOffsets, isComplete } = await openTransactionsAt(log, cut);
    if (isComplete) return firstOffsets.values().reduce((lowest, offset) => Math.min(lowest, offset), cut);
  } catch (error) {
    if (!(error instanceof DiskError)) throw error;
  }
  // Repeating all records is better than skipping some.
  return 0;
}

function sharedSearch(leader: PartitionLeader, cut: number): Promise<number> {
  const byCut = searches.get(leader) ?? new Map<number, Promise<number>>();
  const found = byCut.get(cut) ?? Promise.all(byCut.values()).then(() => search(leader, cut));
  searches.set(leader, byCut.set(cut, found));
  if (byCut.size > lossesMax) byCut.delete(byCut.keys().next().value!);
  return found;
}

function firstOpenAt(leader: PartitionLeader, cut: number): number | Promise<number> {
  const { epochs, logEndOffset } = leader.stored.log;
  const { losses, rules } = leader;
  const atCut = losses.filter(({ offset }) => offset === cut);
  const noted = atCut.flatMap(({ returnOffset }) => returnOffset ?? []);
  if (noted.length === atCut.length && noted.length > 0) return Math.min(...noted);
  const epochStart = epochs.starts.find(({ epoch }) => epoch === leader.leaderEpoch)?.startOffset;
  if (cut === (epochStart ?? logEndOffset)) return leader.firstInheritedTransaction;
  if (losses.length === 0 || atCut.some((loss) => !rules.reopensTransactions(leader, loss))) return cut;
  // The cut has emptied the log. Repeating all records is better than skipping some.
  if (cut > logEndOffset) return 0;
  return sharedSearch(leader, cut);
}

/** Resolves to the first offset of the transactions that are open at `cut`, or else to `cut`. If the log has deleted it, resolves to the log start. */
export async function reopenedFrom(leader: PartitionLeader, cut: number): Promise<number> {
  const { log } = leader.stored;
  // Until the log has an epoch from after its last loss, a cut may still lower its start.
  const hasContinued = (log.epochs.latest()?.epoch ?? -1) >= (leader.losses.at(-1)?.leaderEpoch ?? Infinity);
  if (cut <= log.logStartOffset) return hasContinued ? log.logStartOffset : cut;
  const first = await firstOpenAt(leader, cut);
  return Math.min(cut, Math.max(first, log.logStartOffset));
}
