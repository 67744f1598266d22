// Remembers ranges of offsets that have no message for an old consumer: transaction markers, and batches that compaction has emptied.
//
// An old consumer advances only when it gets a message, so it asks for the start of such a range again and again. With the range
// known, its fetch waits at the end of the range. It also crosses a long range in the bucket over several requests.
//
// The ranges belong to the leader object of one epoch. Within an epoch, a committed offset never gains a record.

import type { PartitionLeader } from '../../../../host/replication/partition-leader.ts';

interface OffsetRange {
  readonly from: number;
  /** Exclusive. */
  readonly to: number;
}

/** Per partition. A forgotten range is only read again. */
const rangesMax = 8;

export class EmptyRanges {
  /** The oldest range is first. No two ranges touch. */
  readonly #ranges = new WeakMap<PartitionLeader, OffsetRange[]>();

  /** The first offset from `offset` on that may have a message. */
  skip(leader: PartitionLeader, offset: number): number {
    // An offset below the start of the log must get its error.
    if (offset < leader.stored.log.logStartOffset) return offset;
    return this.#ranges.get(leader)?.find(({ from, to }) => from <= offset && offset < to)?.to ?? offset;
  }

  add(leader: PartitionLeader, added: OffsetRange): void {
    let { from, to } = added;
    const kept: OffsetRange[] = [];
    for (const range of this.#ranges.get(leader) ?? []) {
      if (range.to < added.from || added.to < range.from) kept.push(range);
      else {
        from = Math.min(from, range.from);
        to = Math.max(to, range.to);
      }
    }
    this.#ranges.set(leader, [...kept, { from, to }].slice(-rangesMax));
  }
}
