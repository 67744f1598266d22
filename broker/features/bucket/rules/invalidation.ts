// An invalidation is a small object in the bucket. It notes that an unclean election or a restore has removed records
// from a log. Objects and point files with these records are invalid, but they may be the last place of the records. So they
// are kept for `caudal.kept.records.ms` after the invalidation. That time is called the period of the
// invalidation.
//
//   CLUSTER/invalidations/TOPIC-ID/PARTITION/firstEpoch-endEpoch-offset-since-until-crc        content: the name of the topic
//
// A note whose key ends in `-REASON-end` keeps records that are still valid, but that the log start has passed or a purge has removed
// (`removal-notes.ts`). It says nothing about the history of the log. Its `end` may lie within an object. Release 0.2.0 ignores it.
//
// See `docs/internals/histories.md`.

import type { TopicId } from '../../../../common/base/brand.ts';
import type { SavedPartition } from '../../../../common/protocol/generated/record/saved-partition.ts';
import type { PossibleLoss } from '../../../../common/protocol/history/possible-losses.ts';
import { keepsRecords } from '../../../core/removal/reasons.ts';
import type { KeepingRule } from './inheritance.ts';
import { clusterPrefix, type ObjectFacts } from './object-key.ts';

/** The records of the leader epochs from `firstEpoch` to `endEpoch - 1` are invalid from `offset` on. */
export interface Invalidation {
  readonly firstEpoch: number;
  readonly endEpoch: number;
  readonly offset: number;
  /** Set if the records below `end` are only kept, and not invalid. */
  readonly removed?: { readonly reason: KeepingRule['reason']; readonly end: number };
}

export interface InvalidatedPartition {
  readonly topicId: TopicId;
  readonly index: number;
}

/** The fields of the key of an invalidation. */
export interface InvalidationFacts extends Invalidation, InvalidatedPartition {
  /** The wall-clock time at which the period begins. */
  readonly sinceMs: number;
  /**
   * The end of the period, for commands that read only the bucket. Brokers ignore it, and add the present value of the
   * setting to `sinceMs`.
   */
  readonly untilMs: number;
  /** CRC-32C of the content. */
  readonly crc: number;
}

export interface ListedInvalidation extends InvalidationFacts {
  readonly key: string;
  readonly bytes: number;
}

/** Records of one leader epoch: an object, or a part of a point file. */
export type EpochRange = Pick<ObjectFacts, 'baseOffset' | 'endOffset' | 'leaderEpoch'>;

/** The leader epochs of a log, and its offsets. A partition of a restore point has this form too. */
export type LogHistory = Pick<SavedPartition, 'startOffset' | 'endOffset'> & {
  readonly epochs: readonly { readonly epoch: number; readonly startOffset: number }[];
};

const keyForm =
  /^([\w-]{22})\/(\d{1,10})\/(\d{1,10})-(\d{1,10})-(\d{1,16})-(\d{1,15})-(\d{1,15})-([0-9a-f]{8})(?:-(other-owner|source-start|topic-replaced)-(\d{1,16}))?$/;

/** The end of the year 9999. Later times cannot be printed. */
const untilMsMax = 253_402_300_799_000;

export const invalidationsPrefix = (clusterId: string): string => `${clusterPrefix(clusterId)}invalidations/`;

export function invalidationKey(clusterId: string, invalidation: InvalidationFacts): string {
  const crc = invalidation.crc.toString(16).padStart(8, '0');
  const fields = [
    invalidation.firstEpoch,
    invalidation.endEpoch,
    invalidation.offset,
    invalidation.sinceMs,
    invalidation.untilMs,
    crc,
    ...(invalidation.removed ? [invalidation.removed.reason, invalidation.removed.end] : []),
  ];
  return `${invalidationsPrefix(clusterId)}${invalidation.topicId}/${invalidation.index}/${fields.join('-')}`;
}

