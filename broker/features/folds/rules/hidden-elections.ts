// Unclean elections of closed partitions in the phase `gone`, in which a fold hides them.
//
// The ISR has deleted all their records, so an election can lose none. But a replica that was away may still have deleted or uncommitted
// ones. They would block the end of the fold, and a growth would show them again. So each such election makes all replicas empty their logs.
// A mirror has already done that when it followed the fold of its source.
//
// See `docs/internals/folds.md#the-end-of-a-closed-partition`.

import type { TopicId } from '../../../../common/base/brand.ts';
import type { Fold } from '../../../../common/protocol/fold.ts';
import { closes, presentFold } from '../../../core/metadata/feature-records/fold.ts';
import type { MetadataImage } from '../../../core/metadata/image.ts';
import type { MetadataRecord } from '../../../core/metadata/metadata-record.ts';
import { noLeader, type PartitionImage } from '../../../core/metadata/partition-image.ts';
import { recordOfTopic, storedTopic, type TopicImage } from '../../../core/metadata/topics.ts';

const isHidden = (fold: Fold | undefined, index: number): boolean =>
  fold?.phase === 'gone' && closes(fold, index);

/**
 * True if the partition is hidden, and no complete replica can return. An administrator does not see it, but its remaining writers,
 * the end of the fold and the promotion of a mirror need a leader.
 */
export const hasNothingToLose = (
  topic: TopicImage,
  index: number,
  { leader, eligibleLeaderReplicas }: PartitionImage,
): boolean =>
  isHidden(presentFold(topic), index) && leader === noLeader && eligibleLeaderReplicas.length === 0;

/**
 * Raises the first leader epoch of each hidden partition that `records` elect uncleanly, also by a setting or a request. A replica empties
 * a log of an earlier epoch before it takes a role (`../leader/partition-rules.ts`).
 */
export function emptyingRecords(
  { topics }: MetadataImage,
  records: readonly MetadataRecord[],
): MetadataRecord[] {
  const folds = new Map<TopicImage, Fold>();
  for (const { type, value } of records) {
    if (type !== 'PartitionChangeRecord' || value.leader < 0) continue;
    const { topicId, partitionId: index, leader } = value;
    const topic = storedTopic(topics, topicId as TopicId);
    if (topic === undefined || !isHidden(topic.fold, index)) continue;
    const { isr, eligibleLeaderReplicas, leaderEpoch, leaderRecoveryState } = topic.partitions[index]!;
    // The record has no recovery state if the partition has not recovered from the election before.
    const wasComplete = [...isr, ...eligibleLeaderReplicas].some((id) => id === leader);
    const isUnclean = value.leaderRecoveryState === 1 || (leaderRecoveryState === 1 && !wasComplete);
    if (!isUnclean) continue;
    const fold = folds.get(topic) ?? { ...topic.fold!, revision: topic.fold!.revision + 1 };
    const history = fold.history.with(index, { ...fold.history[index]!, firstLeaderEpoch: leaderEpoch + 1 });
    folds.set(topic, { ...fold, history });
  }
  return Array.from(folds, ([topic, fold]) => recordOfTopic({ ...topic, fold }, topic.partitions.length));
}
