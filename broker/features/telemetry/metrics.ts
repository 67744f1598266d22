// Metrics about the pushes of clients (KIP-714). The pushed metrics themselves leave the broker only through OpenTelemetry.

import type { MetricDefinition } from '../../../common/base/metrics.ts';
import { counter, gauge } from '../../../common/base/metric-kinds.ts';

export const telemetryMetrics: Readonly<Record<'instances' | 'pushes' | 'droppedPoints', MetricDefinition>> =
  {
    instances: gauge(
      'caudal_client_telemetry_instances',
      'Client instances that have asked for a subscription or pushed metrics in the last 65 minutes.',
    ),
    pushes: counter(
      'caudal_client_telemetry_pushes_total',
      'Pushes of clients, by the error of the response. The error is NONE for an accepted push.',
      ['error'],
    ),
    droppedPoints: counter(
      'caudal_client_telemetry_dropped_points_total',
      'Pushed points that were not exported, because a push had too many, or because too many were waiting for the export.',
    ),
  };
