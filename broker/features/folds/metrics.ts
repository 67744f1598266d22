// Metrics of topics that reduce their partitions.

import type { MetricDefinition } from '../../../common/base/metrics.ts';
import { counter, gauge } from '../../../common/base/metric-kinds.ts';

export const foldMetrics: Readonly<
  Record<'phaseSeconds' | 'writers' | 'forwardedBatches' | 'mergedRecords', MetricDefinition>
> = {
  phaseSeconds: gauge(
    'caudal_fold_phase_seconds',
    'Time that the fold of a topic has spent in its present phase: prepare, fold, drain, gone or undo.',
    ['topic', 'phase'],
  ),
  writers: gauge(
    'caudal_fold_writers',
    'Clients that still write to the closed partitions of a topic. These are removed only when there is none.',
    ['topic'],
  ),
  forwardedBatches: counter(
    'caudal_fold_forwarded_batches_total',
    'Batches for closed partitions that this broker has passed to their targets, and that these have acknowledged.',
  ),
  mergedRecords: counter(
    'caudal_fold_copied_records_total',
    'Records of closed, compacted partitions that this broker has appended to their targets.',
  ),
};
