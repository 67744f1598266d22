// Changes the number of replicas of topics.
//
// - Internal topics are created with the first group, maybe while the cluster has a single broker. They get more replicas when more brokers
//   have joined.
// - `caudal.replication.factor` of a topic is the wanted number, in both directions.

import type { BrokerId } from '../../../common/base/brand.ts';
import { configResourceType, configValuesOf } from '../metadata/configs.ts';
import type { MetadataImage } from '../metadata/image.ts';
import { isReassigning, type PartitionImage } from '../metadata/partition-image.ts';
import type { MovePlan } from './move-plan.ts';

export const replicationFactorConfig = 'caudal.replication.factor';

/** `internal` has the replication factors that internal topics get as soon as there are enough brokers. */
export function planReplicationFactors(
  { topics, configs }: Pick<MetadataImage, 'topics' | 'configs'>,
  plan: MovePlan,
  internal: ReadonlyMap<string, number>,
): void {
  for (const { name, partitions } of topics.visibleByName.values()) {
    const text = configValuesOf(configs, configResourceType.topic, name).get(replicationFactorConfig);
    const wanted = Number(text ?? 0);
    const least = wanted > 0 ? wanted : (internal.get(name) ?? 0);
    if (least === 0) continue;
    for (const [partition, image] of partitions.entries()) {
      if (plan.isFull) return;
      if (isReassigning(image)) continue;
      const replicas = [...image.replicas];
      grow(replicas, least, plan);
      if (wanted > 0) shrink(replicas, wanted, { plan, image });
      if (replicas.length !== image.replicas.length)
        plan.add({ topic: name, partition, replicas }, image.replicas);
    }
  }
}

function grow(replicas: BrokerId[], factor: number, plan: MovePlan): void {
  while (replicas.length < factor) {
    const added = plan.chooseTaker(replicas);
    if (added === undefined) return;
    replicas.push(added);
  }
}

/**
 * Removes replicas that are not in sync, then those that share a zone with others, then those of the fullest brokers. The preferred leader
 * stays.
 */
function shrink(
  replicas: BrokerId[],
  factor: number,
  { plan, image }: { readonly plan: MovePlan; readonly image: PartitionImage },
): void {
  const costOf = (id: BrokerId): readonly number[] => [
    image.isr.includes(id) ? 0 : 1,
    plan.copiesInZone(replicas, id),
    plan.held(id).replicas,
  ];
  while (replicas.length > factor) {
    const [, ...others] = replicas;
    const worst = others.reduce((one, other) => (isHigher(costOf(other), costOf(one)) ? other : one));
    replicas.splice(replicas.indexOf(worst), 1);
  }
}

/** Compares the first numbers that differ. */
function isHigher(left: readonly number[], right: readonly number[]): boolean {
  const at = left.findIndex((number, index) => number !== right[index]);
  return at >= 0 && left[at]! > right[at]!;
}
