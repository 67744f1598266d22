// Reorders the replicas of partitions whose preferred leader has clearly more of them than the average. Moves of replicas cannot relieve
// the only broker of a zone, since it keeps a replica of each partition.
//
// No record is copied. The new preferred leader has fewer partitions than the old one, also afterwards. So these changes come to an end.

import type { BrokerId } from '../../../common/base/brand.ts';
import { storedTopics, type TopicsImage } from '../metadata/topics.ts';
import type { MovePlan } from './move-plan.ts';

/** No partition may be reassigned at the moment. Only brokers in `steady` become preferred leaders. */
export function planLeaderShares(topics: TopicsImage, plan: MovePlan, steady: ReadonlySet<BrokerId>): void {
  const average = topics.partitionCount / plan.takers.length;
  // A fifth more than the average is normal, and so are three partitions.
  const leadsTooMany = (id: BrokerId): boolean =>
    plan.held(id).preferred - average > Math.max(3, average / 5);
  if (!plan.takers.some(({ id }) => leadsTooMany(id))) return;
  for (const { name: topic, partitions } of storedTopics(topics)) {
    for (const [partition, { replicas }] of partitions.entries()) {
      if (plan.isFull) return;
      if (!leadsTooMany(replicas[0]!)) continue;
      const next = replicas.find((id) => steady.has(id) && plan.held(id).preferred <= average);
      if (next !== undefined)
        plan.add({ topic, partition, replicas: [next, ...replicas.filter((id) => id !== next)] }, replicas);
    }
  }
}
