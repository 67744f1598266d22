// The changes that the write-ahead log records for each partition, apart from its batches. A start reads them before it opens the logs.
//
// A log takes no batch between a truncation and its checkpoint. So a truncation is either part of that checkpoint, and all entries before
// it are outdated. Or no new batch follows it, and the start completes it. A drop counts as a truncation at offset 0.

import type { EpochPair } from '../../../common/base/leader-epochs.ts';
import type { WorkBudget } from '../../../common/port/turn-budget.ts';
import type { WalEntry } from '../wal/wal-format.ts';
import { type WalHistory, walKey } from '../wal/wal-history.ts';

export interface LoggedChanges {
  /** The entries up to this group are outdated. */
  outdatedGroup: number;
  /** The lowest offset at which the log was truncated after its last checkpoint; Infinity if it was not. */
  truncatedTo: number;
  /** The log start offset after the last entry. */
  startOffset: number;
  /** The segments were durable below this offset, and no later truncation has removed these records. */
  syncedOffset: number;
  /** The leader epochs of the last batches below that offset. Releases up to 0.5.0 log none. */
  syncedEpochs?: readonly EpochPair[] | undefined;
}

export const noChanges: Readonly<LoggedChanges> = {
  outdatedGroup: -1,
  truncatedTo: Infinity,
  startOffset: 0,
  syncedOffset: 0,
};

export const keyOf = ({ topicId, partition }: { topicId: string; partition: number }): string =>
  walKey(topicId, partition);

/** The offset from which an entry removes the records. */
export const truncationOf = (entry: WalEntry): number =>
  entry.kind === 'truncate' ? entry.offset : entry.kind === 'drop' ? 0 : Infinity;

/** `walGroupOf` gives that field of the last checkpoint. The keys are those of `walKey`. Rejects with WalDamagedError and DiskError. */
export async function changesIn(
  entries: AsyncIterable<WalEntry> | Iterable<WalEntry>,
  walGroupOf: (key: string) => number | undefined,
): Promise<Map<string, LoggedChanges>> {
  const found = new Map<string, LoggedChanges>();
  for await (const entry of entries) {
    if (entry.kind === 'append') continue;
    const changes = found.get(keyOf(entry)) ?? { ...noChanges };
    found.set(keyOf(entry), changes);
    if (entry.kind === 'start-offset') changes.startOffset = Math.max(changes.startOffset, entry.offset);
    else if (entry.kind === 'synced') {
      changes.syncedOffset = entry.offset;
      changes.syncedEpochs = entry.epochs;
    } else {
      const end = truncationOf(entry);
      changes.startOffset = Math.min(changes.startOffset, end);
      changes.syncedOffset = Math.min(changes.syncedOffset, end);
      if (entry.group <= (walGroupOf(keyOf(entry)) ?? -1)) changes.outdatedGroup = entry.group;
      else changes.truncatedTo = Math.min(changes.truncatedTo, end);
    }
  }
  return found;
}

/** The newest batches of a partition in the write-ahead log have these offsets, without a gap. */
export interface LoggedRange {
  from: number;
  end: number;
  /** A checkpoint has covered the truncations up to this group, because the log took a batch after them. Not so in an older release. */
  coveredGroup?: number;
}

/** Reads the whole write-ahead log. Rejects like `changesIn`. */
export async function rangesIn(history: WalHistory, budget: WorkBudget): Promise<Map<string, LoggedRange>> {
  const found = new Map<string, LoggedRange>();
  for await (const entry of history.entries()) {
    if (budget.isSpent()) await budget.nextSlice();
    const range: LoggedRange = found.get(keyOf(entry)) ?? { from: 0, end: 0 };
    found.set(keyOf(entry), range);
    if (entry.kind === 'append' && entry.baseOffset > range.end) range.from = entry.baseOffset;
    if (entry.kind === 'append') range.coveredGroup = entry.group - 1;
    range.end = entry.kind === 'append' ? entry.nextOffset : Math.min(range.end, truncationOf(entry));
    range.from = Math.min(range.from, range.end);
  }
  return found;
}
