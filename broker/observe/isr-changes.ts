// Counts changes of the ISR and unclean elections, as the committed metadata tells them.

import type { BrokerId } from '../../common/base/brand.ts';
import type { MetricRegistry } from '../../common/base/metrics.ts';
import type { MetadataDelta } from '../core/metadata/delta.ts';
import { noLeader, type PartitionImage } from '../core/metadata/partition-image.ts';
import type { MetadataView } from '../host/metadata/metadata-view.ts';
import { partitionMetrics } from './tables/broker-metrics.ts';
import { replicationMetrics } from './tables/cluster-metrics.ts';

export function countIsrChanges(metadata: MetadataView, here: BrokerId, registry: MetricRegistry): void {
  const shrinks = registry.cell(replicationMetrics.isrShrinks);
  const expands = registry.cell(replicationMetrics.isrExpands);
  const uncleanElections = registry.cell(partitionMetrics.uncleanElections);
  metadata.subscribe((_, delta) => {
    for (const [before, after] of changedPartitions(delta)) {
      if (isUncleanElection(before, after)) uncleanElections.add(1);
      if (after.leader !== here || after.isr === before.isr) continue;
      if (before.isr.some((id) => !after.isr.includes(id))) shrinks.add(1);
      if (after.isr.some((id) => !before.isr.includes(id))) expands.add(1);
    }
  });
}

function* changedPartitions({ topics }: MetadataDelta): Generator<[PartitionImage, PartitionImage]> {
  for (const { before, after, changedPartitions: indexes } of topics.changed.values())
    for (const index of indexes) {
      const partition = before?.partitions[index];
      if (partition !== undefined) yield [partition, after.partitions[index]!];
    }
}

/** A new leader without the state "recovering" was in the ISR, or has joined it with this change. */
const isUncleanElection = (
  before: PartitionImage,
  { leader, leaderRecoveryState }: PartitionImage,
): boolean =>
  leaderRecoveryState === 1 &&
  leader !== before.leader &&
  leader !== noLeader &&
  !before.isr.includes(leader) &&
  !before.eligibleLeaderReplicas.includes(leader);
