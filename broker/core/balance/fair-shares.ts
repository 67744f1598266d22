// Moves single replicas in a healthy cluster:
//
// - into a zone that has no replica of the partition, if two of them share a zone
// - to a broker that has clearly fewer replicas than the average, for example a new one
//
// No move brings replicas into fewer zones. The broker that gets a replica has fewer than the one that loses it, also afterwards. So
// these moves come to an end. A disk with little room gets replicas only from a disk that is at least as full.

import type { BrokerId } from '../../../common/base/brand.ts';
import { storedTopics, type TopicsImage } from '../metadata/topics.ts';
import type { PartitionRef } from './balance-requests.ts';
import type { MovePlan } from './move-plan.ts';

/** A tenth less than the average is normal, and so is a single replica. */
const isClearlyBelow = (replicas: number, average: number): boolean =>
  average - replicas > Math.max(1, average / 10);

/** No partition may be reassigned at the moment. Only brokers in `steady` get replicas. */
export function planFairShares(topics: TopicsImage, plan: MovePlan, steady: ReadonlySet<BrokerId>): void {
  const { length } = plan.takers;
  const total = plan.takers.reduce((sum, { id }) => sum + plan.held(id).replicas, 0);
  const averages = { replicas: total / length, preferred: topics.partitionCount / length };
  const takers = plan.takers.map(({ id }) => id).filter((id) => steady.has(id));
  const below = takers.filter((id) => isClearlyBelow(plan.held(id).replicas, averages.replicas));
  const hasZones = new Set(takers.map((id) => plan.zoneOf(id))).size > 1;
  if (!hasZones && below.length === 0) return;
  for (const { name: topic, partitions } of storedTopics(topics)) {
    for (const [partition, { replicas }] of partitions.entries()) {
      if (plan.isFull) return;
      const swap =
        (hasZones ? swapForZones(plan, replicas, takers) : undefined) ??
        swapForShares(plan, replicas, { below, averages }, { topic, partition });
      if (swap === undefined || plan.disks.wouldCrowd({ topic, partition }, swap.from, swap.to)) continue;
      const after = replicas.map((id) => (id === swap.from ? swap.to : id));
      plan.add({ topic, partition, replicas: after }, replicas);
    }
  }
}

interface Swap {
  readonly from: BrokerId;
  readonly to: BrokerId;
}

function swapForZones(
  plan: MovePlan,
  replicas: readonly BrokerId[],
  takers: readonly BrokerId[],
): Swap | undefined {
  const from = lastInSharedZone(plan, replicas);
  if (from === undefined) return undefined;
  const free = takers.filter((id) => plan.copiesInZone(replicas, id) === 0);
  const [to] = free.sort((a, b) => plan.held(a).replicas - plan.held(b).replicas);
  return to === undefined ? undefined : { from, to };
}

/** Called for each partition of a cluster with zones, so it allocates nothing. */
function lastInSharedZone(plan: MovePlan, replicas: readonly BrokerId[]): BrokerId | undefined {
  for (let place = replicas.length - 1; place > 0; place--) {
    const zone = plan.zoneOf(replicas[place]!);
    for (let other = 0; other < place; other++)
      if (plan.zoneOf(replicas[other]!) === zone) return replicas[place];
  }
  return undefined;
}

interface Shares {
  /** Brokers that had too few replicas when the plan began. */
  readonly below: readonly BrokerId[];
  readonly averages: { readonly replicas: number; readonly preferred: number };
}

function swapForShares(
  plan: MovePlan,
  replicas: readonly BrokerId[],
  { below, averages }: Shares,
  partition: PartitionRef,
): Swap | undefined {
  for (const to of below) {
    const target = plan.held(to);
    if (replicas.includes(to) || !isClearlyBelow(target.replicas, averages.replicas)) continue;
    const from = replicas.find((id, place) => {
      const source = plan.held(id);
      if (source.replicas <= averages.replicas) return false;
      const mayLead = source.preferred > averages.preferred && target.preferred < averages.preferred;
      if (place === 0 && !mayLead) return false;
      return plan.keepsZones(replicas, id, to) && !plan.disks.wouldCrowd(partition, id, to);
    });
    if (from !== undefined) return { from, to };
  }
  return undefined;
}
