// An offset with its history, and the one rule that compares it with a log. After an unclean election, a restore or a failback, or when
// a topic is created again, the same offset means another record. So code that keeps an offset across a wait keeps a `TopicPosition`.
//
// The rule is that of KIP-101: two logs with a record of the same leader epoch at the same offset are equal up to that record.

import type { TopicId } from '../brand.ts';
import type { EpochStart } from '../leader-epochs.ts';
import { zeroUuid } from '../uuid.ts';

/** Stands for the records of a partition below `offset`. */
export interface TopicPosition {
  /** Omit it here and in the log if both are surely of one topic. The zero id means that it is not known. */
  readonly topicId?: TopicId;
  readonly offset: number;
  /**
   * The epoch of the record before `offset`; -1 if it is not known. The epoch of the leader that had these records works too. But a log
   * forgets an epoch without records at its next election, and the result is then `unknown`.
   */
  readonly leaderEpoch: number;
}

/** The latest epoch of a log up to a requested one, and its end. OffsetForLeaderEpoch answers with this, or with -1 in both fields. */
export interface EpochEnd {
  readonly epoch: number;
  readonly endOffset: number;
}

/** What a log says about the leader epoch of one position. */
export interface ComparedLog {
  readonly topicId?: TopicId;
  readonly startOffset: number;
  /** From `epochEndIn`, or from the leader's answer to OffsetForLeaderEpoch. */
  readonly epochEnd: EpochEnd | undefined;
  /** The epoch of the present leader, if it is known. It proves a position of that epoch also in an empty log. */
  readonly leaderEpoch?: number;
}

export type Agreement =
  | { readonly kind: 'agrees' }
  /** The log has lost the records of the position from `offset` on. Unless `isExact`, it may have lost earlier ones too. */
  | { readonly kind: 'cut'; readonly offset: number; readonly isExact: boolean }
  | { readonly kind: 'other-topic' }
  /** Nothing is proven. Never treat this as `agrees`. */
  | { readonly kind: 'unknown' };

const agrees: Agreement = { kind: 'agrees' };
const unknown: Agreement = { kind: 'unknown' };

/** `epochs` are those of a log that ends at `logEndOffset`. Unlike OffsetForLeaderEpoch, this also answers for an epoch after the last one. */
export function epochEndIn(
  epochs: readonly EpochStart[],
  epoch: number,
  logEndOffset: number,
): EpochEnd | undefined {
  if (epoch < 0 || epochs.length === 0) return undefined;
  const next = epochs.findLastIndex((start) => start.epoch <= epoch) + 1;
  return { epoch: epochs[next - 1]?.epoch ?? epoch, endOffset: epochs[next]?.startOffset ?? logEndOffset };
}

export function agreementOf(position: TopicPosition, log: ComparedLog): Agreement {
  const isTopicKnown = position.topicId !== zeroUuid && log.topicId !== zeroUuid;
  if (isTopicKnown && position.topicId !== log.topicId) return { kind: 'other-topic' };
  if (position.offset <= 0) return isTopicKnown ? agrees : unknown;
  const { epochEnd } = log;
  if (position.leaderEpoch < 0 || epochEnd === undefined || epochEnd.endOffset < 0) return unknown;
  // A log forgets the epochs below its start. For all of them, it names its start as their end.
  const hasEpoch =
    epochEnd.epoch === position.leaderEpoch &&
    (epochEnd.endOffset > log.startOffset || log.leaderEpoch === position.leaderEpoch);
  const isProven = hasEpoch && isTopicKnown;
  if (position.offset > epochEnd.endOffset)
    return { kind: 'cut', offset: epochEnd.endOffset, isExact: isProven };
  return isProven ? agrees : unknown;
}
