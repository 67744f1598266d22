// The records of a partition that an order barrier withholds from consumers.
//
// A producer with old metadata still writes to the old partitions, so no single offset divides old records
// from new ones. Each replica therefore samples its high watermark at intervals, and then the end offsets of
// its predecessors. The records below that high watermark are released when all groups have reached these
// ends.
//
// See `docs/internals/protection.md#order-barriers`.

import { assert } from '../../../../common/base/assert.ts';

/** The records of a predecessor that some group has not read. */
export interface UnreadRange {
  readonly firstOffset: number;
  readonly endOffset: number;
}

interface OffsetSample {
  readonly offset: number;
  readonly ends: readonly number[];
}

/** Above this number of samples, a new sample replaces the newest one. */
const samplesMax = 64;

/** A new leader may have a shorter log than the one that gave the end. */
export const isReadUpTo = ({ firstOffset, endOffset }: UnreadRange, end: number): boolean =>
  firstOffset >= Math.min(end, endOffset);

export class HeldRecords {
  #from: number;
  #samples: OffsetSample[] = [];

  constructor(from: number) {
    this.#from = from;
  }

  /** The first offset that is withheld. */
  get from(): number {
    return this.#from;
  }

  /** `unread` has a range for each predecessor. They must have been asked after `highWatermark` was read. */
  advance(highWatermark: number, unread: readonly UnreadRange[]): void {
    if (highWatermark > (this.#samples.at(-1)?.offset ?? this.#from)) {
      if (this.#samples.length === samplesMax) this.#samples.pop();
      this.#samples.push({ offset: highWatermark, ends: unread.map(({ endOffset }) => endOffset) });
    }
    assert(
      unread.length > 0 && this.#samples.every(({ ends }) => ends.length === unread.length),
      'a sample is compared with each predecessor',
    );
    const passed = this.#samples.findLastIndex(({ ends }) =>
      ends.every((end, index) => isReadUpTo(unread[index]!, end)),
    );
    const from = this.#samples[passed]?.offset ?? this.#from;
    assert(from >= this.#from, 'a released record stays released');
    this.#from = from;
    this.#samples = this.#samples.slice(passed + 1);
  }
}
