// The records that one fetch acquires from one share partition.
//
// A record that has used half of its deliveries may be the one that crashes its workers. It comes only with records of the same delivery
// count, and with half as many as the last time. Its last attempt is alone. So few records fail with it.

import type { Delivery, OffsetRange } from './offset-ranges.ts';

export interface AcquiredRange {
  readonly firstOffset: number;
  lastOffset: number;
  readonly deliveryCount: number;
}

export interface ClaimTerms {
  readonly owner: string;
  /** The members that share the locks of the partition, including this one. */
  readonly members: number;
  readonly recordsMax: number;
  /** False: the last batch is acquired whole, also beyond `recordsMax`. */
  readonly isExact: boolean;
}

export class Claim {
  readonly terms: ClaimTerms;
  /** Sorted by offset. */
  readonly acquired: AcquiredRange[] = [];
  readonly delivery: { -readonly [Field in keyof Delivery]: Delivery[Field] };
  /** It takes no more records. */
  isFull = false;
  /** The delivery count of its records if they are suspects, or else 0. */
  #suspectCount = 0;
  #sizeMax = Infinity;

  constructor(terms: ClaimTerms) {
    this.terms = terms;
    this.delivery = { owner: terms.owner, size: 0 };
  }

  get size(): number {
    return this.delivery.size;
  }

  /** Adds up to `room` offsets from the start of the range. Returns their number. */
  take(
    { first, end, deliveryCount, delivery }: OffsetRange,
    room: number,
    deliveryCountLimit: number,
  ): number {
    const suspectCount = 2 * deliveryCount >= deliveryCountLimit ? deliveryCount : 0;
    if (this.size === 0 && suspectCount > 0) {
      const half = Math.ceil((delivery?.size ?? end - first) / 2);
      this.#suspectCount = suspectCount;
      this.#sizeMax = deliveryCount + 1 >= deliveryCountLimit ? 1 : half;
    }
    const fits = suspectCount === this.#suspectCount ? Math.min(room, this.#sizeMax - this.size) : 0;
    const count = Math.max(0, Math.min(end - first, fits));
    if (count < end - first || this.size + count === this.#sizeMax) this.isFull = true;
    if (count === 0) return 0;
    this.delivery.size += count;
    const last = this.acquired.at(-1);
    if (last?.lastOffset === first - 1 && last.deliveryCount === deliveryCount + 1) last.lastOffset += count;
    else
      this.acquired.push({
        firstOffset: first,
        lastOffset: first + count - 1,
        deliveryCount: deliveryCount + 1,
      });
    return count;
  }
}
