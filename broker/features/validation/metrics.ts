// Metrics of topics that validate their records against the schema registry.

import type { MetricDefinition } from '../../../common/base/metrics.ts';
import { counter } from '../../../common/base/metric-kinds.ts';

export const validationMetrics: Readonly<Record<'failedBatches', MetricDefinition>> = {
  failedBatches: counter(
    'caudal_schema_validation_failed_batches_total',
    'Batches that have failed the validation of their topic. The action is refused or reported. The reason is no-id, unknown-id, wrong-subject, content or unchecked.',
    ['topic', 'client_id', 'action', 'reason'],
  ),
};
