// A fence, a cut, and a failover each begin a leader epoch, so that replicas and groups can tell the records before and after it.

import { leaderEpoch, partitionId } from '../../../../../../common/base/brand.ts';
import { type PossibleLoss, withLoss } from '../../../../../../common/protocol/history/possible-losses.ts';
import type { MetadataRecord } from '../../../../../core/metadata/metadata-record.ts';
import { recordOfPartition } from '../../../../../core/metadata/partition-image.ts';
import type { TopicImage } from '../../../../../core/metadata/topics.ts';
import { gapsBelow } from '../../../../../../common/protocol/history/offset-gaps.ts';

interface EpochChanges {
  readonly loss?: Omit<PossibleLoss, 'leaderEpoch'> | undefined;
  readonly dropsFollowers?: boolean;
}

/** Begins a leader epoch with the same leader. With `dropsFollowers`, no other replica can be elected until it has caught up in that epoch. */
export function epochRecord(
  { id, partitions }: TopicImage,
  index: number,
  epoch: number,
  { loss, dropsFollowers = false }: EpochChanges = {},
): MetadataRecord {
  const before = partitions[index]!;
  const after = {
    ...before,
    leaderEpoch: leaderEpoch(epoch),
    partitionEpoch: before.partitionEpoch + 1,
    ...(loss && { losses: withLoss(before.losses, { ...loss, leaderEpoch: epoch }) }),
    // After a cut, the mirror copies records to the offsets of the later gaps.
    ...(loss && loss.offset >= 0 && before.gaps && { gaps: gapsBelow(before.gaps, loss.offset) }),
    ...(dropsFollowers && { isr: [before.leader], eligibleLeaderReplicas: [] }),
  };
  return { type: 'PartitionRecord', value: recordOfPartition(id, partitionId(index), after) };
}
