// A fence, a cut, and a failover below a cut each begin a leader epoch, so that replicas and groups can tell the records before and after it.

import { leaderEpoch, partitionId } from '../../../../../common/base/brand.ts';
import { type PossibleLoss, withLoss } from '../../../../../common/protocol/history/possible-losses.ts';
import type { MetadataRecord } from '../../../metadata/metadata-record.ts';
import { recordOfPartition } from '../../../metadata/partition-image.ts';
import type { TopicImage } from '../../../metadata/topics.ts';

/** Begins a leader epoch with the same leader. */
export function epochRecord(
  { id, partitions }: TopicImage,
  index: number,
  epoch: number,
  cut?: Omit<PossibleLoss, 'leaderEpoch'>,
): MetadataRecord {
  const before = partitions[index]!;
  const after = {
    ...before,
    leaderEpoch: leaderEpoch(epoch),
    partitionEpoch: before.partitionEpoch + 1,
    ...(cut && { losses: withLoss(before.losses, { ...cut, leaderEpoch: epoch }) }),
  };
  return { type: 'PartitionRecord', value: recordOfPartition(id, partitionId(index), after) };
}