/** Returns undefined if the key does not have the form of an invalidation. */
export function parseInvalidationKey(
  clusterId: string,
  key: string,
  bytes: number,
): ListedInvalidation | undefined {
  const fields = keyForm.exec(key.slice(invalidationsPrefix(clusterId).length));
  if (fields === null) return undefined;
  const at = (index: number): number => Number(fields[index]);
  return {
    key,
    bytes,
    topicId: fields[1] as TopicId,
    index: at(2),
    firstEpoch: at(3),
    endEpoch: at(4),
    offset: at(5),
    sinceMs: at(6),
    untilMs: Math.min(untilMsMax, at(7)),
    crc: Number.parseInt(fields[8]!, 16),
    ...(fields[9] !== undefined && { removed: { reason: fields[9] as KeepingRule['reason'], end: at(10) } }),
  };
}

export const keptUntil = (sinceMs: number, keepMs: number): number => Math.min(untilMsMax, sinceMs + keepMs);

/** True if the invalidation keeps the range for its period. The table of reasons decides that. */
export const keeps = (invalidation: Invalidation, range: EpochRange): boolean =>
  keepsRecords(invalidation.removed?.reason ?? 'superseded-history') && covers(invalidation, range);

/**
 * True if the range is in the epochs of the note, and has records from its `offset` on. A note with `removed` must also reach the end
 * of the range.
 */
export const covers = (invalidation: Invalidation, { leaderEpoch, endOffset }: EpochRange): boolean =>
  invalidation.firstEpoch <= leaderEpoch &&
  leaderEpoch < invalidation.endEpoch &&
  invalidation.offset < endOffset &&
  endOffset <= (invalidation.removed?.end ?? Infinity);

/** True if the invalidation makes at least one record of the range invalid. */
export const affects = (invalidation: Invalidation, range: EpochRange): boolean =>
  invalidation.removed === undefined && covers(invalidation, range);

/** The first invalid offset of a range that the invalidation affects. */
export const invalidFrom = (invalidation: Invalidation, range: EpochRange): number =>
  Math.max(invalidation.offset, range.baseOffset);

/**
 * Returns the invalidation whose period applies to the range. That is the one that makes the most records invalid, and
 * the earliest among equals. So a later invalidation restarts the period only if it makes more records invalid.
 */
export function invalidationOf(
  range: EpochRange,
  invalidations: readonly ListedInvalidation[],
): ListedInvalidation | undefined {
  return invalidations
    .filter((invalidation) => keeps(invalidation, range))
    .sort(
      (left, right) => invalidFrom(left, range) - invalidFrom(right, range) || left.sinceMs - right.sinceMs,
    )[0];
}

/**
 * Returns the note that keeps only the first records of the range, because the start of a mirrored log has stopped within it. Among several,
 * it is the one that keeps the most, and the latest among equals.
 */
export function logPrefixNoteOf(
  { leaderEpoch, baseOffset, endOffset }: EpochRange,
  invalidations: readonly ListedInvalidation[],
): ListedInvalidation | undefined {
  const endsWithin = ({ endEpoch, offset, removed }: Invalidation): boolean =>
    removed !== undefined &&
    leaderEpoch < endEpoch &&
    offset <= baseOffset &&
    baseOffset < removed.end &&
    removed.end < endOffset;
  return invalidations
    .filter(endsWithin)
    .sort((left, right) => right.removed!.end - left.removed!.end || right.sinceMs - left.sinceMs)[0];
}

/** Returns the leader epoch of the last record, or -1 if the log has no record with a known epoch. */
export function lastRecordEpoch({ epochs, startOffset, endOffset }: LogHistory): number {
  if (startOffset >= endOffset) return -1;
  return epochs.findLast((start) => start.startOffset < endOffset)?.epoch ?? -1;
}

