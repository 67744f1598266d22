// The write-ahead log that a crash of release 0.5.0 or an earlier one has left. Only the first start after that crash reads it.
//
// Those releases let a log take batches between a truncation and its checkpoint. So the write-ahead log can have both the removed batches
// and their successors. They also served before they had synced a recovery. So a segment can have a removed batch without any entry.

import type { WorkBudget } from '../../../common/port/turn-budget.ts';
import { batchBaseOffset, batchBytes } from '../../../common/protocol/record-batch.ts';
import type { LogConfig } from '../log-config.ts';
import { batchIdentity } from '../segment/offset-proof.ts';
import type { WalEntry } from '../wal/wal-format.ts';
import type { WalHistory } from '../wal/wal-history.ts';
import { keyOf, truncationOf } from './logged-changes.ts';

/** The entries of one partition. A late opening compares its segments with them too. */
export class OlderEntries {
  /** Of the batches that no truncation has removed. There may be millions, so they get no object each. */
  readonly #offsets: number[] = [];
  readonly #identities: number[] = [];
  /** For each truncation that the replay has not passed yet, the lowest offset of it and all later ones. */
  readonly #limits: number[] = [];

  add(entry: WalEntry): void {
    const end = entry.kind === 'append' ? entry.baseOffset : truncationOf(entry);
    if (end === Infinity) return;
    this.#offsets.length = this.#identities.length = this.#countBelow(end);
    if (entry.kind !== 'append') {
      this.#limits.fill(end, this.#limits.findLastIndex((limit) => limit <= end) + 1).push(end);
      return;
    }
    for (let at = 0; at < entry.bytes.length; at += batchBytes(entry.bytes, at)) {
      this.#offsets.push(batchBaseOffset(entry.bytes, at));
      this.#identities.push(batchIdentity(entry.bytes, at));
    }
  }

  #countBelow(offset: number): number {
    let low = 0;
    let high = this.#offsets.length;
    while (low < high) {
      const middle = (low + high) >>> 1;
      if (this.#offsets[middle]! < offset) low = middle + 1;
      else high = middle;
    }
    return low;
  }

  /** True if the write-ahead log continues at `offset` with another batch than the one at `start` of `bytes`. */
  replaces(offset: number, bytes: Uint8Array, start: number): boolean {
    const at = this.#countBelow(offset);
    const isSame =
      this.#identities[at] === batchIdentity(bytes, start) && batchBaseOffset(bytes, start) === offset;
    return this.#offsets[at] === offset && !isSame;
  }

  /** The replay calls it for each entry. Returns the offset from which a later truncation has removed its batches. */
  limitOf(entry: WalEntry): number {
    if (truncationOf(entry) < Infinity) this.#limits.shift();
    return this.#limits[0] ?? Infinity;
  }
}

/** Empty for a write-ahead log of this release. The keys are those of `walKey`. Rejects with WalDamagedError and DiskError. */
export async function readOlderWal(
  history: WalHistory,
  budget: WorkBudget,
): Promise<Map<string, OlderEntries>> {
  const found = new Map<string, OlderEntries>();
  if (history.scan.lastHeader?.isOfOlderRelease !== true) return found;
  for await (const entry of history.entries()) {
    if (budget.isSpent()) await budget.nextSlice();
    const entries = found.get(keyOf(entry)) ?? new OlderEntries();
    found.set(keyOf(entry), entries);
    entries.add(entry);
  }
  return found;
}

/**
 * True if nothing tells whether the batches after a truncation are the removed ones or their successors. With `flush.mode=replicated`, only
 * the segments have the successors, and release 0.4.0 has acknowledged them.
 */
export const mayHaveSuccessors = (older: OlderEntries | undefined, { flushMode }: LogConfig): boolean =>
  older !== undefined && flushMode === 'replicated';
