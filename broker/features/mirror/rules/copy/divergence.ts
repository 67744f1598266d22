// Decides from the leader epochs and the compared records whether a source partition still has the history of its copy. The functions throw
// CopyFailedError if the two have diverged. docs/internals/mirror-log.md has these rules as a table.

import type { CommonEnd, ComparedRange } from './common-end-search.ts';
import { CopyFailedError } from './copy-problems.ts';
import type { EpochVerdict } from './source-history.ts';

type HistoryVerdict =
  | { readonly kind: 'agrees' }
  /** The logs share no record in `rest`. They agree unless the source has a record there, or a value: a record that is no marker or tombstone. */
  | { readonly kind: 'look-at-rest'; readonly rest: ComparedRange; readonly unless: 'record' | 'value' };

const causes = 'Either cluster can have changed, by a restore, a loss of records or a recreated topic.';

const diverged = (message: string): CopyFailedError =>
  new CopyFailedError({ cause: 'diverged', message }, 'certain');

export const uncopiedRecord = (offset: number): CopyFailedError =>
  diverged(`The source partition has a record at offset ${offset} that the copy lacks. ${causes}`);

/** Judges a copy whose last records are in objects that the bucket has lost. */
export function judgeEpochsAlone(epochs: EpochVerdict, logEnd: number): void {
  if (epochs.offset < logEnd)
    throw diverged(
      `The leader epochs of the source partition do not have the copied records from offset ${epochs.offset} on. The bucket of this ` +
        `cluster lacks these records, so they cannot be compared. ${causes}`,
    );
}

/** `range` ends with the copy. `lastRecordOffset` ends its last batch that has records, or is -1. */
export function judgeCommonEnd(
  range: ComparedRange,
  epochs: EpochVerdict,
  { equalEnd, difference }: CommonEnd,
  lastRecordOffset: number,
): HistoryVerdict {
  if (difference !== undefined)
    throw diverged(
      `The source partition has another record at offset ${difference.offset} than the copy. ${causes} ` +
        `With the source cluster as OLD and this one as NEW, ${difference.text}.`,
    );
  if (equalEnd === range.end) return { kind: 'agrees' };
  const rest = { start: equalEnd ?? range.start, end: range.end };
  const isCut = epochs.offset < range.end && rest.start <= epochs.offset;
  // An epoch can begin unseen in an end without records, so the epochs alone prove no cut there.
  const hasRecords = rest.start <= lastRecordOffset;
  if (hasRecords && (equalEnd === undefined || isCut))
    throw diverged(
      `The source partition has none of the copied records from offset ${rest.start} on, and its leader epochs do not show that ` +
        `it has only compacted them. ${causes}`,
    );
  // If the source had only compacted the last copied records, it would have removed each earlier value that the copy lacks.
  return { kind: 'look-at-rest', rest, unless: isCut ? 'record' : 'value' };
}
