// Chooses new ids so that a cluster does not choose those of its source or of its former self. Ids only grow, in each lane.
//
// A cluster that was never restored, and whose `_schemas` was never mirrored, counts 1, 2, 3. Any other cluster shares its schemas with a
// history that it cannot ask: its source, or the cluster that it was before the restore. That history may have given any number of ids
// since. So from `firstLaneId` on, the last four digits of an id are its *lane*, and each cluster gives only the ids of its own lane.

import { murmur2 } from '../../../../common/base/hash/murmur2.ts';

export const firstLaneId = 100_000_000;
const clusterSlots = 500;
const lanesOfCluster = 20;
export const laneCount: number = clusterSlots * lanesOfCluster;

export interface RegistryOrigin {
  readonly clusterId: string;
  /** The cluster from which a mirror has last copied `_schemas`. */
  readonly sourceClusterId: string | undefined;
  readonly restores: number;
}

export interface IdLane {
  readonly number: number;
  /** Only the first history of a registry gives the ids below `firstLaneId`. */
  readonly isFirst: boolean;
}

const hashedLane = (clusterId: string): number =>
  (murmur2(new TextEncoder().encode(clusterId)) >>> 0) % laneCount;

const hashedSlot = (clusterId: string): number => Math.floor(hashedLane(clusterId) / lanesOfCluster);

/** Differs from the slot of the source cluster, whether or not that cluster has this one as its source. */
function slotOf({ clusterId, sourceClusterId }: RegistryOrigin): number {
  const slot = hashedSlot(clusterId);
  if (sourceClusterId === undefined || hashedSlot(sourceClusterId) !== slot) return slot;
  return (slot + (clusterId < sourceClusterId ? 1 : 2)) % clusterSlots;
}

export const laneOf = (origin: RegistryOrigin): IdLane => ({
  number:
    slotOf(origin) * lanesOfCluster + ((hashedLane(origin.clusterId) + origin.restores) % lanesOfCluster),
  isFirst: origin.sourceClusterId === undefined && origin.restores === 0,
});

export function nextIdAfter(highestId: number, lane: IdLane): number {
  if (lane.isFirst && highestId + 1 < firstLaneId) return highestId + 1;
  const lowest = Math.max(highestId + 1, firstLaneId);
  const id = lowest - (lowest % laneCount) + lane.number;
  return id < lowest ? id + laneCount : id;
}
