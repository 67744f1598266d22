// The records of a partition that an order barrier withholds from consumers.
//
// A producer that does not know the new number of partitions still writes to the old ones, so no single offset divides old records from new
// ones. Each replica therefore takes marks at intervals. A mark has the high watermark of this partition, and the end offsets that its
// predecessors had afterwards. The predecessors are the partitions from which it gets keys. A record below the mark can only follow records
// below these ends. It is released when all groups have read them.
//
// For example, a topic grows from 2 to 4 partitions, so 0 is the predecessor of 2. Partition 2 has the high watermark 10, and then
// partition 0 ends at 500. The offsets below 10 are released when all groups have reached 500 in partition 0.

import { assert } from '../../../../common/base/assert.ts';

/** The records of a predecessor that some group has not read. */
export interface UnreadRange {
  readonly firstOffset: number;
  readonly endOffset: number;
}

interface Mark {
  readonly offset: number;
  readonly ends: readonly number[];
}

/** Above this number of marks, a new mark replaces the newest one. */
const marksMax = 64;

/** A new leader may have a shorter log than the one that gave the end. */
export const isReadUpTo = ({ firstOffset, endOffset }: UnreadRange, end: number): boolean =>
  firstOffset >= Math.min(end, endOffset);

export class HeldRecords {
  #from: number;
  #marks: Mark[] = [];

  constructor(from: number) {
    this.#from = from;
  }

  /** The first offset that is withheld. */
  get from(): number {
    return this.#from;
  }

  /** `unread` has a range for each predecessor. They must have been asked after `highWatermark` was read. */
  advance(highWatermark: number, unread: readonly UnreadRange[]): void {
    if (highWatermark > (this.#marks.at(-1)?.offset ?? this.#from)) {
      if (this.#marks.length === marksMax) this.#marks.pop();
      this.#marks.push({ offset: highWatermark, ends: unread.map(({ endOffset }) => endOffset) });
    }
    assert(
      unread.length > 0 && this.#marks.every(({ ends }) => ends.length === unread.length),
      'a mark is compared with each predecessor',
    );
    const passed = this.#marks.findLastIndex(({ ends }) =>
      ends.every((end, index) => isReadUpTo(unread[index]!, end)),
    );
    const from = this.#marks[passed]?.offset ?? this.#from;
    assert(from >= this.#from, 'a released record stays released');
    this.#from = from;
    this.#marks = this.#marks.slice(passed + 1);
  }
}
