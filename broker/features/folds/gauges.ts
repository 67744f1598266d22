// Metrics of folds, computed when they are read.

import type { MetricRegistry, MetricSample } from '../../../common/base/metrics.ts';
import type { Folds } from './folds.ts';
import type { Clock } from '../../../common/port/clock.ts';
import { foldMetrics as metrics } from './metrics.ts';
import type { Fold } from '../../../common/protocol/fold.ts';
import type { PartitionSources } from '../../observe/partition-gauges.ts';

export interface FoldGaugeInputs extends Pick<PartitionSources, 'metadata'> {
  readonly folds: Pick<Folds, 'work'>;
}

export function observeFolds(
  { metadata, folds }: FoldGaugeInputs,
  registry: MetricRegistry,
  clock: Clock,
): void {
  const each = (sampleOf: (topic: string, fold: Fold) => MetricSample) =>
    function* (): Generator<MetricSample> {
      for (const { name, fold } of metadata.image().topics.visibleByName.values())
        if (fold !== undefined && fold.phase !== 'done') yield sampleOf(name, fold);
    };
  registry.observe(
    metrics.phaseSeconds,
    each((topic, { phase, sinceMs }) => [[topic, phase], Math.max(0, clock.wall() - sinceMs) / 1000]),
  );
  registry.observe(
    metrics.writers,
    each((topic, { writers }) => [[topic], writers.length]),
  );
  registry.observe(metrics.forwardedBatches, () => [[[], folds.work?.forwarded.acknowledged ?? 0]]);
  registry.observe(metrics.mergedRecords, () => [[[], folds.work?.merges.mergedRecords ?? 0]]);
}
