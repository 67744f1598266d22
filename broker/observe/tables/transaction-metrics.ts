// Metrics of transactions.

import type { MetricDefinition } from '../../../common/base/metrics.ts';
import { gauge } from '../../../common/base/metric-kinds.ts';

export const transactionMetrics: Readonly<
  Record<'transactionalIds' | 'openSeconds' | 'markersWaiting' | 'latePartitions', MetricDefinition>
> = {
  transactionalIds: gauge(
    'caudal_transactional_ids',
    'Transactional ids that this broker coordinates, by the state of their last transaction.',
    ['state'],
  ),
  openSeconds: gauge(
    'caudal_transaction_open_seconds',
    'Time since the start of the oldest open transaction; 0 without one.',
  ),
  markersWaiting: gauge(
    'caudal_transaction_markers_waiting',
    'Partitions that do not have the marker of an ended transaction yet. Their consumers with read_committed wait.',
  ),
  latePartitions: gauge(
    'kafka_server_replicamanager_partitionswithlatetransactionscount',
    'Partitions that this broker leads, in which a transaction is open for 5 minutes longer than `transaction.max.timeout.ms`.',
  ),
};
