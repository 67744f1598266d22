// Metrics and health of the schema registry, computed when they are read.

import type { HealthCheck } from '../../../common/admin-api/broker-view.ts';
import type { MetricDefinition, MetricRegistry, MetricSample } from '../../../common/base/metrics.ts';
import type { RegistryHost } from './registry-host.ts';
import type { SchemasView } from './schemas-view.ts';
import { registryMetrics as metrics } from './metrics.ts';

/** The check never fails. Otherwise a problem of one topic would take all brokers out of service, and stop the rollout that ends it. */
export function registryCheck(host: RegistryHost): HealthCheck {
  const { state, reason } = host.status();
  return { name: 'schema registry', state: state === 'ready' ? 'ok' : 'degraded', reason };
}

export function observeRegistry(host: RegistryHost, registry: MetricRegistry): void {
  const ofView = (definition: MetricDefinition, valueOf: (view: SchemasView) => number): unknown =>
    registry.observe(definition, () => {
      const view = host.feed.served;
      return view === undefined ? [] : [[[], valueOf(view)]];
    });
  registry.observe(metrics.state, () => {
    const current = host.status().state;
    const states = ['ready', 'loading', 'read-only', 'unavailable'];
    return states.map((state): MetricSample => [[state], Number(state === current)]);
  });
  ofView(metrics.subjects, ({ state }) => state.counts.subjects);
  ofView(metrics.versions, ({ state }) => state.counts.versions);
  ofView(metrics.offset, ({ nextOffset }) => nextOffset);
  ofView(metrics.skipped, ({ skipped }) => skipped);
  registry.observe(metrics.reloads, () => [[[], host.feed.rebuilds]]);
}
