// Computes the load of each broker and the health of the cluster, in one pass over all partitions. All planners of this folder use it.

import type { BrokerId } from '../../../common/base/brand.ts';
import { type BrokersImage, brokerStateOf } from '../metadata/brokers.ts';
import type { MetadataImage } from '../metadata/image.ts';
import {
  isReassigning,
  noLeader,
  originalReplicas,
  type PartitionImage,
  targetReplicas,
} from '../metadata/partition-image.ts';
import { storedTopics } from '../metadata/topics.ts';

export interface BrokerLoad {
  /** Replicas, as if all current reassignments had ended. */
  readonly replicas: number;
  /** Replicas that come first in their partition, so this broker should lead it. */
  readonly preferred: number;
  /** Replicas that are not in the ISR, without those that a reassignment adds. */
  readonly behind: number;
}

export interface PartitionSurvey {
  /** Without brokers that have no replicas. */
  readonly loads: ReadonlyMap<BrokerId, BrokerLoad>;
  /** Reassignments that can go on. Others wait for a broker. */
  readonly moving: number;
  /** True if all replicas are in sync, and no partition is reassigned. */
  readonly isAtRest: boolean;
}

const noLoad: BrokerLoad = { replicas: 0, preferred: 0, behind: 0 };

export const loadOf = (loads: PartitionSurvey['loads'], id: BrokerId): BrokerLoad => loads.get(id) ?? noLoad;

type Counters = { -readonly [Field in keyof BrokerLoad]: BrokerLoad[Field] };

export function surveyPartitions({ brokers, topics }: MetadataImage): PartitionSurvey {
  const loads = new Map<BrokerId, Counters>();
  const countersOf = (id: BrokerId): Counters => {
    let counters = loads.get(id);
    if (counters === undefined) loads.set(id, (counters = { ...noLoad }));
    return counters;
  };
  let moving = 0;
  let isAtRest = true;
  for (const { partitions } of storedTopics(topics)) {
    for (const partition of partitions) {
      const target = targetReplicas(partition);
      for (const id of target) countersOf(id).replicas++;
      if (target[0] !== undefined) countersOf(target[0]).preferred++;
      if (isMoving(partition, brokers)) moving++;
      if (partition.isr.length === partition.replicas.length && !isReassigning(partition)) continue;
      isAtRest = false;
      for (const id of originalReplicas(partition)) if (!partition.isr.includes(id)) countersOf(id).behind++;
    }
  }
  return { loads, moving, isAtRest };
}

const isMoving = (partition: PartitionImage, brokers: BrokersImage): boolean =>
  isReassigning(partition) &&
  partition.leader !== noLeader &&
  partition.addingReplicas.every((id) => brokerStateOf(brokers, id) === 'active');
