// Chooses the reason for which a replica gives up records (`core/removal/reasons.ts`).
//
// A replica cannot tell from its own log which records were committed: its high watermark may be old. But committed records leave a partition
// only in a *loss*, such as an unclean election, and the metadata has the leader epoch that began with the last one. Records of that epoch
// or a later one are either in the leader's log, or were never committed.

import type { Offset } from '../../../common/base/brand.ts';
import type { EpochStart } from '../../../common/base/leader-epochs.ts';
import { lastLossEpoch, type PartitionImage } from '../../core/metadata/partition-image.ts';
import type { TopicImage } from '../../core/metadata/topics.ts';
import type { RemovalReasons, RemovalReason } from '../../core/removal/reasons.ts';
import { isCompacted } from '../../log/log-config.ts';
import type { PartitionLog } from '../../log/partition-log.ts';
import type { StoredPartition } from '../../log/stored-partition.ts';
import type { PartitionRules } from './partition-rules.ts';

export interface CheckedReplica {
  readonly stored: StoredPartition;
  /** The last leader epoch in which this log was known to be a part of the leader's log; -1 after a start. */
  checkedEpoch: number;
}

/** A controller of release 0.2.0 notes no losses. Its unclean election shows only until the leader has recovered. */
export const lossEpochOf = (partition: PartitionImage): number =>
  Math.max(lastLossEpoch(partition), partition.leaderRecoveryState === 1 ? partition.leaderEpoch : -1);

const isBeforeLoss = ({ epochs, logStartOffset }: PartitionLog, offset: number, lossEpoch: number): boolean =>
  (epochs.epochFor(Math.max(offset, logStartOffset) as Offset) ?? -1) < lossEpoch;

/** True if the log may have the last copy of records, because nobody has compared it with a leader since the loss. */
export function isUnchecked({ stored: { log }, checkedEpoch }: CheckedReplica, lossEpoch: number): boolean {
  const { localStartOffset, logEndOffset } = log;
  return (
    checkedEpoch < lossEpoch &&
    localStartOffset < logEndOffset &&
    isBeforeLoss(log, logEndOffset - 1, lossEpoch)
  );
}

/** True if the log is empty, and its start may have passed only records that a loss has replaced. The leader may have others there. */
export function hasUncheckedStart(
  { stored: { log }, checkedEpoch }: CheckedReplica,
  lossEpoch: number,
): boolean {
  const { logStartOffset: start, logEndOffset } = log;
  return (
    checkedEpoch < lossEpoch && start > 0 && start === logEndOffset && isBeforeLoss(log, start, lossEpoch)
  );
}

/** The reason for which a replica gives up its whole log. `usual` holds if the log has no lost records. */
export const wholeLogReason = (
  replica: CheckedReplica,
  lossEpoch: number,
  usual: RemovalReason,
): RemovalReason => (isUnchecked(replica, lossEpoch) ? 'unchecked-replica' : usual);

/** Includes the losses of a removed partition with this index. */
function lossEpochAt(topic: TopicImage, index: number, rules: PartitionRules): number {
  const present = topic.partitions[index];
  return Math.max(rules.formerLossEpoch(topic, index), present === undefined ? -1 : lossEpochOf(present));
}

/** For the log of a partition that was removed from its topic. */
export function removedLogReason(
  replica: CheckedReplica,
  topic: TopicImage,
  rules: PartitionRules,
): RemovalReason {
  const { log } = replica.stored;
  const usual = rules.removedPartitionReason(log, topic);
  return wholeLogReason(replica, lossEpochAt(topic, log.partition, rules), usual);
}

/** For a log that leaves this broker. */
export function leavingLogReason(
  replica: CheckedReplica,
  topic: TopicImage,
  rules: PartitionRules,
): RemovalReason {
  const { partition } = replica.stored.log;
  if (!(partition in topic.partitions)) return removedLogReason(replica, topic, rules);
  return wholeLogReason(replica, lossEpochAt(topic, partition, rules), 'other-replica');
}

export interface Divergence {
  /** The logs differ from here on. */
  readonly offset: number;
  /** False if they may differ earlier too. */
  readonly isExact: boolean;
}

/** A truncation may empty the log. The records below the divergence then go too. */
export function divergenceRemoval(
  { log, highWatermark }: StoredPartition,
  { offset, isExact }: Divergence,
  lossEpoch: number,
): RemovalReasons {
  // A leader lacks an epoch whose records compaction has removed. So in a compacted log, committed records prove no loss.
  const wasCommitted = offset < highWatermark && !isCompacted(log.config);
  const isLoss = wasCommitted || isBeforeLoss(log, offset, lossEpoch);
  const mayHaveLost = !isExact && isBeforeLoss(log, offset - 1, lossEpoch);
  return [
    { reason: mayHaveLost ? 'unchecked-replica' : 'other-replica' },
    { reason: isLoss ? 'unclean-election' : 'uncommitted', from: offset },
  ];
}

/** For an elected replica that continues after the objects. They have the records from `startOffset` on, in these leader epochs. */
export function continuationRemoval(
  log: PartitionLog,
  startOffset: number,
  epochs: readonly EpochStart[],
): RemovalReasons {
  const starts = [...log.epochs.starts, ...epochs].map((one) =>
    Math.max(one.startOffset, startOffset, log.localStartOffset),
  );
  const differing = starts.filter((offset) => {
    const uploaded = epochs.findLast((one) => one.startOffset <= offset) ?? epochs[0];
    return offset < log.logEndOffset && log.epochs.epochFor(offset as Offset) !== uploaded?.epoch;
  });
  return [
    // The former leader has probably deleted these records. But their objects may also be lost.
    { reason: 'missing-object' },
    { reason: 'in-bucket', from: startOffset },
    { reason: 'unclean-election', from: Math.min(log.logEndOffset, ...differing) },
  ];
}
