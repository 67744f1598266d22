// The checks of a source partition that need more than the answer to a fetch. Most of them ask whether the source still has the history of
// its copy. They reject with CopyFailedError, KafkaClientError, DiskError and CorruptLogError.
//
// Compaction removes a record only if a later one replaces it. That later record is below `compactionEnd`,
// which may be beyond the end of the copy.
//
// See `docs/internals/mirror-log.md#the-copy`.

import { recordBytesLength } from '../../../../common/protocol/writer.ts';
import { CopyFailedError } from '../rules/copy/copy-problems.ts';
import { judgeCommonEnd, judgeEpochsAlone, uncopiedRecord } from '../rules/copy/divergence.ts';
import type { EmptyEnd } from '../rules/copy/empty-answers.ts';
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

/** The source's answer to a fetch of the last copied offset: its first batch, whose epoch may be -1, or the proof that it has none. */
export type SourceEvidence =
  | { readonly kind: 'batch'; readonly epoch: number; readonly baseOffset: number }
  | { readonly kind: 'empty-end' };

const emptyEndLookupsMax = 16;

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

/** Resolves if the source still has the history of the copy. It asks for the leader epochs first, and then compares records. */
export async function checkRecords(
  context: CopyContext,
  copy: CheckedCopy,
  source: ReachedPartition,
  evidence: SourceEvidence,
): Promise<void> {
  const { leader, history, intake, sourceStart } = copy;
  const { log } = leader.stored;
  const range = { start: Math.max(sourceStart, wholeFrom(context, copy)), end: log.writtenOffset };
  const isUnreadable = range.start >= range.end;
  // Missing objects may come back. Until then, only the epochs can tell that the source has replaced their records.
  const asked = isUnreadable ? { ...range, start: Math.max(sourceStart, log.logStartOffset) } : range;
  if (asked.start >= asked.end) return;
  const hasLastEpoch = evidence.kind === 'batch' && evidence.epoch === history.lastEpoch;
  const epochs =
    hasLastEpoch || (await hasCheckedLog(source, history, range.end))
      ? { offset: range.end, isProven: true }
      : await askEpochs(source, history.epochs, asked);
  if (isUnreadable) return judgeEpochsAlone(epochs, range.end);
  const logs = new LogPair(context, log, source, evidence.kind === 'empty-end');
  const common = await logs.commonEnd(range, epochs);
  const verdict = judgeCommonEnd(range, epochs, common, intake.lastBatch?.lastOffset ?? -1);
  if (verdict.kind === 'agrees') return;
  const uncopied = await logs.firstAtSource(verdict.rest, verdict.unless);
  if (uncopied !== undefined) throw uncopiedRecord(uncopied);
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
  throw new CopyFailedError({ cause: 'missed-deletions', message }, 'certain');
}

/** Call it if the source's leader epoch has jumped. A start that has moved in a restore is a loss, and no deletion. */
export async function checkStart(context: CopyContext, copy: CheckedCopy): Promise<void> {
  const retained = await retainedBelow(context, copy, copy.sourceStart);
  if (retained === undefined) return;
  const message =
    `The source partition was restored or replaced, and now begins at offset ${copy.sourceStart}. This cluster may have the last copy of ` +
    `the records from offset ${retained} on. To keep them, stop the topic here, and fail back in the source cluster.`;
  throw new CopyFailedError({ cause: 'source-truncated', message }, 'suspected');
}

/** Looks once for the evidence of an empty end. */
export async function examineEmptyEnd(source: ReachedPartition, emptyEnd: EmptyEnd): Promise<void> {
  const answer = await source.questions.fetchAlone(source.place, emptyEnd.from);
  const isEmpty =
    answer !== 'throttled' &&
    answer.highWatermark === emptyEnd.end &&
    recordBytesLength(answer.records) === 0;
  emptyEnd.onExamined(isEmpty && (await hasNoLaterRecord(source, emptyEnd)));
}

async function hasNoLaterRecord(
  { questions, place }: ReachedPartition,
  emptyEnd: EmptyEnd,
): Promise<boolean> {
  for (let lookup = 0; lookup < emptyEndLookupsMax; lookup++) {
    const { offset, timestamp } = await questions.offsetAt(place, emptyEnd.timestamp);
    const result = emptyEnd.onLookup(offset, Number(timestamp));
    if (result !== 'look-again') return result === 'no-record';
  }
  return false;
}
