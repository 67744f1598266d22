// Decides if a replica that cannot be opened may be replaced by a new one, which copies all records from the leader.

import type { BrokerId } from '../../../common/base/brand.ts';
import { noLeader, type PartitionImage } from '../../core/metadata/partition-image.ts';

/**
 * - `irreplaceable`: the replica is not copied again. No other replica can supply the records, or the partition has left this broker.
 * - `in-isr-or-elr`: other replicas have all committed records, but this one could still be elected. The controller must remove it first.
 * - `replaceable`: the cluster does not need this replica.
 */
export type ReplicaDamage = 'irreplaceable' | 'in-isr-or-elr' | 'replaceable';

/** The replica of the broker `self` is damaged. */
export function damageOf(partition: PartitionImage, self: BrokerId): ReplicaDamage {
  const { replicas, isr, eligibleLeaderReplicas, leader } = partition;
  // No follower can join the ISR of such a leader.
  if (leader === self && eligibleLeaderReplicas.length > 0) return 'in-isr-or-elr';
  if (!replicas.includes(self) || isr.every((id) => id === self)) return 'irreplaceable';
  if (isr.includes(self) || eligibleLeaderReplicas.includes(self)) return 'in-isr-or-elr';
  return leader === noLeader ? 'irreplaceable' : 'replaceable';
}
