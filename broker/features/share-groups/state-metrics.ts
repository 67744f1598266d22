// Metrics of the share coordinator.

import type { MetricDefinition } from '../../../common/base/metrics.ts';
import { gauge } from '../../../common/base/metric-kinds.ts';

export const shareStateMetrics: Readonly<
  Record<'shards' | 'sharePartitions' | 'logRecords', MetricDefinition>
> = {
  shards: gauge(
    'caudal_share_state_shards',
    'Partitions of __share_group_state that this broker leads: loading, active or failed.',
    ['state'],
  ),
  sharePartitions: gauge(
    'caudal_share_state_partitions',
    'Share partitions whose state this broker coordinates.',
  ),
  logRecords: gauge(
    'caudal_share_state_log_records',
    'Records in the partitions of __share_group_state that this broker leads. A new coordinator must read them.',
  ),
};
