// Moves all replicas away from brokers that are drained, or absent for too long. Each new replica takes the position of the old one in the
// replica list, so the preferred leaders stay spread.
//
// A topic with a replication factor above the number of remaining brokers stays where it is.

import type { BrokerId } from '../../../common/base/brand.ts';
import { noLeader, targetReplicas } from '../metadata/partition-image.ts';
import { storedTopics, type TopicImage, type TopicsImage } from '../metadata/topics.ts';
import type { MovePlan } from './move-plan.ts';

export interface Evacuation {
  readonly leaving: ReadonlySet<BrokerId>;
  /** Number of registered brokers that do not leave. Some may be away for a short time. */
  readonly remaining: number;
}

export function planEvacuation(
  topics: TopicsImage,
  plan: MovePlan,
  { leaving, remaining }: Evacuation,
): void {
  if (leaving.size === 0) return;
  for (const topic of storedTopics(topics)) {
    if (plan.isFull) return;
    if (replicationFactorOf(topic) <= remaining) evacuateTopic(topic, plan, leaving);
  }
}

const replicationFactorOf = ({ partitions }: TopicImage): number =>
  partitions.reduce((most, partition) => Math.max(most, targetReplicas(partition).length), 0);

function evacuateTopic(
  { name, partitions }: TopicImage,
  plan: MovePlan,
  leaving: ReadonlySet<BrokerId>,
): void {
  for (const [partition, image] of partitions.entries()) {
    const before = targetReplicas(image);
    // Without a leader, there is nobody to copy from.
    if (image.leader === noLeader || !before.some((id) => leaving.has(id))) continue;
    if (plan.isFull) return;
    const replicas = successors(before, plan, leaving);
    if (replicas !== undefined) plan.add({ topic: name, partition, replicas }, before);
  }
}

/** Returns undefined if a broker that could take a replica is away at the moment. */
function successors(
  before: readonly BrokerId[],
  plan: MovePlan,
  leaving: ReadonlySet<BrokerId>,
): readonly BrokerId[] | undefined {
  const chosen = before.filter((id) => !leaving.has(id));
  const replicas: BrokerId[] = [];
  for (const id of before) {
    const next = leaving.has(id) ? plan.chooseTaker(chosen) : id;
    if (next === undefined) return undefined;
    if (next !== id) chosen.push(next);
    replicas.push(next);
  }
  return replicas;
}
