/**
 * The state of one partition in a scan. Kafka only reads forward, so a backward scan fetches a window of offsets before its position.
 * It uses a response only if that reaches the position, and adapts the window to the density of the log.
 */
import type { CoveredRange } from '../../api/records.ts';
import type { BatchPart, StoredBatch } from './batches.ts';

const fetchBytesMin = 64 * 1024;
const fetchBytesMax = 2 * 1024 * 1024;

const min = (left: bigint, right: bigint): bigint => (left < right ? left : right);
const max = (left: bigint, right: bigint): bigint => (left > right ? left : right);

export interface PartitionBounds {
  readonly start: bigint;
  /** The offset before which reading stops. */
  readonly end: bigint;
  /** The number of offsets at the end that wait for an open transaction. */
  readonly unstable: bigint;
}

export class PartitionScan {
  readonly partition: number;
  readonly #isBackward: boolean;
  /** The position at which the scan began. It may be undefined until the leader has answered. */
  origin: bigint | undefined;
  /** The caller has taken all records between `origin` and this offset. */
  position: bigint | undefined;
  bounds: PartitionBounds | undefined;
  /** True if the caller wants no more records of this partition. */
  isClosed = false;
  /** The reason why the partition cannot be read now. */
  failure: string | undefined;
  /** Failures since the last progress. */
  failures = 0;
  fetchBytes: number = fetchBytesMin;
  /** Fetches have covered all offsets between `origin` and this one. It runs ahead of `position`. */
  #fetched = 0n;
  #window: number;

  constructor(partition: number, origin: bigint | undefined, how: { isBackward: boolean; window: number }) {
    this.partition = partition;
    this.origin = origin;
    this.position = origin;
    this.#isBackward = how.isBackward;
    this.#window = how.window;
  }

  /** Sets the bounds, or moves the start after retention. Returns offsets that were deleted before a forward scan reached them. */
  locate(bounds: PartitionBounds, found: bigint): readonly [bigint, bigint] | undefined {
    if (this.bounds === undefined) {
      this.origin ??= found;
      this.position = this.origin;
      this.#fetched = this.origin;
    }
    this.bounds = { ...(this.bounds ?? bounds), start: bounds.start };
    this.failure = undefined;
    const before = this.#fetched;
    this.#fetched = this.#isBackward ? min(before, this.bounds.end) : max(before, bounds.start);
    if (this.position === before) this.position = this.#fetched;
    return !this.#isBackward && before < bounds.start ? [before, bounds.start] : undefined;
  }

  get isFetched(): boolean {
    const { start, end } = this.bounds!;
    return this.#isBackward ? this.#fetched <= start : this.#fetched >= end;
  }

  get fetchOffset(): bigint {
    return this.#isBackward ? max(this.bounds!.start, this.#fetched - BigInt(this.#window)) : this.#fetched;
  }

  /** Takes the batches of a fetch at `offset`. Returns their new parts in reading order, and the position after them. */
  advance(offset: bigint, batches: readonly StoredBatch[]): { parts: BatchPart[]; reach: bigint } {
    const before = this.#fetched;
    const { start, end } = this.bounds!;
    this.fetchBytes = Math.min(fetchBytesMax, this.fetchBytes * 4);
    const first = batches[0];
    const last = batches.at(-1);
    if (first === undefined || last === undefined) return { parts: [], reach: before };
    this.failures = 0;
    if (!this.#isBackward) this.#fetched = max(before, min(last.end, end));
    else {
      const bytes = batches.reduce((sum, batch) => sum + batch.bytes.length, 0);
      // The number of offsets that fill 90% of the next fetch, at the density of this response.
      const fitting = (0.9 * this.fetchBytes * Number(last.end - min(offset, first.base))) / bytes;
      if (last.end >= before) this.#fetched = max(start, min(offset, first.base));
      let window: number;
      // The response ended before the position, so it is of no use, and the next window must be smaller.
      if (last.end < before)
        window = Math.min(Number(before - last.end), Math.max(fitting, this.#window / 8));
      // The window had no records, as after compaction, so the next one reaches further back.
      else if (first.base >= before) window = this.#window * 8;
      else window = Math.min(fitting, this.#window * 64);
      this.#window = Math.max(1, Math.floor(window));
    }
    const from = min(before, this.#fetched);
    const to = max(before, this.#fetched);
    const parts = batches
      .map((batch) => ({ batch, from: max(from, batch.base), to: min(to, batch.end) }))
      .filter((part) => part.from < part.to);
    return { parts: this.#isBackward ? parts.reverse() : parts, reach: this.#fetched };
  }

  get hasPrevious(): boolean {
    const { bounds, origin } = this;
    if (bounds === undefined || bounds.start >= bounds.end) return false;
    return this.#isBackward ? origin! < bounds.end : origin! > bounds.start;
  }

  get range(): CoveredRange | undefined {
    if (this.bounds === undefined) return undefined;
    const { start, end, unstable } = this.bounds;
    const inside = (offset: bigint): bigint => max(start, min(end, offset));
    const origin = inside(this.origin!);
    const position = inside(this.position!);
    return {
      partition: this.partition,
      fromOffset: `${min(origin, position)}`,
      toOffset: `${max(origin, position)}`,
      remainingOffsets: `${this.#isBackward ? position - start : max(0n, end - position)}`,
      unstableOffsets: `${unstable}`,
    };
  }
}
