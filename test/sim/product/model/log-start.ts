/** The reasons for which the start of a log may pass a committed record. */
import { shareStateTopicName } from '../../../../broker/host/coordinator/internal-topics.ts';
import { Violation } from '../../../support/violation.ts';
import type { PartitionHistory, Term } from './partition-history.ts';
import type { WrittenRecord } from './written-records.ts';

export interface StartMove {
  readonly history: PartitionHistory;
  readonly term: Term;
  /** The target, if a fold has closed the partition. */
  readonly target: PartitionHistory | undefined;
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

function mayGo({ history, term, target }: StartMove, record: WrittenRecord): boolean {
  const { retentionMs, cleanupPolicy } = term.leader.stored.log.config;
  if (record.batch.isControl || history.isRemovable(record)) return true;
  const ageMs = term.machine.clock.wall() - timeOf(record, term.records);
  if (retentionMs >= 0 && ageMs >= retentionMs && cleanupPolicy.includes('delete')) return true;
  return history.wasCompacted && target?.records.some((copy) => copy.key === record.key) === true;
}

export function checkStart(move: StartMove, passed: readonly WrittenRecord[]): void {
  // The share coordinator prunes its own topic.
  if (move.term.leader.topic === shareStateTopicName || exceedsSize(move)) return;
  const needed = passed.find((record) => !mayGo(move, record));
  if (needed !== undefined)
    throw new Violation(
      `the start of ${move.history.name} has passed offset ${needed.offset}, which is within retention`,
    );
}
