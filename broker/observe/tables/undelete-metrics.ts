// Metrics of deleted topics that can be undeleted.

import type { MetricDefinition } from '../../../common/base/metrics.ts';
import { counter, gauge } from '../../../common/base/metric-kinds.ts';

export const undeleteMetrics: Readonly<Record<'topics' | 'bytes' | 'purgedForSpace', MetricDefinition>> = {
  topics: gauge('caudal_deleted_topics', 'Deleted topics of the cluster that can be undeleted.'),
  bytes: gauge(
    'caudal_deleted_topics_bytes',
    'Bytes that deleted topics still use on the disk of this broker.',
  ),
  purgedForSpace: counter(
    'caudal_deleted_topics_purged_early_total',
    'Deleted topics that were purged before their deadline, because the disk of this broker was nearly full.',
  ),
};
