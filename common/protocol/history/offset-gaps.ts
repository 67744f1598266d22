// After a restore, a failover or an unclean election, a log skips the offsets that its lost records may have had. Empty batches fill this
// *offset gap*. So a reader that keeps its own position resumes inside the gap, and skips no new record.
//
// A gap is first *due*, until the leader has chosen its offsets. One tagged field has the gaps of a partition: in its metadata records, in
// AlterPartition, and in ListOffsets if the request has the field too. Apache Kafka and older releases ignore it.
//
// See `docs/internals/cluster.md#offset-gaps`.

import { Reader, type UnknownTag } from '../reader.ts';
import { Writer } from '../writer.ts';

export interface GapSpan {
  readonly from: number;
  /** Exclusive. */
  readonly end: number;
}

/** The facts that an operation knows about the records that it may have lost. */
export interface DueGap {
  /** The log has all records from before this time. -1 if only its last record tells that. */
  readonly sinceMs: number;
  /** The lost log has reached this offset at least. */
  readonly knownEnd: number;
  /** The number of losses that the gap must cover. Each earlier one may have had a gap that the metadata lacks. */
  readonly losses: number;
}

export interface OffsetGaps {
  /** Ascending. */
  readonly spans: readonly GapSpan[];
  readonly due?: DueGap;
}

/** Follows the other tags of a partition's records. */
const gapsTag = 10_004;
const dueBytes = 24;
const spanBytes = 16;
/** The lag counts older gaps as records. */
const spansMax = 16;

export const noGaps: OffsetGaps = { spans: [] };

export function gapsTagOf({ spans, due }: OffsetGaps): UnknownTag {
  const writer = new Writer(dueBytes + spans.length * spanBytes);
  for (const value of [due?.sinceMs ?? -1, due?.knownEnd ?? 0, due?.losses ?? 0])
    writer.int64(Math.floor(value));
  for (const value of spans.flatMap(({ from, end }) => [from, end])) writer.int64(value);
  return { tag: gapsTag, bytes: writer.toBytes() };
}

/** Returns undefined if the field is missing or has an impossible size. */
export function gapsIn(tags: readonly UnknownTag[] | undefined): OffsetGaps | undefined {
  const bytes = tags?.find(({ tag }) => tag === gapsTag)?.bytes;
  const length = ((bytes?.length ?? 0) - dueBytes) / spanBytes;
  if (bytes === undefined || !Number.isInteger(length) || length < 0) return undefined;
  const reader = new Reader(bytes);
  const due = { sinceMs: reader.int64(), knownEnd: reader.int64(), losses: reader.int64() };
  const spans = Array.from({ length }, () => ({ from: reader.int64(), end: reader.int64() }));
  return due.losses > 0 ? { spans, due } : { spans };
}

/** A gap that is still due keeps its facts. */
export function withDueGap({ spans, due }: OffsetGaps = noGaps, facts: Partial<DueGap> = {}): OffsetGaps {
  const { sinceMs = -1, knownEnd = 0, losses = 1 } = facts;
  if (due === undefined) return { spans, due: { sinceMs, knownEnd, losses } };
  const joined = { sinceMs: Math.min(sinceMs, due.sinceMs), knownEnd: Math.max(knownEnd, due.knownEnd) };
  return { spans, due: { ...joined, losses: losses + due.losses } };
}

/** The gaps of a log that ends at `offset`. None is due. */
export const gapsBelow = ({ spans }: OffsetGaps, offset: number): OffsetGaps => ({
  spans: spans.filter(({ end }) => end <= offset),
});

/** The leader has chosen the offsets of the due gap. With an empty span, it has chosen to skip none. */
export function withChosenGap(gaps: OffsetGaps, span: GapSpan): OffsetGaps {
  const { spans } = gapsBelow(gaps, span.from);
  return { spans: span.from < span.end ? [...spans, span].slice(-spansMax) : spans };
}

/** Counts the offsets of [from, end) that are in no gap. Negative if `from` is after `end`. */
export function offsetsBetween(gaps: OffsetGaps | undefined, from: number, end: number): number {
  let count = end - from;
  for (const gap of gaps?.spans ?? [])
    count -= Math.max(0, Math.min(end, gap.end) - Math.max(from, gap.from));
  return count;
}

/** Goes back from `end` by `count` offsets that are in no gap. */
export const offsetBefore = (gaps: OffsetGaps | undefined, end: number, count: number): number =>
  (gaps?.spans ?? []).reduceRight(
    (at, gap) => (at < gap.end && gap.end <= end ? at - gap.end + gap.from : at),
    end - count,
  );

/** Returns [from, end) without the gaps at its two ends. */
export function withoutOuterGaps(gaps: OffsetGaps | undefined, from: number, end: number): GapSpan {
  const spans = gaps?.spans ?? [];
  const first = spans.reduce((at, gap) => (gap.from <= at && at < gap.end ? gap.end : at), from);
  const last = spans.reduceRight((at, gap) => (gap.from < at && at <= gap.end ? gap.from : at), end);
  return first < last ? { from: first, end: last } : { from, end: Math.min(from, end) };
}
