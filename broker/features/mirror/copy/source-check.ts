// Checks that a source partition still has the history of its copy, if its last copied batch does not show that at once. The checks
// reject with CopyFailedError, KafkaClientError, DiskError and CorruptLogError.

import { CopyFailedError } from '../rules/copy/copy-problems.ts';
import type { SourceHistory } from '../rules/copy/source-history.ts';
import { askEpochs, LogPair } from './common-end.ts';
import type { CopyContext } from './copy-context.ts';
import { type LedPartition, retainedBelow, wholeFrom } from './log-starts.ts';
import type { RecordIntake } from './record-intake.ts';
import type { ReachedPartition } from './source-questions.ts';

export interface CheckedCopy extends LedPartition {
  readonly history: SourceHistory;
  readonly intake: RecordIntake;
  readonly sourceStart: number;
}

/** The first batch of the source partition that reaches the last copied offset. */
export interface SourceEvidence {
  /** -1 if it is unknown. */
  readonly epoch: number;
  /** Infinity if the source partition has no such batch. */
  readonly baseOffset: number;
}

const causes = 'Either cluster can have changed, by a restore, a loss of records or a recreated topic.';

const diverged = (message: string): CopyFailedError =>
  new CopyFailedError({ cause: 'diverged', message }, true);

/**
 * True if the source still has the log of the last checked leader, up to `end`. That leader may have written the last copied records, and
 * the metadata may have missed their epoch.
 */
async function hasCheckedLog(
  { questions, place }: ReachedPartition,
  { checkedLeaderEpoch, lastEpoch }: SourceHistory,
  end: number,
): Promise<boolean> {
  if (checkedLeaderEpoch <= (lastEpoch ?? -1)) return false;
  const epochEnd = await questions.epochEnd(place, checkedLeaderEpoch);
  return epochEnd?.epoch === checkedLeaderEpoch && epochEnd.endOffset >= end;
}

export async function checkRecords(
  context: CopyContext,
  copy: CheckedCopy,
  source: ReachedPartition,
  { epoch, baseOffset }: SourceEvidence,
): Promise<void> {
  const { leader, history, intake, sourceStart } = copy;
  const { log } = leader.stored;
  const range = { start: Math.max(sourceStart, wholeFrom(context, copy)), end: log.writtenOffset };
  const isUnreadable = range.start >= range.end;
  // Missing objects may come back. Until then, only the epochs can tell that the source has replaced their records.
  const asked = isUnreadable ? { ...range, start: Math.max(sourceStart, log.logStartOffset) } : range;
  if (asked.start >= asked.end) return;
  const epochs =
    epoch === history.lastEpoch || (await hasCheckedLog(source, history, range.end))
      ? { offset: range.end, isProven: true }
      : await askEpochs(source, history.epochs, asked);
  if (isUnreadable && epochs.offset < range.end)
    throw diverged(
      `The leader epochs of the source partition do not have the copied records from offset ${epochs.offset} on. The bucket of this ` +
        `cluster lacks these records, so they cannot be compared. ${causes}`,
    );
  if (isUnreadable) return;
  const logs = new LogPair(context, log, source, baseOffset === Infinity);
  const { equalEnd, difference } = await logs.commonEnd(range, epochs);
  if (difference !== undefined)
    throw diverged(
      `The source partition has another record at offset ${difference.offset} than the copy. ${causes} ` +
        `With the source cluster as OLD and this one as NEW, ${difference.text}.`,
    );
  if (equalEnd === range.end) return;
  const rest = { start: equalEnd ?? range.start, end: range.end };
  const isCut = epochs.offset < range.end && rest.start <= epochs.offset;
  // An epoch can begin unseen in an end without records, so the epochs alone prove no cut there.
  const hasRecords = rest.start <= (intake.lastBatch?.lastOffset ?? -1);
  if (hasRecords && (equalEnd === undefined || isCut))
    throw diverged(
      `The source partition has none of the copied records from offset ${rest.start} on, and its leader epochs do not show that ` +
        `it has only compacted them. ${causes}`,
    );
  // If the source had only compacted the last copied records, it would have removed each earlier value that the copy lacks.
  const uncopied = await logs.firstAtSource(rest, isCut ? 'record' : 'value');
  if (uncopied !== undefined)
    throw diverged(`The source partition has a record at offset ${uncopied} that the copy lacks. ${causes}`);
}

/** True if the source has a new leader, and the copy still lacks records that may have replaced older ones there. */
export function awaitsReplacements({ leader, history }: CheckedCopy, { place }: ReachedPartition): boolean {
  const { log, compactionEnd } = leader.stored;
  const checked = history.checkedLeaderEpoch;
  return log.logEndOffset < compactionEnd && checked >= 0 && place.leaderEpoch > checked;
}

/** If the source has lost those records, it may have the older ones again, and the copy would never get them. */
export async function checkReplacements(
  { leader, history }: CheckedCopy,
  { questions, place }: ReachedPartition,
): Promise<void> {
  const end = (await questions.epochEnd(place, history.checkedLeaderEpoch))?.endOffset ?? -1;
  if (end < 0 || end >= leader.stored.compactionEnd) return;
  const message =
    `The source partition has lost its records from offset ${end} on, before they were copied. ` +
    'They may have replaced older records in a compaction, which the copy therefore lacks.';
  throw new CopyFailedError({ cause: 'missed-deletions', message }, true);
}

/** Call it if the source's leader epoch has jumped. A start that has moved in a restore is a loss, and no deletion. */
export async function checkStart(context: CopyContext, copy: CheckedCopy): Promise<void> {
  const retained = await retainedBelow(context, copy, copy.sourceStart);
  if (retained === undefined) return;
  const message =
    `The source partition was restored or replaced, and now begins at offset ${copy.sourceStart}. This cluster may have the last copy of ` +
    `the records from offset ${retained} on. To keep them, stop the topic here, and fail back in the source cluster.`;
  throw new CopyFailedError({ cause: 'source-truncated', message }, false);
}
