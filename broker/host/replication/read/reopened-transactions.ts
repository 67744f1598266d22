// A loss can remove the abort marker of a transaction, and a later marker can then commit its records. A group with read_committed has passed
// them unread. So groups go back to the first transaction that is open at the cut, which the leader of the partition finds here.

import type { Offset } from '../../../../common/base/brand.ts';
import { DiskError } from '../../../../common/port/disk.ts';
import { openTransactionsAt } from '../../../log/read/open-transactions.ts';
import type { PartitionLeader } from '../partition-leader.ts';
import type { ReplicaManager } from '../replica-manager.ts';

/** The last search of each leader. It may read the whole log, so all groups share it, and the next one waits for it. */
const searches = new WeakMap<PartitionLeader, { readonly cut: number; readonly found: Promise<number> }>();

async function search(leader: PartitionLeader, cut: number, knownSinceMs: number): Promise<number> {
  // Producers may expire during the search.
  const isPlain = lacksTransactions(leader, cut, knownSinceMs);
  try {
    const { firstOffsets, isComplete } = await openTransactionsAt(leader.stored.log, cut);
    if (isComplete || isPlain)
      return firstOffsets.values().reduce((lowest, offset) => Math.min(lowest, offset), cut);
  } catch (error) {
    if (!(error instanceof DiskError)) throw error;
  }
  // Repeating all records is better than skipping some.
  return 0;
}

/**
 * True if the state of the producers shows no transaction since the loss. This relies on the controller's clock, so it counts only for the
 * records in the bucket, which a search cannot read.
 */
function lacksTransactions(
  { stored: { log }, losses }: PartitionLeader,
  cut: number,
  sinceMs: number,
): boolean {
  const epochBefore = log.epochs.epochFor((cut - 1) as Offset) ?? -1;
  const later = losses.filter(({ leaderEpoch }) => leaderEpoch > epochBefore);
  // A second election may have continued after the objects, without that state.
  const isStateWhole = later.length <= 1 || cut >= log.localStartOffset;
  return (
    isStateWhole &&
    later.every(({ atMs }) => atMs > sinceMs) &&
    Iterator.from(log.producers.entries()).every(
      ({ coordinatorEpoch, currentTxnFirstOffset }) => coordinatorEpoch < 0 && currentTxnFirstOffset < 0,
    )
  );
}

function firstOpenAt(leader: PartitionLeader, cut: number, knownSinceMs: number): number | Promise<number> {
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
  const last = searches.get(leader);
  if (last?.cut === cut) return last.found;
  const found = Promise.resolve(last?.found).then(() => search(leader, cut, knownSinceMs));
  searches.set(leader, { cut, found });
  return found;
}

/** Resolves to the first offset of the transactions that are open at `cut`, or else to `cut`. If the log has deleted it, resolves to the log start. */
export async function reopenedFrom(
  replicas: Pick<ReplicaManager, 'producersKnownSinceMs'>,
  leader: PartitionLeader,
  cut: number,
): Promise<number> {
  const { log } = leader.stored;
  // Until the log has an epoch from after its last loss, a cut may still lower its start.
  const hasContinued = (log.epochs.latest()?.epoch ?? -1) >= (leader.losses.at(-1)?.leaderEpoch ?? Infinity);
  if (cut <= log.logStartOffset) return hasContinued ? log.logStartOffset : cut;
  const first = await firstOpenAt(leader, cut, replicas.producersKnownSinceMs);
  return Math.min(cut, Math.max(first, log.logStartOffset));
}
