// Reduces a push to a few values, under the same names for Java and librdkafka. The built-in subscription asks for exactly their metrics.

import type { PushedMetric } from '../../../../common/port/client-metrics.ts';
import type { ReportedValueName, ReportedValues } from '../../../../common/admin-api/reported-values.ts';

const sources: Readonly<Record<ReportedValueName, readonly string[]>> = {
  produceLatencyAvgMs: ['producer.request.latency.avg'],
  produceLatencyMaxMs: ['producer.request.latency.max'],
  queueTimeAvgMs: ['producer.record.queue.time.avg'],
  queueTimeMaxMs: ['producer.record.queue.time.max'],
  recordErrors: ['producer.record.error.total'],
  recordErrorsPerSecond: ['producer.record.error.rate'],
  recordRetries: ['producer.record.retry.total'],
  recordRetriesPerSecond: ['producer.record.retry.rate'],
  fetchLatencyAvgMs: [
    'consumer.fetch.manager.fetch.latency.avg',
    'consumer.share.fetch.manager.fetch.latency.avg',
  ],
  fetchLatencyMaxMs: [
    'consumer.fetch.manager.fetch.latency.max',
    'consumer.share.fetch.manager.fetch.latency.max',
  ],
  commitLatencyAvgMs: ['consumer.coordinator.commit.latency.avg'],
  commitLatencyMaxMs: ['consumer.coordinator.commit.latency.max'],
  rebalanceLatencyAvgMs: ['consumer.coordinator.rebalance.latency.avg'],
  rebalanceLatencyMaxMs: ['consumer.coordinator.rebalance.latency.max'],
  rebalances: ['consumer.coordinator.rebalance.total'],
  failedRebalances: ['consumer.coordinator.failed.rebalance.total'],
  assignedPartitions: ['consumer.coordinator.assigned.partitions'],
  pollIdleRatio: ['consumer.poll.idle.ratio.avg', 'consumer.share.poll.idle.ratio.avg'],
  throttleTimeAvgMs: [
    'producer.produce.throttle.time.avg',
    'consumer.fetch.manager.fetch.throttle.time.avg',
    'consumer.share.fetch.manager.fetch.throttle.time.avg',
  ],
  throttleTimeMaxMs: [
    'producer.produce.throttle.time.max',
    'consumer.fetch.manager.fetch.throttle.time.max',
    'consumer.share.fetch.manager.fetch.throttle.time.max',
  ],
  connectionsOpened: [
    'producer.connection.creation.total',
    'consumer.connection.creation.total',
    'consumer.share.connection.creation.total',
  ],
};

/** The name of the value in a summary, by the name of the pushed metric. */
export const summarizedMetrics: ReadonlyMap<string, ReportedValueName> = new Map(
  Object.entries(sources).flatMap(([value, metrics]) =>
    metrics.map((metric) => [`org.apache.kafka.${metric}`, value as ReportedValueName] as const),
  ),
);

/** If a metric has several points, the summary has the largest. */
export function summaryOf(metrics: readonly PushedMetric[]): ReportedValues {
  const values: ReportedValues = {};
  for (const { name, isDelta, points } of metrics) {
    const valueName = summarizedMetrics.get(name);
    // The broker asks for totals. A change since the last push would look like a small total.
    if (valueName === undefined || isDelta) continue;
    for (const { value } of points)
      if (value >= 0 && value <= Number.MAX_SAFE_INTEGER)
        values[valueName] = Math.max(value, values[valueName] ?? 0);
  }
  // librdkafka reports 0 for a time that it has not measured, where Java reports NaN.
  for (const time of ['produceLatency', 'fetchLatency', 'commitLatency', 'rebalanceLatency'] as const) {
    if (values[`${time}AvgMs`] !== 0 || values[`${time}MaxMs`] !== 0) continue;
    delete values[`${time}AvgMs`];
    delete values[`${time}MaxMs`];
  }
  return values;
}
