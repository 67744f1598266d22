// Remembers ranges of committed offsets that have nothing for a consumer, such as empty batches.
//
// Some consumers advance only when they get a record, so they ask for the start of such a range again and
// again. With the range known, they cross a long one over several requests.
//
// The ranges belong to a partition in one leader epoch. Until a truncation, their offsets never gain a record.

import type { StoredPartition } from '../../../log/stored-partition.ts';

export interface PartitionInEpoch {
  readonly stored: StoredPartition;
}

interface OffsetRange {
  readonly from: number;
  /** Exclusive. */
  readonly to: number;
}

/** Per partition. A forgotten range is only read again. */
const rangesMax = 8;

export class EmptyRanges {
  /** The oldest range is first. No two ranges touch. */
  readonly #known = new WeakMap<PartitionInEpoch, { truncations: number; ranges: OffsetRange[] }>();

  /** The first offset from `offset` on that may have something. */
  skip(partition: PartitionInEpoch, offset: number): number {
    // An offset below the start of the log must get its error.
    if (offset < partition.stored.log.logStartOffset) return offset;
    return this.#rangesOf(partition).find(({ from, to }) => from <= offset && offset < to)?.to ?? offset;
  }

  add(partition: PartitionInEpoch, added: OffsetRange): void {
    let { from, to } = added;
    const kept: OffsetRange[] = [];
    for (const range of this.#rangesOf(partition)) {
      if (range.to < added.from || added.to < range.from) kept.push(range);
      else {
        from = Math.min(from, range.from);
        to = Math.max(to, range.to);
      }
    }
    const { truncations } = partition.stored.log;
    this.#known.set(partition, { truncations, ranges: [...kept, { from, to }].slice(-rangesMax) });
  }

  #rangesOf(partition: PartitionInEpoch): readonly OffsetRange[] {
    const known = this.#known.get(partition);
    return known?.truncations === partition.stored.log.truncations ? known.ranges : [];
  }
}
