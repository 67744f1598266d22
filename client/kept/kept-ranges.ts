/** Joins entries for people: one removal leaves an entry on each replica, and perhaps one in the bucket. */
import type { ListedKeptEntry } from './kept-list.ts';

/** Entries of one partition and one reason whose offsets overlap or touch. */
export interface KeptRange
  extends Omit<ListedKeptEntry, 'leaderEpoch' | 'place' | 'brokerId' | 'id' | 'bytes'> {
  /** Of all copies together. */
  readonly bytes: number;
  /** The brokers whose disks have entries. */
  readonly brokerIds: readonly number[];
  readonly isInBucket: boolean;
  readonly entries: readonly ListedKeptEntry[];
}

/** The deadline of a range is the earliest of its entries, because no later time is safe for all its records. */
function rangeOf(entries: readonly ListedKeptEntry[]): KeptRange {
  const { topic, topicId, partition, startOffset, reason } = entries[0]!;
  const most = (valueOf: (entry: ListedKeptEntry) => number): number =>
    entries.reduce((highest, entry) => Math.max(highest, valueOf(entry)), -Infinity);
  const firstTimestamp = -most((entry) => (entry.firstTimestamp < 0 ? -Infinity : -entry.firstTimestamp));
  const onDisks = entries.filter(({ place }) => place === 'disk');
  return {
    topic,
    topicId,
    partition,
    startOffset,
    endOffset: most((entry) => entry.endOffset),
    firstTimestamp: firstTimestamp === Infinity ? -1 : firstTimestamp,
    maxTimestamp: most((entry) => entry.maxTimestamp),
    bytes: entries.reduce((sum, { bytes }) => sum + bytes, 0),
    reason,
    isRoutine: entries.every(({ isRoutine }) => isRoutine),
    keptAtMs: most((entry) => entry.keptAtMs),
    expiresAtMs: -most((entry) => -entry.expiresAtMs),
    brokerIds: [...new Set(onDisks.map(({ brokerId }) => brokerId))].sort((left, right) => left - right),
    isInBucket: onDisks.length < entries.length,
    entries,
  };
}

/** `entries` have the order of a listing, which the result keeps. */
export function keptRanges(entries: readonly ListedKeptEntry[]): KeptRange[] {
  const groups: ListedKeptEntry[][] = [];
  const latest = new Map<string, { readonly group: ListedKeptEntry[]; end: number }>();
  for (const entry of entries) {
    const key = `${entry.topicId} ${entry.partition} ${entry.reason}`;
    let open = latest.get(key);
    if (open === undefined || entry.startOffset > open.end) {
      open = { group: [], end: entry.endOffset };
      latest.set(key, open);
      groups.push(open.group);
    }
    open.group.push(entry);
    open.end = Math.max(open.end, entry.endOffset);
  }
  return groups.map(rangeOf);
}