/** Returns the log as it was when the leader epoch `epoch` began. */
export const historyBefore = (epoch: number, log: LogHistory): LogHistory => ({
  startOffset: log.startOffset,
  endOffset: log.epochs.find((start) => start.epoch >= epoch)?.startOffset ?? log.endOffset,
  epochs: log.epochs.filter((start) => start.epoch < epoch),
});

/**
 * Returns the invalidation for a range that reaches beyond the start of a later epoch of the log, and undefined for
 * other ranges. Compaction can only delay the start of an epoch, so the result is right for compacted logs too.
 */
export function overlapInvalidation(
  range: EpochRange,
  { epochs }: Pick<LogHistory, 'epochs'>,
): Invalidation | undefined {
  const { leaderEpoch, endOffset } = range;
  const next = epochs.find(({ epoch }) => epoch > leaderEpoch);
  if (next === undefined || next.startOffset >= endOffset) return undefined;
  return { firstEpoch: leaderEpoch, endEpoch: leaderEpoch + 1, offset: next.startOffset };
}

/**
 * Returns the invalidations for the losses in the metadata for which the bucket has none. A leader may have stopped before it could write one.
 * If the start of the log has passed a loss, its offset is unknown. All older objects then count as invalid: they are below the start.
 */
export function unnotedInvalidations(
  losses: readonly PossibleLoss[],
  { epochs, startOffset }: Omit<LogHistory, 'endOffset'>,
  noted: readonly Invalidation[],
): Invalidation[] {
  const isNoted = (epoch: number): boolean =>
    epoch > 0 &&
    noted.some(({ firstEpoch, endEpoch, removed }) => !removed && firstEpoch === 0 && endEpoch === epoch);
  return losses.flatMap(({ leaderEpoch, offset }, at) => {
    // A restore uses one epoch before that of its first leader. After an election, that epoch may have a loss of its own.
    const mayBeRestore = offset >= 0 && losses[at - 1]?.leaderEpoch !== leaderEpoch - 1;
    const first = epochs.find(({ epoch }) => epoch >= leaderEpoch);
    if (first === undefined || isNoted(leaderEpoch) || (mayBeRestore && isNoted(leaderEpoch - 1))) return [];
    // The log has forgotten its earlier epochs, so `first` may have begun below the log start.
    const isPassed = first === epochs[0] && first.startOffset <= startOffset;
    return {
      firstEpoch: 0,
      endEpoch: leaderEpoch,
      offset: isPassed ? Math.max(0, offset) : first.startOffset,
    };
  });
}

/** Of several invalidations for the same epochs, only the one with the lowest offset is needed. */
export function lowestInvalidations(invalidations: readonly Invalidation[]): Invalidation[] {
  const byEpochs = Map.groupBy(invalidations, ({ firstEpoch, endEpoch }) => `${firstEpoch}-${endEpoch}`);
  return Array.from(byEpochs.values(), (same) =>
    same.reduce((lowest, invalidation) => (invalidation.offset < lowest.offset ? invalidation : lowest)),
  );
}

/** Returns the part of an undone note that still holds, because the log starts after its first records. */
export const remainderOf = (undone: ListedInvalidation, logStart: number): ListedInvalidation | undefined =>
  undone.removed !== undefined && undone.offset < logStart
    ? { ...undone, removed: { ...undone.removed, end: logStart } }
    : undefined;

/** True if the log has records that the invalidation calls invalid. A later election or restore has then brought them back. */
export function isUndone(
  invalidation: Invalidation,
  { epochs, startOffset: logStart, endOffset }: LogHistory,
): boolean {
  if (invalidation.removed !== undefined) return logStart < Math.min(invalidation.removed.end, endOffset);
  return epochs.some(({ epoch, startOffset }, at) => {
    const end = Math.min(endOffset, epochs[at + 1]?.startOffset ?? Infinity);
    return (
      startOffset < end &&
      affects(invalidation, { leaderEpoch: epoch, baseOffset: startOffset, endOffset: end })
    );
  });
}
