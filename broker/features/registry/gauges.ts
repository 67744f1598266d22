// Metrics and health of the schema registry, computed when they are read.

import type { HealthCheck } from '../../../common/admin-api/broker-view.ts';
import type { MetricDefinition, MetricRegistry, MetricSample } from '../../../common/base/metrics.ts';
import type { RegistryHost } from './registry-host.ts';
import type { SchemasCopy } from './schemas-copy.ts';
import { registryMetrics as metrics } from './metrics.ts';

/** The check never fails. Otherwise a problem of one topic would take all brokers out of service, and stop the rollout that ends it. */
export function registryCheck(host: RegistryHost): HealthCheck {
  const { state, reason } = host.status();
  return { name: 'schema registry', state: state === 'ready' ? 'ok' : 'degraded', reason };
}

export function observeRegistry(host: RegistryHost, registry: MetricRegistry): void {
  const ofCopy = (definition: MetricDefinition, valueOf: (copy: SchemasCopy) => number): unknown =>
    registry.observe(definition, () => {
      const copy = host.feed.served;
      return copy === undefined ? [] : [[[], valueOf(copy)]];
    });
  registry.observe(metrics.state, () => {
    const current = host.status().state;
    const states = ['ready', 'loading', 'read-only', 'unavailable'];
    return states.map((state): MetricSample => [[state], Number(state === current)]);
  });
  ofCopy(metrics.subjects, ({ state }) => state.counts.subjects);
  ofCopy(metrics.versions, ({ state }) => state.counts.versions);
  ofCopy(metrics.offset, ({ nextOffset }) => nextOffset);
  ofCopy(metrics.skipped, ({ skipped }) => skipped);
  registry.observe(metrics.reloads, () => [[[], host.feed.rebuilds]]);
}
