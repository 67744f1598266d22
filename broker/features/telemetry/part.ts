// Takes the metrics that clients push (KIP-714). Its work is loaded with the first such request, and has no timer.
//
// Kafka lists the two APIs only if it has a plugin. This broker lists them only if it may want metrics from the client: the client gets
// the built-in subscription, or the cluster has subscriptions. All other clients never start their telemetry.
//
// The *built-in subscription* needs no administrator. It asks recent clients for a few metrics, such as latencies (`rules/summary.ts`).

import type { ClientMetricsSink } from '../../../common/port/client-metrics.ts';
import { configResourceType } from '../../core/metadata/configs.ts';
import { getsBuiltInSubscription } from './rules/built-in-clients.ts';
import { storedSubscriptions, type StoredSubscriptions } from './rules/subscription.ts';
import { onDemand } from '../../host/on-demand.ts';
import { telemetryMetrics } from './metrics.ts';
import { getTelemetrySubscriptionsRoute } from './routes/get-telemetry-subscriptions.ts';
import { pushTelemetryRoute } from './routes/push-telemetry.ts';
import type { BrokerContext } from '../../parts/context.ts';
import type { Part } from '../../parts/part.ts';
import type { InstanceReport } from '../../../common/admin-api/instance-report.ts';

export interface TelemetryPart extends Part {
  /** The summary of the last push of each client instance, the most recent one first. */
  readonly clientReports: () => readonly InstanceReport[];
  /** Offers all later pushes to the sink, which exports them through OpenTelemetry. */
  readonly exportClientMetrics: (sink: ClientMetricsSink) => void;
}

export function telemetryPart({ ports, config, image }: BrokerContext): TelemetryPart {
  let sink: ClientMetricsSink | undefined;
  let cached: StoredSubscriptions | undefined;
  const stored = (): StoredSubscriptions => (cached ??= storedSubscriptions(image().configs));
  const telemetry = onDemand({
    importCode: () => import('./client-telemetry.ts'),
    create: ({ ClientTelemetry }) => new ClientTelemetry({ ports, config, stored, sink: () => sink }),
    stop: () => undefined,
  });
  const isListed = (name: string, version: string): boolean =>
    stored().size > 0 ||
    (config().caudalClientTelemetryBuiltinEnable && getsBuiltInSubscription(name, version));
  return {
    routes: [
      getTelemetrySubscriptionsRoute({ telemetry, isListed }),
      pushTelemetryRoute({ telemetry, isListed }),
    ],
    clientReports: () => telemetry.loaded?.reports() ?? [],
    exportClientMetrics(given) {
      sink = given;
    },
    onMetadata({ configs }) {
      if (configs.changedResources.some(({ type }) => type === configResourceType.clientMetrics))
        cached = undefined;
    },
    observe(metrics) {
      metrics.observe(telemetryMetrics.instances, () => [[[], telemetry.loaded?.instanceCount ?? 0]]);
      metrics.observe(telemetryMetrics.droppedPoints, () => [[[], telemetry.loaded?.droppedPoints ?? 0]]);
      metrics.observe(telemetryMetrics.pushes, () =>
        [...(telemetry.loaded?.pushes ?? [])].map(([error, count]) => [[error], count]),
      );
    },
  };
}
