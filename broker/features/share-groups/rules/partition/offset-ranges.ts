// The unfinished offsets of a share partition, as sorted ranges that do not overlap. Adjacent ranges with equal fields are
// joined, so the records of one fetch usually need one entry. The cost of a change is a binary search, plus the ranges that it
// touches.
//
// In the state `archiving`, a record gets no more deliveries, and waits for its dead letter.

import { assert } from '../../../../../common/base/assert.ts';

/** The offsets from `first` up to `end`, without `end`. */
export interface OffsetSpan {
  readonly first: number;
  readonly end: number;
}

/** The records that one member has acquired together. */
export interface Delivery {
  readonly owner: string;
  /** Number of records in the delivery. A retry of records that often failed takes half as many (`claim.ts`). */
  readonly size: number;
}

export interface OffsetRange extends OffsetSpan {
  /** `delayed` records wait for their back-off. Kafka's format has no such state, so they are stored as `available`. */
  readonly state: 'available' | 'delayed' | 'acquired' | 'archiving';
  readonly deliveryCount: number;
  /** The last delivery. It names the owner of acquired records. */
  readonly delivery: Delivery | undefined;
  /** The time at which the lock or the back-off ends. Infinity in other states. */
  readonly deadline: number;
  /** True while an earlier record with the same key is unfinished. Only a group with order per key sets it. */
  readonly isBlocked: boolean;
}

/** The state of a range, with `available` split by `isBlocked`. A fetch can acquire only `ready` records. */
type RangeKind = 'ready' | 'blocked' | Exclude<OffsetRange['state'], 'available'>;

const kindOf = ({ state, isBlocked }: OffsetRange): RangeKind =>
  state !== 'available' ? state : isBlocked ? 'blocked' : 'ready';

export const isReady = (range: OffsetRange): boolean => kindOf(range) === 'ready';

export const undelivered = (first: number, end: number): OffsetRange => ({
  first,
  end,
  state: 'available',
  deliveryCount: 0,
  delivery: undefined,
  deadline: Infinity,
  isBlocked: false,
});

const continues = (left: OffsetRange, right: OffsetRange): boolean =>
  left.end === right.first &&
  left.state === right.state &&
  left.deliveryCount === right.deliveryCount &&
  left.delivery === right.delivery &&
  left.deadline === right.deadline &&
  left.isBlocked === right.isBlocked;

function pushJoined(ranges: OffsetRange[], range: OffsetRange): void {
  const last = ranges.at(-1);
  assert(range.first < range.end && range.first >= (last?.end ?? 0), 'ranges are empty or overlap');
  if (last !== undefined && continues(last, range)) ranges[ranges.length - 1] = { ...last, end: range.end };
  else ranges.push(range);
}

const clipped = (range: OffsetRange, first: number, end: number): OffsetRange =>
  first <= range.first && range.end <= end
    ? range
    : { ...range, first: Math.max(first, range.first), end: Math.min(end, range.end) };

export class OffsetRanges {
  readonly #ranges: OffsetRange[] = [];
  readonly #counts: Record<RangeKind, number> = {
    ready: 0,
    blocked: 0,
    delayed: 0,
    acquired: 0,
    archiving: 0,
  };
  /** Number of acquired offsets, by owner. */
  readonly #locks = new Map<string, number>();
  #size = 0;
  /** No offset below this one is ready. `firstReady` starts here, so that it does not scan the locked ranges each time. */
  #readyFrom = Infinity;

  get all(): readonly OffsetRange[] {
    return this.#ranges;
  }

  /** Number of offsets of each kind. */
  get counts(): Readonly<Record<RangeKind, number>> {
    return this.#counts;
  }

  /** Number of offsets in all ranges. */
  get size(): number {
    return this.#size;
  }

  /** The number of owners that hold locks. */
  get ownerCount(): number {
    return this.#locks.size;
  }

  locksOf(owner: string): number {
    return this.#locks.get(owner) ?? 0;
  }

  /** Returns the index of the first range that ends after `offset`. */
  indexAt(offset: number): number {
    let low = 0;
    let high = this.#ranges.length;
    while (low < high) {
      const middle = (low + high) >>> 1;
      if (this.#ranges[middle]!.end <= offset) low = middle + 1;
      else high = middle;
    }
    return low;
  }

  /** Returns the parts of the ranges within the span. */
  between(first: number, end: number): OffsetRange[] {
    const found: OffsetRange[] = [];
    if (first >= end) return found;
    for (let index = this.indexAt(first); (this.#ranges[index]?.first ?? end) < end; index++)
      found.push(clipped(this.#ranges[index]!, first, end));
    return found;
  }

  /** Returns the first ready offsets from `from` on. */
  firstReady(from: number): OffsetRange | undefined {
    if (this.#counts.ready === 0) return undefined;
    for (let index = this.indexAt(Math.max(from, this.#readyFrom)); index < this.#ranges.length; index++) {
      const range = this.#ranges[index]!;
      if (!isReady(range)) continue;
      if (from <= this.#readyFrom) this.#readyFrom = range.first;
      return clipped(range, from, Infinity);
    }
    return undefined;
  }

  /** Adds a range behind all others. */
  append(range: OffsetRange): void {
    pushJoined(this.#ranges, range);
    this.#count(range, 1);
  }

  /** Replaces each part within the span by the result of `change`, which has the same offsets. Undefined removes the part. */
  update(first: number, end: number, change: (part: OffsetRange) => OffsetRange | undefined): void {
    if (first >= end) return;
    const ranges = this.#ranges;
    // The loop includes a neighbour on each side, because a changed part may join it.
    const low = Math.max(0, this.indexAt(first) - 1);
    const high = Math.min(ranges.length, this.indexAt(end) + 1);
    const next: OffsetRange[] = [];
    for (let index = low; index < high; index++) {
      const range = ranges[index]!;
      if (range.first < first) pushJoined(next, clipped(range, 0, first));
      if (range.first < end && range.end > first) {
        const part = clipped(range, first, end);
        const changed = change(part);
        this.#count(part, -1);
        if (changed !== undefined) {
          this.#count(changed, 1);
          pushJoined(next, changed);
        }
      }
      if (range.end > end) pushJoined(next, clipped(range, end, Infinity));
    }
    ranges.splice(low, high - low, ...next);
  }

  /** Adds the range to all counters (`sign` 1), or subtracts it (-1). */
  #count(range: OffsetRange, sign: 1 | -1): void {
    const size = sign * (range.end - range.first);
    const kind = kindOf(range);
    this.#size += size;
    this.#counts[kind] += size;
    if (kind === 'ready' && sign > 0) this.#readyFrom = Math.min(this.#readyFrom, range.first);
    if (kind !== 'acquired') return;
    const { owner } = range.delivery!;
    const locks = this.locksOf(owner) + size;
    if (locks === 0) this.#locks.delete(owner);
    else this.#locks.set(owner, locks);
  }
}
