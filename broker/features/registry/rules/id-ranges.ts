// Chooses new ids so that a cluster does not choose those of its source or of its former self. Ids only grow, in each range.
//
// A cluster that was never restored, and whose `_schemas` was never mirrored, counts 1, 2, 3. Any other cluster shares its schemas with a
// history that it cannot ask: its source, or the cluster that it was before the restore. That history may have given any number of ids
// since. So from `firstRangeId` on, the last four digits of an id are its *range*, and each cluster gives only the ids of its own range.
// The ranges are interleaved: range 7 has the ids 100,000,007, 100,010,007, and so on.
//
// The 10,000 ranges form 500 *slots* of 20. The cluster id selects a slot, and each restore moves on to the next range in that slot.

import { murmur2 } from '../../../../common/base/hash/murmur2.ts';

export const firstRangeId = 100_000_000;
const clusterSlots = 500;
const rangesOfCluster = 20;
export const rangeCount: number = clusterSlots * rangesOfCluster;

export interface RegistryOrigin {
  readonly clusterId: string;
  /** The cluster from which a mirror has last copied `_schemas`. */
  readonly sourceClusterId: string | undefined;
  readonly restores: number;
}

export interface IdRange {
  readonly number: number;
  /** True if the cluster was never restored and `_schemas` was never mirrored. Only then does it give ids below `firstRangeId`. */
  readonly isFirst: boolean;
}

const hashedRange = (clusterId: string): number =>
  (murmur2(new TextEncoder().encode(clusterId)) >>> 0) % rangeCount;

const hashedSlot = (clusterId: string): number => Math.floor(hashedRange(clusterId) / rangesOfCluster);

/** Differs from the slot of the source cluster, whether or not that cluster has this one as its source. */
function slotOf({ clusterId, sourceClusterId }: RegistryOrigin): number {
  const slot = hashedSlot(clusterId);
  if (sourceClusterId === undefined || hashedSlot(sourceClusterId) !== slot) return slot;
  return (slot + (clusterId < sourceClusterId ? 1 : 2)) % clusterSlots;
}

export const rangeOf = (origin: RegistryOrigin): IdRange => ({
  number:
    slotOf(origin) * rangesOfCluster + ((hashedRange(origin.clusterId) + origin.restores) % rangesOfCluster),
  isFirst: origin.sourceClusterId === undefined && origin.restores === 0,
});

export function nextIdAfter(highestId: number, range: IdRange): number {
  if (range.isFirst && highestId + 1 < firstRangeId) return highestId + 1;
  const lowest = Math.max(highestId + 1, firstRangeId);
  const id = lowest - (lowest % rangeCount) + range.number;
  return id < lowest ? id + rangeCount : id;
}
