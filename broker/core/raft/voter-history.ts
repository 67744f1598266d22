// The voter sets of the log, with the offset of the record that holds each. A set applies as soon as its record is in the log,
// before it is committed. If the record is truncated, the set before it applies again.

import { type Offset, offsetAdd } from '../../../common/base/brand.ts';
import { type ReplicaKey, VoterSet } from './voter-set.ts';

interface Entry {
  readonly at: Offset;
  readonly voters: VoterSet;
}

const nobody = new VoterSet([]);

export class VoterHistory {
  #entries: Entry[] = [];
  /** Offsets below it are committed. */
  #committed: Offset | undefined;

  /** The set that applies now. */
  get latest(): VoterSet {
    return this.#entries.at(-1)?.voters ?? nobody;
  }

  /** Offset of the record with the latest set. */
  get latestOffset(): Offset | undefined {
    return this.#entries.at(-1)?.at;
  }

  /** The set that applies after the records below `end`. */
  before(end: Offset): VoterSet {
    return this.#entries.findLast(({ at }) => at < end)?.voters ?? nobody;
  }

  /**
   * True if the replica is in a set that may still apply. A leader may fail while its own removal is not committed. It may then be the
   * only one with a complete log, so it must be able to lead again.
   */
  mayContain(replica: ReplicaKey): boolean {
    return this.#since(this.#committed).some(({ voters }) => voters.has(replica));
  }

  add(at: Offset, voters: VoterSet): void {
    this.#entries.push({ at, voters });
  }

  /** Removes sets whose records are at `end` or later. */
  truncateFromEnd(end: Offset): void {
    this.#entries = this.#entries.filter(({ at }) => at < end);
  }

  /** Sets that were replaced before `end` can never apply again. A snapshot may still need them. */
  committed(end: Offset): void {
    this.#committed = end;
  }

  /** Removes sets that were replaced before `start`, the start of the log. */
  forgetBefore(start: Offset): void {
    this.#entries = this.#since(start);
  }

  /** A snapshot of the records below `end` has replaced the log. */
  replaced(end: Offset, voters: VoterSet): void {
    this.#entries = [{ at: offsetAdd(end, -1), voters }];
  }

  #since(offset: Offset | undefined): Entry[] {
    if (offset === undefined) return this.#entries;
    return this.#entries.slice(
      Math.max(
        0,
        this.#entries.findLastIndex(({ at }) => at < offset),
      ),
    );
  }
}
