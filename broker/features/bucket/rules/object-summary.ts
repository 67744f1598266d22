// A summary of the objects of one partition that needs little memory: the offsets that valid objects cover, as sorted
// spans that do not overlap. Each span is one object, until there are too many spans. Then neighbours are joined.
//
// Retention deletes whole spans. So the oldest spans stay single objects, and each later one has at most half as many
// objects as all spans before it. When the start moves, the leader lists the next spans again to split them.
//
// `valid-offsets.ts` decides which offsets of an object are valid.

import type { RemoteObject } from './object-key.ts';
import type { ValidOffsets } from './valid-offsets.ts';

export interface ObjectSpan extends ValidOffsets {
  /** From here to the end, the span has only transaction markers. */
  readonly dataEnd: number;
  readonly bytes: number;
  /** No estimate: the log has at least this many bytes between the records before the span and its end. Only this size may expire records. */
  readonly bytesMin: number;
  readonly maxTimestamp: number;
  /** The time from which retention counts. */
  readonly time: number;
  /** The time of its last upload. All earlier records of the log were written before it. */
  readonly uploadTime: number;
  /** The number of objects that were joined into this span. */
  readonly objects: number;
}

/** The maximum number of spans. Spans with a gap between them cannot be joined, so many gaps can exceed it. */
export const spansMax = 96;
/** The oldest spans that are never joined. */
const singleSpans = 8;

/** Cuts a span to the offsets [from, end). The size of the part is estimated from its share of the offsets. */
export const partOf = (span: ObjectSpan, from: number, end: number): ObjectSpan => ({
  ...span,
  from,
  end,
  dataEnd: Math.max(from, Math.min(end, span.dataEnd)),
  bytes: Math.round((span.bytes * (end - from)) / (span.end - span.from)),
  bytesMin: from === span.from && end === span.end ? span.bytesMin : 0,
});

/**
 * Returns the span for the valid offsets of an object. As with segments, a timestamp in the future must not delay
 * retention: the upload time replaces it. But the time is lowered by at most `aheadMsMax`.
 */
export function spanOf(object: RemoteObject, { from, end }: ValidOffsets, aheadMsMax: number): ObjectSpan {
  const {
    baseOffset,
    endOffset,
    dataEndOffset: dataEnd,
    dataBytes: bytes,
    maxTimestamp,
    uploadTime,
  } = object;
  const time =
    maxTimestamp < 0 ? uploadTime : Math.min(maxTimestamp, Math.max(uploadTime, maxTimestamp - aheadMsMax));
  const whole = { from: baseOffset, end: endOffset, dataEnd, bytes, bytesMin: bytes };
  const part = partOf({ ...whole, maxTimestamp, time, uploadTime, objects: 1 }, from, end);
  // The records below `from` are those that the log start has passed. They still follow those of earlier objects.
  return end === endOffset ? { ...part, bytesMin: bytes } : part;
}

const joined = (first: ObjectSpan, second: ObjectSpan): ObjectSpan => ({
  from: first.from,
  end: second.end,
  dataEnd: second.dataEnd > second.from ? second.dataEnd : first.dataEnd,
  bytes: first.bytes + second.bytes,
  bytesMin: first.bytesMin + second.bytesMin,
  maxTimestamp: Math.max(first.maxTimestamp, second.maxTimestamp),
  time: Math.max(first.time, second.time),
  uploadTime: Math.max(first.uploadTime, second.uploadTime),
  objects: first.objects + second.objects,
});

export class ObjectSummary {
  #spans: ObjectSpan[] = [];

  get spans(): readonly ObjectSpan[] {
    return this.#spans;
  }

  get bytes(): number {
    return this.#spans.reduce((sum, { bytes }) => sum + bytes, 0);
  }

  get bytesMin(): number {
    return this.#spans.reduce((sum, { bytesMin }) => sum + bytesMin, 0);
  }

  get objects(): number {
    return this.#spans.reduce((sum, { objects }) => sum + objects, 0);
  }

  /** The log has at least this many bytes in the spans that begin at `offset` or later. */
  bytesMinFrom(offset: number): number {
    return this.#spans.reduce((sum, { from, bytesMin }) => sum + (from >= offset ? bytesMin : 0), 0);
  }

  /** The end of the first span, or of the last one that is too large for its distance from the start. Infinity without spans. */
  get frontEnd(): number {
    let frontEnd = this.#spans[0]?.end ?? Infinity;
    let before = -singleSpans;
    for (const { end, objects } of this.#spans) {
      if (objects > Math.max(1, before)) frontEnd = end;
      before += objects;
    }
    return frontEnd;
  }

  /** Takes the spans below `end` from a newer listing. `end` must be the end of a span. */
  replaceBelow(end: number, listed: ObjectSummary): void {
    const front = listed.spans
      .filter(({ from }) => from < end)
      .map((span) => partOf(span, span.from, Math.min(span.end, end)));
    this.#spans = [...front, ...this.#spans.filter(({ from }) => from >= end)];
    this.#shrink();
  }

  /** Adds those offsets of `span` that the summary does not cover yet. */
  add(span: ObjectSpan): void {
    for (const { from, end } of this.gaps(span.from, span.end)) {
      const position = this.#spans.findLastIndex((one) => one.end <= from) + 1;
      this.#spans.splice(position, 0, partOf(span, from, end));
    }
    this.#shrink();
  }

  #shrink(): void {
    while (this.#spans.length > spansMax) {
      const hasJoined = this.#joinSmallest();
      if (!hasJoined) break;
    }
  }

  /** Joins the two adjacent spans with the fewest objects. Returns false if no two may be joined. */
  #joinSmallest(): boolean {
    const spans = this.#spans;
    let best = -1;
    let fewest = Infinity;
    let before = -singleSpans;
    for (let at = 0; at + 1 < spans.length; at++) {
      const objects = spans[at]!.objects + spans[at + 1]!.objects;
      if (spans[at]!.end === spans[at + 1]!.from && objects < fewest && 2 * objects <= before) {
        best = at;
        fewest = objects;
      }
      before += spans[at]!.objects;
    }
    if (best >= 0) spans.splice(best, 2, joined(spans[best]!, spans[best + 1]!));
    return best >= 0;
  }

  forgetBelow(offset: number): void {
    if ((this.#spans[0]?.end ?? Infinity) <= offset)
      this.#spans = this.#spans.filter(({ end }) => end > offset);
  }

  /** The offsets in [from, end) that no object has. */
  gaps(from: number, end: number): ValidOffsets[] {
    const gaps: ValidOffsets[] = [];
    let next = from;
    for (const span of this.#spans) {
      if (span.from >= end) break;
      if (span.from > next) gaps.push({ from: next, end: span.from });
      next = Math.max(next, span.end);
    }
    return next < end ? [...gaps, { from: next, end }] : gaps;
  }

  /**
   * Returns the longest range of covered offsets that contains `offset` or ends at it. Without one, the range is empty.
   */
  coveredAround(offset: number): ValidOffsets {
    const end = this.gaps(offset, Infinity)[0]!.from;
    return { from: this.gaps(0, end).at(-1)?.end ?? 0, end };
  }

  /**
   * Skips the spans from `offset` on whose records are all older than `timestamp`, and returns the offset after them.
   * It stops at a gap.
   */
  skipOlder(offset: number, timestamp: number): number {
    let next = offset;
    for (const { from, end, maxTimestamp } of this.#spans)
      if (from <= next && next < end && maxTimestamp < timestamp) next = end;
    return next;
  }
}
