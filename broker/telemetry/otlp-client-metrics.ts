// Exports the metrics that clients have pushed (KIP-714), beside those of the broker and in a scope of their own.
//
// Each export has the last push of every instance that has pushed since the export before. Clients send totals, so a push that a later
// one replaces loses no count. A client that has gone is in no further export.

import { systemTimers } from '../../common/os/timers.ts';

import { ValueType } from '@opentelemetry/api';
import type {
  CollectionResult,
  GaugeMetricData,
  MetricProducer,
  SumMetricData,
} from '@opentelemetry/sdk-metrics';
import { AggregationTemporality, DataPointType } from '@opentelemetry/sdk-metrics';

import type { ClientMetricsSink, ClientPush, PushedMetric } from '../../common/port/client-metrics.ts';
import { hrTime } from './otlp-metrics.ts';

/** Limits of the pushes that wait for the next export. The built-in subscription has up to 13 points for each client. */
export const pendingLimits: Readonly<Record<'pointsMax' | 'bytesMax', number>> = {
  pointsMax: 100_000,
  bytesMax: 32 * 1024 * 1024,
};

type NumberMetricData = GaugeMetricData | SumMetricData;

function emptyData({ name, kind, isDelta }: PushedMetric): NumberMetricData {
  const base = {
    descriptor: { name, description: '', unit: '', valueType: ValueType.DOUBLE },
    aggregationTemporality: isDelta ? AggregationTemporality.DELTA : AggregationTemporality.CUMULATIVE,
    dataPoints: [],
  };
  return kind === 'gauge'
    ? { ...base, dataPointType: DataPointType.GAUGE }
    : { ...base, dataPointType: DataPointType.SUM, isMonotonic: kind === 'counter' };
}

export class ClientMetricsProducer implements MetricProducer, ClientMetricsSink {
  #pending = new Map<string, ClientPush>();
  #points = 0;
  #bytes = 0;

  offer(push: ClientPush): boolean {
    const replaced = this.#pending.get(push.key);
    const points = this.#points + push.pointCount - (replaced?.pointCount ?? 0);
    const bytes = this.#bytes + push.bytes - (replaced?.bytes ?? 0);
    if (points > pendingLimits.pointsMax || bytes > pendingLimits.bytesMax) return false;
    this.#pending.set(push.key, push);
    this.#points = points;
    this.#bytes = bytes;
    return true;
  }

  async collect(): Promise<CollectionResult> {
    const pushes = this.#pending;
    this.#pending = new Map();
    this.#points = 0;
    this.#bytes = 0;
    const metrics = new Map<string, NumberMetricData>();
    for (const push of pushes.values()) {
      const startTime = hrTime(push.firstSeenAtMs);
      const endTime = hrTime(push.receivedAtMs);
      for (const metric of push.metrics) {
        // Two libraries may give one name to metrics of different kinds.
        const key = `${metric.name} ${metric.kind} ${metric.isDelta}`;
        const data = metrics.get(key) ?? emptyData(metric);
        metrics.set(key, data);
        for (const { labels, value } of metric.points) {
          data.dataPoints.push({ startTime, endTime, attributes: { ...labels, ...push.labels }, value });
          if (systemTimers.budget.isSpent()) await systemTimers.budget.nextSlice();
        }
      }
    }
    const hasPoints = metrics.values().some(({ dataPoints }) => dataPoints.length > 0);
    const scopeMetrics = hasPoints
      ? [{ scope: { name: 'caudal.clients' }, metrics: [...metrics.values()] }]
      : [];
    // The reader replaces the resource by its own.
    const resourceMetrics = { scopeMetrics } as unknown as CollectionResult['resourceMetrics'];
    return { resourceMetrics, errors: [] };
  }
}
