// The truncations and deletions of one partition in the write-ahead log. They are read before the log of the partition is opened:
// records that a truncation has removed must not reappear, neither from its segments nor from older write-ahead entries.

import { walKey } from '../wal/wal-history.ts';
import type { WalEntry } from '../wal/wal-format.ts';

interface Truncation {
  /** Number of the group with the entry. */
  readonly group: number;
  /** The log was truncated here; 0 for a deletion. */
  readonly offset: number;
}

export class LoggedTruncations {
  /** The highest log start offset in the file. */
  startOffset = 0;
  /** The segments were durable below this offset, and no later truncation has removed these records. */
  syncedOffset = 0;
  readonly #truncations: Truncation[] = [];
  /** For each truncation, the lowest offset of it and all later ones. */
  #limits: number[] | undefined;
  #passed = 0;
  /** A checkpoint has covered the truncations up to this group, even if its file is lost. */
  #coveredGroup = -1;

  add(truncation: Truncation): void {
    this.#truncations.push(truncation);
    this.startOffset = Math.min(this.startOffset, truncation.offset);
    this.syncedOffset = Math.min(this.syncedOffset, truncation.offset);
  }

  addSynced(offset: number): void {
    this.syncedOffset = offset;
    // Batches that follow a truncation bypass the write-ahead log only after a checkpoint (checkpoint-cover.ts).
    const covered = this.#truncations.findLast((truncation) => truncation.offset < offset);
    this.#coveredGroup = Math.max(this.#coveredGroup, covered?.group ?? -1);
  }

  /** The lowest offset at which the log was truncated after its last checkpoint; Infinity if it was not. */
  lowestAfter(checkpointGroup = -1): number {
    const group = Math.max(checkpointGroup, this.#coveredGroup);
    return this.#truncations.reduce(
      (lowest, truncation) => (truncation.group > group ? Math.min(lowest, truncation.offset) : lowest),
      Infinity,
    );
  }

  /** Called when the replay reaches the next truncation. */
  pass(): void {
    this.#passed++;
  }

  /** Entries of the replay at or above this offset are invalid, because a later truncation has removed their records. */
  get limit(): number {
    this.#limits ??= this.#lowestFromEach();
    return this.#limits[this.#passed] ?? Infinity;
  }

  #lowestFromEach(): number[] {
    let lowest = Infinity;
    return this.#truncations
      .toReversed()
      .map(({ offset }) => (lowest = Math.min(lowest, offset)))
      .toReversed();
  }
}

/** Reads the truncations of all partitions. The keys are those of `walKey`. Rejects with WalDamagedError and DiskError. */
export async function truncationsIn(
  entries: AsyncIterable<WalEntry> | Iterable<WalEntry>,
): Promise<Map<string, LoggedTruncations>> {
  const found = new Map<string, LoggedTruncations>();
  for await (const entry of entries) {
    if (entry.kind === 'append') continue;
    const key = walKey(entry.topicId, entry.partition);
    const truncations = found.get(key) ?? new LoggedTruncations();
    found.set(key, truncations);
    if (entry.kind === 'start-offset')
      truncations.startOffset = Math.max(truncations.startOffset, entry.offset);
    else if (entry.kind === 'synced') truncations.addSynced(entry.offset);
    else truncations.add({ group: entry.group, offset: entry.kind === 'truncate' ? entry.offset : 0 });
  }
  return found;
}
