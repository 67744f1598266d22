/** Decides if retention covers the records that the start of a log has passed. */
import { shareStateTopicName } from '../../../../broker/host/coordinator/internal-topics.ts';
import { Violation } from '../../../support/violation.ts';
import type { PartitionHistory, Term } from './partition-history.ts';
import type { WrittenRecord } from './written-records.ts';

export interface StartMove {
  readonly history: PartitionHistory;
  readonly term: Term;
  /** The target, if a fold has closed the partition. */
  readonly target: PartitionHistory | undefined;
  /** The time that the clocks of the brokers may have shown at most. */
  readonly wallMs: number;
}

function exceedsSize({ term: { leader, records }, target }: StartMove): boolean {
  const { config, size, logStartOffset } = leader.stored.log;
  if (config.retentionBytes < 0) return false;
  // A closed partition shares the limit with its target.
  if (target !== undefined) return true;
  const batches = new Set(records.slice(logStartOffset).flatMap((record) => record.batch));
  const committedBytes = [...batches].reduce((sum, { bytes }) => sum + bytes.length, 0);
  // The size of a part of an object is an estimate.
  return Math.max(size, committedBytes) >= config.retentionBytes / 2;
}

/** A record of format 0 has no timestamp. It expires with its segment, which may have the records on either side of it. */
function timeOf({ offset, content }: WrittenRecord, records: readonly WrittenRecord[]): number {
  if (content.timestamp >= 0) return content.timestamp;
  const hasTime = (one: WrittenRecord | undefined): boolean =>
    one !== undefined && one.content.timestamp >= 0;
  const earlier = records.slice(0, offset).findLast(hasTime)?.content.timestamp ?? 0;
  return Math.min(earlier, records.slice(offset).find(hasTime)?.content.timestamp ?? Infinity);
}

export function expiredAmong(move: StartMove, passed: readonly WrittenRecord[]): readonly WrittenRecord[] {
  const { term, wallMs } = move;
  const { retentionMs, cleanupPolicy } = term.leader.stored.log.config;
  if (!cleanupPolicy.includes('delete')) return [];
  if (exceedsSize(move)) return passed;
  return passed.filter((record) => retentionMs >= 0 && wallMs - timeOf(record, term.records) >= retentionMs);
}

/** True if retention may delete a record that the start has not passed yet. */
export function isBeyondRetention(record: WrittenRecord, { leader, records }: Term, wallMs: number): boolean {
  const { retentionMs, retentionBytes, cleanupPolicy } = leader.stored.log.config;
  if (!cleanupPolicy.includes('delete')) return false;
  if (retentionMs >= 0 && wallMs - timeOf(record, records) >= retentionMs) return true;
  const later = new Set(records.slice(record.batch.lastOffset + 1).flatMap(({ batch }) => batch));
  return (
    retentionBytes >= 0 && [...later].reduce((sum, { bytes }) => sum + bytes.length, 0) >= retentionBytes
  );
}

/** Retention covers none of `passed`. */
export function checkStart({ history, term, target }: StartMove, passed: readonly WrittenRecord[]): void {
  // The share coordinator prunes its own topic.
  if (term.leader.topic === shareStateTopicName) return;
  const isMoved = ({ key }: WrittenRecord): boolean =>
    history.wasCompacted && target?.records.some((copy) => copy.key === key) === true;
  const needed = passed.find((one) => !one.batch.isControl && !history.isRemovable(one) && !isMoved(one));
  if (needed !== undefined)
    throw new Violation(
      `the start of ${history.name} has passed offset ${needed.offset}, which is within retention`,
    );
}
