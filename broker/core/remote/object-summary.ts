// What a leader keeps of the listing of its partition: the offsets that valid objects cover, as sorted spans without overlap. A span is one
// object, until there are too many. Then neighbours are joined, so retention deletes about a fiftieth of a long log at a time.

import type { RemoteObject } from './object-key.ts';
import type { ValidOffsets } from './valid-offsets.ts';

export interface ObjectSpan extends ValidOffsets {
  /** From here to the end, the span has only transaction markers. */
  readonly dataEnd: number;
  readonly bytes: number;
  readonly maxTimestamp: number;
  /** The time from which retention counts. */
  readonly time: number;
  readonly objects: number;
}

/** Only gaps between the spans can make them more. */
export const spansMax = 64;

/** The bytes of a part are estimated. */
export const partOf = (span: ObjectSpan, from: number, end: number): ObjectSpan => ({
  ...span,
  from,
  end,
  dataEnd: Math.max(from, Math.min(end, span.dataEnd)),
  bytes: Math.round((span.bytes * (end - from)) / (span.end - span.from)),
});

/** As for a segment, the upload bounds the time of records that are dated ahead, by at most `aheadMsMax`. */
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
  return partOf(
    { from: baseOffset, end: endOffset, dataEnd, bytes, maxTimestamp, time, objects: 1 },
    from,
    end,
  );
}

const joined = (first: ObjectSpan, second: ObjectSpan): ObjectSpan => ({
  from: first.from,
  end: second.end,
  dataEnd: second.dataEnd > second.from ? second.dataEnd : first.dataEnd,
  bytes: first.bytes + second.bytes,
  maxTimestamp: Math.max(first.maxTimestamp, second.maxTimestamp),
  time: Math.max(first.time, second.time),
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

  /** Adds the parts that no span has yet. */
  add(span: ObjectSpan): void {
    for (const { from, end } of this.gaps(span.from, span.end))
      this.#spans.splice(this.#spans.findLastIndex((one) => one.end <= from) + 1, 0, partOf(span, from, end));
    while (this.#spans.length > spansMax && this.#joinSmallest());
  }

  #joinSmallest(): boolean {
    const spans = this.#spans;
    let [best, fewest] = [-1, Infinity];
    for (let at = 0; at + 1 < spans.length; at++) {
      const objects = spans[at]!.objects + spans[at + 1]!.objects;
      if (spans[at]!.end === spans[at + 1]!.from && objects < fewest) [best, fewest] = [at, objects];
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

  /** The longest run of covered offsets that touches `offset`. It is empty if there is none. */
  coveredAround(offset: number): ValidOffsets {
    const end = this.gaps(offset, Infinity)[0]!.from;
    return { from: this.gaps(0, end).at(-1)?.end ?? 0, end };
  }

  /** The first offset from `offset` on whose record may have a timestamp of at least `timestamp`, or is in no object. */
  skipOlder(offset: number, timestamp: number): number {
    let next = offset;
    for (const { from, end, maxTimestamp } of this.#spans)
      if (from <= next && next < end && maxTimestamp < timestamp) next = end;
    return next;
  }
}
