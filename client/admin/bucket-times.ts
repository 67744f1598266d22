/**
 * Estimates the times of records that are only in the bucket, from the leader's spans. A span has only its highest timestamp, so its
 * records count as written evenly since the span before it. As in a lookup by time, times never fall.
 */
import type { PartitionTiers, TiersQuery } from './tiers.ts';

/** The answer to this has the spans, and the first record on the disk. */
export const bucketTimesQuery: TiersQuery = { includeSpans: true, timestamp: 0 };

/** The records below `offset` are not newer than `timeMs`. */
interface TimePoint {
  readonly offset: number;
  readonly timeMs: number;
}

/** Producers choose timestamps. One that is no date is unknown. */
export const isDate = (timestamp: number): boolean => timestamp >= 0 && timestamp <= 8.64e15;

function pointsOf({ spans, localStart, found }: PartitionTiers): TimePoint[] {
  const ends: TimePoint[] = [];
  for (const { endOffset, maxTimestamp } of spans)
    if (isDate(maxTimestamp))
      ends.push({ offset: endOffset, timeMs: Math.max(maxTimestamp, ends.at(-1)?.timeMs ?? 0) });
  const [first, second] = ends;
  if (first === undefined || spans[0]!.startOffset >= localStart) return [];
  const onDisk =
    found && isDate(found.timestamp) ? { offset: found.offset, timeMs: found.timestamp } : undefined;
  const { startOffset } = spans[0]!;
  // Nothing tells when the first span began. It gets the rate of the next one, but at most its duration.
  const next = second ?? first;
  const share = Math.min(1, (first.offset - startOffset) / Math.max(1, next.offset - first.offset));
  const begin = {
    offset: startOffset,
    timeMs: Math.max(0, first.timeMs - share * (next.timeMs - first.timeMs)),
  };
  const below = ends.filter(({ offset }) => offset <= localStart);
  const across = ends[below.length];
  if (across === undefined || below.at(-1)?.offset === localStart) return [begin, ...below];
  // The last span reaches into the disk, whose first record is a closer bound.
  const timeMs = Math.max(below.at(-1)?.timeMs ?? 0, Math.min(across.timeMs, onDisk?.timeMs ?? Infinity));
  return [{ ...begin, timeMs: Math.min(begin.timeMs, timeMs) }, ...below, { offset: localStart, timeMs }];
}

export class BucketTimes {
  readonly #points: readonly TimePoint[];

  /** `tiers` answers `bucketTimesQuery`. */
  constructor(tiers: PartitionTiers) {
    this.#points = pointsOf(tiers);
  }

  get newestMs(): number | undefined {
    return this.#points.at(-1)?.timeMs;
  }

  /** Undefined if the record is on the disk, or the leader has not listed its objects. */
  timeAt(offset: number): number | undefined {
    const after = this.#points.findIndex((point) => point.offset > offset);
    const low = this.#points[after - 1];
    const high = this.#points[after];
    if (low === undefined || high === undefined) return high && Math.round(high.timeMs);
    const share = (offset + 1 - low.offset) / (high.offset - low.offset);
    return Math.round(low.timeMs + share * (high.timeMs - low.timeMs));
  }

  /** The first offset with this time or a later one. Undefined if it is not in the bucket. */
  offsetAt(timeMs: number): number | undefined {
    const after = this.#points.findIndex((point) => point.timeMs >= timeMs);
    const low = this.#points[after - 1];
    const high = this.#points[after];
    if (low === undefined || high === undefined) return high?.offset;
    const passed = ((timeMs - low.timeMs) * (high.offset - low.offset)) / (high.timeMs - low.timeMs);
    return low.offset + Math.ceil(passed) - 1;
  }
}
